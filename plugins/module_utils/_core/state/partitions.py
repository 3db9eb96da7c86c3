# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of a collection that a rule may fill with more items than fit into memory."""

from __future__ import annotations

import typing as t

Item = t.Tuple[t.Any, ...]


class Partitions(t.Protocol):
    """Tuples in a fixed number of partitions. A key selects the same partition in every instance."""

    def add(self, key: t.Hashable, item: Item) -> None:
        """Appends an item to the partition of a key."""

    def __iter__(self) -> t.Iterator[t.Iterable[Item]]:
        """Yields each partition."""
