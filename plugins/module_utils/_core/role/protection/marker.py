# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file in which a host records whether the backups of its cluster are encrypted."""

from __future__ import annotations

from ...discovery.launch import normal_path
from ...records.desired import FileData
from ...service.jobs import STATE_DIR
from ..run.state import Run, text_checksum

ON = "on"
OFF = "off"
ABSENT = ""


def marker_path(run: Run) -> str:
    """Returns the path of the file in which the host records whether backups are encrypted."""
    # The name depends on the data directory: a restore changes the cluster ID, and a static pod has no unit.
    digest = text_checksum(normal_path(run.options["data_dir"]))
    return f"{STATE_DIR}/encryption-{digest[:12]}"


def marker_file(run: Run, state: str) -> FileData:
    """Returns the path and content of the file that records backup encryption as ON or OFF."""
    return {"path": marker_path(run), "content": f"{state}\n"}


def recorded_state(run: Run) -> str:
    """Returns whether the host records backup encryption as ON or OFF, or ABSENT. A damaged file counts as ON."""
    checksum = run.observed["files"].get(marker_path(run))
    if checksum is None:
        return ABSENT
    if checksum == text_checksum(marker_file(run, OFF)["content"]):
        return OFF
    return ON
