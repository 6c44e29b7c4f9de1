"""One row of grey-compare, recorded by perf while Grey has its turn."""
import argparse
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import time

WARM_UP_SECONDS = 1
USUAL_SYSTEM = "Grey(?!, (client|homes|blocking)).*"


def arguments(description):
    """What the programs that use this have in common."""
    parser = argparse.ArgumentParser(description=description,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("row", help="as grey-compare --help names it")
    parser.add_argument("--system", default=USUAL_SYSTEM,
                        help="regular expression of its name in the report (default: %(default)s)")
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument("--keys", type=int, help="in the stores (default: as grey-compare)")
    parser.add_argument("--build", type=pathlib.Path, default=pathlib.Path("build/release"))
    return parser


def processes_of(comparison):
    """The ids of the generator and of the servers."""
    generator, servers = comparison, []
    for line in subprocess.run(["pgrep", "-a", "-P", str(comparison)], capture_output=True,
                               text=True, check=True).stdout.splitlines():
        if "/grey-compare-client " in line:
            generator = int(line.split()[0])
        elif "-before/" not in line:  # they may still be busy with what they were filled with
            servers.append(int(line.split()[0]))
    return generator, servers


def run(given, perf, read):
    """Runs the row, records with `perf record` and the arguments perf(generator, servers), which are
    process ids, and has the file read by read(path, generator, servers).

    Returns the system's name, its measures in that round, and what was read."""
    program = given.build / "bench/compare/grey-compare"
    if not program.exists():
        sys.exit(f"there is no {program}; `make compare` builds it")
    with tempfile.TemporaryDirectory() as folder:
        # With something to compare Grey with, here itself, the peers stay away. In the second round
        # what the nodes had to do about being filled is over.
        command = [program, "--only", given.row, "--rounds", "2", "--seconds", str(given.seconds),
                   "--before", given.build, "--output", folder]
        if given.keys:
            command += ["--keys", str(given.keys)]
        if given.system == USUAL_SYSTEM:  # what other clusters do at rest would count as its own
            command += ["--without", "grey-spread,grey-library,grey-blocking"]
        recorded = f"{folder}/perf.data"
        turn = re.compile(rf": round 2 of 2 \((?P<ms>\d+) ms\), (?P<name>{given.system})$")
        name = None
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                              text=True) as running:
            for line in running.stderr:
                print(line, end="", file=sys.stderr)
                found = turn.search(line.rstrip())
                if not found or found["name"].endswith(", before") or name:
                    continue
                name = found["name"]
                seconds = int(found["ms"]) / 1000 - WARM_UP_SECONDS  # some rows have shorter turns
                if seconds <= 0:
                    running.terminate()
                    sys.exit(f"a turn of {found['ms']} ms is too short to record; raise --seconds")
                time.sleep(WARM_UP_SECONDS)
                processes = processes_of(running.pid)
                subprocess.run(["perf", "record", "-q", *perf(*processes), "-o", recorded,
                                "--", "sleep", str(seconds)], check=True)
        if not name:
            sys.exit(f"no system of the row {given.row} is called {given.system}")
        report = json.loads(pathlib.Path(folder, "compare.json").read_text())
        measures = next(system["rounds"][1] for system in report["rows"][0]["systems"]
                        if system["name"] == name)
        return name, measures, read(recorded, *processes)
