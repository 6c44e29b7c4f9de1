#!/usr/bin/env python3
"""How long a restart takes a node away: from the signal until it accepts connections again.

    bench/time_away.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Before it 120,000 new keys of 100 B are put, which nearly fill a memtable. During it puts
go on at a fixed rate, or none. Builds take turns, each time with a new cluster (`greyctl dev`).
Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import contextlib
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import (PATIENCE_S, background_load, cluster, command_line, spread,  # noqa: E402
                         take_turns)

KEYS = 120_000
Load = collections.namedtuple("Load", "signal per_second")
LOADS = [Load("SIGTERM", 0), Load("SIGTERM", 15_000), Load("SIGKILL", 0), Load("SIGKILL", 15_000)]


def measure(greyctl, load):
    """Milliseconds."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        def command(*arguments):
            return [greyctl, *reach, *map(str, arguments)]

        def run(*arguments):
            subprocess.run(command(*arguments), stdout=subprocess.DEVNULL, timeout=PATIENCE_S,
                           check=True)

        bench = ["bench", "--value-bytes", 100, "--warm-up", 0]
        run(*bench, "--workload", "get", "--prefix", "before/", "--keys", KEYS,
            "--outstanding", 256, "--duration", "100ms")
        puts = command(*bench, "--workload", "put", "--skip-load", "--keys", 1_000_000_000,
                       "--rate", load.per_second, "--duration", f"{PATIENCE_S}s")
        with background_load(puts, 1) if load.per_second else contextlib.nullcontext():
            began_s = time.monotonic()
            if load.signal == "SIGKILL":
                run("dev", "--data-dir", directory, "kill", 3)
            run("dev", "--data-dir", directory, "restart", 3)
            return 1000 * (time.monotonic() - began_s)


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| signal | puts a second |" + " ms away |" * len(builds))
    print("|---|---:|" + "---:|" * len(builds))
    for load in loads:
        turns = take_turns(measure, builds, round_count, load)
        print(f"| {load.signal} | {load.per_second:,} |", " | ".join(map(spread, turns)), "|",
              flush=True)


if __name__ == "__main__":
    main()
