# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a backup removes on the host before it begins. See also playbooks/local/test_backup.py."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_backup, etcd_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import STAGING_NAME

OF_A_KILLED_RUN = "ansible-tmp-1734600000.0-77-123"
OF_SOMEBODY_ELSE = "backups-of-orders"


@pytest.mark.parametrize(
    ("check_mode", "left"), [(False, {OF_SOMEBODY_ELSE}), (True, {OF_SOMEBODY_ELSE, OF_A_KILLED_RUN})]
)
def test_only_what_killed_runs_have_left_is_removed(monkeypatch, tmp_path: Path, check_mode: bool, left: set[str]):
    """Ansible may have its temporary files in /tmp, beside those of everybody."""
    two_days_ago = time.time() - 2 * 86400
    for name in (OF_A_KILLED_RUN, OF_SOMEBODY_ELSE):
        (tmp_path / name).mkdir()
        (tmp_path / name / STAGING_NAME).touch()
        os.utime(tmp_path / name / STAGING_NAME, (two_days_ago, two_days_ago))
    now = tmp_path / "ansible-tmp-1734700000.0-78-456"
    now.mkdir()
    (now / STAGING_NAME).touch()
    monkeypatch.setattr(etcd_snapshot, "provide_snapshot", lambda _params, _check_mode: {})

    etcd_backup.stage_backup(
        {"staging": str(now / STAGING_NAME), "data_dir": None, "src": None, "rehearse_with": None}, check_mode
    )
    assert {path.name for path in tmp_path.iterdir()} == {now.name, *left}
