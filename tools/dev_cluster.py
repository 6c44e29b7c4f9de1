"""A cluster of `greyctl dev`, for scripts that put a load on one."""
import argparse
import collections
import contextlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time

# Exit statuses of `greyctl bench`: some operations may fail on a busy machine.
BENCH_RAN = (0, 8, 9)
PATIENCE_S = 120


def command_line(description, loads):
    """Of a script that compares builds: those, the number of rounds, and the loads to run."""
    rows = "".join(f"\n  {number:2} {load}" for number, load in enumerate(loads, 1))
    parser = argparse.ArgumentParser(description=description, epilog="rows:" + rows,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("greyctl", nargs="+", help="of each build; its greyd is found from there")
    parser.add_argument("--rounds", type=int, default=3, help="turns of each build (3)")
    numbers = range(1, len(loads) + 1)
    parser.add_argument("--rows", type=int, nargs="+", choices=numbers, default=numbers,
                        metavar="N", help="only these (all)")
    arguments = parser.parse_args()
    return arguments.greyctl, arguments.rounds, [loads[number - 1] for number in arguments.rows]


def take_turns(measure, builds, round_count, load):
    """What was measured in each round, by build. Each round is begun by another build."""
    turns = [[] for _ in builds]
    for first in range(round_count):
        for step in range(len(builds)):
            which = (first + step) % len(builds)
            turns[which].append(measure(builds[which], load))
    return turns


def compare(measure, builds, round_count, load):
    """The cells of a row."""
    return " | ".join(map(cells, take_turns(measure, builds, round_count, load)))


def spread(figures):
    """A cell of Markdown: their median, the least and the most, in whole numbers."""
    return f"{statistics.median(figures):,.0f} ({min(figures):,.0f} to {max(figures):,.0f})"


def total(errors):
    """Of several reports' counts of errors."""
    return sum(map(collections.Counter, errors), collections.Counter())


def bench_together(greyctl, reach, flags_of_each):
    """The reports of as many `greyctl bench` as there are lists of flags, which run at once."""
    clients = [subprocess.Popen([greyctl, *reach, "-o", "json", "bench", *map(str, flags)],
                                stdout=subprocess.PIPE) for flags in flags_of_each]
    printed = [client.communicate(timeout=PATIENCE_S)[0] for client in clients]
    for client in clients:
        if client.returncode not in BENCH_RAN:
            sys.exit(f"{sys.argv[0]}: {' '.join(client.args)} ended with {client.returncode}")
    return [json.loads(text) for text in printed]


def sum_up(reports, last_apart=False):
    """Operations a second that succeeded, and the errors of the others.

    `last_apart`: those of the last report, and then the same of all before it."""
    if last_apart:
        return sum_up(reports[-1:]) + sum_up(reports[:-1])
    return (sum(report["operations_per_second"] for report in reports),
            total(report["errors"] for report in reports))


def cells(turns):
    """Two cells of Markdown for a build's turns: (figure, errors), or two such in one tuple."""
    columns = list(zip(*turns))
    rates = [f"{statistics.median(each):.1f} ({min(each):.1f} to {max(each):.1f})"
             for each in columns[::2]]
    failed = [", ".join(f"{count:,} {name}" for name, count in total(each).most_common()) or "0"
              for each in columns[1::2]]
    return " beside ".join(rates) + " | " + " beside ".join(failed)


def processor_s(pid):
    """That a process has taken so far, in the kernel too."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@contextlib.contextmanager
def background_load(command, head_start_s):
    """Runs a client for that long, and then for as long as the block, which it has to outlast."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as client:
        try:
            time.sleep(head_start_s)
            yield
            if client.poll() is not None:
                sys.exit(f"{sys.argv[0]}: the load of {command[0]} has ended too early")
        finally:
            client.kill()


@contextlib.contextmanager
def cluster(greyctl, directory, flags, within=()):
    """Runs one; gives greyctl's flags that reach it. Its nodes have to end in order.

    `within`: a command that it is given to, such as nsenter."""
    command = [greyctl, "dev", "-o", "ndjson", "--data-dir", directory, "--first-port", "0", *flags]
    with subprocess.Popen([*within, *command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as running:
        try:
            announced = running.stdout.readline()
            if not announced:
                sys.exit(f"{sys.argv[0]}: the cluster did not start: {running.stderr.read()}")
            report = json.loads(announced)
            secret = ["--secret-file", report["secret_file"]] if report.get("secret_file") else []
            yield ["--endpoints", report["endpoints"], *secret]
        finally:
            running.terminate()
            _, events = running.communicate(timeout=PATIENCE_S)
    if running.returncode != 0 or any(json.loads(line)["event"] != "stopped"
                                      for line in events.splitlines()):
        sys.exit(f"{sys.argv[0]}: the nodes did not end in order:\n{events}")
