# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far a drill replays, and when its result is incomplete. The increments end with entry 15."""

from __future__ import annotations

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive import drill
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import BACKUP, KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import (
    NEWEST_TESTED,
    RECOMMENDED_VERSIONS,
)

from tests.support.module_results import ARCHIVE
from tests.support.next_steps import playbook_step

WITH_GAP = {**ARCHIVE, "gap": "a file is missing", "known_index": 20}
MONDAY = KnownState(BACKUP, "monday", "c1", raft_index=8, restore_from="monday")
REPLAYED = MONDAY._replace(raft_index=15, revision=12, auth_revision=2)
TUESDAY = KnownState(BACKUP, "tuesday", "c1", raft_index=20, restore_from="tuesday")


@pytest.mark.parametrize(
    ("until", "archive", "expected"),
    [
        ("end", ARCHIVE, 15),
        ("15", WITH_GAP, 15),
        (utc_text(1500), {**ARCHIVE, "moment": {"index": 12}}, 12),
        ("16", ARCHIVE, "entry_not_committed"),
        ("16", WITH_GAP, "wal_incomplete"),
        ("end", WITH_GAP, "wal_incomplete"),
        (utc_text(500), ARCHIVE, "invalid_variable"),
    ],
)
def test_increments_must_reach_the_target(until, archive, expected):
    index = drill.target_index(until, archive)

    assert (index.code if isinstance(index, Refusal) else index) == expected


@pytest.mark.parametrize(("auth_revision", "is_complete"), [(2, True), (3, False)])
def test_replay_must_have_the_users_of_a_later_backup(auth_revision, is_complete):
    idle = TUESDAY._replace(revision=REPLAYED.revision, auth_revision=auth_revision)
    archive = {**ARCHIVE, "revision": REPLAYED.revision}

    assert (drill.check_complete(MONDAY, REPLAYED, archive, [idle], [], bool) == ()) is is_complete


def test_replay_with_all_known_writes_is_complete():
    assert drill.check_complete(MONDAY, REPLAYED, ARCHIVE, [MONDAY, TUESDAY._replace(raft_index=15)], [], bool) == ()


@pytest.mark.parametrize(("archive", "known"), [(ARCHIVE, [TUESDAY]), ({**ARCHIVE, "fork": "two histories"}, [])])
def test_loss_of_later_or_abandoned_writes_must_be_accepted(archive, known):
    assert drill.check_complete(MONDAY, REPLAYED, archive, known, [], bool).code == "later_writes_exist"
    assert len(drill.check_complete(MONDAY, REPLAYED, archive, known, ["later_writes_exist"], bool)) == 1


@pytest.mark.parametrize("is_file", [False, True])
def test_later_state_in_a_single_file_needs_the_playbook(is_file):
    refusal = drill.check_complete(MONDAY, REPLAYED, ARCHIVE, [TUESDAY], [], lambda _path: is_file)

    assert ("quorum.etcd.restore" in playbook_step(refusal)) is is_file


@pytest.mark.parametrize(
    ("cluster_version", "recorded", "expected"),
    [
        ("3.6.0", "3.6.2", ("3.6.2", "3.6.2")),
        ("3.5.0", "3.5.21+vendor", ("3.5.21", "3.5.21")),
        ("3.7.0", "3.7.0-rc.1", ("3.7.0-rc.1", "3.7.0-rc.1")),
        ("3.6.0", "3.6.2 and 3.7.1", (RECOMMENDED_VERSIONS[3, 6].release, "3.6")),
        ("3.5.0", "", (RECOMMENDED_VERSIONS[3, 5].release, "3.5")),
        ("3.4.0", "", ("3.4.23", "3.4")),
        ("3.0.0", "", ("3.4.23", None)),
        (None, "", (RECOMMENDED_VERSIONS[NEWEST_TESTED].release, None)),
    ],
)
def test_the_needed_release_is_the_recorded_or_else_the_tested_one(cluster_version, recorded, expected):
    assert drill.needed_release(cluster_version, recorded) == expected


@pytest.mark.parametrize(
    ("binary", "recorded", "count"),
    [("3.6.2", "3.6.2", 0), ("3.6.9", "3.6.2", 1), ("3.6.9", "3.6", 0), ("3.7.1", "3.6", 1), ("3.7.1", None, 0)],
)
def test_another_version_causes_a_warning_that_names_the_needed_one(binary, recorded, count):
    warnings = drill.check_binary("monday", "3.6.0", drill.Needed("3.6.2", recorded), binary)
    assert ["3.6.2" in warning for warning in warnings] == [True] * count


@pytest.mark.parametrize("recorded", ["3.6.2", "3.6", None])
def test_only_the_recorded_version_is_stated_as_needed(recorded):
    needed = drill.Needed("3.6.2", recorded)
    stated = re.findall(r"etcd (\d[\d.]*\d)", f"{needed.text} {needed.step}")
    assert (set(stated), "3.6.2" in needed.text) == ({recorded} - {None}, True)


def test_a_binary_that_is_too_old_is_refused_with_the_needed_release():
    refusal = drill.check_binary("monday", "3.6.0", drill.Needed("3.6.2", "3.6.2"), "3.5.30")
    assert (refusal.code, "3.6.2" in refusal.next_step) == ("version_unsupported", True)
