# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument `log` of a search or a replay."""

from __future__ import annotations

from pathlib import Path
from typing import Any


def log_source(data_dir: Path, **fields: object) -> dict[str, Any]:
    """Returns the LogSource for the current WAL in a data directory, with any other `fields`."""
    return {"data_dir": str(data_dir), "wal_dir": "", "suffix": "", "uses_wal": True, "archived": None, **fields}
