#!/usr/bin/env python3
"""Runs the models through Spin and says what came out.

    model/check.py                 every check that the tests run, with states and depth
    model/check.py --large         those with larger bounds, which take minutes and gigabytes
    model/check.py purge …         these checks only
    model/check.py --story NAME    a short counterexample of a check, as a story

A check is a line of model/checks.txt. One that `holds` must be searched to the end without an error;
one that `fails` has a rule broken, and must end in an error. Exit status 1 if a check came out
otherwise."""

import argparse
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

FOLDER = pathlib.Path(__file__).resolve().parent
SAFETY = ["-w", "-DSAFETY", "-DNOREDUCE", "-DCOLLAPSE"]
DEPTH_MAX = 100_000


class Check:
    def __init__(self, line):
        self.name, self.model, self.expected, self.size, *self.switches = line.split()

    def defines(self):
        return [f"-D{switch}" for switch in self.switches]


def read_checks():
    lines = (FOLDER / "checks.txt").read_text(encoding="utf-8").splitlines()
    return [Check(line) for line in lines if line.strip() and not line.startswith("#")]


def run(command, folder):
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def optimisation(check):
    """The verifier is a large C file: what is soon found is not worth a thorough compilation."""
    if check.size == "large":
        return ["-O2"]
    # Looking for dead stores in its one huge function can take longer than the search itself.
    return ["-O1", "-fno-dse"] if check.expected == "holds" else ["-O0"]


def build(check, folder, options):
    for command in (["spin", "-a", *check.defines(), str(FOLDER / f"{check.model}.pml")],
                    ["gcc", *optimisation(check), *SAFETY, *options, "-o", "pan", "pan.c"]):
        status, output = run(command, folder)
        if status != 0 or not (pathlib.Path(folder) / "pan.c").exists():
            sys.exit(f"{check.name}: {' '.join(command)}\n{output}")


def number(pattern, text):
    found = re.search(pattern, text)
    return int(float(found.group(1))) if found else 0


class Search:
    """What Spin's verifier said."""

    def __init__(self, output):
        self.errors = number(r"errors: (\d+)", output)
        self.states = number(r"([\d.e+]+) states, stored", output)
        self.depth = number(r"depth reached (\d+)", output)
        self.finished = ("errors:" in output and "Search not completed" not in output
                         and "max search depth too small" not in output
                         and "out of memory" not in output)
        self.output = output

    def verdict(self):
        if self.errors:
            return "fails"
        return "holds" if self.finished else "truncated"


def search(check, memory_mib):
    with tempfile.TemporaryDirectory() as folder:
        build(check, folder, [f"-DMEMLIM={memory_mib}"])
        # -E: that a coordinator stops for ever is no error here.
        return Search(run(["./pan", "-E", f"-m{DEPTH_MAX}", "-w22"], folder)[1])


def report(checks, memory_mib):
    print(f"{'check':40} {'expected':9} {'found':9} {'states':>12} {'depth':>7} {'seconds':>8}")
    wrong = 0
    for check in checks:
        begin = time.monotonic()
        found = search(check, memory_mib)
        took = time.monotonic() - begin
        as_expected = found.verdict() == check.expected
        wrong += not as_expected
        print(f"{check.name:40} {check.expected:9} {found.verdict():9} {found.states:12,} "
              f"{found.depth:7,} {took:8.1f}{'' if as_expected else '  <-- wrong'}", flush=True)
        if not as_expected and found.verdict() != "holds":
            print(found.output if found.verdict() == "truncated" else
                  f"  model/check.py --story {check.name}")
    return 1 if wrong else 0


def tell(check, memory_mib):
    """After each error the search goes on less deep (-I), so that the story is short. Breadth first
    would find the shortest, but Spin cannot do that with hidden variables."""
    with tempfile.TemporaryDirectory() as folder:
        build(check, folder, [f"-DMEMLIM={memory_mib}", "-DREACH"])
        found = Search(run(["./pan", "-E", "-I", f"-m{DEPTH_MAX}", "-w22"], folder)[1])
        if not found.errors:
            print(f"{check.name} {found.verdict()}: there is nothing to tell")
            return 0 if found.finished else 1
        story = run(["spin", "-k", f"{check.model}.pml.trail", "-T", *check.defines(),
                     str(FOLDER / f"{check.model}.pml")], folder)[1]
        for line in story.splitlines():
            if line.startswith("spin:"):
                break
            print(line)
    return 0


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--large", action="store_true", help="the checks with larger bounds")
    parser.add_argument("--story", action="store_true", help="tell a short counterexample")
    parser.add_argument("--memory", type=int, default=6_000, metavar="MIB",
                        help="what a search may take")
    options = parser.parse_args()
    if not shutil.which("spin"):
        sys.exit("check: there is no spin here: tools/install-deps.sh test")
    checks = read_checks()
    known = {check.name for check in checks}
    if unknown := [name for name in options.names if name not in known]:
        sys.exit(f"no check {unknown[0]} (there are: {' '.join(sorted(known))})")
    if options.names:
        checks = [check for check in checks if check.name in options.names]
    else:
        checks = [check for check in checks if (check.size == "large") == options.large]
    if options.story:
        return max(tell(check, options.memory) for check in checks)
    return report(checks, options.memory)


if __name__ == "__main__":
    sys.exit(main())
