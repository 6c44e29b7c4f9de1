#!/usr/bin/env python3
"""One of three nodes is killed and stays away: what clients feel when the other two compare.

    bench/node_stays_away.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

They do that from five to ten minutes after the loss (ADR 0020). Clients overwrite many keys at a
fixed rate all the while, and are measured minute by minute. A turn takes 12 minutes, and writing
the keys up to seven more.
Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import itertools
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from steady_puts import print_table  # noqa: E402

Load = collections.namedtuple("Load", "event keys puts_per_s")
LOADS = [Load("kill", 2_000_000, 10_000), Load("kill", 10_000_000, 10_000)]
# In the time before the ranges become busy. The comparisons begin a little after the second one.
SPANS_S = list(itertools.pairwise(range(175, 716, 60)))


def measure(puts, load):
    """The figures of each period."""
    puts.press("kill", 1)
    puts.period(load.puts_per_s, SPANS_S[0][0])
    return [puts.period(load.puts_per_s, end_s - begin_s) for begin_s, end_s in SPANS_S]


if __name__ == "__main__":
    print_table(__doc__, LOADS, measure, SPANS_S)
