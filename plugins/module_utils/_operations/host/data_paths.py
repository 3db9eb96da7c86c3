# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the data and WAL directories in etcd's settings, or in those of a running process."""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass

from ..._core.config.environment import environment_of
from ..._core.config.sources import process_settings
from ..data.data_dir import wal_directory
from .proc import command_line, environment, read_proc

_DATA_DIR, _WAL_DIR = "ETCD_DATA_DIR", "ETCD_WAL_DIR"


@dataclass(frozen=True)
class DataPaths:
    """The data directory and the WAL directory; empty if not configured."""

    data_dir: str = ""
    wal_dir: str = ""


def process_data_paths(pid: int) -> DataPaths:
    """The directories in the arguments and the environment of an etcd process; empty if it has exited."""
    try:
        settings = process_settings(command_line(pid)[1:], environment(pid))
        for name in {"data-dir", "wal-dir"}.intersection(settings):
            if not os.path.isabs(settings[name]):
                settings[name] = os.path.join(read_proc(pid, lambda: os.readlink(f"/proc/{pid}/cwd")), settings[name])
    except FileNotFoundError:
        return DataPaths()
    return configured_data_paths(environment_of(settings))


def configured_data_paths(settings: t.Mapping[str, str]) -> DataPaths:
    """The directories that these environment variables configure."""
    data_dir, wal_dir = settings.get(_DATA_DIR, ""), settings.get(_WAL_DIR, "")
    return DataPaths(
        os.path.normpath(data_dir) if data_dir else "",
        wal_directory(data_dir, wal_dir) if data_dir or wal_dir else "",
    )
