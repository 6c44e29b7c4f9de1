#!/usr/bin/env python3
"""How many writes stay unknown when one of three nodes freezes.

    bench/unknown_writes.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

A client overwrites keys that exist, at a fixed rate; in some rows another client writes the same
keys beside it. A node is frozen when the first has been running for some time, and stays so.
Builds take turns, each time with a new cluster (`greyctl dev`).
Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import concurrent.futures
import contextlib
import pathlib
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import (PATIENCE_S, background_load, command_line, spread,  # noqa: E402
                         take_turns)
from steady_puts import steady_puts  # noqa: E402

Load = collections.namedtuple("Load", "keys age_s puts_per_s others_per_s")
LOADS = [Load(100_000, 1, 1000, 0), Load(100_000, 8, 1000, 0), Load(10_000, 8, 1000, 5000),
         Load(100, 8, 1000, 5000)]
FROZEN_S = 3


def measure(greyctl, load):
    """The first client's puts that ended as unknown, and those that failed otherwise."""
    with tempfile.TemporaryDirectory() as directory, \
            steady_puts(greyctl, directory, load.keys) as puts:
        def putting(per_s, seed, duration_s):
            return [*puts.bench, "--workload", "put", "--skip-load", "--rate", per_s,
                    "--seed", seed, "--duration", f"{duration_s}s"]

        puts.run(*puts.bench, "--workload", "get", "--outstanding", 256, "--duration", "100ms")
        others = [*puts.greyctl, *map(str, putting(load.others_per_s, 2, PATIENCE_S))]
        with background_load(others, 1) if load.others_per_s else contextlib.nullcontext(), \
                concurrent.futures.ThreadPoolExecutor() as beside:
            report = beside.submit(puts.run, *putting(load.puts_per_s, 1, load.age_s + FROZEN_S))
            time.sleep(load.age_s)
            puts.press("stop", 1)
            errors = report.result()["errors"]
        puts.press("cont", 1)
        return errors.pop("outcome_unknown", 0), sum(errors.values())


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| keys | the client's age, s | its puts a second | the other's |" +
          " unknown | failed |" * len(builds))
    print("|" + "---:|" * (4 + 2 * len(builds)))
    for load in loads:
        cells = [spread(figures) for turns in take_turns(measure, builds, round_count, load)
                 for figures in zip(*turns)]
        print("|", " | ".join([*(f"{number:,}" for number in load), *cells]), "|", flush=True)


if __name__ == "__main__":
    main()
