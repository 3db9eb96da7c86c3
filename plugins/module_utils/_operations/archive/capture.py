# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the writes that a member has committed since the last run of the WAL archive job."""

from __future__ import annotations

import contextlib
import math
import time
import typing as t

from ..._client.errors import EtcdError
from ..._client.gateway.http_session import HttpSession
from ..._core.archive.increments import Header
from ..._core.backup.checkpoints import Changes, Checkpoint
from ..._core.state.model import hex_id
from ..._formats.raft.committed import CommittedReader, entry_digest, is_key_write
from ..._formats.raft.continuation import MissingEntries, Visit
from ..._formats.raft.raft_log import Damaged
from ..._formats.wire_format import Fields
from ..cluster.endpoint_pool import EndpointPool
from ..data.checkpoints import read_changes, read_checkpoint
from ..data.raft_files import read_wal_from
from .state import State
from .store import NewIncrement, Store

# A follower may receive an entry shortly after its commit, and a record may be read while etcd writes it.
_ATTEMPTS = 5
_PAUSE_SECONDS = 0.2
_SMALLEST_STEP_SECONDS = 0.1


class EndOfSeries(MissingEntries):
    """The WAL has the next entries, but they must not be archived for the current backup."""


class Commit(t.NamedTuple):
    """The progress of a cluster's Raft log, as a member with quorum has reported it.

    Every write that was acknowledged before the Unix time `asked_at` has an index up to `applied`. `revision` was read
    after that entry was applied, and `version` is that of the preferred member, or empty if another one has answered.
    """

    cluster_id: str
    term: int
    applied: int
    asked_at: float
    revision: int = 0
    version: str = ""


class ArchivedMember(t.NamedTuple):
    """A member's WAL directory and database file, and a function that says whether to archive an entry."""

    wal_dir: str
    database: str
    is_archived: t.Callable[[Fields], bool]


class Captured(t.NamedTuple):
    """The archive's state after a read of the WAL.

    `error` is why the WAL could not be read to its end, if so. The writes before that point are saved.
    """

    state: State
    error: Damaged | None


def query_commit(pool: EndpointPool) -> Commit:
    """Returns the term and the applied index of the first member that has quorum. Raises EtcdError.

    The WAL is not enough, because that of an idle member does not record its last commit.
    """
    errors = []
    for url in pool.given:
        asked_at = time.time()
        try:
            pool.at(url).member_list(linearizable=True)
            status = pool.at(url).status()
            # A status has the revision from before its applied index.
            revision = pool.at(url).status().revision
        except EtcdError as error:
            errors.append(error)
            continue
        cluster_id = hex_id(status.cluster_id)
        version = "" if errors else status.version
        return Commit(cluster_id, status.raft_term, status.raft_applied_index, asked_at, revision, version)
    raise errors[0]


def query_version(pool: EndpointPool) -> str:
    """Returns the preferred member's etcd version, or an empty string. Unlike a login, this needs no quorum."""
    connection = pool.connection
    with contextlib.suppress(EtcdError), HttpSession(pool.given[0], connection, connection.request_timeout) as session:
        return str(session.json("/version").get("etcdserver", ""))
    return ""


def clock_offset() -> float:
    """Returns the wall clock minus the monotonic clock, which changes only if the clock is set or the host reboots."""
    # A delay between the two readings would look like a step back.
    return max(time.time() - time.monotonic() for _sample in range(3))


