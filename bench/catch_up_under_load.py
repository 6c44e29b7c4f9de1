#!/usr/bin/env python3
"""A node has missed many writes, and clients go on: how fast it is repaired, and what they get.

    bench/catch_up_under_load.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Node 3 is down while 100,000 keys of 100 B are written. Then it is back, and for 10 s clients put
other keys, as fast as they are answered. Builds take turns, each time with a new cluster
(`greyctl dev`). Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import json
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import (BENCH_RAN, PATIENCE_S, cluster, command_line, spread,  # noqa: E402
                         take_turns)

MISSED_KEYS = 100_000
Load = collections.namedtuple("Load", "outstanding")
LOADS = [Load(1), Load(50), Load(2000)]


def measure(greyctl, load):
    """Keys healed a second, puts a second, and the puts' p99 in microseconds."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        def run(*arguments, statuses=(0,)):
            ran = subprocess.run([greyctl, *reach, "-o", "json", *map(str, arguments)], text=True,
                                 capture_output=True, timeout=PATIENCE_S, check=False)
            if ran.returncode not in statuses:
                sys.exit(f"catch_up_under_load: {greyctl} {arguments[0]}: {ran.stderr}")
            return ran.stdout

        def healed():
            nodes = json.loads(run("status", statuses=BENCH_RAN))["nodes"]
            return sum(node["status"]["counters"]["repair_keys_healed"] for node in nodes)

        bench = ["bench", "--value-bytes", 100, "--warm-up", 0]
        run("dev", "--data-dir", directory, "kill", 3)
        run(*bench, "--workload", "get", "--prefix", "missed/", "--keys", MISSED_KEYS,
            "--outstanding", 256, "--duration", "100ms")
        run("dev", "--data-dir", directory, "restart", 3)
        before, began_s = healed(), time.monotonic()
        report = json.loads(run(*bench, "--workload", "put", "--skip-load",
                                "--outstanding", load.outstanding, "--duration", "10s",
                                statuses=BENCH_RAN))
        healed_per_s = (healed() - before) / (time.monotonic() - began_s)
    if report["errors"]:
        print(f"{greyctl}, {load}: failed puts: {report['errors']}", file=sys.stderr)
    return healed_per_s, report["operations_per_second"], 1000 * report["latency"]["p99_ms"]


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| puts under way | build | keys healed a second | puts a second | their p99, µs |")
    print("|---:|---:|---:|---:|---:|")
    for load in loads:
        for number, turns in enumerate(take_turns(measure, builds, round_count, load), 1):
            print(f"| {load.outstanding:,} | {number} |", " | ".join(map(spread, zip(*turns))), "|",
                  flush=True)


if __name__ == "__main__":
    main()
