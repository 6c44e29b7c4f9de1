"""list and batch against three nodes."""

import base64
import json
import unittest

from harness import NOT_FOUND, OK, PRECONDITION, UNREACHABLE, USAGE, ClusterCase


def lines_of(*objects):
    return "".join(json.dumps(line) + "\n" for line in objects).encode()


class Lists(ClusterCase):
    def put_many(self, prefix, count):
        keys = [f"{prefix}{i:04}" for i in range(count)]
        self.expect(OK, "batch", stdin=lines_of(
            *({"op": "put", "key": key, "value": "v" + key} for key in keys)))
        return keys

    def test_keys_in_order_however_many(self):
        keys = self.put_many("many/", 2300)
        self.assertEqual(self.expect(OK, "list", "many/").text.splitlines(), keys)
        self.assertEqual(self.expect(OK, "list", "many/1").text.splitlines(),
                         [key for key in keys if key.startswith("many/1")])
        self.assertEqual(self.expect(OK, "list", "none/").out, b"")

    def test_limit_and_where_to_go_on(self):
        keys = self.put_many("limit/", 25)
        document = self.expect(OK, "list", "limit/", "--limit", "10", "-o", "json").json
        self.assertEqual([key["key"] for key in document["keys"]], keys[:10])
        self.assertEqual((document["count"], document["complete"]), (10, True))
        rest = self.expect(OK, "list", "limit/", "--after", document["next"], "-o", "json").json
        self.assertEqual([key["key"] for key in rest["keys"]], keys[10:])
        self.assertNotIn("next", rest)
        shown = self.expect(OK, "list", "limit/", "--limit", "5", "-o", "table")
        self.assertIn("5 keys; there may be more: --after limit/0004", shown.err)

    def test_a_limit_is_a_plain_number(self):
        for wrong in "-1", "", "010":
            self.assertIn(f"--limit: '{wrong}'", self.expect(USAGE, "list", "--limit", wrong).err)

    def test_values_and_versions(self):
        self.put_many("values/", 3)
        lines = self.expect(OK, "list", "values/", "--values", "-o", "ndjson").lines
        self.assertEqual([line["value"] for line in lines],
                         ["vvalues/0000", "vvalues/0001", "vvalues/0002"])
        version = self.expect(OK, "get", "values/0001", "-o", "json").json["version"]
        self.assertEqual(lines[1]["version"], version)
        self.assertIn("raw", self.expect(USAGE, "list", "--values", "-o", "raw").err)

    def test_keys_of_any_bytes(self):
        keys = [b"bytes/\n", b"bytes/\x01", b"bytes/\xff"]
        self.expect(OK, "batch", stdin=lines_of(
            *({"op": "put", "key_base64": base64.b64encode(key).decode(), "value": ""}
              for key in keys)))
        ended = self.expect(OK, "list", "bytes/", "-0")
        self.assertEqual(ended.out, b"".join(key + b"\0" for key in sorted(keys)))
        shown = self.expect(OK, "list", "bytes/", "-o", "table")
        self.assertEqual(shown.text.splitlines(), ["bytes/\\x01", "bytes/\\x0a", "bytes/\\xff"])
        self.expect(USAGE, "list", "-0", "-o", "json")

    def test_removed_keys_are_not_listed(self):
        self.put_many("gone/", 3)
        self.expect(OK, "delete", "gone/0001")
        self.assertEqual(self.expect(OK, "list", "gone/").text.splitlines(),
                         ["gone/0000", "gone/0002"])

    def test_nobody_there(self):
        self.expect(UNREACHABLE, "list", GREY_ENDPOINTS="127.0.0.1:1")


class Batches(ClusterCase):
    def test_each_line_has_its_outcome(self):
        ended = self.greyctl("batch", stdin=lines_of(
            {"op": "put", "key": "b/a", "value": "1"},
            {"op": "put", "key": "b/b", "value": "1"}))
        self.assertEqual(ended.code, OK, ended.err)
        ended = self.greyctl("batch", stdin=lines_of(
            {"op": "get", "key": "b/a"},
            {"op": "cas", "key": "b/b", "value": "2", "expect_value": "0"},
            {"op": "get", "key": "b/none"},
            {"op": "remove", "key": "b/a"},
            {"op": "cas", "key": "b/c", "value": "3", "expect_absent": True}) + b"\n")
        self.assertEqual(ended.code, PRECONDITION)
        lines = ended.lines
        self.assertEqual([line["outcome"] for line in lines],
                         ["ok", "precondition_failed", "not_found", "ok", "ok"])
        self.assertEqual([line["line"] for line in lines], [1, 2, 3, 4, 5])
        self.assertEqual(lines[0]["value"], "1")
        self.assertEqual(self.expect(OK, "get", "b/c").out, b"3")

    def test_a_wrong_line_ends_it_and_those_before_are_done(self):
        path = self.write("ops", lines_of({"op": "put", "key": "w/a", "value": "1"}) + b"nonsense\n"
                          + lines_of({"op": "put", "key": "w/b", "value": "1"}))
        ended = self.expect(USAGE, "batch", "--file", path)
        self.assertIn("line 2", ended.err)
        self.assertEqual(ended.json["outcome"], "ok")
        self.expect(OK, "get", "w/a")
        self.expect(NOT_FOUND, "get", "w/b")
        self.expect(USAGE, "batch", "--file", "not-there")


if __name__ == "__main__":
    unittest.main()
