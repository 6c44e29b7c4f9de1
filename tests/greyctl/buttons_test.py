"""The buttons of `greyctl dev`: faults on purpose, from another shell and typed on its terminal."""

import os
import pty
import shutil
import signal
import stat
import subprocess
import termios
import unittest

from harness import GREYCTL, GREYD, NO_QUORUM, DEADLINE, DEGRADED, OK, UNKNOWN, UNREACHABLE, \
    USAGE, Case, clean_environment, is_running

REFUSED = (NO_QUORUM, DEADLINE, UNKNOWN)


class Buttons(Case):
    def setUp(self):
        super().setUp()
        self.cluster = self.dev()
        self.assertIsNotNone(self.cluster.report, self.cluster.events())
        self.endpoints = self.cluster.endpoints

    def press(self, *words, code=OK):
        return self.expect(code, "dev", *words, "-o", "json")

    def greyd(self, node, *words, directory="grey-dev"):
        return subprocess.run(
            [GREYD, *words, "--config", f"{directory}/grey.yaml", "--node", str(node),
             "--data-dir", f"{directory}/node{node}"], capture_output=True, text=True, timeout=60,
            cwd=self.directory, env=clean_environment(self.directory), check=False)

    def puts_are_refused(self, key):
        ended = self.greyctl("put", key, "refused", "--timeout", "2s")
        self.assertIn(ended.code, REFUSED, ended.err)

    def status(self):
        return self.greyctl("status", "-o", "json").json

    def is_healthy(self):
        return self.status()["healthy"]

    def test_one_node_killed_frozen_and_back(self):
        answer = self.press("kill", "2").json
        self.assertEqual([node["state"] for node in answer["nodes"]], ["runs", "down", "runs"])
        self.assertFalse(is_running(self.cluster.pid(2)))
        self.expect(OK, "put", "k", "two are enough")
        self.press("stop", "3")
        self.puts_are_refused("one is not enough")
        self.press("cont", "3")
        self.press("restart", "2")
        self.eventually(self.is_healthy)
        self.assertEqual(self.expect(OK, "get", "k").out, b"two are enough")
        self.assertEqual(self.cluster.stop(), OK)
        self.assertEqual([event["event"] for event in self.cluster.events()], ["stopped"] * 3)

    def test_a_partition_silences_nodes_and_clients_reach_them_all(self):
        self.eventually(self.is_healthy)
        answer = self.press("partition", "1,2|3").json
        self.assertEqual([node["hears"] for node in answer["nodes"]], [[1, 2], [1, 2], [3]])
        self.expect(OK, "put", "k", "majority")

        # Each side has noticed that the other is silent, and every node tells clients so.
        self.eventually(lambda: len(self.status()["troubles"]) == 4)
        nodes = self.status()["nodes"]
        self.assertTrue(all(node["reachable"] for node in nodes))
        self.assertEqual([peer["state"] for peer in nodes[2]["status"]["peers"]], ["down"] * 2)
        self.expect(OK, "put", "k", "majority")

        # Node 3 and one more run, clients reach both, and it is no majority.
        self.press("kill", "1")
        self.puts_are_refused("minority")
        self.press("heal")
        self.eventually(lambda: self.greyctl("put", "healed", "yes").code == OK)
        self.assertEqual(self.expect(OK, "get", "k").out, b"majority")
        self.press("restart", "1")
        self.eventually(self.is_healthy)

    def test_all_apart(self):
        self.press("partition", "1", "2", "3")
        self.puts_are_refused("k")
        self.assertEqual([node["hears"] for node in self.press("status").json["nodes"]],
                         [[1], [2], [3]])
        self.press("heal")
        self.eventually(lambda: self.greyctl("put", "k", "healed").code == OK)

    def test_all_killed_by_hand_may_come_back(self):
        self.expect(OK, "put", "k", "on disk")
        for node in "123":
            self.press("kill", node)
        self.expect(UNREACHABLE, "get", "k")
        for node in "123":
            self.press("restart", node)
        self.eventually(lambda: self.greyctl("get", "k").out == b"on disk")
        self.press("quit")
        self.assertEqual(self.cluster.process.wait(60), OK)

    def test_a_node_is_rebuilt_on_an_empty_disk(self):
        self.eventually(self.is_healthy)
        self.expect(OK, "put", "k", "kept by two")
        self.assertTrue(self.expect(OK, "rebuild", "2", "-o", "json").json["complete"])
        self.press("kill", "2")
        rebuilt = self.expect(OK, "rebuild", "2", "-o", "json").json  # it is given an empty disk
        self.assertTrue(rebuilt["complete"])
        self.assertGreater(rebuilt["records"], 0)
        self.press("kill", "1")  # now every answer needs the new disk
        self.eventually(lambda: self.greyctl("get", "k").out == b"kept by two")
        unknown = self.expect(USAGE, "rebuild", "9", "-o", "json").error
        self.assertIn("no node 9", unknown["message"])
        silent = self.expect(UNREACHABLE, "rebuild", "1", "--data-dir", "elsewhere", "-o", "json")
        self.assertIn("greyd init --replace", silent.error["advice"])

    def test_two_lost_disks_wait_until_the_loss_is_accepted(self):
        self.eventually(self.is_healthy)
        self.press("kill", "1")  # so the third has it
        self.eventually(lambda: self.greyctl("put", "k", "left at one").code == OK)
        self.press("kill", "2")  # or the first could come back from it
        for node in "12":
            self.press("replace", node)
        held_up = self.expect(DEGRADED, "rebuild", "2", "-o", "json").json
        self.assertEqual(held_up["ranges_held_up"], held_up["ranges_left"])
        self.assertEqual(held_up["waits_for"], [1])

        unconfirmed = self.greyd(2, "accept-loss")
        self.assertEqual(unconfirmed.returncode, USAGE)
        self.assertIn("MAY BE UNDONE", unconfirmed.stderr)
        self.assertIn("greyd accept-loss", self.expect(DEGRADED, "rebuild", "2").text)
        confirmed = self.greyd(2, "accept-loss", "--yes")
        self.assertEqual(confirmed.returncode, OK, confirmed.stderr)
        self.expect(OK, "rebuild", "2")
        self.expect(OK, "rebuild", "1")  # it follows by itself
        self.eventually(lambda: self.greyctl("get", "k").out == b"left at one")

    def test_the_only_node_goes_on_from_a_backup(self):
        self.endpoints = self.dev("--data-dir", "lone", "--nodes", "1").endpoints
        self.eventually(lambda: self.greyctl("put", "k", "backed up").code == OK)
        disk, backup = (os.path.join(self.directory, name) for name in ("lone/node1", "backup"))
        self.press("kill", "1", "--data-dir", "lone")
        shutil.copytree(disk, backup)
        self.press("restart", "1", "--data-dir", "lone")
        self.eventually(lambda: self.greyctl("put", "k", "lost").code == OK)
        self.press("kill", "1", "--data-dir", "lone")
        shutil.rmtree(disk)
        os.rename(backup, disk)
        self.assertEqual(self.greyd(1, "init", "--replace", directory="lone").returncode, OK)
        self.press("restart", "1", "--data-dir", "lone")
        self.assertIn("greyd accept-loss", self.expect(DEGRADED, "rebuild", "1").text)
        self.assertIn(self.greyctl("get", "k", "--timeout", "1s").code, (NO_QUORUM, DEADLINE))
        self.assertEqual(self.greyd(1, "accept-loss", "--yes", directory="lone").returncode, OK)
        self.expect(OK, "rebuild", "1")
        self.assertEqual(self.expect(OK, "get", "k").out, b"backed up")
        self.expect(OK, "put", "k", "afterwards")

    def test_repair_status_tells_when_all_replicas_are_alike(self):
        self.eventually(self.is_healthy)
        self.expect(OK, "repair", "status", "--wait", "1m")
        self.press("kill", "3")
        for i in range(20):
            self.expect(OK, "put", f"k{i}", "missed by node 3")
        self.eventually(lambda: self.greyctl("repair", "status").code == DEGRADED)
        away = self.expect(DEGRADED, "repair", "status", "--ranges", "-o", "json").json
        self.assertEqual(away["silent"], [3])
        self.assertIn("peer_down", {one["state"] for one in away["ranges"]})
        self.press("restart", "3")
        back = self.expect(OK, "repair", "status", "--wait", "1m", "--ranges", "-o", "json").json
        self.assertTrue(back["in_sync"])
        self.assertEqual(back["replicas_in_sync"], len(back["ranges"]))
        self.assertGreater(back["bytes_moved"], 0)
        self.assertIn(b"in sync", self.expect(OK, "repair", "status", "-o", "raw").out)
        self.expect(USAGE, "repair", "status", "--wait", "soon")

    def test_what_is_wrong_is_said(self):
        self.assertIn("no node 9", self.press("kill", "9", code=USAGE).error["message"])
        self.assertIn("twice", self.press("partition", "1|1,2", code=USAGE).error["message"])
        self.press("kill", "1")
        self.assertIn("is down", self.press("kill", "1", code=USAGE).error["message"])
        other = self.press("status", "--data-dir", "elsewhere", code=UNREACHABLE).error
        self.assertIn("elsewhere", other["message"])
        self.assertIn("--data-dir", other["advice"])

    def test_the_socket_is_its_owners(self):
        mode = os.stat(os.path.join(self.directory, "grey-dev", "control")).st_mode
        self.assertTrue(stat.S_ISSOCK(mode))
        self.assertEqual(stat.S_IMODE(mode), 0o600)

    def test_a_directory_with_a_long_name(self):
        long = os.path.join(self.directory, "x" * 120)
        cluster = self.dev("--data-dir", long, "--nodes", "1")
        self.assertIsNotNone(cluster.report, cluster.events())
        self.assertEqual(len(self.press("status", "--data-dir", long).json["nodes"]), 1)


