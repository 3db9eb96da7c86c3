# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A repeatedly killed recovery loses no acknowledged write."""

from __future__ import annotations

import os
from pathlib import Path

from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost

__all__ = ["test_no_acknowledged_write_is_lost"]


def test_recovery_is_killed_while_activating_restored_data(capsys):
    points = (Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]) / "kills" / "recover").read_text().splitlines()
    with capsys.disabled():
        print(f"\n[measured] killed at {len(points)} points")
    assert any("Activate the restored data" in point for point in points)
    assert any("within moves/restore.yml" in point for point in points)
