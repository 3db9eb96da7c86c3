# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restored cluster has every write that was acknowledged before the backup, and no warning was false."""

from __future__ import annotations

import os
from pathlib import Path

from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost
from tools import ansible_warnings

__all__ = ["test_no_acknowledged_write_is_lost"]


def test_the_restored_member_has_the_acknowledged_writes(node, writer):
    # A write that timed out may also have been applied.
    assert 0 < writer["acknowledged"] <= len(node.data("writer-")) <= writer["acknowledged"] + writer["failed"]


def test_the_restore_increased_the_revision(node):
    assert node.status()["header"]["revision"] > 1_000_000_000


def test_no_play_warns(node):
    """The dead member is no cause for a warning, because the plan of `replace` removes it."""
    log = os.environ.get("ANSIBLE_LOG_PATH") or f"{os.environ['MOLECULE_EPHEMERAL_DIRECTORY']}/ansible.log"
    _earlier, first_play, converge = Path(log).read_text().rpartition("PLAY [Deploy the first members]")
    assert first_play
    warnings = ansible_warnings.printed(converge)
    version = node.status()["version"]
    if version.startswith("3.4."):
        # A join warns about the known bugs of this version.
        warnings = [warning for warning in warnings if version not in warning]
    assert warnings == []
