# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The value of etcd_cluster_restore_keys, as a selection and as printed in a command."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection, as_variable
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.converters import ConversionError
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.key_selection import key_patterns, revision

KEYS = [b"/a/1", b"/a/2", b"!b", b"b"]


@pytest.mark.parametrize(
    ("value", "selected"),
    [
        ("/a/*", [b"/a/1", b"/a/2"]),
        ("!b", [b"!b"]),
        (["/a/1", "!b"], [b"/a/1", b"!b"]),
        (["*", {"except": "/a/*"}], [b"!b", b"b"]),
        ([{"except": ["/a/1", "!b"]}, "*"], [b"/a/2", b"b"]),
        ('["*", {"except": "*b"}]', [b"/a/1", b"/a/2"]),
    ],
)
def test_a_selection_has_its_keys_also_after_it_was_printed(value, selected):
    patterns = key_patterns(value)
    assert list(filter(Selection(patterns).matches, KEYS)) == selected
    assert key_patterns(as_variable(patterns)) == patterns


@pytest.mark.parametrize(("value", "text"), [(7, "7"), (" 007 ", "7"), ("", ""), (None, "")])
def test_a_revision_has_one_spelling(value, text):
    assert revision(value) == text


@pytest.mark.parametrize("value", [0, "-1", "1.5", "end", 10**19])
def test_a_revision_is_a_positive_number(value):
    with pytest.raises(ConversionError):
        revision(value)


@pytest.mark.parametrize("value", [[], [{"except": "/a"}], ["/a", {"exclude": "/b"}], ["/a", {"except": 7}]])
def test_a_selection_needs_a_pattern_and_valid_exceptions(value):
    with pytest.raises(ConversionError):
        key_patterns(value)
