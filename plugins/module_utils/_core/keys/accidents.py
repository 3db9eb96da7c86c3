# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the notable groups of deletions in the writes since a backup, and the writes to selected keys."""

from __future__ import annotations

import re
import typing as t
from collections import deque

from ..records.keys import DeletionData, WriteData
from .bursts import Bursts
from .existing import KeySample, Recent
from .groups import Deletion, Group, Ranking, Scope, group_of
from .kubernetes import Layout, Namespaces, namespace_of
from .patterns import Pattern, covering_prefix, escaped, prefix_end, printable, range_text

_SHOWN_HIGHEST = 5
_SHOWN_LATEST = 3
_SHOWN_WRITES = 10
_MAX_DEPTH = 8
_SEPARATOR = re.compile(rb"(?<=[^/:])[/:]")
_FIRST_WORD = re.compile(rb"/?(?:[A-Za-z]+[-_.]?(?=[-_.0-9])|)")


class Write(t.NamedTuple):
    """A put or a deletion, without its value.

    is_update: the request requires the key to exist.
    is_object, is_terminating: whether the value is a Kubernetes object, and is marked for deletion. None is unknown.
    """

    entry: int
    user: str
    key: bytes
    range_end: bytes = b""
    is_put: bool = False
    is_update: bool = False
    is_object: bool = False
    is_terminating: bool | None = None


