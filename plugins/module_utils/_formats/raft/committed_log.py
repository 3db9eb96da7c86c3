# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Builds the WAL records that mark all existing entries as committed.

A member writes an entry to its WAL before the write is acknowledged, but often records the commit index only with the
next entry. The last entries of a killed member may therefore be acknowledged writes, which `--force-new-cluster` would
discard (etcd 3.5.34 server/etcdserver/raft.go restartAsStandaloneNode).
"""

from __future__ import annotations

import json

from ..wire_format import encode
from .crc32c import crc32c
from .raft_log import ENTRY, STATE, RaftLog
from .stored_members import StoredMember
from .write_ahead_log import framed

_CONFIGURATION_ENTRY = 1


def commit_records(log: RaftLog, promoted: StoredMember | None = None) -> bytes:
    """The records to append after the last complete WAL record to commit all entries.

    `promoted` is the local member if it is a learner: etcd panics if the only remaining member is not a voter.
    """
    term, index, checksum = max(log.term, log.last_term), log.last_index, log.checksum
    written = b""
    if promoted:
        index += 1
        entry = {"Type": _CONFIGURATION_ENTRY, "Term": term, "Index": index, "Data": _promotion(index, promoted)}
        written, checksum = _record(ENTRY, encode("Entry", entry), checksum)
    # A vote is valid only in its term.
    state = {"term": term, "vote": log.vote if term == log.term else 0, "commit": index}
    return written + _record(STATE, encode("HardState", state), checksum)[0]


def _record(kind: int, data: bytes, before: int) -> tuple[bytes, int]:
    checksum = crc32c(data, before)
    return framed(encode("Record", {"type": kind, "crc": checksum, "data": data})), checksum


def _promotion(change_id: int, member: StoredMember) -> bytes:
    """The ConfChange that the leader would write (server/etcdserver/server.go promoteMember)."""
    context = {"id": member.member_id, "peerURLs": list(member.peer_urls), "isPromote": True}
    return encode(
        "ConfChange",
        {"id": change_id, "type": 0, "node_id": member.member_id, "context": json.dumps(context).encode()},
    )
