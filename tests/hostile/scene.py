"""Real nodes that can be attacked, watched from outside, and talked to by a well-behaved client."""

import ctypes
import os
import signal
import socket
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "greyctl"))
import harness  # noqa: E402  (the path above)
from wire import Connection  # noqa: E402

PEER_SECRET = b"what only the nodes of this test know"
CLIENT_SECRET = b"what its clients know as well, and no more"
LIBC = ctypes.CDLL(None)


def end_with_parent():
    LIBC.prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG


RESERVED = []  # bound and never listened at: nobody else is given these ports until the tests end


def reserve_ports(count):
    sockets = [socket.socket() for _ in range(count)]
    for one in sockets:
        one.bind(("127.0.0.1", 0))
        one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # lets a node listen there
    RESERVED.extend(sockets)
    return [one.getsockname()[1] for one in sockets]


class Node:
    """One greyd. `port` is where it listens, `endpoint` what the topology says (a proxy's perhaps)."""

    def __init__(self, cluster, number, port, endpoint):
        self.cluster, self.number, self.port, self.endpoint = cluster, number, port, endpoint
        self.data = os.path.join(cluster.directory, f"node{number}")
        self.log_path = self.data + ".log"
        self.process = None

    def command(self, verb, *more):
        return [harness.GREYD, verb, "--config", self.cluster.config, "--node", str(self.number),
                "--data-dir", self.data, *more]

    def start(self, *more, launcher=(), **environment):
        if not os.path.exists(os.path.join(self.data, "identity")):
            subprocess.run(self.command("init"), check=True, env=self.cluster.environment())
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(
                [*launcher, *self.command("run", "--listen", f"127.0.0.1:{self.port}", *more)],
                stdout=log, stderr=log, stdin=subprocess.DEVNULL, preexec_fn=end_with_parent,
                env=self.cluster.environment(**environment))
        end = time.monotonic() + 30
        while True:
            if self.process.poll() is not None or time.monotonic() > end:
                raise AssertionError(f"node {self.number} did not start: {self.log()}")
            try:
                socket.create_connection(("127.0.0.1", self.port), timeout=5).close()
                return
            except OSError:
                time.sleep(0.05)

    def stop(self, how=signal.SIGKILL):
        if self.process is not None:
            self.process.send_signal(how)
            self.process.wait(30)
            self.process = None

    def log(self):
        with open(self.log_path, encoding="utf-8", errors="replace") as file:
            return file.read()

    def _proc(self, name):
        with open(f"/proc/{self.process.pid}/{name}", encoding="ascii") as file:
            return file.read()

    def resident_bytes(self):
        return int(self._proc("statm").split()[1]) * os.sysconf("SC_PAGE_SIZE")

    def descriptors(self):
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))

    def descriptor_slots(self):
        """The most descriptors that it has ever had, rounded up to a power of two."""
        return int(self._proc("status").split("FDSize:")[1].split()[0])

    def processor_ticks(self):
        fields = self._proc("stat").rsplit(")", 1)[1].split()
        return int(fields[11]) + int(fields[12])

    def connect(self, timeout=30):
        return Connection(self.port, timeout)


class Cluster:
    def __init__(self, directory, nodes=1, extra="", encryption="off", proxied=False, name="dev"):
        self.directory, self.encryption = directory, encryption
        self.config = os.path.join(directory, "grey.yaml")
        ports = reserve_ports(2 * nodes)
        self.nodes = [Node(self, i + 1, ports[2 * i], ports[2 * i + 1] if proxied else ports[2 * i])
                      for i in range(nodes)]
        with open(self.config, "w", encoding="ascii") as file:
            file.write(f"cluster:\n  id: {name}\n  nodes:\n")
            for node in self.nodes:
                file.write(f'    - {{id: {node.number}, endpoint: "127.0.0.1:{node.endpoint}"}}\n')
            file.write(extra)
            if encryption != "off":
                file.write(f"security:\n  encryption: {encryption}\n"
                           f"  peer_secret_file: '{self.secret_file('peer', PEER_SECRET)}'\n"
                           f"  client_secret_file: '{self.secret_file('client', CLIENT_SECRET)}'\n")

    def secret_file(self, name, secret, mode=0o600):
        path = os.path.join(self.directory, name + ".secret")
        with open(path, "wb") as file:
            file.write(secret + b"\n")
        os.chmod(path, mode)
        return path

    def environment(self, **more):
        # AddressSanitizer keeps 256 MiB of what was freed, which a Watch would take for a leak.
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=8"
        return harness.clean_environment(self.directory, ASAN_OPTIONS=sanitizer, **more)

    @property
    def endpoints(self):
        return ",".join(f"127.0.0.1:{node.endpoint}" for node in self.nodes)

    def start(self):
        for node in self.nodes:
            node.start()

    def close(self):
        for node in self.nodes:
            node.stop()

    def greyctl(self, *arguments, endpoints=None, secret=None, stdin=b"", **environment):
        """As its clients do: with the right secret where there is one. False for `secret`: none."""
        if secret is None and self.encryption != "off":
            secret = os.path.join(self.directory, "client.secret")
        if secret:
            environment["GREY_SECRET_FILE"] = secret
        return harness.Ended(subprocess.run(
            [harness.GREYCTL, *arguments], input=stdin, capture_output=True,
            timeout=harness.COMMAND_SECONDS, cwd=self.directory, check=False,
            env=self.environment(GREY_ENDPOINTS=endpoints or self.endpoints, **environment)))


