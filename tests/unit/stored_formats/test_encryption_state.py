# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files on a host that show whether its cluster encrypts."""

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.jobs import config_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.protection.marker import recorded_state
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.schedule import backup_settings
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.file_facts import checksum

from tests.unit.plugins.module_utils._core.role.install.test_jobs import FILES
from tests.unit.plugins.module_utils._core.role.runs import Run

SAMPLES = Path(__file__).with_name("fixtures")


@pytest.mark.parametrize("state", ["on", "off"])
def test_the_marker_keeps_its_name_and_content(state):
    run = Run(data_dir="/var/lib/etcd/data/")
    run.observed()["files"]["/var/lib/quorum-etcd/encryption-9dec017ba892"] = checksum(SAMPLES / "encryption" / state)
    assert recorded_state(run.context()) == state


def settings_in(folder, text):
    (folder / "backup.conf").write_text(text)
    (folder / "etcd-backup.service").write_text(f"[Service]\nExecStart=python backup.pyz {folder}/backup.conf\n")
    return backup_settings(str(folder / "etcd-backup.timer"))


def test_the_settings_of_a_timer_have_neither_its_password_nor_its_command(tmp_path):
    run = Run(
        backup_recipients=["age1"], backup_host_offsite_command=["secret"], backup_rehearse=True, backup_keep_days=3
    )
    state = run.context(root_password="secret", **FILES)
    settings = settings_in(tmp_path, config_text(state, state.desired["jobs"]["backup"]))
    assert settings == {
        "recipients": ["age1"],
        "copies_offsite": True,
        "rehearses": True,
        "keep": None,
        "keep_days": 3,
        "owner": ["10.0.0.1:2380"],
    }


@pytest.mark.parametrize(("data_dir", "count"), [("/var/lib/etcd", 30), ("/other", 7)])
def test_a_timer_with_the_default_retention_keeps_the_number_of_an_earlier_run(tmp_path, data_dir, count):
    config = {"directory": str(SAMPLES / "retention"), "data_dir": data_dir, "keep": None}
    assert settings_in(tmp_path, json.dumps(config))["keep"] == count


def test_a_timer_from_before_encryption_has_no_recipients(tmp_path):
    assert settings_in(tmp_path, (SAMPLES / "cc66e10" / "backup.conf").read_text())["recipients"] == []


@pytest.mark.parametrize("text", ["", "{", "[]", "{}", json.dumps({"keep": 7, "recipients": 1})])
def test_damaged_settings_are_unknown(tmp_path, text):
    assert settings_in(tmp_path, text) is None