class Accidents:
    """Starts with the backup's keys, its Kubernetes prefixes, and the keys of its marked namespaces.

    Only the groups that may have keys of the `selection` are listed.
    """

    def __init__(
        self,
        keys: KeySample,
        roots: t.Iterable[bytes] = (),
        marked: t.Iterable[bytes] = (),
        selection: t.Iterable[str] = ("*",),
    ) -> None:
        self._selection = list(map(Pattern, selection))
        self._keys = keys
        self._layout = Layout(roots)
        self._ranking = Ranking(self._is_selected)
        self._bursts = Bursts(self._ranking)
        self._namespaces = Namespaces(filter(None, map(namespace_of, marked)), self._ranking)
        # The entries that created a key, and that marked it for deletion.
        self._created: Recent[bytes, int] = Recent()
        self._marked: Recent[bytes, int] = Recent()
        # The user and the key count of the last deletion of each key or range.
        self._deleted: Recent[tuple[bytes, bytes], tuple[str, int]] = Recent()

    def add(self, write: Write) -> None:
        if write.is_put:
            self._put(write)
        else:
            self._delete(write)

    def notable(self) -> list[DeletionData]:
        """Ends the search. The most notable group is the first."""
        self._bursts.close()
        self._namespaces.close()
        return [self._describe(group) for group in self._ranking.notable(_SHOWN_HIGHEST, _SHOWN_LATEST)]

    def _put(self, write: Write) -> None:
        is_new = self._keys.put(write.key)
        if is_new is None:
            is_new = write.key not in self._created.items or (write.key, b"") in self._deleted.items
        self._deleted.items.pop((write.key, b""), None)
        is_new = is_new and not write.is_update
        if is_new:
            self._created.store(write.key, write.entry)
        if write.is_terminating:
            self._marked.store(write.key, self._marked.items.get(write.key, write.entry))
        else:
            self._marked.items.pop(write.key, None)
        if write.is_object:
            self._layout.add_object(write.key)
        for scope in self._layout.scopes(write.key):
            if scope == namespace_of(write.key):
                self._namespaces.put_namespace(scope, write.entry, is_new, write.is_terminating)
            else:
                self._namespaces.put_object(scope, write.entry, is_new)

    def _delete(self, write: Write) -> None:
        deletion = Deletion(write.entry, write.user, write.key, write.range_end, self._count(write), 0, write.entry, ())
        if write.range_end:
            self._delete_range(deletion)
        elif deletion.key_count:
            self._delete_key(deletion)

    def _count(self, write: Write) -> int:
        """If another user has made the same request before, that one may have been denied."""
        count = self._keys.delete(write.key, write.range_end)
        user, earlier_count = self._deleted.items.get((write.key, write.range_end), (write.user, 0))
        if not count and user != write.user:
            count = earlier_count
        if count:
            self._deleted.store((write.key, write.range_end), (write.user, count))
        return count

    def _delete_range(self, deletion: Deletion) -> None:
        own = Scope(covering_prefix(deletion.key, deletion.range_end))
        wider = [scope for scope in _scopes(own.prefix) if scope != own]
        deletion = deletion._replace(scopes=(own, *wider))
        self._ranking.add(group_of(own, [deletion]))
        # A job that empties the same range again and again is no series.
        earlier = min(self._created.items.get(own.prefix, 0), deletion.entry - 1)
        self._created.store(own.prefix, deletion.entry)
        for scope in wider:
            self._bursts.add(scope, deletion._replace(created=earlier))

    def _delete_key(self, deletion: Deletion) -> None:
        begun = self._marked.items.pop(deletion.key, deletion.entry)
        deletion = deletion._replace(
            # One transaction may put a key in one branch, and delete it in the other.
            created=min(self._created.items.get(deletion.key, 0), begun - 1),
            begun=begun,
            scopes=self._layout.scopes(deletion.key) or _scopes(deletion.key),
        )
        if any(self._namespaces.delete(scope, deletion) for scope in deletion.scopes):
            return
        for scope in deletion.scopes:
            self._bursts.add(scope, deletion)

    def _is_selected(self, group: Group) -> bool:
        if group.names_all_keys:
            return any(pattern.matches(key) for pattern in self._selection for key in group.keys)
        prefix = group.scope.prefix
        return any(pattern.may_overlap(prefix, prefix_end(prefix)) for pattern in self._selection)

    def _describe(self, group: Group) -> DeletionData:
        target = ""
        if group.is_namespace:
            target = f"namespace {printable(group.scope.namespace)}"
        elif group.requests == 1 and group.first.range_end not in (b"", prefix_end(group.first.key)):
            target = range_text(group.first.key, group.first.range_end)
        return {
            "until": group.begun - 1 if group.begun else None,
            "last_index": group.last_entry,
            "patterns": self._patterns(group),
            "target": target,
            "user": printable(group.first.user.encode()),
            "key_count": group.key_count,
        }

    def _patterns(self, group: Group) -> list[str]:
        if group.scope.namespace:
            return self._layout.patterns(group.scope)
        if not group.names_all_keys:
            return [f"{escaped(group.scope.prefix)}*"]
        return list(map(escaped, dict.fromkeys(group.keys)))


def _scopes(key: bytes) -> tuple[Scope, ...]:
    """Returns each prefix that ends with a separator, the longest first. Without one, the first word is the prefix."""
    matches = list(_SEPARATOR.finditer(key))[:_MAX_DEPTH] or [next(_FIRST_WORD.finditer(key))]
    return tuple(Scope(key[: match.end()]) for match in reversed(matches))


class SelectedWrites:
    """Counts the writes to the selected keys, and keeps the first and the last ones."""

    def __init__(self, patterns: t.Iterable[str]) -> None:
        self.count = 0
        self._patterns = list(map(Pattern, patterns))
        self._first: list[Write] = []
        self._last: deque[Write] = deque(maxlen=_SHOWN_WRITES)

    def add(self, write: Write) -> None:
        if not any(pattern.may_overlap(write.key, write.range_end) for pattern in self._patterns):
            return
        self.count += 1
        if len(self._first) < _SHOWN_WRITES:
            self._first.append(write)
        else:
            self._last.append(write)

    def shown(self) -> list[WriteData]:
        return [
            {
                "index": write.entry,
                "action": "put" if write.is_put else "delete",
                "user": printable(write.user.encode()),
                "target": range_text(write.key, write.range_end),
            }
            for write in (*self._first, *self._last)
        ]
