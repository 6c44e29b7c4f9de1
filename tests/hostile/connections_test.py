"""Connections that only take up room: bytes that trickle in, peers that say nothing, thousands of
them, and the limit."""

import contextlib
import json
import resource
import signal
import socket
import subprocess
import threading
import time
import unittest

from scene import Case, Watch
from harness import GREYCTL, OK
from wire import HELLO_ACK, PING, PONG, Closed, frame, hello, pack, request

STATUS = 2


class SlowLoris(Case):
    def test_bytes_that_trickle_in(self):
        cluster = self.cluster()
        node = cluster.nodes[0]
        self.serves(cluster)
        watch = Watch(self, node)
        told = []

        def trickle(connection, data):
            try:
                for at in range(len(data)):
                    connection.send_bytes(data[at:at + 1])
                    time.sleep(0.4)
            except OSError:
                pass

        def attack(established):
            with node.connect(60) as connection:
                if established:
                    connection.handshake()
                    # One that pings is alive: only the frame takes too long.
                    data = frame(request(1, STATUS, b"\xc0" * 1000), 2)
                else:
                    data = frame(hello(), 1)
                sender = threading.Thread(target=trickle, args=(connection, data))
                sender.start()
                told.append((established, connection.why_closed()))
                connection.close()
                sender.join()

        attackers = [threading.Thread(target=attack, args=(i % 2 == 0,)) for i in range(40)]
        for attacker in attackers:
            attacker.start()
        while any(attacker.is_alive() for attacker in attackers):
            self.serves(cluster)
            time.sleep(0.5)
        self.assertEqual(set(told), {(True, "frame_timeout"), (False, "handshake_timeout")})
        self.assertEqual(len(told), 40)
        watch.recovers()


