# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a changed backend quota against the member's database."""

from __future__ import annotations

import os
import typing as t

from ..._core.config.environment import environment_of
from ..._core.service.preflight import QUOTA, check_quota
from ..._formats.bbolt.database import InvalidDatabase, newest_meta
from ..host.etcd_process import running_settings
from ..host.service_environment import read_environment_file


def check_changed_quota(settings: t.Mapping[str, str], pid: int, live_files: t.Sequence[str]) -> None:
    """Raises PreflightFailed if `settings` change the backend quota to one that is too small for the database.

    The current quota is that of the process `pid`, or else that in the environment files `live_files`.
    """
    if pid:
        live = environment_of(running_settings(pid))
    else:
        live = {}
        for path in live_files:
            live.update(read_environment_file(path))
    is_changed = live.get(QUOTA) != settings.get(QUOTA)
    if is_changed and settings.get("ETCD_DATA_DIR"):
        check_quota(settings, _database_size(settings["ETCD_DATA_DIR"]))


def _database_size(data_dir: str) -> int:
    """Returns the size that etcd compares with the quota; 0 if the database is missing or invalid."""
    try:
        with open(os.path.join(data_dir, "member", "snap", "db"), "rb") as file:
            meta = newest_meta(lambda position, size: os.pread(file.fileno(), size, position))
    except (FileNotFoundError, InvalidDatabase):
        return 0
    # The file is larger, because it grows in steps.
    return meta.pages * meta.page_size
