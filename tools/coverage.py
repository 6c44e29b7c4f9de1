#!/usr/bin/env python3
"""What of the product no test has run.

    make coverage                      # builds, runs the tests, and then this
    tools/coverage.py build/coverage   # again, of what has been counted so far

Prints a row for each module, and leaves BUILD/never_run.txt: one line for each region of code that
never ran, as a compiler names a place. Regions, not lines: `if (!read) return read.error();` has
two, and the second is the one to look at. A header's inline function may be listed though it ran, if
some program has it and does not use it. Source: clang's "Source-based Code Coverage".
"""
import argparse
import collections
import json
import linecache
import os
import pathlib
import subprocess
import sys

from structure import rules

ROOT = pathlib.Path(__file__).resolve().parent.parent


def programs_in(build):
    """All that the build has linked."""
    targets = subprocess.run(["ninja", "-C", build, "-t", "targets", "all"], check=True,
                             capture_output=True, text=True).stdout
    linked = (build / line.split(":")[0] for line in targets.splitlines()
              if "EXECUTABLE_LINKER" in line or "SHARED_LIBRARY_LINKER" in line)
    return sorted(path for path in linked if os.access(path, os.X_OK))  # no list of tests


def counted_files(build):
    counts = sorted(build.glob("counts/*.profraw"))
    if not counts:
        sys.exit(f"nothing has been counted in {build}/counts: run `make coverage`")
    merged = build / "counts/merged.profdata"
    # A process that is killed while it makes its file leaves a short one.
    subprocess.run(["llvm-profdata-19", "merge", "--sparse", "--failure-mode=all", "-o", merged,
                    *counts], check=True)
    exported = subprocess.run(
        ["llvm-cov-19", "export", "--skip-functions", "--skip-expansions", "--skip-branches",
         f"--instr-profile={merged}", *(f"--object={path}" for path in programs_in(build))],
        check=True, stdout=subprocess.PIPE).stdout
    return json.loads(exported)["data"][0]["files"]


def is_product(path):
    return path.parts[0] not in rules.HARNESS + ["build"] and not rules.is_test_code(str(path))


def runs_of_regions(build):
    """(path, line, column) where a region of the product begins -> how often it ran."""
    runs = collections.Counter()
    for file in counted_files(build):
        source = (build / file["filename"]).resolve()
        if not source.is_relative_to(ROOT) or not is_product(path := source.relative_to(ROOT)):
            continue
        for line, column, count, is_counted, begins_region, is_gap in file["segments"]:
            if is_counted and begins_region and not is_gap:
                runs[path, line, column] += count
    return runs


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help="of the preset coverage")
    build = parser.parse_args().build.resolve()
    regions, missed, places = collections.Counter(), collections.Counter(), []
    for (path, line, column), runs in sorted(runs_of_regions(build).items()):
        regions[str(path.parent)] += 1
        if runs == 0:
            missed[str(path.parent)] += 1
            text = linecache.getline(str(ROOT / path), line).strip()
            places.append(f"{path}:{line}:{column}: {text}\n")
    (build / "never_run.txt").write_text("".join(places))
    rows = [(module, regions[module], missed[module]) for module in sorted(regions)]
    print(f"{'module':32}{'regions':>8}{'never run':>11}")
    for module, count, never in rows + [("all", regions.total(), missed.total())]:
        print(f"{module:32}{count:8}{never:11}{100 * never / count:6.1f} %")
    print(build / "never_run.txt")


if __name__ == "__main__":
    main()
