# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the writes after a backup mean for a key restore: the puts that it would lose, and the locks to leave out.

`sources` are always in the order of time.
"""

from __future__ import annotations

import bisect
import typing as t

from .sources import Put, Source


class Present(t.NamedTuple):
    """The running cluster: the source that ends with its state, and whether it has a lease."""

    source: Source
    has_lease: t.Callable[[int], bool]


class Missing(t.NamedTuple):
    """A key that the cluster lacks, with its last put. It `is_lost` unless the backup has that value."""

    put: Put
    is_lost: bool
    is_saved: bool


class State(t.NamedTuple):
    """A position in a source, with the missing keys whose last values it has."""

    source: Source
    position: int
    keys: set[bytes]


def missing_keys(backup: Source, sources: t.Sequence[Source], present: Present) -> t.Iterator[tuple[bytes, Missing]]:
    """Yields the keys of the backup and of the later sources that the cluster lacks, and that could return."""
    partitions = (source.partitions() for source in (backup, present.source, *sources))
    for history, live, *later in zip(*partitions):
        saved = {key: put for key, put in history.items() if put.exists}
        for key, put in _last_puts([saved, *later]).items():
            if put.checksum is None or (key in live and live[key].exists):
                continue
            if put.lease and (_is_released(backup, key, put) or not present.has_lease(put.lease)):
                continue
            if put.is_later or key in saved:
                yield key, Missing(put, not put.has_value_of(saved.get(key, Put())), key in saved)


def released_keys(sources: t.Sequence[Source], leased: t.Container[bytes]) -> t.Iterator[bytes]:
    """Yields those of the `leased` keys that must not return."""
    for partitions in zip(*(source.partitions() for source in sources)):
        for key, put in _last_puts(partitions).items():
            if key in leased and _is_released(sources[0], key, put):
                yield key


def best_state(
    sources: t.Sequence[Source], missing: t.Mapping[bytes, Missing], foreign: t.Container[Source] = ()
) -> State:
    """Returns the state with the most of the missing values, among those that have a lost one.

    The `foreign` sources, which are of another history than the running cluster, are the last choice.
    """

    def rank(state: State) -> tuple[bool, bool, int]:
        return any(missing[key].is_lost for key in state.keys), state.source not in foreign, len(state.keys)

    return max((_best_state_of(source, missing) for source in sources), key=rank)


def only_in_backup(state: State, missing: t.Mapping[bytes, Missing]) -> set[bytes]:
    """Returns the missing keys that the backup has, and of which the state has no value at all."""
    keys = {key for key in missing if missing[key].is_saved}
    for puts in state.source.partitions(until=state.position):
        keys -= {key for key, put in puts.items() if put.exists}
    return keys


def _best_state_of(source: Source, missing: t.Mapping[bytes, Missing]) -> State:
    puts = {
        key: put
        for partition in source.partitions()
        for key, put in partition.items()
        if key in missing and put.has_value_of(missing[key].put)
    }
    count_all = _counter(list(puts.values()))
    count_lost = _counter([put for key, put in puts.items() if missing[key].is_lost])
    stops = {max(int(min(put.ended - 1, source.last)), source.extent.first) for put in puts.values()}
    # Of two equal states, the later one has fewer outdated values.
    best = max(stops, key=lambda stop: (count_lost(stop) > 0, count_all(stop), stop), default=source.last)
    return State(source, best, {key for key, put in puts.items() if put.position <= best < put.ended})


def _counter(puts: t.Sequence[Put]) -> t.Callable[[int], int]:
    """Returns a function that counts the puts whose values exist at a position."""
    starts = sorted(put.position for put in puts)
    ends = sorted(put.ended for put in puts)
    return lambda position: bisect.bisect(starts, position) - bisect.bisect(ends, position)


def _last_puts(partitions: t.Iterable[t.Mapping[bytes, Put]]) -> dict[bytes, Put]:
    """Combines what successive sources have of the same keys."""
    last: dict[bytes, Put] = {}
    for puts in partitions:
        for key, put in puts.items():
            if put.is_later or key not in last:
                last[key] = put
            elif put.has_own_deletion:
                last[key] = last[key]._replace(has_own_deletion=True)
    return last


def _is_released(source: Source, key: bytes, put: Put) -> bool:
    """Returns whether a leased key stays out. Its client has given it up, and would never delete it again."""
    return put.has_own_deletion and not source.selection.names(key)