class Terminal(Case):
    def setUp(self):
        super().setUp()
        self.screen, terminal = pty.openpty()
        self.addCleanup(os.close, self.screen)
        attributes = termios.tcgetattr(terminal)
        attributes[3] &= ~termios.ECHO
        termios.tcsetattr(terminal, termios.TCSANOW, attributes)
        # A session of its own, whose terminal this becomes with the first open.
        name = os.ttyname(terminal)
        self.process = subprocess.Popen(
            ["sh", "-c", f'exec "$0" "$@" < {name} > {name} 2>&1', GREYCTL, "dev", "--temporary",
             "--first-port", "0", "--greyd", os.environ["GREYD_PROGRAM"]],
            stdin=subprocess.DEVNULL, start_new_session=True, cwd=self.directory,
            env=clean_environment(self.directory))
        self.addCleanup(os.close, terminal)  # not earlier: without anybody on it there is nothing to read
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)
        self.read_until("Ctrl-C stops it")
        self.read_until("\n")

    def read_until(self, text):
        seen = b""
        while text.encode() not in seen:
            seen += os.read(self.screen, 1)
        return seen.decode()

    def type(self, line):
        os.write(self.screen, line.encode() + b"\n")

    def test_lines_are_commands(self):
        self.type("help")
        self.assertIn("partition GROUPS", self.read_until("Ctrl-C does"))
        self.type("kill 2")
        self.read_until("node 2 was killed")
        self.type("explode")
        self.read_until("there is no 'explode'")
        os.write(self.screen, b"\x04")  # the end of the input is no end of the nodes
        self.type("status")
        self.read_until("down")
        self.type("quit")
        self.read_until("node 3 stopped")
        self.assertEqual(self.process.wait(60), OK)

    def test_ctrl_c_ends_it(self):
        os.write(self.screen, b"\x03")
        self.read_until("node 3 stopped")
        self.assertEqual(self.process.wait(60), OK)

    def test_a_terminal_that_goes_away_ends_it(self):
        self.process.send_signal(signal.SIGHUP)
        self.assertEqual(self.process.wait(60), OK)


if __name__ == "__main__":
    unittest.main()
