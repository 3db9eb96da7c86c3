# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The space that the current value of each key occupies (etcd 3.7.3 server/storage/mvcc)."""

from __future__ import annotations

import typing as t

from ..wire_format import read_varint
from .database import ReadAt
from .database_pages import DamagedPage, Database, Page

# A deletion has one more byte.
_PUT_KEY_BYTES = 17
_MAX_DEPTH = 64
# Bounds memory. The earlier values of any further keys count as current.
MAX_KEYS = 600_000


class _Revisions(Database):
    """A database whose `key` bucket can be read backward."""

    def newest_first(self) -> t.Iterator[Page]:
        """Yields the leaf pages of the `key` bucket, the newest first."""
        root = self._root_of(b"key")
        if not root:
            return iter(())
        return self._descend(root, 0)

    def _descend(self, page: Page, depth: int) -> t.Iterator[Page]:
        """Yields the leaves below a page in reverse key order."""
        if depth > _MAX_DEPTH:
            raise DamagedPage("the pages form a cycle")
        if page.is_leaf:
            yield page
            return
        for child in reversed(list(page.children())):
            yield from self._descend(self._page(child.number), depth + 1)


def key_sizes(read_at: ReadAt) -> t.Iterator[tuple[bytes, int]]:
    """Yields each key with its share of a page in bytes, without the history that a compaction would remove.

    Raises InvalidDatabase and ValueError, also if a running etcd has reused a page meanwhile.
    """
    seen_hashes: set[int] = set()
    previous = b"\xff"
    for page in _Revisions(read_at).newest_first():
        records = list(page.elements())
        total = sum(len(record.key) + len(record.value) for record in records)
        for _flags, revision, value in reversed(records):
            if not b"" < revision < previous:
                raise DamagedPage(f"the keys of page {page.number} are out of order")
            previous = revision
            if not value:
                # A restore that bumps the revision writes an empty record.
                continue
            # The key is the first field of a KeyValue.
            size, start = read_varint(value, 1)
            key = value[start : start + size]
            if len(revision) == _PUT_KEY_BYTES and hash(key) not in seen_hashes:
                yield key, len(page.content) * (len(revision) + len(value)) // total
            if len(seen_hashes) < MAX_KEYS:
                seen_hashes.add(hash(key))
