#!/usr/bin/env python3
"""A node is restarted while clients go on writing: how long until it is known to be in sync.

    bench/restart_under_load.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

restart: after SIGTERM. replace: with an empty disk.
Puts of 100 B come at a fixed rate; among a billion keys nearly each is a new one. The last row is
more than two slow processors take while replicas read before they write. A wait that is given up
counts as its limit. Builds take turns, each time with a new cluster (`greyctl dev`).
Prints a table in Markdown."""
import collections
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import PATIENCE_S, background_load, cluster, command_line, compare  # noqa: E402

Load = collections.namedtuple("Load", "button keys per_second before_s wait_s")
LOADS = [Load("restart", 20, 20_000, 3, 30),
         Load("replace", 20, 20_000, 3, 30),
         Load("restart", 1_000_000_000, 5_000, 30, 90),
         Load("replace", 1_000_000_000, 5_000, 30, 90),
         Load("restart", 1_000_000_000, 15_000, 45, 120)]


def measure(greyctl, load):
    """Seconds, and whether the wait was given up."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        def command(*arguments):
            return [greyctl, *reach, *map(str, arguments)]

        puts = command("bench", "--workload", "put", "--skip-load", "--value-bytes", 100,
                       "--keys", load.keys, "--rate", load.per_second,
                       "--duration", f"{load.before_s + load.wait_s + PATIENCE_S}s")
        with background_load(puts, load.before_s):
            subprocess.run(command("dev", "--data-dir", directory, load.button, 3),
                           stdout=subprocess.DEVNULL, timeout=PATIENCE_S, check=True)
            began_s = time.monotonic()
            waited = subprocess.run(command("repair", "status", "--wait", f"{load.wait_s}s"),
                                    capture_output=True, text=True,
                                    timeout=load.wait_s + PATIENCE_S, check=False)
            took_s = time.monotonic() - began_s
    if waited.returncode != 0 and took_s < load.wait_s - 1:
        sys.exit(f"restart_under_load: {greyctl} could not wait: {waited.stderr}")
    return took_s, {"given up": int(waited.returncode != 0)}


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| node | keys | puts a second |" + " s until in sync | failed |" * len(builds))
    print("|---|---:|---:|" + "---:|---:|" * len(builds))
    for load in loads:
        print(f"| {load.button} | {load.keys:,} | {load.per_second:,} |",
              compare(measure, builds, round_count, load), "|", flush=True)


if __name__ == "__main__":
    main()
