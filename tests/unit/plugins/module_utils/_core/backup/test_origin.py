# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import (
    Origin,
    parse_origin,
    replaced_by_snapshot,
)

ORIGIN = Origin("c3", "main", "c1", {"c1": 120, "c2": 1_000_000_040}, min_lease_ttl=60, revoking_revisions=2)


def record(**fields):
    return json.dumps({**json.loads(ORIGIN.text), **fields})


@pytest.mark.parametrize(("cluster_id", "expected"), [("c3", ORIGIN), ("", ORIGIN), ("c4", Origin())])
def test_record_counts_unless_it_was_copied_to_another_cluster(cluster_id, expected):
    assert parse_origin(ORIGIN.text, cluster_id) == expected


def test_same_origin_has_the_same_text():
    assert ORIGIN._replace(replaces=dict(reversed(ORIGIN.replaces.items()))).text == ORIGIN.text


def test_fields_of_a_later_release_are_ignored():
    assert parse_origin(record(later="value")) == ORIGIN


UNREADABLE = {
    "absent": "",
    "truncated": ORIGIN.text[:-1],
    "no object": "[]",
    "no fields": "{}",
    "list of clusters": record(replaces=["c1"]),
    "index that is no number": record(replaces={"c1": "last"}),
    "null": record(min_lease_ttl=None),
    "infinite": record(min_lease_ttl=float("inf")),
    "deeply nested": "[" * 100_000,
}


@pytest.mark.parametrize("text", UNREADABLE.values(), ids=UNREADABLE)
def test_unreadable_record_is_no_origin(text):
    assert parse_origin(text) == Origin()


@pytest.mark.parametrize(
    ("cluster_id", "origin", "expected"),
    [("c3", "", {"c3": 7}), ("", "", {"a1": 7}), ("c3", ORIGIN.text, {**ORIGIN.replaces, "c3": 7})],
    ids=["first restore", "unknown cluster", "second restore"],
)
def test_restore_replaces_the_cluster_of_its_snapshot_and_those_before(cluster_id, origin, expected):
    assert replaced_by_snapshot(cluster_id, ["a1"], 7, origin) == expected
