# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.histories import History
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.states import furthest_states, replayed_state
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import (
    BACKUP,
    INCREMENT,
    KnownState,
)

from tests.support.module_results import ARCHIVE
from tests.unit.plugins.module_utils._core.archive.test_choice import series

MONDAY = series(100, 5, (6, 9, 150), backup="monday")
TUESDAY = series(200, 20, backup="tuesday")._replace(stem="")
DIRECTORY = "/download/n1@c1"


def furthest(*found, **options):
    states = furthest_states(History("c1", found), **options)
    return [(state.kind, state.raft_index, state.restore_from) for state in states]


CASES = {
    "increments continue a backup": ([MONDAY], [(BACKUP, 9, DIRECTORY), (INCREMENT, 9, ""), (BACKUP, 5, "monday")]),
    "backup after a gap": ([MONDAY, TUESDAY], [(BACKUP, 20, DIRECTORY), (INCREMENT, 9, ""), (BACKUP, 20, "tuesday")]),
    "increments after a gap": (
        [series(100, 5, (6, 9, 150), (12, 14, 180), backup="monday")],
        [(BACKUP, 9, DIRECTORY), (INCREMENT, 14, ""), (BACKUP, 5, "monday")],
    ),
    "damaged last increment": (
        [MONDAY._replace(last_index=11)],
        [(BACKUP, 9, DIRECTORY), (INCREMENT, 11, ""), (BACKUP, 5, "monday")],
    ),
    "only increments": ([MONDAY._replace(backup="")], [(INCREMENT, 9, "")]),
    "highest revision in another backup": (
        [TUESDAY, series(300, 15, backup="wednesday")._replace(stem="", revision=30)],
        [(BACKUP, 20, DIRECTORY), (BACKUP, 20, "tuesday"), (BACKUP, 15, "wednesday")],
    ),
}


@pytest.mark.parametrize(("found", "expected"), CASES.values(), ids=CASES)
def test_states_are_the_furthest_that_can_be_restored_and_the_furthest_of_each_kind(found, expected):
    assert furthest(*found) == expected


def test_damaged_backup_shows_its_state_but_leads_nowhere():
    assert furthest(MONDAY, TUESDAY, damaged={"tuesday"}) == [
        (BACKUP, 9, DIRECTORY),
        (INCREMENT, 9, ""),
        (BACKUP, 20, ""),
    ]
    assert furthest(TUESDAY, damaged={"tuesday"}) == [(BACKUP, 20, "")]


def test_both_sides_of_a_fork_are_shown_with_their_terms():
    abandoned = TUESDAY._replace(file_name=TUESDAY.file_name._replace(term=2))
    continued = abandoned._replace(
        backup="wednesday", raft_index=15, last_index=15, file_name=TUESDAY.file_name._replace(term=3)
    )

    states = furthest_states(History("c1", [abandoned, continued]))

    assert {(state.raft_index, state.term) for state in states} == {(20, 2), (15, 3)}


def test_on_a_host_the_backup_is_named():
    assert furthest(MONDAY, is_on_host=True)[0] == (BACKUP, 9, "monday")


@pytest.mark.parametrize(
    ("directories", "expected"), [(("/download/n1", "/download/n12"), "/download@c1"), (("/a", "/b"), "/b@c1")]
)
def test_directory_is_the_common_one_unless_that_is_the_root(directories, expected):
    found = [one._replace(directory=directory) for one, directory in zip((MONDAY, TUESDAY), directories)]

    assert furthest(*found)[0][2] == expected


def test_replay_has_the_position_of_its_last_increment():
    backup = KnownState(BACKUP, "monday", "c1", ("a1",), 5, term=1, revision=4, auth_revision=2, time=100)

    replayed = replayed_state(backup, {**ARCHIVE, "revision": 12})

    assert replayed == backup._replace(raft_index=15, term=2, revision=12, time=2000)
    assert replayed_state(backup, {**ARCHIVE, "count": 0}) == backup