def capture(state: State, member: ArchivedMember, store: Store, commit: Commit | None) -> Captured:
    """Saves the WAL's newly committed writes, if any, as an increment. Returns the archive's new state.

    Raises Refused and OSError.
    """
    stored = _await_database(member.database, commit)
    checkpoint = stored.extended(commit.applied, commit.revision) if stored and commit else stored
    has_unseen_write = False
    with NewIncrement(store) as increment:

        def add_write(entry: Fields) -> None:
            nonlocal has_unseen_write
            if not member.is_archived(entry):
                return
            increment.add(entry)
            if stored and checkpoint and stored.index < entry["Index"] <= checkpoint.index and not is_key_write(entry):
                # The database may not have this write yet, and the revision does not show it.
                has_unseen_write = True

        state, error = _read_committed(state, member.wal_dir, commit, checkpoint, add_write)
        if checkpoint and has_unseen_write:
            checkpoint = checkpoint._replace(leases="", auth="")
        state = state._replace(clock_offset=max(state.clock_offset, clock_offset()))
        if increment.last_entry:
            changes = None
            if checkpoint and checkpoint.index > state.last_write:
                changes = read_changes(member.database, state.revision, checkpoint)
            state = _store_increment(state, increment, increment.last_entry, changes)
    if commit and state.read_index >= commit.applied and not error:
        state = state._replace(saved_until=commit.asked_at)
    return Captured(state, error)


def _await_database(path: str, commit: Commit | None) -> Checkpoint | None:
    """Returns the state of a member's database, after a brief wait for the keys up to `commit`. None if unreadable."""
    for attempt in range(_ATTEMPTS):
        if attempt:
            time.sleep(_PAUSE_SECONDS)
        stored = read_checkpoint(path)
        if not (stored and commit) or stored.index >= commit.applied or stored.revision == commit.revision:
            break
    return stored


def _read_committed(
    state: State, wal_dir: str, commit: Commit | None, checkpoint: Checkpoint | None, visit: Visit
) -> Captured:
    """Visits the newly committed WAL entries, and returns the archive's state after them.

    Waits briefly for entries up to `commit` that the member has not logged yet. Leaves those after both `commit` and
    the checkpoint to the next run, so that the whole increment can be verified.
    """
    term = commit.term if commit else 0
    applied = commit.applied if commit else 0
    limit = checkpoint.index if commit and checkpoint and checkpoint.index >= applied else math.inf
    for attempt in range(_ATTEMPTS):
        if attempt:
            time.sleep(_PAUSE_SECONDS)
        digest = state.last_digest if state.read_index == state.last_write else ""
        reader = CommittedReader(state.read_index, visit, limit, digest)
        error = None
        try:
            try:
                read_wal_from(wal_dir, state.position, reader)
            finally:
                reader.release_confirmed(term, applied)
                if checkpoint:
                    reader.release_confirmed(checkpoint.term, checkpoint.index)
        except Damaged as damage:
            error = damage
        if reader.released > state.read_index or not error:
            state = state._replace(read_index=reader.released, position=reader.position)
        if isinstance(error, MissingEntries) or (not error and state.read_index >= applied):
            break
    return Captured(state, error)


def _store_increment(state: State, increment: NewIncrement, last_entry: Fields, changes: Changes | None) -> State:
    """Stores an increment with its header, and returns the archive's state with that file queued for upload."""
    # If the clock was set back, it is unknown whether the old or the new time was right, so the later one counts.
    step = max(0, state.clock_offset - clock_offset())
    now = time.time()
    header = Header(
        base=state.base,
        cluster_id=state.cluster_id,
        member_id=state.member_id,
        first=state.last_write + 1,
        last=last_entry["Index"],
        previous_digest=state.last_digest,
        last_digest=entry_digest(last_entry),
        not_before=min(now, state.saved_until),
        not_after=max(now + step, state.saved_until),
        # A reboot resets the monotonic clock, and so hides the size of a step.
        clock_stepped_back=step > _SMALLEST_STEP_SECONDS or now < state.saved_until,
        term=last_entry.get("Term", 0),
        etcd_version=state.etcd_version,
    )
    if changes:
        checkpoint = changes.checkpoint
        if header.last < checkpoint.index <= state.read_index:
            # No write is in between.
            checkpoint = checkpoint._replace(index=header.last)
        increment.store(header._replace(checkpoint=checkpoint, since=changes.since), changes.versions)
        state = state._replace(revision=checkpoint.revision)
    else:
        increment.store(header)
    return state._replace(
        last_write=header.last,
        last_digest=header.last_digest,
        pending=(*state.pending, header.name.text),
    )
