#!/usr/bin/env python3
"""Loads on nodes whose devices serve so many reads a second and no more, as a cloud's volumes do.

    bench/more_than_the_device_reads.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Once a device is the limit, more operations under way should not get less done. The device is
simulated, and the kernel's cache counts as part of it (tests/cluster/far_device.cc; the last of the
builds has to have it). Builds take turns, each time with a new cluster (`greyctl dev`). Prints a
table in Markdown."""
import collections
import functools
import json
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import BENCH_RAN, PATIENCE_S, cluster, command_line, compare  # noqa: E402

READS_PER_SECOND = 500  # of each node: so few that two processors are not the limit
Load = collections.namedtuple("Load", "workload keys value_bytes pace slow_nodes", defaults=[3])
# Nodes have the states of the first kind's keys in memory, and of the others' few.
KINDS = [("get", 20_000, 16_000), ("get", 250_000, 1000), ("put", 250_000, 1000)]
PACES = ["--outstanding 32", "--outstanding 256", "--outstanding 3000", "--rate 6000"]
LOADS = [Load(*kind, pace) for kind in KINDS for pace in PACES]
LOADS += [Load(*KINDS[0], pace, slow_nodes=1) for pace in PACES]  # the others can stand in


def measure(far_device, greyctl, load):
    """Operations a second that succeeded, and the errors of the others."""
    with tempfile.TemporaryDirectory() as directory:
        within = ["env", f"LD_PRELOAD={far_device}", f"FAR_DEVICE_USERS={directory}",
                  f"FAR_DEVICE_READS_PER_SECOND={READS_PER_SECOND}"]
        with cluster(greyctl, f"{directory}/cluster", [], within) as reach:
            def run(*arguments):
                ran = subprocess.run([greyctl, *reach, "-o", "json", *map(str, arguments)],
                                     capture_output=True, text=True, timeout=2 * PATIENCE_S,
                                     check=False)
                if ran.returncode not in BENCH_RAN:
                    sys.exit(f"{sys.argv[0]}: greyctl {arguments[0]}: {ran.stderr}")
                return ran.stdout

            bench = ["bench", "--workload", load.workload, "--keys", load.keys,
                     "--value-bytes", load.value_bytes]
            run(*bench, "--warm-up", "0", "--duration", "10ms")
            run("repair", "status", "--wait", f"{PATIENCE_S}s")
            flags = [pathlib.Path(directory, lock.read_text().strip())  # that has the node's pid
                     for lock in sorted(pathlib.Path(directory).glob("cluster/node*/lock"))]
            assert len(flags) == 3
            for flag in flags[:load.slow_nodes]:
                flag.touch()
            report = json.loads(run(*bench, "--skip-load", "--seed", "2", "--warm-up", "2s",
                                    "--duration", "4s", *load.pace.split()))
            for flag in flags:
                flag.unlink(missing_ok=True)
    return report["operations_per_second"], report["errors"]


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    far_device = pathlib.Path(builds[-1]).resolve().parents[2] / "tests/cluster/libfar_device.so"
    if not far_device.exists():
        sys.exit(f"{sys.argv[0]}: there is no {far_device}; its target is far_device")
    print("| slow nodes | load | keys | value, KB | pace |" + " a second | failed |" * len(builds))
    print("|---:|---|---:|---:|---|" + "---:|---:|" * len(builds))
    for load in loads:
        cells = compare(functools.partial(measure, far_device), builds, round_count, load)
        print(f"| {load.slow_nodes} | {load.workload} | {load.keys:,} | "
              f"{load.value_bytes / 1000:g} | `{load.pace}` | {cells} |", flush=True)


if __name__ == "__main__":
    main()
