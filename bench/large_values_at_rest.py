#!/usr/bin/env python3
"""Work that wants the names and versions of large values, and not their bytes: how long it takes.

    bench/large_values_at_rest.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

list: the names of all keys, for the first time since they were written.
crash: a node is killed and started, until it is known to be in sync with the others.
Builds take turns, each time with a new cluster (`greyctl dev`). Prints a table in Markdown."""
import collections
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import PATIENCE_S, cluster, command_line, compare  # noqa: E402

Load = collections.namedtuple("Load", "name keys value_bytes")
LOADS = [Load("list", 10_000, 40_000), Load("list", 5000, 100_000), Load("list", 1000, 1_000_000),
         Load("list", 40, 16_000_000), Load("crash", 1000, 1_000_000)]


def measure(greyctl, load):
    """Milliseconds, and by how many keys the listing is off."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        def run(*arguments):
            return subprocess.run([greyctl, *reach, *map(str, arguments)], stdout=subprocess.PIPE,
                                  timeout=2 * PATIENCE_S, check=True).stdout

        listing = ["list", "-o", "ndjson"]
        in_sync = ["repair", "status", "--wait", f"{PATIENCE_S}s"]
        run("bench", "--workload", "get", "--keys", load.keys, "--value-bytes", load.value_bytes,
            "--outstanding", 1, "--warm-up", 0, "--duration", "10ms")
        run(*in_sync)
        began_s = time.monotonic()
        if load.name == "crash":
            for button in ("kill", "restart"):
                run("dev", "--data-dir", directory, button, 2)
        printed = run(*(listing if load.name == "list" else in_sync))
        took_ms = 1000 * (time.monotonic() - began_s)
        listed = (printed if load.name == "list" else run(*listing)).splitlines()
        return took_ms, {"too few or many": abs(load.keys - len(listed))}


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| work | keys | value, MB |" + " ms | failed |" * len(builds))
    print("|---|---:|---:|" + "---:|---:|" * len(builds))
    for load in loads:
        print(f"| {load.name} | {load.keys:,} | {load.value_bytes / 1e6:g} |",
              compare(measure, builds, round_count, load), "|", flush=True)


if __name__ == "__main__":
    main()
