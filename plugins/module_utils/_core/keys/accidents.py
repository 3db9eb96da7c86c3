# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches the writes since a backup for deletions that may be accidents, and for writes to the selected keys."""

from __future__ import annotations

import typing as t
from collections import deque

from ..records.keys import DeletionData, HiddenData, WriteData
from . import plain
from .bulk import BulkDeletions
from .existing import ExistingKeys, KeySample
from .groups import summarize
from .kubernetes.cascades import Cascades
from .kubernetes.layout import Layout
from .kubernetes.marks import Marks
from .patterns import Selection, printable, range_text
from .ranking import Ranking
from .window import Window
from .writes import Deletion, Write

_SHOWN_WRITES = 10


class Accidents:
    """A search of the writes since a backup for groups of deletions that may be accidental.

    It starts with the backup's keys, its Kubernetes prefixes (`roots` and `extensions`), and its keys that are `marked`
    for deletion. With the patterns `selection`, only groups with matching keys are listed; `selected` has the backup's
    matching keys.
    """

    def __init__(
        self,
        keys: KeySample,
        roots: t.Iterable[bytes] = (),
        marked: t.Iterable[bytes] = (),
        selection: t.Sequence[str] = (),
        selected: KeySample | None = None,
        extensions: t.Iterable[bytes] = (),
    ) -> None:
        self._existing = ExistingKeys(keys, selected or KeySample(), Selection(selection))
        self._bulk = BulkDeletions(keys)
        self._ranking = Ranking(has_selection=bool(selection))
        self._plain_keys = Window(plain.divide, summarize, self._ranking)
        self._layout = Layout(roots, extensions)
        self._marks = Marks(self._layout, marked)
        cascades = Cascades(self._layout)
        self._objects = Window(cascades.divide, cascades.summarize, self._ranking)

    def add(self, write: Write) -> None:
        """Processes the next write."""
        if write.is_put or write.entry != self._bulk.entry:
            self._add_plain(self._bulk.take())
        if write.is_put:
            self._marks.put(write, is_new=self._existing.put(write))
            return
        deletion = self._existing.delete(write)
        # A range that has no key of the sample may still have others.
        if not (deletion.key_count or write.range_end):
            return
        # The API server deletes one key at a time.
        if not (write.range_end or write.is_bulk) and self._layout.parse(write.key):
            self._objects.add(self._marks.delete(deletion))
            return
        self._marks.forget(write.key, write.range_end)
        if write.is_bulk:
            self._bulk.add(deletion)
        else:
            self._add_plain([deletion])

    def _add_plain(self, deletions: list[Deletion]) -> None:
        for deletion in deletions:
            self._plain_keys.add(deletion._replace(prefixes=plain.prefixes_of(deletion.key, deletion.range_end)))

    def finish(self) -> tuple[list[DeletionData], HiddenData]:
        """Returns the groups of deletions to list, the most notable first, and a summary of the others."""
        self._add_plain(self._bulk.take())
        for write in self._marks.unfinished():
            if self._existing.was_deleted(write.key):
                continue
            deletion = self._existing.delete(write)._replace(is_pending=True)
            self._objects.add(self._marks.delete(deletion))
        self._plain_keys.close()
        self._objects.close()
        groups, hidden = self._ranking.result()
        return [group.as_data() for group in groups], hidden


class SelectedWrites:
    """A count of the writes to the keys that match some patterns, with the first and the last of those writes."""

    def __init__(self, patterns: t.Iterable[str]) -> None:
        self.count = 0
        self.has_deletion_after_put = False
        self._has_put = False
        self._selection = Selection(patterns)
        self._first: list[Write] = []
        self._last: deque[Write] = deque(maxlen=_SHOWN_WRITES)

    def add(self, write: Write) -> None:
        if not self._selection.may_overlap(write.key, write.range_end):
            return
        self.count += 1
        self._has_put |= write.is_put
        self.has_deletion_after_put |= self._has_put and not write.is_put
        if len(self._first) < _SHOWN_WRITES:
            self._first.append(write)
        else:
            self._last.append(write)

    def shown(self) -> list[WriteData]:
        """Returns the first and the last writes, in the form of a module's result."""
        return [
            {
                "index": write.entry,
                "action": "put" if write.is_put else "delete",
                "user": printable(write.user.encode()),
                "target": range_text(write.key, write.range_end),
            }
            for write in (*self._first, *self._last)
        ]
