"""`greyctl bench`: every workload, the document against its schema, and the page in a browser."""

import html.parser
import os
import subprocess
import unittest

from harness import (COMMAND_SECONDS, OK, UNREACHABLE, USAGE, ClusterCase, clean_environment,
                     faults)

SHORT = ("--keys", "200", "--value-bytes", "100", "--duration", "1s", "--warm-up", "100ms")


class Page(html.parser.HTMLParser):
    """Which elements have which ids, and what is drawn inside each <svg>."""

    def __init__(self, text):
        super().__init__()
        self.ids, self.drawn, self.outside, self.inside = {}, {}, [], None
        self.feed(text)

    def handle_starttag(self, tag, attrs):
        given = dict(attrs)
        self.outside += [value for name, value in attrs if name in ("src", "href")]
        if "id" in given:
            self.ids[given["id"]] = tag
        if tag == "svg":
            self.inside = given.get("id")
            self.drawn[self.inside] = []
        elif self.inside is not None and "line" in given.get("class", "").split():
            self.drawn[self.inside].append(given.get("d", ""))

    def handle_endtag(self, tag):
        if tag == "svg":
            self.inside = None


class Bench(ClusterCase):
    def browser(self, *arguments):
        """What headless Chromium prints; fails if it logs an error of the page."""
        directory = self.temporary_directory()
        done = subprocess.run(
            ["chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic",
             "--no-first-run", "--disable-background-networking", "--disable-component-update",
             "--disable-sync", "--disable-dev-shm-usage", "--enable-logging=stderr",
             f"--user-data-dir={directory}/profile", *arguments],
            stdin=subprocess.DEVNULL, capture_output=True, timeout=COMMAND_SECONDS * 2,
            cwd=directory, env=clean_environment(directory), check=False)
        errors = done.stderr.decode("utf-8", "replace")
        self.assertEqual(done.returncode, 0, errors)
        self.assertNotIn(":CONSOLE", errors)
        return done.stdout.decode()

    def test_ycsb_a_with_its_page(self):
        ended = self.expect(OK, "bench", "--workload", "ycsb-a", "--rate", "200", *SHORT,
                            "--report", "page.html", "-o", "json")
        told = ended.json
        self.assertEqual((told["loop"], told["failed"], told["unsent"]), ("open", 0, 0))
        # Whatever the machine was doing: what was due in the measured second is all there.
        self.assertIn(told["latency"]["count"], range(199, 202))
        self.assertEqual(set(told["operations"]), {"read", "update"})
        path = os.path.join(self.directory, "page.html")
        page = Page(self.browser("--dump-dom", f"file://{path}"))
        self.assertEqual(page.outside, [])
        for plot in ("throughput", "latency", "distribution"):
            self.assertEqual(page.ids.get(plot), "svg")
            self.assertTrue(page.drawn[plot], plot)
            for line in page.drawn[plot]:
                self.assertRegex(line, r"^M[0-9.]+ [0-9.]+(L[0-9.]+ [0-9.]+)+$")
        for table in ("percentiles", "configuration", "environment"):
            self.assertEqual(page.ids.get(table), "table")

    def test_the_page_paints(self):
        self.expect(OK, "bench", "--workload", "ycsb-f", *SHORT, "--report", "page.html")
        path = os.path.join(self.directory, "page.html")
        for size in ("1280,900", "390,844"):
            picture = os.path.join(self.directory, f"{size}.png")
            self.browser(f"--window-size={size}", f"--screenshot={picture}", f"file://{path}")
            with open(picture, "rb") as file:
                self.assertEqual(file.read(8), b"\x89PNG\r\n\x1a\n")

    def test_every_workload_does_its_operations(self):
        expected = {"ycsb-a": {"read", "update"}, "ycsb-b": {"read", "update"}, "ycsb-c": {"read"},
                    "ycsb-d": {"read", "insert"}, "ycsb-e": {"scan", "insert"},
                    "ycsb-f": {"read", "read-modify-write"}, "get": {"read"}, "put": {"update"}}
        for name, operations in expected.items():
            told = self.expect(OK, "bench", "--workload", name, "--prefix", f"{name}/", *SHORT,
                               "--outstanding", "8", "-o", "ndjson")
            self.assertEqual(told.out.count(b"\n"), 1)
            self.assertLessEqual(set(told.json["operations"]), operations)
            self.assertGreater(told.json["latency"]["count"], 0)
            self.assertEqual(told.json["reads_of_absent_keys"], 0, name)

    def test_people_get_a_table(self):
        text = self.expect(OK, "bench", "--workload", "get", *SHORT).text
        for part in ("p99.99", "throughput", "closed loop"):
            self.assertIn(part, text)

    def test_more_is_loaded_than_a_client_holds_at_once(self):
        self.expect(OK, "bench", "--workload", "get", "--prefix", "large/", "--keys", "20",
                    "--value-bytes", "16000000", "--outstanding", "1", "--duration", "10ms",
                    "--warm-up", "0")
        keys = self.expect(OK, "list", "large/", "-o", "raw").out.splitlines()
        self.assertEqual(len(keys), 20)
        for key in keys:
            replicas = self.expect(OK, "explain", key, "-o", "json").json["replicas"]
            sizes = [replica.get("value_bytes") for replica in replicas]
            self.assertGreaterEqual(sizes.count(16_000_000), 2, replicas)

    def test_the_check_finds_faults(self):
        told = self.expect(OK, "bench", "--workload", "get", *SHORT, "-o", "json").json
        told["schema"] = "grey/bench/9"
        told["keys"] = "many"
        told["loop"] = "none"
        del told["latency"]["max_ms"]
        told["intervals"][0]["ok"] = 0.5
        told["more"] = 1
        found = faults(told, "bench-1.json")
        for part in ("document.schema", "document.keys", "document.loop", "document.latency: lacks",
                     "document.intervals[0].ok", "document: has more"):
            self.assertIn(part, found)

    def test_what_cannot_be_done_is_said_first(self):
        self.expect(USAGE, "bench", "--workload", "ycsb-z")
        self.expect(USAGE, "bench", "--duration", "soon")
        self.assertIn("nowhere/page.html",
                      self.expect(USAGE, "bench", "--report", "nowhere/page.html").err)
        self.assertIn("bytes", self.expect(USAGE, "bench", "--value-bytes", "20000000").err)
        self.expect(UNREACHABLE, "bench", "--timeout", "1s", GREY_ENDPOINTS="127.0.0.1:1")


if __name__ == "__main__":
    unittest.main()
