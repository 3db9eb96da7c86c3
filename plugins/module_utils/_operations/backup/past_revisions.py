# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The revisions that a cluster is known to have reached, even if its data is gone."""

from __future__ import annotations

import contextlib
import os
import time

from .snapshot_records import list_backups


def past_revisions(backup_dir: str | None, revision_file: str | None) -> list[int]:
    """Those of the backups, and the one at which the last restore started. Damaged files must not block a restore."""
    found: list[int] = []
    if backup_dir:
        with contextlib.suppress(OSError):
            found += [one.revision for one in list_backups(os.path.join(backup_dir, ""), time.time()) if one.revision]
    if revision_file:
        with contextlib.suppress(OSError, ValueError), open(revision_file, encoding="ascii") as file:
            found.append(int(file.read()))
    return found
