# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of deletions and writes in the plan of a restore."""

import shlex

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.deletions import deletions_text, search_text

from tests.support.module_results import NOTHING_FOUND

from ..runs import Run

NO_KEYS = {"count": 0, "names": []}
DELETION = {
    "until": 14,
    "last_index": 17,
    "patterns": ["/orders/*"],
    "target": "",
    "user": "",
    "key_count": 3,
    "newer": NO_KEYS,
    "pending": NO_KEYS,
    "namespaces": [],
    "deleted_namespaces": [],
}


def found(*groups, **fields):
    return {**NOTHING_FOUND, "deletions": list(groups), **fields}


def state(**options):
    return Run("restore", restore_from="/backups/a.db", **options).context()


def commands_in(text):
    return [line.strip() for line in text.splitlines() if line.strip().startswith("ansible-playbook ")]


def rows_in(text):
    return [row for row in map(str.split, text.splitlines()) if row and (row[0].isdigit() or row[0] == "...")]


def test_each_group_has_a_row_and_a_whole_command():
    namespace = {**DELETION, "until": 9, "patterns": ["/a", "/b/*"], "target": "shop", "user": "api"}
    text = deletions_text(state(restore_until="end"), found(DELETION, namespace))
    assert rows_in(text) == [
        ["1", "3", "-", "14", "17", "/orders/*"],
        ["2", "3", "api", "9", "17", "/a", "/b/*", "(shop)"],
    ]
    start = [
        "ansible-playbook",
        "-i",
        "hosts.yml",
        "quorum.etcd.restore",
        "-e",
        "etcd_cluster_restore_from=/backups/a.db",
    ]
    accepting = [*start, "-e", "etcd_cluster_accept=unmatched_pattern"]
    assert list(map(shlex.split, commands_in(text))) == [
        [*start, "-e", "etcd_cluster_restore_until=14", "-e", "etcd_cluster_restore_keys=/orders/*"],
        [*accepting, "-e", "etcd_cluster_restore_until=9", "-e", '{"etcd_cluster_restore_keys": ["/a", "/b/*"]}'],
    ]


@pytest.mark.parametrize(("groups", "stops"), [([], []), ([{**DELETION, "until": None}], ["-"])])
def test_a_deletion_before_the_backup_needs_an_older_one_and_has_no_command(groups, stops):
    text = deletions_text(state(), found(*groups))
    assert (commands_in(text), [row[3] for row in rows_in(text)], "older" in text) == ([], stops, True)


def test_omitted_variables_are_named_outside_the_command():
    text = deletions_text(state(command_line={"arguments": [], "omitted": ["vault_token"]}), found(DELETION))
    assert ("vault_token" in text, "vault_token" in commands_in(text)[0]) == (True, False)


@pytest.mark.parametrize(("check_mode", "until", "count"), [(True, "", 1), (True, "14", 0), (False, "", 0)])
def test_a_key_restore_offers_commands_only_in_check_mode_without_a_target(check_mode, until, count):
    run = state(check_mode=check_mode, restore_until=until)
    text = search_text(run, found(DELETION))
    assert len(commands_in(text)) == count


@pytest.mark.parametrize(("count", "hidden"), [(2, []), (7, [["...", "5"]])])
def test_the_writes_between_the_first_and_the_last_are_counted(count, hidden):
    writes = [
        {"index": 9, "action": "put", "user": "app", "target": "/a"},
        {"index": 30, "action": "delete", "user": "", "target": "/b"},
    ]
    first, *middle, last = rows_in(search_text(state(), {"deletions": [], "writes": writes, "write_count": count}))
    assert (first, last) == (["9", "put", "app", "/a"], ["30", "delete", "-", "/b"])
    assert [row[:2] for row in middle] == hidden


@pytest.mark.parametrize("kind", ["newer", "pending"])
def test_what_a_command_leaves_out_is_named_beside_it(kind):
    text = deletions_text(state(), found({**DELETION, kind: {"count": 1, "names": ["/orders/left"]}}))
    assert "/orders/left" in text
    assert ("keys_differ" in text) == (kind == "pending")
    assert "keys_differ" not in commands_in(text)[0]


@pytest.mark.parametrize(("until", "namespace", "is_named"), [(9, "shop", True), (9, "ci", False), (30, "shop", False)])
def test_a_namespace_refers_to_the_earlier_deletions_in_it(until, namespace, is_named):
    groups = [{**DELETION, "deleted_namespaces": ["shop"]}, {**DELETION, "until": until, "namespaces": [namespace]}]
    assert ("Group 2" in deletions_text(state(), found(*groups))) == is_named


@pytest.mark.parametrize(
    ("selection", "endings"), [([], [["--check", "-e", "etcd_cluster_restore_keys=/a/*"]]), (["*"], [])]
)
def test_hidden_groups_are_counted_and_get_a_command_that_only_lists(selection, endings):
    hidden = {"group_count": 417, "key_count": 520, "patterns": ["/a/*", "/b/*"], "has_more_patterns": False}
    text = deletions_text(state(restore_keys=selection), found(DELETION, hidden=hidden))
    assert "417" in text
    assert [shlex.split(command)[-3:] for command in commands_in(text)[1:]] == endings


@pytest.mark.parametrize("has_more", [False, True])
def test_an_incomplete_list_of_hidden_patterns_is_marked(has_more):
    hidden = {"group_count": 2, "key_count": 2, "patterns": ["/a/*"], "has_more_patterns": has_more}
    assert ("elsewhere" in deletions_text(state(), found(DELETION, hidden=hidden))) is has_more
