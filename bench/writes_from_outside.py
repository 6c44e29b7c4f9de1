#!/usr/bin/env python3
"""One client of five nodes reaches only the first: what that costs the nodes and the other clients.

    bench/writes_from_outside.py build/release/apps/greyctl/greyctl [THE GREYCTL OF ANOTHER BUILD]

Two fifths of its writes have a coordinator without a replica, so replicas check them (ADR
0020). It puts 100 values a second, while other clients overwrite many keys at a fixed rate. Beside
that cluster runs a second one, whose client reaches all nodes: the same load on the same machine
at the same time. A turn takes eight minutes, root and the package iproute2. Prints a table
in Markdown: medians, and the least and most of the rounds."""
import collections
import concurrent.futures
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tools"))
from dev_cluster import (BENCH_RAN, background_load, cluster, command_line,  # noqa: E402
                         processor_s, spread, take_turns)
from network_hosts import Host, join  # noqa: E402

Load = collections.namedtuple("Load", "keys puts_per_s")
LOADS = [Load(2_000_000, 3000)]
# Until ranges are busy and comparisons have begun; then one whole period of theirs.
WARM_UP_S = 70
MEASURED_S = 240
FILL_PATIENCE_S = 900


def observe(greyctl, load, reaches_all, both_filled):
    """The nodes' microseconds of processor time for a put, its p99 in microseconds, comparisons."""
    with (Host() as nodes, Host() as client, tempfile.TemporaryDirectory() as directory):
        join(nodes, client)
        with cluster(greyctl, directory, ["--nodes", "5"], within=nodes.enter) as reach:
            def run(*arguments):
                ran = subprocess.run([*nodes.enter, greyctl, *reach, "-o", "json",
                                      *map(str, arguments)], text=True, capture_output=True,
                                     timeout=FILL_PATIENCE_S, check=False)
                if ran.returncode not in BENCH_RAN or not ran.stdout:
                    sys.exit(f"writes_from_outside: {greyctl} {arguments[0]}: {ran.stderr}")
                return json.loads(ran.stdout)

            def so_far():
                compared = sum(node["status"]["counters"]["repair_ranges_compared"]
                               for node in run("status")["nodes"])
                return sum(processor_s(node["pid"]) for node in started), compared

            started = run("dev", "--data-dir", directory, "status")["nodes"]
            for node in [] if reaches_all else started[1:]:
                port = node["endpoint"].rpartition(":")[2]
                client.run(f"ip rule add ipproto tcp dport {port} prohibit")
            bench = ["bench", "--value-bytes", "100", "--warm-up", "0"]
            run(*bench, "--workload", "get", "--keys", load.keys, "--outstanding", 1000,
                "--duration", "100ms")
            both_filled.wait(FILL_PATIENCE_S)
            put = [*bench, "--workload", "put", "--skip-load"]
            trickle = [*client.enter, greyctl, *reach, *put, "--prefix", "trickle/",
                       "--rate", "100", "--duration", f"{2 * (WARM_UP_S + MEASURED_S)}s"]
            steady = [*put, "--keys", load.keys, "--rate", load.puts_per_s, "--duration"]
            with background_load(trickle, head_start_s=0):
                run(*steady, f"{WARM_UP_S}s")
                before = so_far()
                report = run(*steady, f"{MEASURED_S}s", "--seed", 2)
                took_s, compared = (now - then for now, then in zip(so_far(), before))
    if report["errors"]:
        print(f"{greyctl}, {load}: failed puts: {report['errors']}", file=sys.stderr)
    puts = report["latency"]["count"]
    return 1e6 * took_s / puts, 1000 * report["latency"]["p99_ms"], compared


def measure(greyctl, load):
    """As observe(), of both clusters: first that whose client reaches all nodes."""
    both_filled = threading.Barrier(2)
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        runs = [pool.submit(observe, greyctl, load, reaches_all, both_filled)
                for reaches_all in (True, False)]
        first = next(concurrent.futures.as_completed(runs))
        both_filled.abort()  # if that one has failed, the other is not to wait for it
        first.result()
        return [run.result() for run in runs]


def main():
    builds, round_count, loads = command_line(__doc__, LOADS)
    if os.geteuid() != 0 or not shutil.which("ip"):
        sys.exit("writes_from_outside: run it as root, with the package iproute2 installed")
    print("| keys | build | the client reaches | nodes' CPU µs a put | p99 µs | comparisons |")
    print("|---:|---:|---|---:|---:|---:|")
    for load in loads:
        for number, turns in enumerate(take_turns(measure, builds, round_count, load), 1):
            for reach, figures in zip(("all", "one"), zip(*turns)):
                print(f"| {load.keys:,} | {number} | {reach} |",
                      " | ".join(map(spread, zip(*figures))), "|", flush=True)


if __name__ == "__main__":
    main()
