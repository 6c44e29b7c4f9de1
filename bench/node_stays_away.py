#!/usr/bin/env python3
"""One of three nodes is killed and stays away: what clients feel when the other two compare.

    bench/node_stays_away.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

They do that from five to ten minutes after the loss (ADR 0020). Clients overwrite many keys at a
fixed rate all the while, and are measured minute by minute. A turn takes 13 to 17 minutes.
Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import json
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import (BENCH_RAN, cluster, command_line, processor_s, spread,  # noqa: E402
                         take_turns)

Load = collections.namedtuple("Load", "keys puts_per_s")
LOADS = [Load(2_000_000, 10_000), Load(10_000_000, 10_000)]
# Of the periods, since the loss. The comparisons begin a little after the third.
ENDS_S = range(175, 716, 60)
FILL_PATIENCE_S = 900


def measure(greyctl, load):
    """For each period: the nodes' microseconds of processor time for a put, its p99 in
    microseconds, puts that failed, comparisons, and keys that a replica has read for 100 puts."""
    with (tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach):
        def run(*arguments):
            ran = subprocess.run([greyctl, *reach, "-o", "json", *map(str, arguments)], text=True,
                                 capture_output=True, timeout=FILL_PATIENCE_S, check=False)
            if ran.returncode not in BENCH_RAN or not ran.stdout:
                sys.exit(f"node_stays_away: {greyctl} {arguments[0]}: {ran.stderr}")
            return json.loads(ran.stdout)

        def so_far():
            up = [node["status"] for node in run("status")["nodes"] if node.get("status")]
            return (sum(processor_s(node["pid"]) for node in others),
                    sum(node["counters"]["repair_ranges_compared"] for node in up),
                    sum(node["storage_figures"]["cache_misses"] for node in up) / len(up))

        bench = ["bench", "--value-bytes", 100, "--warm-up", 0, "--keys", load.keys]
        run(*bench, "--workload", "get", "--outstanding", 1000, "--duration", "100ms")
        others = run("dev", "--data-dir", directory, "status")["nodes"][1:]
        run("dev", "--data-dir", directory, "kill", 1)
        periods = []
        for begin_s, end_s in zip([0, *ENDS_S], ENDS_S):
            before = so_far()
            report = run(*bench, "--workload", "put", "--skip-load", "--rate", load.puts_per_s,
                         "--seed", end_s, "--duration", f"{end_s - begin_s}s")
            took_s, compared, read = (now - then for now, then in zip(so_far(), before))
            puts = report["operations_per_second"] * (end_s - begin_s)
            periods.append((1e6 * took_s / puts, 1000 * report["latency"]["p99_ms"],
                            sum(report["errors"].values()), compared, 100 * read / puts))
    return periods[1:]  # the first has the fill's merges


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| keys | build | s since the loss | nodes' CPU µs a put | p99 µs | failed |",
          "comparisons | % of puts that read |")
    print("|---:|---:|---|---:|---:|---:|---:|---:|")
    for load in loads:
        for number, turns in enumerate(take_turns(measure, builds, round_count, load), 1):
            for begin_s, end_s, figures in zip(ENDS_S, ENDS_S[1:], zip(*turns)):
                print(f"| {load.keys:,} | {number} | {begin_s} to {end_s} |",
                      " | ".join(map(spread, zip(*figures))), "|", flush=True)


if __name__ == "__main__":
    main()
