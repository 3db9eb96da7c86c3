# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the series in a downloaded directory, and decrypts as few files as possible for that.

It reads the first increment of each series, and the last before each gap. It reads a backup only if nothing else
describes it, or for the origin of a restored cluster.
"""

from __future__ import annotations

import contextlib
import functools
import os
import tempfile
import typing as t

from ..._core.archive.choice import Unread
from ..._core.archive.description import (
    ListedIncrement,
    backup_state,
    increment_state,
    series_of_backup,
    series_of_increments,
)
from ..._core.archive.histories import History, Series, histories_of
from ..._core.archive.increments import Header, IncrementPath, Name, parse_unfinished_name
from ..._core.archive.states import furthest_states
from ..._core.backup.later_writes.rule import RESTORE_MARGIN
from ..._core.backup.later_writes.state import BACKUP, UNLISTED, KnownState, with_content
from ..._core.backup.names import (
    BackupName,
    is_named_since,
    parse_backup_name,
    time_in_name,
    without_extension,
)
from ..._core.backup.snapshot_refusals import DAMAGE_CODES, damaged
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import hex_id
from ..._core.state.times import utc_text
from ..backup.age import is_encrypted
from ..backup.catalog import identify_backup
from ..backup.encrypted import Identity, decrypt_into
from ..backup.snapshot_records import SUFFIX, Record, read_record
from ..backup.verification import is_truncated, path_error, verify_checksum
from ..cluster.exceptions import Refused
from ..data.known_state import read_state
from .bucket_files import BucketFiles
from .found_increments import FoundIncrements, Unusable

# Damage to a file's header looks like a wrong key, so one failure says nothing about a series.
_ATTEMPTS = 3


class Survey:
    """The `series` and `histories` in a directory's files. `work` is a private directory for decrypted copies.

    `strays` are the states in the files that belong to no series, because they are unfinished, unreadable or have other
    names. `damaged` says why each tried file is unusable, which may be its key, and `damaged_backups` has those in a
    series. Backups from before the Unix time `since` are left out if only their content would describe them.
    """

    def __init__(self, files: BucketFiles, identity: Identity, work: str, since: float | None = None) -> None:
        self.files = files
        self.identity = identity
        self.work = work
        self.series: list[Series] = []
        self.strays: list[KnownState] = []
        self.unread: list[Unread] = []
        self.damaged: list[str] = []
        self.damaged_backups = set(filter(is_truncated, files.backups))
        self._unidentified: dict[str, Name] = {}
        self._failures: list[Refusal] = []
        self._add_series(since)
        self._add_origins()
        self.histories = histories_of(self.series)
        self._add_remnants()
        for path in sorted(files.unknown):
            with contextlib.suppress(Refused, OSError):
                self.strays.append(self._read_other_snapshot(path))

    def _add_series(self, since: float | None) -> None:
        """Describes each series of increments together with its backup, and then the other backups."""
        by_backup: dict[str, list[Series]] = {}
        for stem in sorted(self.files.increments):
            series = self._read_series(stem)
            if series:
                prefix = stem[: stem.rindex(series.file_name.time)]
                by_backup.setdefault(prefix + series.file_name.stem, []).append(series)
        described = set()
        for path in sorted(self.files.backups):
            own = by_backup.get(without_extension(path), ())
            name = parse_backup_name(os.path.basename(path)) or BackupName("")
            # Two hosts may have uploaded to a name that has only the time.
            if len(own) == 1:
                self.series.append(own[0]._replace(backup=path))
                described.add(own[0].stem)
            elif name.cluster_id:
                self.series.append(series_of_backup(path, os.path.dirname(path), name, [name.member_id]))
            elif not name.time or is_named_since(name.time, since):
                self._add_backup(path)
        self.series += [series for own in by_backup.values() for series in own if series.stem not in described]

    def _add_origins(self) -> None:
        """Reads one backup of each restored cluster that has no increments, which would have its origin."""
        attempts = {series.cluster_id: _ATTEMPTS for series in self.series if series.stem or series.origin_text}
        for position, series in sorted(enumerate(self.series), key=lambda pair: -pair[1].raft_index):
            tried = attempts.get(series.cluster_id, 0)
            is_restored = max(series.revision, series.raft_index) > RESTORE_MARGIN
            if series.file_name.cluster_id and is_restored and tried < _ATTEMPTS:
                attempts[series.cluster_id] = tried + 1
                with contextlib.suppress(Refused, OSError):
                    self.series[position] = series._replace(origin_text=self._read_origin(series.backup))
                    attempts[series.cluster_id] = _ATTEMPTS

    def _read_origin(self, path: str) -> str:
        record = read_record(path)
        return (
            record.origin
            if record and record.origin is not None
            else read_backup_state(path, self.identity, self.work).origin_text
        )

    def _add_remnants(self) -> None:
        """Adds what the names of unfinished transfers and of lone records show."""
        complete = {parse_backup_name(os.path.basename(path)) for path in self.files.backups}
        for path in sorted(self.files.remnants):
            increment = parse_unfinished_name(os.path.basename(path))
            name = parse_backup_name(os.path.basename(path), may_have_suffix=True)
            if increment:
                self.strays.append(increment_state(path, increment))
            elif name not in complete:
                self.strays.append(_unread_state(path))

    def states(self, is_on_host: bool = False) -> list[KnownState]:
        """Returns the furthest states that the files show of each cluster, and those of the stray files.

        A directory that exists but cannot be listed may have any state.
        """
        unlisted = [
            KnownState(UNLISTED, os.path.join(path, ""))
            for path, error in self.files.unreadable.items()
            if not isinstance(error, (FileNotFoundError, NotADirectoryError))
        ]
        return [*self.states_in(self.histories, is_on_host), *self.strays, *unlisted]

    def states_in(self, histories: t.Iterable[History], is_on_host: bool = False) -> list[KnownState]:
        """Returns the furthest states of these histories, with what their backups add. Decrypts none of those."""
        states = [state for part in histories for state in furthest_states(part, is_on_host, self.damaged_backups)]
        contents = {path: _describe_backup(path) for path in {state.backup for state in states} if path}
        return [with_content(state, contents[state.backup]) if state.backup else state for state in states]

    def states_around(self, named: KnownState) -> list[KnownState]:
        """Returns the states in the directory of a named backup, and those beside it that are known to be related."""
        own = os.path.join(os.path.dirname(named.path), "")
        return [
            state
            for state in self.states()
            if state.path.startswith(own) or state.is_same_cluster(named) or named.is_replaced_by(state)
        ]

    def unidentified_of(self, member_ids: t.Container[str], since: float | None = None) -> list[str]:
        """Returns the stems of these members' series, from this time on, of which no increment can be read."""
        named = self._unidentified.items()
        return [stem for stem, name in named if name.member_id in member_ids and is_named_since(name.backup, since)]

    def increments(self, stems: t.Iterable[str]) -> FoundIncrements:
        """Returns the increments of these series."""
        found = (file.found(stem) for stem in stems for file in self.files.increments[stem])
        return self._reader(found)

    def _reader(self, found: t.Iterable[IncrementPath] = ()) -> FoundIncrements:
        return FoundIncrements(found, os.path.join(self.work, "increment"), self.identity)

    def _read_other_snapshot(self, path: str) -> KnownState:
        """Returns the state in a snapshot that is not named like a backup. Raises Refused and OSError."""
        state = read_backup_state(path, self.identity, self.work)
        state = state._replace(time=os.path.getmtime(path), is_stale=True, backup=path, restore_from=path)
        backup = identify_backup(path)
        # The result of a replay and the snapshot of a stopped member have their cluster only in the record.
        return _with_record(state, backup.record) if backup else state

    def _read_series(self, stem: str) -> Series | None:
        """Describes a series by some of its increments, or returns None if none can be read."""
        files = self.files.increments[stem]
        files.sort()
        self._failures = []
        read_header = functools.lru_cache(maxsize=None)(functools.partial(self._read_header, stem))
        series = series_of_increments(stem, os.path.dirname(stem), files, read_header)
        if series is None:
            name, path = files[-1].found(stem)
            self._unidentified[stem] = name
            self.strays.append(increment_state(path, name))
            self.unread += [Unread(time_in_name(name.backup), cause, name.member_id) for cause in self._failures[:1]]
            return None
        self.damaged += [refusal.message for refusal in self._failures]
        return series

    def _read_header(self, stem: str, file: ListedIncrement) -> Header | None:
        """Returns an increment's header, or notes why it is unusable. Gives up on a series that cannot be read."""
        if len(self._failures) >= _ATTEMPTS:
            return None
        name, path = file.found(stem)
        try:
            with self._reader().open(name, path) as (increment, _file):
                return increment.header
        except Unusable as problem:
            cause = problem.__cause__
            if isinstance(cause, OSError):
                cause = path_error(path, cause)
            if isinstance(cause, Refused) and cause.refusal.code not in DAMAGE_CODES:
                self._failures.append(cause.refusal)
            else:
                self.damaged.append(str(problem))
        return None

    def _add_backup(self, path: str) -> None:
        """Adds a backup that no series describes, or notes why it is unusable."""
        try:
            try:
                self.series.append(self._read_backup(path))
            except OSError as error:
                raise path_error(path, error) from error
        except Refused as refused:
            self.strays.append(_unread_state(path))
            if refused.refusal.code in DAMAGE_CODES:
                self.damaged.append(refused.refusal.message)
            else:
                self.unread.append(Unread(time_in_name(os.path.basename(path)), refused.refusal, path=path))

    def _read_backup(self, path: str) -> Series:
        """Describes a backup by its record, or else by its content. Raises Refused and OSError."""
        backup = identify_backup(path)
        record = backup.record if backup else None
        taken_at = backup.taken if backup else time_in_name(os.path.basename(path)) or 0
        if record and record.raft_index:
            state = _unread_state(path)._replace(origin_text=record.origin or "")
        else:
            # age authenticates a file that it decrypts.
            if not (record or is_encrypted(path)):
                verify_checksum(path)
            state = read_backup_state(path, self.identity, self.work)
        name = BackupName(
            time=utc_text(taken_at).replace(":", "-"),
            cluster_id=(record and record.cluster_id) or "",
            term=state.term or 0,
            raft_index=state.raft_index or 0,
            revision=state.revision or 0,
            auth_revision=state.auth_revision or 0,
            is_stale=bool(record and record.is_stale),
        )
        series = series_of_backup(path, os.path.dirname(path), name, state.member_ids)
        return series._replace(origin_text=state.origin_text)


