# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What etcd_backup stores, uploads and deletes on the controller."""

import os
import shutil
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.action import etcd_backup
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import encrypted
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.plugin_utils import _backup, _plaintext

from tests.support.trees import read_tree
from tests.unit.plugins.module_utils._module.host_tasks import fake_action, staging_in
from tests.unit.plugins.module_utils._module.test_scheduled_uploads import CIPHERTEXT, RECIPIENTS, encrypt
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT


@pytest.fixture
def back_up(tmp_path, monkeypatch):
    """Backs up a stored snapshot to `local`. The off-site command copies the backup to `remote`."""
    (tmp_path / "local").mkdir()
    (tmp_path / "remote").mkdir()
    monkeypatch.setattr(encrypted, "_encrypt", encrypt)
    monkeypatch.setattr(_backup, "check_recipients", lambda _recipients: None)
    monkeypatch.setattr(_plaintext, "_own", lambda: tmp_path / "plaintext")
    monkeypatch.setattr(_plaintext, "remove_leftovers", lambda: None)
    taken = {"snapshot": snapshot_data(store(tmp_path, 0)), "rehearsed": False, "damaged_members": []}

    def run(check_mode=False, on_host=None, **options):
        def stage(staging, **_options):
            shutil.copyfile(SNAPSHOT, staging)
            return SimpleNamespace(json={**taken, **(on_host or {})})

        command = ["cp", "{path}", tmp_path / "remote"]
        given = {"dest": tmp_path / "local", "allow_plaintext": True, "offsite_command": command, **options}
        return fake_action(etcd_backup.ActionModule, stage, given, check_mode, staging_in(tmp_path).parent).execute({})

    return run


@pytest.mark.parametrize("recipients", [[], RECIPIENTS])
def test_backup_is_stored_and_uploaded_as_plaintext_only_without_recipients(tmp_path, back_up, recipients):
    back_up(recipients=recipients)
    expected = CIPHERTEXT if recipients else SNAPSHOT.read_bytes()
    for directory in ("local", "remote"):
        files = read_tree(tmp_path / directory)
        assert [content for name, content in files.items() if ".db" in name and not name.endswith(".json")] == [
            expected
        ]
    assert set(read_tree(tmp_path / "plaintext")) <= {".gitignore"}


@pytest.mark.parametrize(
    ("options", "is_kept"),
    [
        ({"keep": 2}, True),
        ({"keep": 1}, False),
        ({"keep_days": 3}, False),
        ({"keep": 1, "check_mode": True}, True),
        ({"keep": 1, "on_host": {"refusal": {}, "msg": "The rehearsal has failed."}}, True),
    ],
)
def test_retention_applies_only_after_a_usable_backup(tmp_path, back_up, options, is_kept):
    old = store(tmp_path / "local", 5)
    assert back_up(**options)["snapshot"]
    assert os.path.exists(old.path) is is_kept


@pytest.mark.parametrize("options", [{"recipients": None}, {"recipients": ""}, {"recipients": []}])
def test_lost_recipients_store_nothing_after_an_encrypted_backup(tmp_path, back_up, options):
    back_up(recipients=RECIPIENTS)
    before = read_tree(tmp_path)
    result = back_up(offsite_command=[], allow_plaintext=False, **options)
    assert (result["refusal"]["code"], read_tree(tmp_path)) == ("recipients_missing", before)
