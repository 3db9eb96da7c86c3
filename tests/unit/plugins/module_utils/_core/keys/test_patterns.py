# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Key patterns, and keys as text."""

from __future__ import annotations

import itertools
import random
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import (
    Pattern,
    Selection,
    covering_prefix,
    exact_pattern,
    patterns_text,
    printable,
    range_text,
)

KEYS = [bytes(key) for size in range(1, 4) for key in itertools.product(b"ab\xff", repeat=size)]
PATTERNS = ["".join(text) for size in range(1, 5) for text in itertools.product("ab*", repeat=size)]


def keys_in(key, end):
    return [other for other in KEYS if key <= other and (end == b"\0" or other < end)]


def test_every_short_pattern_matches_like_its_regular_expression():
    for text, key in itertools.product(PATTERNS, KEYS):
        assert Pattern(text).matches(key) == bool(re.fullmatch(text.replace("*", ".*").encode(), key)), (text, key)


@pytest.mark.parametrize(
    ("text", "matched", "other"),
    [
        ("/a/*", b"/a/b/\n\0", b"/a"),
        (r"a\*", b"a*", b"ab"),
        (r"a\\*", b"a\\b", b"a*"),
        (r"\x2A\xff", b"*\xff", b"a\xff"),
        ("C:\\dir\\", b"C:\\dir\\", b"C:dir"),
        ("é?[a].", "é?[a].".encode(), "éxa.".encode()),
    ],
)
def test_only_the_asterisk_and_its_escapes_are_special(text, matched, other):
    assert (Pattern(text).matches(matched), Pattern(text).matches(other)) == (True, False)


def test_an_escaped_key_matches_itself_and_is_plain_text():
    key = bytes(range(256)) + rb"\x41"
    assert Pattern(exact_pattern(key)).matches(key)
    assert re.fullmatch(r"[\w/.:@+~\\-]+", exact_pattern(key), re.ASCII)


def test_no_range_with_a_selected_key_is_missed_and_its_prefix_covers_it():
    patterns = [Pattern(text) for text in PATTERNS if len(text) < 3]
    for key, end in itertools.product(KEYS, [*KEYS, b"\0"]):
        inside = keys_in(key, end)
        assert all(other.startswith(covering_prefix(key, end)) for other in inside)
        assert all(pattern.may_overlap(key, end) for pattern in patterns if any(map(pattern.matches, inside)))


@pytest.mark.parametrize(("key", "end"), [(b"/a/", b"/a0"), (b"/c", b"\0"), (b"/a", b"/b/"), (b"/a", b"")])
def test_a_range_beside_the_prefix_does_not_overlap(key, end):
    assert not Pattern("/b/*").may_overlap(key, end)


def test_a_shown_key_has_no_control_characters_and_can_be_selected():
    key = "é\x1b[2J\n\u202e".encode() + b"\xff" + rb"\x41\*"
    assert printable(key).isprintable()
    assert Pattern(printable(key)).matches(key)
    assert patterns_text(["a\n", "b"]) == r"a\x0a, b"


@pytest.mark.parametrize(
    ("key", "end", "text"),
    [
        (b"/a", b"", "/a"),
        (b"/a/", b"/a0", "prefix /a/"),
        (b"a\xff", b"b", "prefix a\\xff"),
        (b"\0", b"\0", "all keys"),
        (b"m", b"\0", "from m"),
        (b"a", b"z", "a to z"),
        ("é\x1b[2J\n".encode(), b"", "é\\x1b[2J\\x0a"),
        (b"a" * 50 + b"b" * 50, b"", f"{'a' * 40}...{'b' * 40}"),
    ],
)
def test_a_range_is_short_and_printable(key, end, text):
    assert range_text(key, end) == text


@pytest.mark.parametrize("count", [0, 1, 3, 10, 150])
def test_a_selection_agrees_with_each_of_its_patterns(count):
    draw = random.Random(count)
    for _round in range(10):
        selection = Selection(draw.choices([*PATTERNS, *(f"*{text}" for text in PATTERNS)], k=count))
        for key in KEYS:
            assert set(selection.including(key)) == {pattern for pattern in selection.patterns if pattern.matches(key)}
            for end in (b"\0", *(other for other in KEYS if other > key)):
                overlaps = any(pattern.may_overlap(key, end) for pattern in selection.patterns)
                assert selection.may_overlap(key, end) == overlaps


@pytest.mark.parametrize("form", ["/app/pods/{}/key", "/app/pods/{}/*", "/app/*/{}/*", "*/{}/key", "*/pods/*/{}/*"])
def test_a_key_is_tried_on_few_of_1000_patterns_and_exceptions(monkeypatch, form):
    texts = [form.format(number) for number in range(1000)]
    selection = Selection([*texts, *(f"!{text}" for text in texts[500:])])
    keys = [form.format(number).replace("*", "/x/").encode() for number in range(2000)]
    tried = []
    for name in ("matches", "may_overlap"):
        method = getattr(Pattern, name)
        monkeypatch.setattr(Pattern, name, lambda *arguments, method=method: tried.append(1) or method(*arguments))

    assert list(filter(selection.matches, keys)) == keys[:500]
    assert not any(
        selection.may_overlap(b"\1" + key, b"\2") for key in keys if not form.startswith("*") and "/*/" not in form
    )
    assert len(tried) <= 3 * len(keys)
