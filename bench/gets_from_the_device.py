#!/usr/bin/env python3
"""Gets and listings of values that no cache has, not the kernel's either: as with far more data than memory.

    bench/gets_from_the_device.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

The kernel is told to forget the nodes' files, again and again while a client reads. So TMPDIR has
to be on the device that is to be measured; a row takes up to 2 GB there. Builds take turns, each
time with a new cluster (`greyctl dev`). Prints a table in Markdown.

In the rows that are `slow` each read of the device takes a millisecond at least, as in a cloud
(slow_device.cc; the last of the builds has to have it)."""
import collections
import contextlib
import functools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import BENCH_RAN, PATIENCE_S, cluster, command_line, compare  # noqa: E402

# `restarted`: nodes know nothing of the keys, and two replicas read each. Else they still have the
# keys' states, and one replica reads the value.
Load = collections.namedtuple("Load", "slow workload keys value_bytes restarted outstanding")
KINDS = [("get", 30_000, 16_000, False), ("get", 30_000, 16_000, True),
         ("get", 150_000, 1000, True), ("ycsb-e", 150_000, 1000, True)]  # the last one lists
LOADS = [Load(slow, *kind, outstanding)
         for slow in (False, True) for kind in KINDS for outstanding in (1, 8, 64)]
FORGET_INTERVAL_S = 0.1


def forget_files(directory):
    for pattern in ("*.journal", "*.sst"):
        for path in pathlib.Path(directory).rglob(pattern):
            with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def measure(slow_device, greyctl, load):
    """Operations a second that succeeded, and the errors of the others."""
    within = ["env", f"LD_PRELOAD={slow_device}"] if load.slow else []
    with (tempfile.TemporaryDirectory() as directory,
          cluster(greyctl, directory, [], within) as reach):
        def run(*arguments):
            ran = subprocess.run([greyctl, *reach, *map(str, arguments)], capture_output=True,
                                 text=True, timeout=2 * PATIENCE_S, check=False)
            if ran.returncode != 0:
                sys.exit(f"gets_from_the_device: greyctl {arguments[0]}: {ran.stderr}")

        gets = ["bench", "--workload", load.workload, "--keys", str(load.keys),
                "--value-bytes", str(load.value_bytes), "--warm-up", "0"]
        run(*gets, "--duration", "10ms")
        for node in (1, 2, 3) if load.restarted else ():
            run("dev", "--data-dir", directory, "restart", node)
        run("repair", "status", "--wait", f"{PATIENCE_S}s")
        forget_files(directory)
        command = [greyctl, *reach, "-o", "json", *gets, "--skip-load", "--seed", "2",
                   "--outstanding", str(load.outstanding), "--duration", "2s"]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as client:
            while client.poll() is None:
                time.sleep(FORGET_INTERVAL_S)
                forget_files(directory)
            printed = client.stdout.read()
    if client.returncode not in BENCH_RAN:
        sys.exit(f"gets_from_the_device: {greyctl} could not run {load}")
    report = json.loads(printed)
    return report["operations_per_second"], report["errors"]


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    slow_device = pathlib.Path(builds[-1]).resolve().parents[2] / "bench/libslow_device.so"
    if not slow_device.exists() and any(load.slow for load in loads):
        sys.exit(f"gets_from_the_device: there is no {slow_device}; its target is slow_device")
    print("| device | load | value, KB | keys' states | under way |" +
          " a second | failed |" * len(builds))
    print("|---|---|---:|---|---:|" + "---:|---:|" * len(builds))
    for load in loads:
        cells = compare(functools.partial(measure, slow_device), builds, round_count, load)
        print(f"| {'1 ms' if load.slow else 'as it is'} | {load.workload} | "
              f"{load.value_bytes / 1000:g} | {'not ' * load.restarted}in memory | "
              f"{load.outstanding} | {cells} |", flush=True)


if __name__ == "__main__":
    main()
