# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows without the private key that the running cluster has the revisions of an encrypted, saved history."""

from __future__ import annotations

from ..._core.backup.snapshots import Snapshot
from ..._formats.bbolt.key_digests import key_digests
from ..data.database_file import open_database
from .snapshot_records import Record


def state_digest(snapshot: Snapshot, revision: int) -> str:
    """Returns a digest of the writes of a revision in a verified snapshot, and of the keys before. Raises OSError."""
    with open_database(snapshot.path) as (read_at, _size, _in_use):
        return key_digests(read_at, max(revision - 1, snapshot.compacted_revision or 0), [revision])[revision]


def continues_history(live: Snapshot, saved: Record, revision: int) -> bool:
    """Returns whether a new snapshot has a revision, and the last state of a saved history. Raises OSError."""
    last = saved.revision or 0
    has_both = (live.compacted_revision or 0) <= min(revision, last) and last <= (live.revision or 0)
    # A cluster that was created again or rolled back has the same ID, and other keys at the same revision.
    return has_both and live.cluster_id == saved.cluster_id and state_digest(live, last) == saved.key_digest
