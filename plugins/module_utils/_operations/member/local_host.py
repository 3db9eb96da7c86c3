# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the host on which a membership task runs."""

from __future__ import annotations

from dataclasses import replace

from ..._core.state.hosts import UNREADABLE, DataDir, Host
from ..data.data_dir import inspect_data_dir, is_in_use


def inspect_host(name: str, data_dir: str, wal_dir: str) -> Host:
    """Returns whose data this host has, and whether an etcd process uses it. `name` is for messages."""
    data = inspect_data_dir(data_dir, wal_dir)
    try:
        is_running = is_in_use(data_dir)
    except OSError as error:
        data = DataDir(UNREADABLE, reason=f"{error.filename or data_dir} cannot be read: {error.strerror}")
        is_running = False
    return Host(name or "this host", (), replace(data, path=data_dir, wal_dir=wal_dir), is_running)
