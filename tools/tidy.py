#!/usr/bin/env python3
"""clang-tidy-22 with the checks of .clang-tidy. It takes seconds per file, so it runs on a choice:

  changed   files that differ from the merge base with main, or are not committed (the default)
  product   all libraries and programs, without tests and benchmarks; what CI runs
  all       everything, and with the path-sensitive clang-analyzer checks, which take three times
            as long as all others together

Headers are checked through the files that include them. It is newer than the compiler because before
version 22 every check also walked through all of the system's headers.

Most of a file's time goes into parsing those, so the product's files of a folder
are looked at as one. Only if that does not compile, as with two private names that are the same, each
is looked at by itself.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from structure.rules import HARNESS  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parent.parent
BUILD = ROOT / "build/lint"


def git(*arguments, may_fail=False):
    """The lines that it prints."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    if done.returncode != 0 and not may_fail:
        sys.exit(f"tidy: git does not tell which files there are: {done.stderr.strip()}")
    return done.stdout.splitlines()


def chosen_groups(choice):
    """Lists of files that are looked at together."""
    if choice == "product":
        folders = {}
        for path in git("ls-files", "--", "*.cc"):
            if not path.endswith("_test.cc") and path.split("/")[0] not in HARNESS:
                folders.setdefault(os.path.dirname(path), []).append(path)
        return sorted(folders.values(), key=len, reverse=True)
    if choice == "all":
        files = git("ls-files", "--", "*.cc")
    else:
        base = (git("merge-base", "HEAD", "origin/main", may_fail=True)
                or git("merge-base", "HEAD", "main", may_fail=True)
                or git("rev-list", "--max-parents=0", "HEAD"))[-1]
        files = (git("diff", "--name-only", "--diff-filter=d", base, "--", "*.cc")
                 + git("ls-files", "--others", "--exclude-standard", "--", "*.cc"))
    # The compile commands know no fuzz targets, and the precompiled header is no source.
    return [[path] for path in sorted(set(files)) if not path.startswith(("fuzz/", "cmake/"))]


def join(files):
    """Writes them into one file, beside its compile command. Their text, not an #include of each:
    some checks look at the main file only. Returns it, and where each of its lines is from."""
    lines = []
    origins = []
    included = set()
    for path in files:
        known = set(included)  # a file that has one twice is still found out
        for number, line in enumerate((ROOT / path).read_text().splitlines(), 1):
            if line in known:
                known.remove(line)
                continue
            lines.append(line)
            origins.append(f"{ROOT / path}:{number}")
            if line.startswith("#include"):
                included.add(line)
    first = str(ROOT / files[0])
    joined = BUILD / "joined" / pathlib.Path(files[0]).parent / "joined.cc"
    joined.parent.mkdir(parents=True, exist_ok=True)
    joined.write_text("\n".join(lines) + "\n")
    like = next(entry for entry in json.loads((BUILD / "compile_commands.json").read_text())
                if entry["file"] == first)
    entry = {key: value.replace(first, str(joined)) for key, value in like.items()}
    entry["command"] += " -Wno-shadow"  # of one file's names by another's
    joined.with_name("compile_commands.json").write_text(json.dumps([entry]))
    return joined, origins


def findings(path, commands, checks):
    """What clang-tidy has to say of a file; empty if all is well."""
    done = subprocess.run(["clang-tidy-22", "-p", commands, "--quiet", f"--checks={checks}", path],
                          capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return ""
    # What it says about system headers goes to stderr, as does why it has failed altogether.
    return done.stdout or done.stderr or f"{path}: clang-tidy ended with {done.returncode}\n"


def is_clean(files, checks):
    if len(files) > 1:
        joined, origins = join(files)
        found = re.sub(re.escape(str(joined)) + r":(\d+)", lambda at: origins[int(at[1]) - 1],
                       findings(joined, joined.parent, checks))
        clashes = [line for line in found.splitlines() if "[clang-diagnostic-error]" in line]
        if not clashes:
            print(found, end="", flush=True)
            return not found
        print(f"tidy: file by file, because of {clashes[0]}", flush=True)
    found = "".join(findings(path, BUILD, checks) for path in files)
    print(found, end="", flush=True)
    return not found


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("choice", nargs="?", default="changed", choices=["changed", "product", "all"])
    parser.add_argument("jobs", nargs="?", type=int, default=os.cpu_count())
    given = parser.parse_args()
    os.chdir(ROOT)
    groups = chosen_groups(given.choice)
    if not groups:
        print(f"tidy: no files ({given.choice})")
        return 0
    subprocess.run(["cmake", "--preset", "lint"], stdout=subprocess.DEVNULL, check=True)
    print(f"tidy: {sum(map(len, groups))} files ({given.choice}), {given.jobs} at a time", flush=True)
    checks = "" if given.choice == "all" else "-clang-analyzer-*"
    begin = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        clean = all(list(pool.map(lambda files: is_clean(files, checks), groups)))
    print(f"tidy: {'no findings' if clean else 'findings above'} ({time.monotonic() - begin:.0f} s)")
    return 0 if clean else 1


if __name__ == "__main__":
    sys.exit(main())
