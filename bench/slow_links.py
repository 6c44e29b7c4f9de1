#!/usr/bin/env python3
"""Three nodes and a client with a slow link in their way: how much of it is used, and what fails.

    bench/slow_links.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

The link is the client's, or one that all traffic between nodes shares. It is real TCP through
tc-tbf(8), in network namespaces of this script's own; that takes root and the package iproute2.
Builds take turns, each time with a new cluster (`greyctl dev`). Prints a table in Markdown."""
import collections
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import BENCH_RAN, PATIENCE_S, cluster, command_line, compare  # noqa: E402
from network_hosts import Host, join  # noqa: E402

Load = collections.namedtuple("Load", "link megabits name value_bytes outstanding")
LOADS = [Load("client", 100, "get", 16_000_000, 1), Load("client", 100, "get", 100_000, 200),
         Load("client", 100, "put", 1_000_000, 32),
         Load("client", 10, "get", 1_000_000, 4), Load("client", 10, "get", 100_000, 32),
         Load("client", 10, "put", 1_000_000, 4), Load("client", 10, "put", 100_000, 64),
         Load("nodes", 50, "put", 1_000_000, 16), Load("nodes", 50, "put", 100_000, 64),
         Load("nodes", 3, "rebuild", 16_000_000, 1), Load("nodes", 20, "catch-up", 4_000_000, 4)]


def run(greyctl, *arguments):
    ran = subprocess.run([*greyctl, *arguments], capture_output=True, text=True,
                         timeout=PATIENCE_S, check=False)
    if ran.returncode != 0:
        sys.exit(f"slow_links: greyctl {arguments[0]}: {ran.stderr}")
    return ran.stdout


def bring_back(greyctl, directory, load):
    """As measure(), of node 2: it is given an empty disk, or has been down for the writes."""
    began_s = time.monotonic()
    try:
        if load.name == "rebuild":
            run(greyctl, "rebuild", "2", "--data-dir", directory)
        else:
            run(greyctl, "dev", "--data-dir", directory, "restart", "2")
            run(greyctl, "repair", "status", "--wait", f"{2 * PATIENCE_S}s")
    except subprocess.TimeoutExpired:
        return 0, {"unfinished": 1}
    took_s = time.monotonic() - began_s
    nodes = json.loads(run(greyctl, "status", "-o", "json"))["nodes"]
    counter = "recovered_bytes" if load.name == "rebuild" else "repair_bytes"
    all_bytes = load.outstanding * load.value_bytes
    if sum(node["status"]["counters"][counter] for node in nodes) < all_bytes:
        return 0, {"incomplete": 1}
    megabits = all_bytes * 8 / 1e6 / took_s
    return 100 * megabits / load.megabits, {}


def measure(greyctl, load):
    """Per cent of the link that carried values of operations that succeeded; the others' errors."""
    with (Host() as nodes, Host() as client, tempfile.TemporaryDirectory() as directory,
          contextlib.ExitStack() as running):
        join(nodes, client)
        reach = running.enter_context(cluster(greyctl, directory, [], within=nodes.enter))
        bench = [*client.enter, greyctl, *reach, "-o", "json", "bench",
                 "--workload", "put" if load.name == "put" else "get",
                 "--value-bytes", str(load.value_bytes), "--warm-up", "0"]
        operator = [*nodes.enter, greyctl, *reach]
        brings_back = load.name in ("rebuild", "catch-up")
        if brings_back:
            run(operator, "dev", "--data-dir", directory, "kill", "2")
        if load.name != "put":
            bench += ["--keys", str(load.outstanding)]
            subprocess.run([*bench, "--outstanding", "1", "--duration", "100ms"], check=True,
                           stdout=subprocess.DEVNULL, timeout=PATIENCE_S)
        if load.link == "nodes":
            # Nodes of `greyctl dev` talk through its relay: each byte passes twice.
            nodes.slow_down("lo", 2 * load.megabits)
        else:
            for host in (nodes, client):
                host.slow_down("wire", load.megabits)
        if brings_back:
            return bring_back(operator, directory, load)
        ran = subprocess.run([*bench, "--skip-load", "--outstanding", str(load.outstanding),
                              "--duration", "12s"], stdout=subprocess.PIPE, timeout=PATIENCE_S,
                             check=False)
    if ran.returncode not in BENCH_RAN:
        sys.exit(f"slow_links: {greyctl} could not run {load}")
    report = json.loads(ran.stdout)
    copies = 2 if load.link == "nodes" else 1
    megabits = report["operations_per_second"] * load.value_bytes * copies * 8 / 1e6
    return 100 * megabits / load.megabits, report["errors"]


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    if os.geteuid() != 0 or not shutil.which("tc"):
        sys.exit("slow_links: run it as root, with the package iproute2 installed")
    print("| link, Mbit/s | load | under way |" + " % of the link | failed |" * len(builds))
    print("|---|---|---:|" + "---:|---:|" * len(builds))
    for load in loads:
        print(f"| {load.link}, {load.megabits} | {load.name} of {load.value_bytes / 1e6:g} MB | "
              f"{load.outstanding} |", compare(measure, builds, round_count, load), "|",
              flush=True)


if __name__ == "__main__":
    main()
