#!/usr/bin/env python3
"""The middle step of `make pgo`: has greyd and greyctl of a build that counts (GREY_PROFILE=generate)
do what users do, so that the compiler learns which of their code matters.

    tools/train.py build/pgo

The loads are YCSB's, through the client library: on purpose not those of `make compare`."""
import argparse
import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile

# Workload, operations under way, bytes of a value, seconds.
USUAL = [("ycsb-a", 128, 200, 5), ("ycsb-a", 2, 1000, 3), ("ycsb-b", 32, 200, 3),
         ("ycsb-c", 128, 200, 2), ("ycsb-d", 32, 200, 2), ("ycsb-e", 4, 200, 1),
         ("ycsb-f", 32, 200, 3), ("ycsb-a", 16, 8000, 2)]
BRIEF = [("ycsb-a", 32, 200, 2), ("ycsb-c", 128, 200, 1)]
CLUSTERS = [([], USUAL), (["--transport", "asio", "--encryption", "required"], BRIEF),
            (["--nodes", "1"], BRIEF)]
# Some operations may fail on a busy machine; the others teach as much.
BENCH_RAN = (0, 8, 9)
PATIENCE_S = 120


@contextlib.contextmanager
def cluster(greyctl, directory, flags):
    """Runs one; gives greyctl's flags that reach it. Nodes write their counts when they end in order."""
    command = [greyctl, "dev", "-o", "ndjson", "--data-dir", directory, "--first-port", "0", *flags]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as running:
        try:
            announced = running.stdout.readline()
            if not announced:
                sys.exit(f"train: the cluster did not start: {running.stderr.read()}")
            report = json.loads(announced)
            secret = ["--secret-file", report["secret_file"]] if report.get("secret_file") else []
            yield ["--endpoints", report["endpoints"], *secret]
        finally:
            running.terminate()
            _, events = running.communicate(timeout=PATIENCE_S)
    if running.returncode != 0 or any(json.loads(line)["event"] != "stopped"
                                      for line in events.splitlines()):
        sys.exit(f"train: the nodes did not end in order:\n{events}")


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
