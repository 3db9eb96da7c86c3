# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Staging transfers, and when it leaves the temporary directory on the host."""

import os
import shutil
import tempfile
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.plugin_utils._staging import Staging


class LocalAction:
    """An action plugin whose host is a directory."""

    def __init__(self, host):
        self.host = host
        shell = SimpleNamespace(tmpdir=None, join_path=os.path.join)
        self._connection = SimpleNamespace(_shell=shell, fetch_file=shutil.copyfile, transport="local")

    def staging(self):
        return Staging(self, {"inventory_hostname": "h1"})

    def _make_tmp_path(self):
        self._connection._shell.tmpdir = tempfile.mkdtemp(dir=self.host)
        return self._connection._shell.tmpdir

    def _remove_tmp_path(self, path, force=False):
        assert force, "ANSIBLE_KEEP_REMOTE_FILES would keep the data"
        shutil.rmtree(path)
        self._connection._shell.tmpdir = None

    def _transfer_file(self, source, target):
        shutil.copyfile(source, target)

    def _fixup_perms2(self, paths, execute):
        assert all(map(os.path.exists, paths))
        assert not execute


@pytest.fixture
def action(tmp_path):
    (tmp_path / "host").mkdir()
    return LocalAction(tmp_path / "host")


@pytest.fixture
def source(tmp_path):
    (tmp_path / "source").write_bytes(b"data")
    return str(tmp_path / "source")


def test_a_kept_file_outlives_the_task_and_later_transfers(action, source):
    with action.staging() as staging:
        staging.upload(source)
        kept = Path(staging.keep())
    assert action._connection._shell.tmpdir is None, "Ansible deletes this directory after the task"
    with action.staging() as staging:
        staging.upload(source)
    assert (list(action.host.iterdir()), kept.read_bytes()) == ([kept.parent], b"data")


def test_nothing_is_kept_after_an_exception(action, source):
    def upload_and_fail():
        with action.staging() as staging:
            staging.upload(source)
            raise AnsibleConnectionFailure("lost")

    with pytest.raises(AnsibleConnectionFailure):
        upload_and_fail()
    assert os.listdir(action.host) == []


def test_a_result_is_fetched_only_if_the_controller_has_room(action, source, tmp_path):
    dest = tmp_path / "fetched"
    dest.touch()
    with action.staging() as staging:
        staging.upload(source)
        with pytest.raises(Refused) as refused:
            staging.fetch(str(dest), 2**70)
        assert (refused.value.refusal.code, dest.read_bytes()) == ("too_little_room", b"")
        staging.fetch(str(dest), 4)
    assert (dest.read_bytes(), os.listdir(action.host)) == (b"data", [])
