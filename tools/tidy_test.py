#!/usr/bin/env python3
"""Tests of tidy.py and .clang-tidy: findings are planted in a small tree, and have to be told."""

import contextlib
import io
import json
import pathlib
import shutil
import tempfile
import unittest
from unittest import mock

import tidy

HEADER = "#include <expected>\nstd::expected<int, int> write();\n"
INCLUDE = '#include "store/disk/write.h"\n'


def look_at(first, second, header=""):
    """Whether a folder of two such files is clean, and what was said."""
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        build = root / "build/lint"
        for made in (build, root / "store/disk"):
            made.mkdir(parents=True)
        shutil.copy(tidy.ROOT / ".clang-tidy", root)
        (root / "store/disk/write.h").write_text(HEADER + header)
        files = {"store/disk/first.cc": first, "store/disk/second.cc": second}
        for name, text in files.items():
            (root / name).write_text(INCLUDE + text)
        (build / "compile_commands.json").write_text(json.dumps([
            {"directory": str(build), "file": str(root / name),
             "command": f"/usr/bin/clang++-19 -std=c++23 -I{root} -c {root / name}"}
            for name in files]))
        said = io.StringIO()
        with mock.patch.multiple(tidy, ROOT=root, BUILD=build), contextlib.chdir(root), \
                contextlib.redirect_stdout(said):
            return tidy.is_clean(list(files), "-clang-analyzer-*"), said.getvalue()


class TidyTest(unittest.TestCase):
    def test_a_result_dropped_on_purpose_passes_at_once(self):
        self.assertEqual(look_at("void a() { (void)write(); }", "void b() {}"), (True, ""))

    def test_a_result_that_nobody_looks_at_is_told_with_its_own_file(self):
        is_clean, said = look_at("void a() {}", "void b() { write(); }")
        self.assertFalse(is_clean)
        self.assertRegex(said, r"second\.cc:2:.*bugprone-unused-return-value")
        self.assertNotIn("file by file", said)

    def test_a_misuse_of_the_standard_library_is_told_although_its_headers_are_skipped(self):
        is_clean, said = look_at("", "#include <string>\n"
                                 "auto b(std::string s) { auto t = std::move(s); return s + t; }")
        self.assertFalse(is_clean)
        self.assertRegex(said, r"second\.cc:3:.*bugprone-use-after-move")

    def test_headers_of_nested_modules_are_looked_at(self):
        is_clean, said = look_at("", "", header="inline int* none() { return 0; }")
        self.assertFalse(is_clean)
        self.assertRegex(said, r"write\.h:3:.*modernize-use-nullptr")

    def test_the_same_private_name_twice_is_no_finding(self):
        private = "namespace { int f() { return 1; } }\n"
        is_clean, said = look_at(private + "int a() { return f(); }",
                                 private + "int b() { return f(); }")
        self.assertTrue(is_clean, said)
        self.assertIn("file by file", said)

    def test_the_product_is_all_but_tests_and_benchmarks(self):
        files = ["apps/d/main.cc", "bench/a.cc", "rpc/a.cc", "rpc/a_test.cc", "rpc/b.cc",
                 "tests/lab.cc"]
        with mock.patch.object(tidy, "git", return_value=files):
            self.assertEqual(tidy.chosen_groups("product"),
                             [["rpc/a.cc", "rpc/b.cc"], ["apps/d/main.cc"]])


if __name__ == "__main__":
    unittest.main()
