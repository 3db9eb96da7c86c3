# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the program of the hosts says where it can leave no result. See also playbooks/local/test_backup.py."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._module.scheduled_jobs import main


def test_why_a_backup_failed_is_in_the_log_also_where_nothing_can_be_written(capsys, tmp_path: Path):
    """As on a disk that is full."""
    settings = tmp_path / "backup.conf"
    connection = {"endpoints": ["http://127.0.0.1:1"]}
    settings.write_text(json.dumps({"directory": str(tmp_path / "missing"), "connection": connection}))
    assert main([str(settings)]) == 1
    assert "http://127.0.0.1:1" in capsys.readouterr().err