class Case(harness.Case):
    def cluster(self, *arguments, start=True, **more):
        cluster = Cluster(self.directory, *arguments, **more)
        self.addCleanup(cluster.close)
        if start:
            cluster.start()
            self.eventually(lambda: cluster.greyctl("put", "ready", "yes").code == harness.OK)
        return cluster

    def serves(self, cluster):
        """A well-behaved client has its way."""
        value = os.urandom(8).hex()
        put = cluster.greyctl("put", "well-behaved", value)
        self.assertEqual(put.code, harness.OK, put.err)
        got = cluster.greyctl("get", "well-behaved", "-o", "raw")
        self.assertEqual((got.code, got.text), (harness.OK, value), got.err)


class Watch:
    """Everything of a node that an attack could use up, before and after it."""

    # What allocators keep, and what caches of the well-behaved client's work take.
    RESIDENT_SLACK = 32 << 20

    def __init__(self, case, node):
        self.case, self.node = case, node
        self.resident, self.descriptors = node.resident_bytes(), node.descriptors()

    def recovers(self):
        node = self.node
        self.case.assertIsNone(node.process.poll(), node.log())
        self.case.eventually(lambda: node.descriptors() <= self.descriptors + 1)
        self.case.eventually(
            lambda: node.resident_bytes() <= self.resident + self.RESIDENT_SLACK)
        self.case.eventually(self._is_calm)

    def _is_calm(self):
        """It uses less than a fifth of a processor for half a second."""
        before = self.node.processor_ticks()
        time.sleep(0.5)
        return self.node.processor_ticks() - before <= os.sysconf("SC_CLK_TCK") // 10


class Proxy:
    """Between whoever connects to `port` and a node: what passes goes through `change(direction,
    offset, bytes)`, direction 0 towards the node. Keeps a record of both directions' bytes."""

    def __init__(self, port, target, change=None):
        self.target, self.change = target, change
        self.recorded = [bytearray(), bytearray()]
        self.lock = threading.Lock()
        self.open_ends = {}  # sockets, and how many of their two directions still run
        self.listener = socket.socket()
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.listener.bind(("127.0.0.1", port))
        self.listener.listen(64)
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        # shutdown() wakes the accepting thread; close() alone does not.
        try:
            self.listener.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
        self.listener.close()

    def _accept(self):
        while True:
            try:
                near, _ = self.listener.accept()
            except OSError:
                return
            try:
                far = socket.create_connection(("127.0.0.1", self.target), timeout=30)
            except OSError:
                near.close()
                continue
            change = self.change() if self.change else None
            with self.lock:
                self.open_ends[near] = self.open_ends[far] = 2
            for direction, (source, sink) in enumerate(((near, far), (far, near))):
                source.settimeout(120)
                threading.Thread(target=self._pump, args=(direction, source, sink, change),
                                 daemon=True).start()

    def _pump(self, direction, source, sink, change):
        offset = 0
        try:
            while data := source.recv(1 << 16):
                self.recorded[direction] += data
                changed = change(direction, offset, data) if change else data
                offset += len(data)
                sink.sendall(changed)
        except OSError:
            pass
        for one in (source, sink):
            try:
                one.shutdown(socket.SHUT_RDWR)  # which ends the other direction, too
            except OSError:
                pass
        with self.lock:
            self.open_ends[source] -= 1
            self.open_ends[sink] -= 1
            for one in (source, sink):
                if self.open_ends[one] == 0:
                    del self.open_ends[one]
                    one.close()
