"""Clients overwrite many keys at a fixed rate, and are measured period by period."""
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time

from dev_cluster import BENCH_RAN, cluster, command_line, processor_s, spread, take_turns

PATIENCE_S = 900  # for the fill
CALM_S = 10  # until nodes compare for what they have missed in it

PERIOD_HEADINGS = ["nodes' CPU µs a put", "p99 µs", "failed", "comparisons", "% of puts that read",
                   "% in sync at its end"]


def print_table(description, loads, measure, spans_s):
    """The main() of a script: medians, and the least and most of the rounds, in Markdown.

    `measure(puts, load)` gets a SteadyPuts, and gives a period for each of `spans_s`. A load has
    keys and an event. The first build writes the keys, and each turn starts from a copy of that."""
    builds, round_count, loads = command_line(description, loads)
    print("| event | keys | build | s since |", " | ".join(PERIOD_HEADINGS), "|")
    print("|---|---:|---:|---|" + "---:|" * len(PERIOD_HEADINGS))
    with tempfile.TemporaryDirectory() as filled:
        def turn(greyctl, load):
            with tempfile.TemporaryDirectory() as directory:
                shutil.copytree(f"{filled}/{load.keys}", directory, dirs_exist_ok=True,
                                ignore=shutil.ignore_patterns("control"))  # a socket
                os.sync()
                with steady_puts(greyctl, directory, load.keys) as puts:
                    return measure(puts, load)

        for keys in {load.keys for load in loads}:
            with steady_puts(builds[0], f"{filled}/{keys}", keys) as puts:
                puts.fill()
        for load in loads:
            for number, turns in enumerate(take_turns(turn, builds, round_count, load), 1):
                for (begin_s, end_s), periods in zip(spans_s, zip(*turns)):
                    print(f"| {load.event} | {load.keys:,} | {number} | {begin_s} to {end_s} |",
                          " | ".join(map(spread, zip(*periods))), "|", flush=True)


class SteadyPuts:
    """A cluster of three nodes, and its keys with values of 100 B."""

    def __init__(self, greyctl, reach, directory, keys):
        self.greyctl = [greyctl, *reach, "-o", "json"]
        self.directory = directory
        self.bench = ["bench", "--value-bytes", 100, "--warm-up", 0, "--keys", keys]
        self.period_count = 0

    def run(self, *arguments):
        """The report of a command of greyctl."""
        ran = subprocess.run([*self.greyctl, *map(str, arguments)], text=True,
                             capture_output=True, timeout=PATIENCE_S, check=False)
        if ran.returncode not in BENCH_RAN or not ran.stdout:
            sys.exit(f"{sys.argv[0]}: {self.greyctl[0]} {arguments[0]}: {ran.stderr}")
        return json.loads(ran.stdout)

    def press(self, *button):
        """One of `greyctl dev`."""
        return self.run("dev", "--data-dir", self.directory, *button)

    def fill(self):
        """Writes all keys, and has the replicas count them."""
        self.run(*self.bench, "--workload", "get", "--outstanding", 1000, "--duration", "100ms")
        time.sleep(CALM_S)
        self.await_sync()

    def await_sync(self):
        """Of all replicas."""
        if not self.run("repair", "status", "--wait", f"{PATIENCE_S - 10}s")["in_sync"]:
            sys.exit(f"{sys.argv[0]}: the nodes of {self.greyctl[0]} do not get in sync")

    def period(self, puts_per_s, duration_s):
        """Puts for that long; gives PERIOD_HEADINGS, of the nodes that have run all that time."""
        self.period_count += 1
        before = self._counts_by_process()
        report = self.run(*self.bench, "--workload", "put", "--skip-load", "--rate", puts_per_s,
                          "--seed", self.period_count, "--duration", f"{duration_s}s")
        grown = [[now - then for now, then in zip(counts, before[pid])]
                 for pid, counts in self._counts_by_process().items() if pid in before]
        took_s, compared, read = map(sum, zip(*grown))
        puts = report["latency"]["count"]  # also those that ended after the period
        repair = self.run("repair", "status")
        return (1e6 * took_s / puts, 1000 * report["latency"]["p99_ms"],
                sum(report["errors"].values()), compared, 100 * read / len(grown) / puts,
                100 * repair["replicas_in_sync"] // repair["replicas_compared"])

    def _counts_by_process(self):
        nodes = zip(self.press("status")["nodes"], self.run("status")["nodes"])
        return {process["pid"]: (processor_s(process["pid"]),
                                 node["status"]["counters"]["repair_ranges_compared"],
                                 node["status"]["storage_figures"]["cache_misses"])
                for process, node in nodes if node.get("status")}


@contextlib.contextmanager
def steady_puts(greyctl, directory, keys):
    """Runs a cluster; gives a SteadyPuts once it is in sync."""
    with cluster(greyctl, directory, []) as reach:
        puts = SteadyPuts(greyctl, reach, directory, keys)
        puts.await_sync()
        yield puts
