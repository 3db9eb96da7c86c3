# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the many files of a history to the few states that show how far it reaches."""

from __future__ import annotations

import itertools
import typing as t

from ..backup.later_writes import BACKUP, INCREMENT, KnownState
from ..records.snapshots import ArchiveData
from .histories import History, Series
from .listing import Location
from .periods import periods_of


def furthest_states(history: History, is_on_host: bool = False, damaged: t.Container[str] = ()) -> list[KnownState]:
    """Returns the furthest states that a history's files show, and the furthest that they can restore.

    `damaged` are the backups that are known to be unusable. On the controller, a restore names the files' directory,
    so that it can replace any other damaged backup.
    """
    states = [state._replace(restore_from="") if state.path in damaged else state for state in states_of(history)]
    backups = [state for state in states if state.kind == BACKUP]
    increments = [state for state in states if state.kind == INCREMENT]
    furthest = sorted(increments, key=lambda state: state.raft_index)[-1:]
    furthest += sorted(backups, key=lambda state: state.raft_index)[-1:]
    furthest += sorted(backups, key=lambda state: (state.revision, state.raft_index))[-1:]
    # After a fork, the furthest may all be of the abandoned history.
    furthest += sorted(states, key=lambda state: (state.term, state.raft_index))[-1:]
    intact = [series._replace(backup="") if series.backup in damaged else series for series in history.series]
    history = history._replace(series=intact)
    periods = periods_of(history)
    if not periods:
        return list(dict.fromkeys(furthest))
    period = periods[-1]
    backup = max((series for series in history.continued() if series.backup), key=lambda series: series.raft_index)
    last_index = max(period.last_index, backup.raft_index)
    terms = [(state.raft_index, state.term) for state in states if state.term and state.raft_index <= last_index]
    restorable = history_state(history)._replace(
        path=backup.backup,
        raft_index=last_index,
        term=max(terms, default=(0, 0))[1],
        revision=period.revision,
        time=period.ends_at,
        restore_from=backup.backup if is_on_host else Location(_directory_of(history), history.label).text,
    )
    return list(dict.fromkeys([restorable, *furthest]))


def states_of(history: History) -> t.Iterator[KnownState]:
    """Yields the state of each backup in a history, and that of the last increment of each series."""
    empty = history_state(history)
    for series in history.series:
        if series.backup:
            yield _backup_state(empty, series)
        if series.stem:
            # The last file may be damaged.
            span = next((span for span in series.spans if span.last == series.last_index), None)
            state = empty._replace(kind=INCREMENT, path=f"{series.stem}.*", raft_index=series.last_index)
            yield state._replace(term=span.term, revision=span.revision, time=span.saved_at) if span else state


def history_state(history: History) -> KnownState:
    """Returns the identity and the origin that all states of a history share."""
    return KnownState(
        BACKUP, "", history.cluster_id, tuple(sorted(history.member_ids)), origin_text=history.origin_text
    )


def replayed_state(backup: KnownState, archive: ArchiveData) -> KnownState:
    """Returns the state to which the increments in `archive` lead from a backup."""
    if not archive["count"]:
        return backup
    return backup._replace(
        raft_index=archive["last_index"],
        term=archive["last_term"],
        revision=archive["revision"],
        auth_revision=0,
        time=archive["ends_at"],
    )


def _backup_state(empty: KnownState, series: Series) -> KnownState:
    name = series.file_name
    return empty._replace(
        path=series.backup,
        raft_index=series.raft_index,
        term=name.term,
        revision=series.revision if series.is_after_gap else name.revision,
        auth_revision=name.auth_revision,
        time=series.taken_at,
        restore_from=series.backup,
    )


def _directory_of(history: History) -> str:
    """Returns the deepest directory that has all files of a history."""
    levels = zip(*(series.directory.split("/") for series in history.series))
    common = "/".join(names[0] for names in itertools.takewhile(lambda names: len(set(names)) == 1, levels))
    # A search of the root directory would read the whole file system.
    return common or max(history.series, key=lambda series: series.last_index).directory
