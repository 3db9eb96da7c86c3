# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for compacting without the loss of a key (versions.COMPACTION_LOSES_KEYS).

A revision is unsafe if its transaction has deleted a key and put it again. Such a key is created at that revision, and
also exists at the one before. Compactions at other revisions do not harm it.
"""

from __future__ import annotations

import typing as t

from ..state import versions
from ..state.model import Cluster
from ..state.steps import Step

# Not a request: among the completed steps, it tells the planners that the newest revision was unsafe.
HELD_BACK = Step("hold_back_compaction")
HELD_BACK_CAUSE = f"The newest revision was not compacted, because {versions.COMPACTION_LOSES_KEYS.summary}"
HELD_BACK_STEP = "Pause the client that sends such transactions, and put or delete one key. NOSPACE allows deletions."

# etcd loads the values of a page even if only its keys are requested, and walks the remaining index for each page.
_PAGE_BYTES = 16 << 20
_MAX_PAGE_KEYS = 20_000


def may_lose_keys(cluster: Cluster) -> bool:
    """Returns whether any member has the bug, or may have it because its version is unknown or untested."""
    known = [status.version for status in cluster.statuses if versions.parse(status.version)]
    if len(known) < len(cluster.members):
        return True
    return bool(versions.affected(versions.COMPACTION_LOSES_KEYS, known) or versions.untested(known))


def candidate_revisions(newest: int) -> t.Iterator[int]:
    """Yields the revisions to test, newest first. The distance doubles, because each test may read all keys."""
    yield newest
    distance = 1
    # Revision 1 is the empty keyspace.
    while newest - distance > 1:
        yield newest - distance
        distance *= 2


def keys_per_page(key_count: int, db_size: int) -> int:
    """Returns how many keys to list with one request."""
    return min(1 + key_count * _PAGE_BYTES // max(db_size, 1), _MAX_PAGE_KEYS)
