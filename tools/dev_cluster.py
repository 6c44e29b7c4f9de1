"""A cluster of `greyctl dev`, for scripts that put a load on one."""
import contextlib
import json
import subprocess
import sys

# Exit statuses of `greyctl bench`: some operations may fail on a busy machine.
BENCH_RAN = (0, 8, 9)
PATIENCE_S = 120


@contextlib.contextmanager
def cluster(greyctl, directory, flags):
    """Runs one; gives greyctl's flags that reach it. Its nodes have to end in order."""
    command = [greyctl, "dev", "-o", "ndjson", "--data-dir", directory, "--first-port", "0", *flags]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as running:
        try:
            announced = running.stdout.readline()
            if not announced:
                sys.exit(f"{sys.argv[0]}: the cluster did not start: {running.stderr.read()}")
            report = json.loads(announced)
            secret = ["--secret-file", report["secret_file"]] if report.get("secret_file") else []
            yield ["--endpoints", report["endpoints"], *secret]
        finally:
            running.terminate()
            _, events = running.communicate(timeout=PATIENCE_S)
    if running.returncode != 0 or any(json.loads(line)["event"] != "stopped"
                                      for line in events.splitlines()):
        sys.exit(f"{sys.argv[0]}: the nodes did not end in order:\n{events}")
