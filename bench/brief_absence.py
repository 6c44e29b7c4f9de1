#!/usr/bin/env python3
"""One of three nodes is gone for seconds: what clients feel while all ranges are compared.

    bench/brief_absence.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

freeze: for three seconds, so that it misses writes. restart: after SIGTERM.
Clients overwrite many keys at a fixed rate all the while, which makes the ranges busy (ADR 0033),
and are measured in periods. A restarted node is not in the figures of its first period.
A turn takes eight minutes, and writing the keys up to seven more.
Prints a table in Markdown: medians, and the least and most of the rounds."""
import collections
import concurrent.futures
import itertools
import pathlib
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from steady_puts import print_table  # noqa: E402

Load = collections.namedtuple("Load", "event keys puts_per_s")
LOADS = [Load("freeze", 10_000_000, 10_000), Load("restart", 10_000_000, 10_000)]
SPANS_S = list(itertools.pairwise([-30, 0, 10, 60, 120, 180, 240, 300]))
SETTLE_S = 150  # until the ranges are busy
FROZEN_S = 3


def bring_about(puts, event):
    """Takes node 1 away and back, a second from now."""
    time.sleep(1)
    if event == "freeze":
        puts.press("stop", 1)
        time.sleep(FROZEN_S)
    puts.press({"freeze": "cont", "restart": "restart"}[event], 1)


def measure(puts, load):
    """The figures of each period."""
    puts.period(load.puts_per_s, SETTLE_S)
    periods = []
    with concurrent.futures.ThreadPoolExecutor() as beside:
        for begin_s, end_s in SPANS_S:
            if begin_s == 0:
                event = beside.submit(bring_about, puts, load.event)
            periods.append(puts.period(load.puts_per_s, end_s - begin_s))
        event.result()
    return periods


if __name__ == "__main__":
    print_table(__doc__, LOADS, measure, SPANS_S)
