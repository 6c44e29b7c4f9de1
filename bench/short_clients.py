#!/usr/bin/env python3
"""Programs that connect, write once and end, eight at a time: how their writes fare on three nodes.

    bench/short_clients.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Builds take turns, each time with a new cluster (`greyctl dev`). Prints sums, in Markdown."""
import collections
import concurrent.futures
import json
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import PATIENCE_S, cluster, command_line  # noqa: E402

PUTS = 300
Load = collections.namedtuple("Load", "keys")
LOADS = [Load(PUTS), Load(1)]


def measure(greyctl, keys):
    """Puts, the PREPAREs that they took, and those that did not succeed."""
    with tempfile.TemporaryDirectory() as directory, cluster(greyctl, directory, []) as reach:
        def run(*arguments):
            return subprocess.run([greyctl, *reach, *arguments], capture_output=True,
                                  timeout=PATIENCE_S, check=False)

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            puts = list(pool.map(lambda i: run("put", str(i % keys), "value"), range(PUTS)))
        nodes = json.loads(run("status", "-o", "json").stdout)["nodes"]
    return (PUTS, sum(node["status"]["counters"]["prepares"] for node in nodes),
            sum(put.returncode != 0 for put in puts))


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    print("| keys |" + " puts | PREPAREs | failed or in doubt |" * len(builds))
    print("|---:|" + "---:|---:|---:|" * len(builds))
    for (keys,) in loads:
        rounds = [[count for build in builds for count in measure(build, keys)]
                  for _ in range(round_count)]
        print(f"| {keys} |", " | ".join(str(sum(column)) for column in zip(*rounds)), "|", flush=True)


if __name__ == "__main__":
    main()
