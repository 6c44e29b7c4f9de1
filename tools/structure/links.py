"""Links between the Markdown files of the tree: where they lead, and what a file has to be led to."""

import collections
import posixpath
import re

FENCE = re.compile(r"^\s*```")
CODE = re.compile(r"`[^`]*`")
LINK = re.compile(r"\]\(([^)\s]+)\)")
HEADING = re.compile(r"#{1,6} +(.*)")


def prose_lines(text):
    """(number, line) of all lines that are not in a block of code."""
    in_block = False
    for number, line in enumerate(text.split("\n"), 1):
        if FENCE.match(line):
            in_block = not in_block
        elif not in_block:
            yield number, line


def targets(name, text):
    """(line, path from the root, anchor or "") of each link of that file that stays in the tree."""
    for number, line in prose_lines(text):
        for target in LINK.findall(CODE.sub("", line)):
            if re.match(r"[a-z]+:", target):
                continue
            path, _, anchor = target.partition("#")
            whole = posixpath.normpath(posixpath.join(posixpath.dirname(name), path))
            yield number, whole if path else name, anchor


def anchors(text):
    """Of the headings, as GitHub makes them: the second of one name ends in -1."""
    seen = collections.Counter()
    for _, line in prose_lines(text):
        if heading := HEADING.match(line):
            words = LINK.sub("", heading[1]).strip().lower()
            anchor = re.sub(r"[^\w -]", "", words).replace(" ", "-")
            yield f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor
            seen[anchor] += 1
