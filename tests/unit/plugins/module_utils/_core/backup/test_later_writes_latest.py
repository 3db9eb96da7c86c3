# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore that a refusal for later writes offers."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.latest import Latest, find_latest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.refusal import (
    later_writes_refusal,
    latest_step,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import (
    BACKUP,
    DATABASE,
    INCREMENT,
    WAL,
)

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.backup.test_later_writes_rule import RESULT, restored, state

DOWNLOAD = state(BACKUP, 120, revision=70, restore_from="/download@c1")
ON_HOST = DOWNLOAD._replace(restore_from="/backups/tuesday.db", host="n1")
SUCCESSOR = restored("c2", "c1", restore_from="/download@c2")
SOURCES = {
    "nothing is later": ([state(BACKUP, 90, restore_from="monday.db")], None),
    "intact files": ([state(INCREMENT, 120), DOWNLOAD], ("/download@c1", "end")),
    "the controller before a host": ([ON_HOST, DOWNLOAD], ("/download@c1", "end")),
    "a host that reaches further": ([ON_HOST._replace(raft_index=130), DOWNLOAD], ("/backups/tuesday.db", "end")),
    "a successor": ([DOWNLOAD, SUCCESSOR], ("/download@c2", "end")),
    "a WAL continues the files": ([DOWNLOAD, state(WAL, 130, term=3)], ("/download@c1", "end")),
    "a damaged file is later still": ([DOWNLOAD, state(INCREMENT, 130)], ("/download@c1", "120")),
    "a WAL, and a damaged file": ([DOWNLOAD, state(WAL, 125), state(INCREMENT, 130)], ("/download@c1", "125")),
    "only a damaged file": ([state(BACKUP, 90, restore_from="monday.db"), state(INCREMENT, 130)], None),
    "the continued side of a fork": (
        [DOWNLOAD._replace(term=3), ON_HOST._replace(raft_index=110, term=4, revision=60)],
        ("/backups/tuesday.db", "end"),
    ),
    "the continued side with a lower revision": (
        [DOWNLOAD._replace(term=3), ON_HOST._replace(raft_index=130, term=4, revision=60)],
        ("/backups/tuesday.db", "end"),
    ),
    "only the abandoned side of a fork": ([DOWNLOAD._replace(term=3), state(INCREMENT, 110, term=4)], None),
    "only a WAL": ([state(WAL, 130)], None),
}


@pytest.mark.parametrize(("known", "expected"), SOURCES.values(), ids=SOURCES)
def test_source_leads_to_the_latest_state_that_can_be_reached(known, expected):
    latest = find_latest(RESULT, later_states(RESULT, known), known)

    assert (latest and (latest.state.restore_from, latest.until)) == expected


@pytest.mark.parametrize("name", SOURCES)
def test_only_the_end_of_a_fork_needs_an_accepted_loss(name):
    known, _expected = SOURCES[name]

    latest = find_latest(RESULT, later_states(RESULT, known), known)

    assert bool(latest and latest.accept) == name.startswith("the continued side")


def test_no_source_is_offered_that_ends_before_the_refused_result():
    result = state(WAL, 125, term=3)
    known = [state(BACKUP, None, revision=60), DOWNLOAD._replace(term=3)]

    assert find_latest(result, later_states(result, known), known) is None


@pytest.mark.parametrize(
    ("result", "source", "is_other"),
    [(RESULT, DOWNLOAD, False), (RESULT, SUCCESSOR, True), (state(WAL, 110, term=5), DOWNLOAD._replace(term=3), True)],
)
def test_a_change_of_history_is_announced(result, source, is_other):
    latest = find_latest(result, later_states(result, [source]), [source])

    assert ("another history" in playbook_step(later_writes_refusal([source], latest, []))) is is_other


@pytest.mark.parametrize(("path", "is_needed"), [("/b.db", False), ("/b.db.age", True)])
def test_an_encrypted_source_needs_the_identity(path, is_needed):
    known = [DOWNLOAD._replace(backup=path)]
    refusal = later_writes_refusal(known, find_latest(RESULT, known, known), [])

    assert ("etcd_cluster_backup_identity" in playbook_step(refusal)) is is_needed


@pytest.mark.parametrize("kind", [BACKUP, INCREMENT, DATABASE, WAL])
@pytest.mark.parametrize("until", ["", "end", "120"])
def test_refusal_names_the_file_and_advises_the_source_and_the_loss(kind, until):
    source = Latest(DOWNLOAD, until) if until else None

    refusal = later_writes_refusal([state(kind, 130, host="n2", time=2000)], source, ["replay_differs"])

    step = playbook_step(refusal)
    assert (refusal.code, f"{kind}-130 on n2" in refusal.message) == ("later_writes_exist", True)
    assert (f"-e etcd_cluster_restore_until={until}" in step) is bool(until)
    assert "replay_differs,later_writes_exist" in step


def test_source_is_a_whole_command_for_another_playbook():
    source = Latest(DOWNLOAD, "end")
    steps = [later_writes_refusal([DOWNLOAD], source, [], playbook) for playbook in ("", "restore")]

    assert ["quorum.etcd.restore" in playbook_step(refusal) for refusal in steps] == [False, True]
    assert latest_step(None, "restore") == ""


def test_no_replay_and_no_saving_of_an_unreadable_wal_is_advised():
    later = [state(WAL, None)]
    source = find_latest(RESULT, later, [RESULT._replace(restore_from="result"), *later])
    assert (source, "etcd_data_dir_snapshot" in playbook_step(later_writes_refusal(later, source, []))) == (None, False)
