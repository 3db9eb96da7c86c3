# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the many files of a history to the few states that show how far it reaches."""

from __future__ import annotations

import itertools
import typing as t

from ..backup.later_writes.state import BACKUP, INCREMENT, KnownState
from ..records.snapshots import ArchiveData
from .description import backup_state
from .histories import History, Series
from .listing import Location
from .periods import periods_of


def furthest_states(history: History, is_on_host: bool = False, damaged: t.Container[str] = ()) -> list[KnownState]:
    """Returns the furthest states that a history's files show, and the furthest that they can restore.

    `damaged` are the backups that are known to be unusable.
    """
    states = [state._replace(restore_from="") if state.path in damaged else state for state in states_of(history)]
    backups = [state for state in states if state.kind == BACKUP]
    increments = [state for state in states if state.kind == INCREMENT]
    furthest = sorted(increments, key=lambda state: state.rank)[-1:]
    furthest += sorted(backups, key=lambda state: state.rank)[-1:]
    furthest += sorted(backups, key=lambda state: (state.revision or 0, state.rank))[-1:]
    # After a fork, or if the cluster was created again, the furthest may all be of the old history.
    furthest += sorted(states, key=lambda state: (state.term or 0, state.rank))[-1:]
    furthest += sorted(backups, key=lambda state: (not state.is_stale, state.time or 0, state.rank))[-1:]
    intact = [series._replace(backup="") if series.backup in damaged else series for series in history.series]
    restorable = _restorable_state(history._replace(series=intact), states, is_on_host)
    return list(dict.fromkeys(filter(None, [restorable, *furthest])))


def _restorable_state(history: History, states: t.Sequence[KnownState], is_on_host: bool) -> KnownState | None:
    """Returns the furthest state that a history's backups and increments can restore, if it has a backup.

    On the controller, a restore names the files' directory, so that it can replace any other damaged backup.
    """
    periods = periods_of(history)
    if not periods:
        return None
    period = periods[-1]
    backup = max((series for series in history.continued() if series.backup), key=lambda series: series.raft_index)
    last_index = max(period.last_index, backup.raft_index)
    terms = [(state.raft_index, state.term) for state in states if state.term and state.rank[0] <= last_index]
    return _backup_state(history_state(history), backup)._replace(
        raft_index=last_index,
        term=max(terms)[1] if terms else None,
        revision=period.revision or None,
        time=period.ends_at or None,
        restore_from=backup.backup if is_on_host else Location(_directory_of(history), history.label).text,
    )


def states_of(history: History) -> t.Iterator[KnownState]:
    """Yields the state of each backup in a history, and that of the last increment of each series."""
    shared = history_state(history)
    for series in history.series:
        if series.backup:
            yield _backup_state(shared, series)
        if series.stem:
            yield _increment_state(shared, series)


def history_state(history: History) -> KnownState:
    """Returns the identity and the origin that all states of a history share."""
    member_ids = tuple(sorted(history.member_ids))
    return KnownState(BACKUP, "", history.cluster_id or None, member_ids, origin_text=history.origin_text)


def replayed_state(backup: KnownState, archive: ArchiveData) -> KnownState:
    """Returns the state to which the increments in `archive` lead from a backup."""
    if not archive["count"]:
        return backup
    state = continued_state(backup, archive["last_index"], archive["last_term"], archive["ends_at"])
    return state._replace(revision=archive["revision"] or None)


def continued_state(backup: KnownState, last_index: int, term: int | None, time: float | None) -> KnownState:
    """Returns what is known of a backup's state after later entries, without a replay.

    The authentication revision stays that of the backup. It never falls, so it still proves what the state contains.
    """
    return backup._replace(raft_index=last_index, term=term or None, revision=None, has_authentication=None, time=time)


def _backup_state(shared: KnownState, series: Series) -> KnownState:
    """Returns the state of a series' backup. `shared` is the state of its history."""
    name = series.file_name
    return backup_state(series.backup, name)._replace(
        cluster_id=shared.cluster_id,
        member_ids=shared.member_ids,
        raft_index=series.raft_index or None,
        revision=(series.revision if series.is_after_gap else name.revision) or None,
        time=series.taken_at or None,
        origin_text=shared.origin_text,
        backup=series.backup,
        restore_from=series.backup,
    )


def _increment_state(shared: KnownState, series: Series) -> KnownState:
    """Returns the state of a series' last increment, which may be damaged. `shared` is the state of its history."""
    state = shared._replace(
        kind=INCREMENT,
        path=f"{series.stem}.*",
        raft_index=series.last_index,
        member_id=series.member_id,
        backup=series.backup,
    )
    span = next((span for span in series.spans if span.last == series.last_index), None)
    return state._replace(term=span.term or None, revision=span.revision or None, time=span.saved_at) if span else state


def _directory_of(history: History) -> str:
    """Returns the deepest directory that has all files of a history."""
    levels = zip(*(series.directory.split("/") for series in history.series))
    common = "/".join(names[0] for names in itertools.takewhile(lambda names: len(set(names)) == 1, levels))
    # A search of the root directory would read the whole file system.
    return common or max(history.series, key=lambda series: series.last_index).directory
