# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A log that goes on, and whose entries are all committed then. That etcd itself reads it so is in the integration
tests.
"""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.committed_log import commit_records
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.raft_log import RaftLog, read_wal
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.stored_members import PROMOTE, StoredMember
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode

from .log_bytes import LogBytes, named, v2

LEARNER = StoredMember(7, "n7", ("https://n7:2380",), is_learner=True)
CONFIGURATION_CHANGE, ADD_LEARNER = 1, 3


def continued(log: LogBytes, promoted: StoredMember | None = None) -> RaftLog:
    """The log after its end was replaced."""
    found = read_wal(named(log.segments))
    last = bytes(log.segments[-1][: found.end]) + commit_records(found, promoted)
    return read_wal(named([*log.segments[:-1], last]))


@pytest.fixture
def log() -> LogBytes:
    """Four entries, two of them committed."""
    log = LogBytes()
    for index in (1, 2, 3, 4):
        log.entry(index)
    log.state(2)
    return log


def test_all_entries_are_committed_then(log):
    found = continued(log)
    assert (found.commit, found.last_index, found.term, found.vote) == (4, 4, 1, 1)
    assert not found.torn


def test_a_half_written_record_is_left_out(log):
    log.entry(5, v2("/1/a", value="x" * 3000))
    log.segments[-1][-2000:] = bytes(2000)
    assert continued(log).commit == 4
    log.segments[-1][log.starts[-1] + 8 :] = b""
    assert continued(log).commit == 4


def test_reserved_space_and_earlier_segments_do_not_matter(log):
    log.cut()
    log.entry(5)
    log.segments[-1] += bytes(4096)
    assert continued(log).commit == 5


def test_a_vote_of_an_earlier_term_is_forgotten(log):
    """The host stopped between the first entry of a leader and the state that tells of its term."""
    log.entry(5, term=2)
    found = continued(log)
    assert (found.commit, found.term, found.vote) == (5, 2, 0)


def test_a_learner_gets_its_vote(log):
    context = json.dumps({"id": 7, "peerURLs": ["https://n7:2380"], "isLearner": True}).encode()
    change = {"type": ADD_LEARNER, "node_id": 7, "context": context}
    log.entry(5, encode("ConfChange", change), kind=CONFIGURATION_CHANGE)
    found = continued(log, LEARNER)
    assert (found.commit, found.last_index) == (6, 6)
    assert [(one.index, one.kind, one.member.member_id) for one in found.changes] == [(5, "add", 7), (6, PROMOTE, 7)]
