#!/usr/bin/env python3
"""Loads on nodes whose devices serve so many reads a second and no more, as a cloud's volumes do.

    bench/more_than_the_device_reads.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Once a device is the limit, more operations under way should not get less done. The device is
simulated, and the kernel's cache counts as part of it (tests/cluster/far_device.cc; the last of the
builds has to have it). Builds take turns, each time with a new cluster (`greyctl dev`). Prints a
table in Markdown."""
import collections
import functools
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import PATIENCE_S, bench_together, cluster, command_line, compare, sum_up  # noqa: E402

READS_PER_SECOND = 500  # of each node: so few that two processors are not the limit
# Each of the clients has that pace. `beside`: one of the NEIGHBOURS, whose figures are told first.
Load = collections.namedtuple("Load", "workload keys value_bytes pace slow_nodes clients beside",
                              defaults=[3, 1, None])
# The queues of an overload take seconds to fill, and what they turn away as long to come back.
TIMES = ["--warm-up", "8s", "--duration", "6s"]
IN_MEMORY = ["--workload", "get", "--prefix", "beside/", "--keys", "100"]
NEIGHBOURS = {"32 gets in memory": [*IN_MEMORY, "--outstanding", "32"],
              "1,000 gets in memory": [*IN_MEMORY, "--outstanding", "1000"],
              "8 gets of their keys": ["--workload", "get", "--keys", "250000", "--value-bytes",
                                       "1000", "--outstanding", "8"]}
# Nodes have the states of the first kind's keys in memory, and of the others' few.
KINDS = [("get", 20_000, 16_000), ("get", 250_000, 1000), ("put", 250_000, 1000)]
PACES = ["--outstanding 32", "--outstanding 256", "--outstanding 3000", "--rate 6000"]
LOADS = [Load(*kind, pace) for kind in KINDS for pace in PACES]
LOADS += [Load(*KINDS[0], pace, slow_nodes=1) for pace in PACES]  # the others can stand in
LOADS += [Load(*kind, PACES[2], clients=4, beside=beside)
          for kind in KINDS[1:] for beside in (None, *NEIGHBOURS)]


def measure(far_device, greyctl, load):
    """Operations a second that succeeded, and the errors of the others."""
    with tempfile.TemporaryDirectory() as directory:
        within = ["env", f"LD_PRELOAD={far_device}", f"FAR_DEVICE_USERS={directory}",
                  f"FAR_DEVICE_READS_PER_SECOND={READS_PER_SECOND}"]
        with cluster(greyctl, f"{directory}/cluster", [], within) as reach:
            bench = ["--workload", load.workload, "--keys", load.keys,
                     "--value-bytes", load.value_bytes]
            for keys in [bench] + [IN_MEMORY] * bool(load.beside):
                bench_together(greyctl, reach, [[*keys, "--warm-up", "0", "--duration", "10ms"]])
            subprocess.run([greyctl, *reach, "repair", "status", "--wait", f"{PATIENCE_S}s"],
                           capture_output=True, timeout=2 * PATIENCE_S, check=True)
            flags = [pathlib.Path(directory, lock.read_text().strip())  # that has the node's pid
                     for lock in sorted(pathlib.Path(directory).glob("cluster/node*/lock"))]
            assert len(flags) == 3
            for flag in flags[:load.slow_nodes]:
                flag.touch()
            clients = [[*bench, *load.pace.split()]] * load.clients
            clients += [NEIGHBOURS[load.beside]] if load.beside else []
            reports = bench_together(greyctl, reach, [
                [*client, "--skip-load", "--seed", seed, *TIMES]
                for seed, client in enumerate(clients, 2)])
            for flag in flags:
                flag.unlink(missing_ok=True)
    return sum_up(reports, last_apart=bool(load.beside))


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    far_device = pathlib.Path(builds[-1]).resolve().parents[2] / "tests/cluster/libfar_device.so"
    if not far_device.exists():
        sys.exit(f"{sys.argv[0]}: there is no {far_device}; its target is far_device")
    print("| slow nodes | load | keys | value, KB | pace |" + " a second | failed |" * len(builds))
    print("|---:|---|---:|---:|---|" + "---:|---:|" * len(builds))
    for load in loads:
        cells = compare(functools.partial(measure, far_device), builds, round_count, load)
        beside = f"{load.beside} beside " if load.beside else ""
        print(f"| {load.slow_nodes} | {load.workload} | {load.keys:,} | "
              f"{load.value_bytes / 1000:g} | {beside}{load.clients} x "
              f"`{load.pace}` | {cells} |", flush=True)


if __name__ == "__main__":
    main()
