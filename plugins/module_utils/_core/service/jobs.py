# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that the hosts run from timers, without a controller."""

from __future__ import annotations

import typing as t

STATE_DIR = "/var/lib/quorum-etcd"
# systemd touches a file of this name whenever a persistent timer elapses (man systemd.timer, Persistent=).
TIMER_STAMP = "/var/lib/systemd/timers/stamp-{}"
BACKUP = "backup"
ARCHIVE = "archive"
MAINTAIN = "maintain"
METRICS = "metrics"


class Kind(t.NamedTuple):
    """A kind of scheduled job, which the role's `variable` enables.

    On another tool's cluster, the role's `entry_points` install it.
    """

    title: str
    variable: str
    entry_points: tuple[str, ...]


# The metrics are last, because they report on the others.
KINDS: t.Mapping[str, Kind] = {
    BACKUP: Kind("scheduled backup", "backup_schedule", ("backup",)),
    ARCHIVE: Kind("WAL archive", "backup_wal_interval", ("backup",)),
    MAINTAIN: Kind("scheduled maintenance", "maintain_schedule", ("maintain",)),
    METRICS: Kind("metrics export", "textfile_dir", ("backup", "maintain")),
}
