# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""What a host tells of the backups that it takes by itself: its timer, and the file in which each run leaves its
result.
"""

from __future__ import annotations

import os
import time
import typing as t

from .exceptions import Refused
from .service import Runner, find_service
from .stored_format import Fields, StoredFormat, field, warning_text

LAST_RUN = "last_run.json"
# systemd touches a file of this name whenever a persistent timer elapses (man systemd.timer, Persistent=).
_STAMP = "/var/lib/systemd/timers/stamp-{}"
# How long the unit of the role lets a run take.
SECONDS_OF_A_RUN = 3600
_FORMAT = StoredFormat(
    "backup status file",
    version=1,
    if_newer="Upgrade the collection and run quorum.etcd.deploy. To stay on this release, delete the file.",
    if_unreadable="Check the log of the backup service. The next scheduled backup replaces the file.",
)


def find_schedule(run: Runner, timer_file: str, directory: str, stamp: str = _STAMP) -> dict[str, t.Any]:
    """What the timer with this unit file does, and how its last run ended."""
    name = os.path.basename(timer_file)
    timer = find_service(run, name)
    began, ended = _changed_at(stamp.format(name)), _changed_at(os.path.join(directory, LAST_RUN))
    try:
        last_run = read_last_run(directory)
    except Refused as refused:
        last_run = {"error": warning_text(refused.refusal), "newest": None}
    return {
        "active": timer.state == "active" and timer.is_enabled and not timer.needs_reload,
        "late": began > ended and time.time() - began > SECONDS_OF_A_RUN,
        **last_run,
    }


def _changed_at(path: str) -> float:
    try:
        return os.path.getmtime(path)
    except OSError:
        return 0.0


def read_last_run(directory: str) -> dict[str, t.Any]:
    """Why the last run failed (`error`), and the `newest` backup; None for what there is not. Raises Refused."""
    return _FORMAT.read(os.path.join(directory, LAST_RUN), _parse) or {"error": None, "newest": None}


def _parse(fields: Fields) -> dict[str, t.Any]:
    newest = field(fields, "newest", dict, nullable=True)
    if newest is not None:
        # The status and check playbooks display these two.
        field(newest, "taken_at", str)
        field(newest, "size", int)
    return {"error": field(fields, "error", str, nullable=True), "newest": newest}


def write_last_run(directory: str, error: str | None, newest: dict[str, t.Any] | None) -> None:
    """Raises Refused, OSError."""
    _FORMAT.write(os.path.join(directory, LAST_RUN), {"error": error, "newest": newest}, 0o644)