def read_backup_state(path: str, identity: Identity, work: str) -> KnownState:
    """Returns the state in a snapshot, which it decrypts below `work` if needed. Raises Refused and OSError."""
    with contextlib.ExitStack() as stack:
        plain = path
        if is_encrypted(path):
            plain = decrypt_into(path, stack.enter_context(tempfile.TemporaryDirectory(dir=work)), identity)
        state = read_state(plain, BACKUP, path)
    if state is None:
        raise Refused(damaged(path, "its members cannot be read"))
    return state


def _describe_backup(path: str) -> KnownState:
    """Returns the state in a plain backup, or else what its name and record show."""
    return read_state(path, BACKUP, path) or _unread_state(path)


def _unread_state(path: str) -> KnownState:
    """Returns what the name and the record of a backup show. That may be only a time."""
    name = parse_backup_name(os.path.basename(path), may_have_suffix=True) or BackupName("")
    state = backup_state(path, name)
    record = read_record(path[: -len(SUFFIX)] if path.endswith(SUFFIX) else path)
    return _with_record(state, record) if record else state


def _with_record(state: KnownState, record: Record) -> KnownState:
    """Adds what a backup's record shows to its state."""
    return state._replace(
        cluster_id=state.cluster_id or record.cluster_id,
        member_ids=(*state.member_ids, *(hex_id(member.member_id) for member in record.members or ())),
        raft_index=state.raft_index or record.raft_index,
        revision=state.revision or record.revision,
    )
