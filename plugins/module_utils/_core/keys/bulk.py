# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Infers a request from the deletions that share a revision, because a history has only the deleted keys.

A revision that has emptied a directory counts as the deletion of that prefix. Any other is a transaction that has
deleted single keys, such as a script's batch, or ranges if it has too many keys for that.
"""

from __future__ import annotations

import re

from .existing import KeySample
from .patterns import common_prefix, prefix_end
from .plain import prefixes_of
from .writes import Deletion

# etcd's default for max-txn-ops.
_MAX_BATCH = 128
_MAX_AREAS = 50
# The most revisions between a script's last two batches.
_MAX_PAUSE = 100
_DIRECTORY = re.compile(rb"(?:.*[/:])?", re.DOTALL)


class BulkDeletions:
    """The deletions of one revision at a time, in constant memory. `keys` must no longer have the added ones."""

    def __init__(self, keys: KeySample) -> None:
        self._keys = keys
        self.entry = 0
        self._first: list[Deletion] = []
        # The merged deletions below each top-level prefix.
        self._areas: dict[bytes, Deletion] = {}
        # The last transaction of single keys, merged.
        self._batch: Deletion | None = None

    def add(self, deletion: Deletion) -> None:
        """Adds a deletion. Those of an earlier revision must have been taken."""
        self.entry = deletion.entry
        if len(self._first) < _MAX_BATCH:
            self._first.append(deletion)
        area = min(filter(None, prefixes_of(deletion.key, b"")), default=b"")
        if area not in self._areas and len(self._areas) >= _MAX_AREAS:
            area = b""
        earlier = self._areas.get(area)
        self._areas[area] = _merge([earlier, deletion]) if earlier else deletion

    def take(self) -> list[Deletion]:
        """Returns the requests that have probably caused the added deletions, and forgets those."""
        first = self._first
        areas = list(self._areas.values())
        self._first = []
        self._areas = {}
        if not first:
            return []
        whole = _merge(areas)
        directory = next(_DIRECTORY.finditer(whole.key))[0]
        whole = whole._replace(key=directory, range_end=prefix_end(directory))
        if not (self._keys.has_prefix(directory) or self._ends_batches(whole)):
            return [whole]
        if whole.key_count > _MAX_BATCH:
            return areas
        self._batch = whole
        return first

    def _ends_batches(self, whole: Deletion) -> bool:
        """Returns whether a deletion that has emptied a directory is the last of a script's batches."""
        batch = self._batch
        if batch is None or whole.entry - batch.entry > _MAX_PAUSE or whole.key_count > batch.key_count:
            return False
        return whole.key.startswith(batch.key) or batch.key.startswith(whole.key)


def _merge(deletions: list[Deletion]) -> Deletion:
    """Returns one deletion of the common prefix of several keys or prefixes."""
    keys = [deletion.key for deletion in deletions]
    prefix = common_prefix(min(keys), max(keys))
    return deletions[0]._replace(
        key=prefix,
        range_end=prefix_end(prefix),
        key_count=sum(deletion.key_count for deletion in deletions),
        is_selected=any(deletion.is_selected for deletion in deletions),
        created=max(deletion.created for deletion in deletions),
        written=max(deletion.written for deletion in deletions),
    )
