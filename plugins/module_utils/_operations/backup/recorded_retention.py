# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records in a backup directory the retentions that the user has set, so that the default spares what they keep."""

from __future__ import annotations

import os
import typing as t

from ..._core.backup.snapshots import Retention
from ..cluster.exceptions import Refused
from ..host.stored_format import Fields, StoredFormat, field, warning_text

RETENTION_FILE = ".retention"
_FORMAT = StoredFormat(
    "retention record",
    version=1,
    if_newer="The default retention deletes no backup. Upgrade the collection, or delete the file.",
    if_unreadable="The default retention deletes no backup. Set the number of backups to keep, or delete the file.",
)


def set_by_timer(data_dir: str) -> str:
    """Returns the key for a member's backup timer. It outlasts a restore, and several members may share a directory."""
    return f"timer:{data_dir}"


def set_by_task(cluster_id: str) -> str:
    """Returns the key for the modules and playbooks that back up a cluster."""
    return f"task:{cluster_id}"


def read_retentions(directory: str) -> dict[str, Retention]:
    """Returns the last retention for each key. Raises Refused."""
    return _FORMAT.read(os.path.join(directory, RETENTION_FILE), _parse) or {}


def _parse(fields: Fields) -> dict[str, Retention]:
    return {key: _parse_retention(entry) for key, entry in field(fields, "retentions", dict).items()}


def _parse_retention(entry: Fields) -> Retention:
    days = entry["days"]
    keep = field(entry, "keep", int, nullable=True)
    return Retention(keep, None if days is None else float(days), field(entry, "daily", int))


def record_retention(directory: str, key: str, retention: Retention) -> None:
    """Records a retention in place of the last one with this key. Replaces a damaged file. Raises Refused, OSError."""
    retentions: t.Mapping[str, Retention]
    try:
        retentions = read_retentions(directory)
    except Refused:
        retentions = {}
    if retentions.get(key) == retention:
        return
    entries = {
        name: {"keep": entry.keep, "days": entry.days, "daily": entry.daily}
        for name, entry in {**retentions, key: retention}.items()
    }
    # The timer's user must be able to read what root has written.
    _FORMAT.write(os.path.join(directory, RETENTION_FILE), {"retentions": entries}, 0o644)


def try_to_record(directory: str, key: str, retention: Retention) -> list[str]:
    """Records a retention, and returns any problem as a warning, because that must not stop a backup."""
    try:
        record_retention(directory, key, retention)
    except Refused as refused:
        return [warning_text(refused.refusal)]
    except OSError as error:
        return [f"The retention cannot be recorded in {directory}: {error.strerror}."]
    return []
