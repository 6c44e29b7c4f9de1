#!/usr/bin/env python3
"""Small and large values, few and many at a time: what three nodes carry out, and how much fails.

    bench/many_at_once.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Builds take turns, each time with a new cluster (`greyctl dev`). Prints a table in Markdown."""
import collections
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import PATIENCE_S, bench_together, cluster, command_line, compare, sum_up  # noqa: E402

KEYS = 10_000  # of a load without `keys`; none of them is there at first
NEIGHBOUR = ["--prefix", "beside/", "--keys", 1000, "--value-bytes", 100]
# `beside`: one more client, whose figures are told first: its load, and how many it has under way.
# `p99_of`: told is the first client's p99 of that operation, in ms, and then how many all get done.
Load = collections.namedtuple("Load", "name value_bytes clients outstanding keys beside p99_of",
                              defaults=[0, None, None])
LOADS = [Load("put", 100, 8, 200), Load("put", 100, 8, 2000), Load("put", 100, 32, 500),
         Load("get", 100, 8, 2000, keys=10_000), Load("put", 10_000, 8, 500),
         Load("put", 1_000_000, 1, 16), Load("put", 1_000_000, 1, 200),
         Load("put", 1_000_000, 24, 8), Load("overwrite", 1_000_000, 1, 200, keys=200),
         Load("put", 16_000_000, 8, 1),
         Load("get", 200_000, 1, 500, keys=40), Load("get", 1_000_000, 1, 200, keys=40),
         Load("ycsb-f", 16_000, 1, 50, keys=10_000), Load("ycsb-f", 1_000_000, 1, 4, keys=200),
         Load("ycsb-f", 100, 1, 50, keys=10_000), Load("ycsb-f", 100, 1, 16, keys=10),
         Load("ycsb-a", 100, 1, 50, keys=10_000), Load("ycsb-a", 100, 1, 50, keys=1),
         Load("put", 200_000, 8, 200), Load("ycsb-e", 100, 4, 500, keys=10_000),
         Load("ycsb-e", 100, 4, 500, keys=10_000, beside=("ycsb-e", 4))]
LOADS += [Load("put", value_bytes, 8, outstanding, beside=(name, 16)) for name in ("get", "put")
          for value_bytes, outstanding in ((200_000, 200), (16_000, 500), (100, 2000))]
LOADS += [Load("ycsb-a", value_bytes, 1, outstanding, keys=keys, p99_of=operation)
          for value_bytes, outstanding, keys in ((200_000, 50, 1000), (16_000, 500, 10_000))
          for operation in ("read", "update")]


def measure(greyctl, load):
    """Operations a second that succeeded, and the errors of the others."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        keys = ["--value-bytes", load.value_bytes, "--keys", load.keys or KEYS]
        for loaded in [keys] * bool(load.keys) + [NEIGHBOUR] * bool(load.beside):
            subprocess.run([greyctl, *reach, "bench", *map(str, loaded), "--workload", "get",
                            "--warm-up", "0", "--duration", "1s"],
                           stdout=subprocess.DEVNULL, timeout=PATIENCE_S, check=True)
        workload = "put" if load.name == "overwrite" else load.name
        clients = [(keys, workload, load.outstanding)] * load.clients
        clients += [(NEIGHBOUR, *load.beside)] if load.beside else []
        reports = bench_together(greyctl, reach, [
            [*flags, "--skip-load", "--workload", name, "--outstanding", outstanding,
             "--duration", "5s", "--seed", seed]
            for seed, (flags, name, outstanding) in enumerate(clients, 1)])
        if load.p99_of:
            p99_ms = reports[0]["operations"][load.p99_of]["latency"]["p99_ms"]
            return (p99_ms, {}, *sum_up(reports))
        return sum_up(reports, last_apart=bool(load.beside))


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| load | keys | clients x under way |" + " a second | failed |" * len(builds))
    print("|---|---:|---|" + "---:|---:|" * len(builds))
    for load in loads:
        beside = "{1} x {0} beside ".format(*load.beside) if load.beside else ""
        p99 = f", p99 of {load.p99_of}s in ms" if load.p99_of else ""
        print(f"| {load.name} of {load.value_bytes:,} B{p99} | {load.keys or KEYS:,} | "
              f"{beside}{load.clients} x {load.outstanding} |",
              compare(measure, builds, round_count, load), "|", flush=True)


if __name__ == "__main__":
    main()
