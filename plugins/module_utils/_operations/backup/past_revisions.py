# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The revisions that a cluster is known to have reached, even if its data is gone."""

from __future__ import annotations

import contextlib

from ..._formats.bounded import read_bytes
from .catalog import all_backups


def past_revisions(backup_dir: str | None, revision_file: str | None) -> list[int]:
    """Returns the revisions of the backups, and the revision at which the last restore started."""
    revisions: list[int | None] = []
    # Damaged files must not block a restore.
    with contextlib.suppress(OSError):
        revisions += [backup.record.revision for backup in all_backups(backup_dir or "")]
    revisions.append(restored_revision(revision_file or ""))
    return [revision for revision in revisions if revision]


def restored_revision(revision_file: str) -> int | None:
    """Returns the revision at which the last restore started, or None if the file is missing or unreadable."""
    try:
        return int(read_bytes(revision_file))
    except (OSError, ValueError):
        return None
