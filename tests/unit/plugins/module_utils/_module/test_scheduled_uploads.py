# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a scheduled backup uploads, and which backups it deletes."""

import hashlib
import os
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_backup
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import encrypted
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

RECIPIENTS = ["age1first", "age1second"]
CIPHERTEXT = b"age-encryption.org/v1\nage1first age1second"


def encrypt(_source, target, recipients):
    content = b"age-encryption.org/v1\n" + " ".join(recipients).encode()
    Path(target).write_bytes(content)
    return hashlib.sha256(content).hexdigest()


def refuse(*_arguments, **_options):
    raise Refused(Refusal("snapshot_damaged", "it has failed", "Try again."))


@pytest.fixture
def back_up(tmp_path, monkeypatch):
    """Runs the job on a stored snapshot, in `local`. Its command copies the backup to `remote`."""
    (tmp_path / "local").mkdir()
    (tmp_path / "remote").mkdir()
    monkeypatch.setattr(encrypted, "_encrypt", encrypt)

    def run(age_in_days=0, **settings):
        command = ["cp", "{path}", str(tmp_path / "remote")]
        defaults = {"directory": str(tmp_path / "local"), "keep": 1, "keep_days": 0, "offsite_command": command}
        job = scheduled_backup.Backup({**defaults, **settings})
        monkeypatch.setattr(job, "_take_snapshot", lambda: store(tmp_path / "local", age_in_days))
        job.work()
        return job.result

    return run


def test_backup_is_uploaded_as_it_is_without_recipients(tmp_path, back_up):
    assert back_up()["offsite_error"] is None
    assert list(read_tree(tmp_path / "remote").values()) == [SNAPSHOT.read_bytes()]


def test_only_the_encrypted_copy_is_uploaded_and_only_the_plain_one_stays(tmp_path, back_up):
    name = Path(back_up(recipients=RECIPIENTS)["newest"]["path"]).name
    assert read_tree(tmp_path / "remote") == {f"{name}.age": CIPHERTEXT}
    assert sorted(read_tree(tmp_path / "local")) == [".retention", name, f"{name}.json"]


@pytest.mark.parametrize("recipients", [[], RECIPIENTS])
@pytest.mark.parametrize("source", ["{directory}/.", "{directory}/{name}", "/var/backups/etcd"])
def test_command_of_an_earlier_release_for_a_directory_is_not_run(tmp_path, back_up, source, recipients):
    result = back_up(offsite_command=["sh", "-c", f"touch {tmp_path}/remote/ran", source], recipients=recipients)
    assert ("{path}" in result["offsite_error"], read_tree(tmp_path / "remote")) == (True, {})
    assert os.path.exists(result["newest"]["path"])


def test_encrypted_copies_of_an_earlier_release_are_neither_deleted_nor_uploaded(tmp_path, back_up):
    kept = {"old.db.age": b"backup", "old.increment.age": b"increment"}
    write_tree(tmp_path / "local/encrypted", kept)
    back_up(recipients=RECIPIENTS)
    assert read_tree(tmp_path / "local/encrypted") == kept
    assert list(read_tree(tmp_path / "remote").values()) == [CIPHERTEXT]


def test_nothing_is_uploaded_if_the_encryption_fails(tmp_path, back_up, monkeypatch):
    monkeypatch.setattr(encrypted, "_encrypt", refuse)
    result = back_up(recipients=RECIPIENTS)
    assert result["offsite_error"]
    assert read_tree(tmp_path / "remote") == {}
    assert os.path.exists(result["newest"]["path"])


@pytest.mark.parametrize("recipients", [[], RECIPIENTS])
def test_failed_upload_is_reported(back_up, recipients):
    assert back_up(offsite_command=["false", "{path}"], recipients=recipients)["offsite_error"]


@pytest.mark.parametrize(
    ("settings", "is_kept"),
    [
        ({"keep": 2}, True),
        ({"keep": 1}, False),
        ({"keep": 2, "keep_days": 1}, False),
        ({"keep": 1, "rehearse_with": "etcd"}, True),
    ],
)
def test_retention_applies_unless_the_rehearsal_has_failed(tmp_path, back_up, monkeypatch, settings, is_kept):
    monkeypatch.setattr(scheduled_backup, "rehearse", refuse)
    old = store(tmp_path / "local", 2)
    back_up(offsite_command=[], **settings)
    assert os.path.exists(old.path) is is_kept
