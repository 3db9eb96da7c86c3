# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the members' files are weighed. The vote in question is that of the first member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.stored_votes import vote_evidence

# The lost votes, the voters in the snapshot, and whether the member runs.
COPIES = {
    "lost": (["a1"], [], True),
    "kept": ([], ["a1"], True),
    "applied": ([], [], True),
    "unverified": (["a1"], None, True),
    "unreadable": ([], None, True),
    "stopped-lost": (["a1"], [], False),
    "stopped-kept": ([], ["a1"], False),
}


def evidence_in(copies):
    hosts = []
    for number, copy in enumerate(copies.split(), 1):
        lost_votes, snapshot_voters, is_running = COPIES[copy]
        host = {"running": is_running, "data_dir": {"member_id": f"a{number}"}}
        hosts.append({"host": host, "history": {"lost_votes": lost_votes, "snapshot_voters": snapshot_voters}})
    return vote_evidence(hosts)


@pytest.mark.parametrize(
    ("copies", "is_lost", "is_kept"),
    [
        ("lost lost lost", True, False),
        ("applied lost applied", True, False),
        ("unreadable lost unreadable", True, False),
        ("kept lost lost", True, False),
        ("lost kept", True, False),
        ("lost kept kept", True, True),
        ("kept lost kept", False, True),
        ("kept lost stopped-kept", False, True),
        ("kept lost kept kept", False, True),
        ("kept lost lost kept kept", False, True),
        ("kept lost", False, False),
        ("kept lost applied", False, False),
        ("kept lost unreadable", False, False),
        ("kept lost unverified", False, False),
        ("kept lost lost kept", False, False),
        ("kept lost applied kept", False, False),
        ("applied unverified applied", False, False),
        ("unverified unverified unverified", False, False),
    ],
)
def test_the_copies_are_weighed(copies, is_lost, is_kept):
    (evidence,) = evidence_in(copies)
    voter_ids = [f"a{number}" for number in range(1, len(copies.split()) + 1)]
    assert (evidence.is_lost, evidence.is_kept_by_majority(voter_ids)) == (is_lost, is_kept)


def test_a_learner_adds_nothing_to_a_majority():
    (evidence,) = evidence_in("kept lost applied kept")
    assert not evidence.is_kept_by_majority(["a1", "a2", "a3"])


def test_a_stopped_member_raises_no_suspicion():
    assert evidence_in("applied stopped-lost applied") == []
