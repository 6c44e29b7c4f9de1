#!/usr/bin/env python3
"""The middle step of `make pgo`: has greyd and greyctl of a build that counts (GREY_PROFILE=generate)
do what users do, so that the compiler learns which of their code matters.

    tools/train.py build/pgo

The loads are YCSB's, through the client library: on purpose not those of `make compare`."""
import argparse
import os
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
from dev_cluster import BENCH_RAN, PATIENCE_S, cluster  # noqa: E402

# Workload, operations under way, bytes of a value, seconds.
USUAL = [("ycsb-a", 128, 200, 5), ("ycsb-a", 2, 1000, 3), ("ycsb-b", 32, 200, 3),
         ("ycsb-c", 128, 200, 2), ("ycsb-d", 32, 200, 2), ("ycsb-e", 4, 200, 1),
         ("ycsb-f", 32, 200, 3), ("ycsb-a", 16, 8000, 2)]
BRIEF = [("ycsb-a", 32, 200, 2), ("ycsb-c", 128, 200, 1)]
CLUSTERS = [([], USUAL), (["--transport", "asio", "--encryption", "required"], BRIEF),
            (["--nodes", "1"], BRIEF)]


def bench(greyctl, reach, workload, outstanding, value_bytes, seconds):
    print(f"train:   {workload}, {outstanding} under way, {value_bytes} B", flush=True)
    ran = subprocess.run([greyctl, *reach, "bench", "--workload", workload, "--warm-up", "0",
                          "--outstanding", str(outstanding), "--value-bytes", str(value_bytes),
                          "--keys", "5000", "--duration", f"{seconds}s"],
                         capture_output=True, text=True, timeout=PATIENCE_S, check=False)
    if ran.returncode not in BENCH_RAN:
        sys.exit(f"train: greyctl bench ended with status {ran.returncode}: {ran.stderr}")


def train(build):
    greyctl = build / "apps/greyctl/greyctl"
    if not greyctl.exists():
        sys.exit(f"train: there is no {greyctl}; `make pgo` builds it")
    (build / "trained").unlink(missing_ok=True)
    for counts in build.rglob("*.gcda"):
        counts.unlink()
    for flags, loads in CLUSTERS:
        print("train: greyctl dev", *flags, flush=True)
        # Not in the usual temporary folder: where that is in memory, the journal goes another way.
        with tempfile.TemporaryDirectory(dir=build) as directory:
            with cluster(greyctl, directory, flags) as reach:
                for load in loads:
                    bench(greyctl, reach, *load)
    if not any((build / "apps/greyd").rglob("*.gcda")):
        sys.exit(f"train: the programs of {build} count nothing; `make pgo` builds them so")
    (build / "trained").touch()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help="the build folder")
    given = parser.parse_args()
    # The user's own settings are for another cluster.
    for name in [name for name in os.environ if name.startswith("GREY")]:
        del os.environ[name]
    os.environ["GREYCTL_CONFIG"] = os.devnull
    train(given.build.resolve())