class Idle(Case):
    def setUp(self):
        super().setUp()
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        wanted = min(hard, 4096) if hard != resource.RLIM_INFINITY else 4096
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, wanted), hard))

    def test_by_the_thousand_without_a_word(self):
        cluster = self.cluster()
        node = cluster.nodes[0]
        self.serves(cluster)
        watch = Watch(self, node)
        sockets = []
        for i in range(2000):
            sockets.append(socket.create_connection(("127.0.0.1", node.port), timeout=30))
            if i % 250 == 249:
                self.serves(cluster)
                # Those that say nothing make room for one another, so that they are few.
                self.eventually(lambda: node.descriptors() <= watch.descriptors + 256)
        # All the others go by themselves.
        self.eventually(lambda: node.descriptors() <= watch.descriptors + 1)
        for one in sockets:
            one.close()
        watch.recovers()

    def test_after_the_handshake_silence_is_found_by_ping(self):
        cluster = self.cluster()
        node = cluster.nodes[0]
        watch = Watch(self, node)
        silent, alive = node.connect(60), node.connect(60)
        for connection in (silent, alive):
            self.addCleanup(connection.close)
            connection.handshake()
        ended = []
        waiting = threading.Thread(target=lambda: ended.append(silent.why_closed()))
        waiting.start()
        while waiting.is_alive():  # the other one answers PING, and stays
            envelope = alive.receive()
            if envelope[0] == PING:
                alive.send(pack([PONG, envelope[1]]))
        self.assertEqual(ended, ["idle_timeout"])
        alive.send(request(1, STATUS))
        alive.receive()
        alive.close()
        silent.close()
        watch.recovers()

    def crowd(self, open_files):
        """A node with that limit (soft:hard), and how many of 1,100 clients it lets in while it
        has to begin new files."""
        cluster = self.cluster(start=False)
        node = cluster.nodes[0]
        node.start(launcher=["prlimit", f"--nofile={open_files}"])
        writer = subprocess.Popen([GREYCTL, "batch"], stdin=subprocess.PIPE,
                                  stdout=subprocess.DEVNULL,
                                  env=cluster.environment(GREY_ENDPOINTS=cluster.endpoints))
        self.addCleanup(writer.wait)
        self.addCleanup(writer.kill)

        def puts(count, value):
            return "".join(json.dumps({"op": "put", "key": str(i), "value": value}) + "\n"
                           for i in range(count)).encode()

        writer.stdin.write(puts(2000, "it connects for the first thousand"))
        writer.stdin.flush()
        self.eventually(lambda: cluster.greyctl("get", "0").code == OK)
        inside = 0
        for _ in range(1100):
            connection = node.connect()
            self.addCleanup(connection.close)
            try:
                connection.handshake()
                connection.send(pack([PING, 1]))
                while connection.receive()[0] != PONG:
                    pass
                inside += 1
            except Closed:
                pass  # and it does not hang up
        writer.communicate(puts(30, "x" * 1_000_000), timeout=120)
        self.assertEqual(writer.returncode, OK, node.log())
        return node, inside

    def test_the_usual_soft_limit_of_open_files_is_raised(self):
        node, inside = self.crowd("1024:2048")
        self.assertGreaterEqual(inside, 1020)
        self.assertNotIn("is lowered", node.log())

    def test_a_low_hard_limit_of_open_files_costs_clients_and_not_the_node(self):
        node, inside = self.crowd("1024:1024")
        self.assertGreaterEqual(inside, 200)
        self.assertIn("limits.connections is lowered", node.log())

    def test_a_limit_of_open_files_that_leaves_none_for_clients_is_refused(self):
        node = self.cluster(start=False).nodes[0]
        with self.assertRaisesRegex(AssertionError, "256 open files: raise that to"):
            node.start(launcher=["prlimit", "--nofile=256"])
        self.assertEqual(node.process.poll(), 1)

    def burst(self, node, count, with_hello):
        """So many connections that are all there when the node looks next."""
        connections = []
        node.process.send_signal(signal.SIGSTOP)
        for _ in range(count):
            connections.append(node.connect())
            self.addCleanup(connections[-1].close)
            if with_hello:
                connections[-1].send(hello())
        node.process.send_signal(signal.SIGCONT)
        return connections

    def all_get_in_at_once(self, cores):
        node = self.cluster(extra=f"cores: {cores}\n").nodes[0]
        refused = 0
        for connection in self.burst(node, 500, with_hello=True):
            try:
                self.assertEqual(connection.receive()[0], HELLO_ACK)
            except Closed:
                refused += 1
        self.assertEqual(refused, 0)

    def test_clients_that_come_at_once_are_not_taken_for_silent_ones(self):
        self.all_get_in_at_once(cores=1)

    def test_clients_that_come_at_once_are_not_taken_for_silent_ones_by_several_loops(self):
        self.all_get_in_at_once(cores=2)

    def descriptors_of_a_burst(self, cores, with_hello):
        cluster = self.cluster(nodes=3, extra=f"cores: {cores}\nlimits: {{connections: 8}}\n")
        node = cluster.nodes[0]
        with contextlib.suppress(Closed):
            self.burst(node, 3000, with_hello)[-1].receive()
        return node.descriptor_slots()

    def test_a_silent_burst_leaves_descriptors_for_files(self):
        self.assertLessEqual(self.descriptors_of_a_burst(cores=1, with_hello=False), 256)

    def test_a_burst_beyond_the_limit_leaves_descriptors_for_files(self):
        self.assertLessEqual(self.descriptors_of_a_burst(cores=1, with_hello=True), 256)

    def test_a_burst_does_not_pile_up_before_several_loops(self):
        self.assertLessEqual(self.descriptors_of_a_burst(cores=2, with_hello=True), 512)

    def test_at_the_limit_clients_are_told_and_peers_get_in(self):
        cluster = self.cluster(nodes=3, extra="limits: {connections: 8}\n")
        node, last = cluster.nodes[0], cluster.nodes[2]
        last.stop()
        inside, refused = [], 0
        for _ in range(200):
            connection = node.connect()
            self.addCleanup(connection.close)
            try:
                self.assertEqual(connection.handshake()[0], HELLO_ACK)
                connection.send(pack([PING, 1]))
                while connection.receive()[0] != PONG:
                    pass
                inside.append(connection)
            except Closed as closed:
                self.assertIn(closed.code, ("too_many_connections", ""))
                refused += 1
        self.assertLessEqual(len(inside), 8)
        self.assertGreaterEqual(refused, 192)
        last.start()
        others = ",".join(f"127.0.0.1:{one.endpoint}" for one in cluster.nodes[1:])

        def is_up():
            ended = cluster.greyctl("status", "-o", "json", endpoints=others)
            nodes = json.loads(ended.text)["nodes"] if ended.text else []
            peers = [peer for one in nodes if one["id"] == 3 and one.get("status")
                     for peer in one["status"]["peers"]]
            return len(peers) == 2 and {peer["state"] for peer in peers} == {"up"}

        self.eventually(is_up)
        for connection in inside:
            connection.close()
        self.eventually(lambda: cluster.greyctl("put", "k", "v").code == OK)
        self.serves(cluster)


if __name__ == "__main__":
    unittest.main(verbosity=2)
