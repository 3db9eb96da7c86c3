# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What StagingAction transfers, and when it leaves the temporary directory on the host."""

import os
import shutil
import tempfile
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.quorum.etcd.plugins.plugin_utils._staging import StagingAction

LARGE = 1024 * 1024 + 1


class LocalStaging(StagingAction):
    """The host is a directory. The module appends `!` to the staged file, and ends with `answer`."""

    def __init__(self, host):
        self.host, self.calls, self.answer = host, [], {}
        shell = SimpleNamespace(tmpdir=None, join_path=os.path.join)
        self._connection = SimpleNamespace(_shell=shell, fetch_file=shutil.copyfile)

    def call(self, **args):
        self._task = SimpleNamespace(args=args)
        return self.execute({})

    def _make_tmp_path(self):
        self._connection._shell.tmpdir = tempfile.mkdtemp(dir=self.host)
        return self._connection._shell.tmpdir

    def _remove_tmp_path(self, path, force=False):
        assert force, "ANSIBLE_KEEP_REMOTE_FILES would keep the data"
        shutil.rmtree(path)
        self._connection._shell.tmpdir = None

    def _transfer_file(self, source, target):
        self.calls.append("upload")
        shutil.copyfile(source, target)

    def _fixup_perms2(self, paths):
        assert all(map(os.path.exists, paths))

    def _execute_module(self, module_args=(), task_vars=None):
        is_check = "staging_size" in module_args
        self.calls.append(f"room for {module_args['staging_size']}" if is_check else "module")
        if module_args and not is_check:
            with open(module_args["staging"], "ab") as file:
                file.write(b"!")
        if isinstance(self.answer, Exception):
            raise self.answer
        return dict(self.answer)


@pytest.fixture
def action(tmp_path):
    (tmp_path / "host").mkdir()
    return LocalStaging(tmp_path / "host")


@pytest.fixture
def source(tmp_path):
    (tmp_path / "source").write_bytes(b"data")
    return str(tmp_path / "source")


def test_a_call_without_a_file_needs_no_directory(action):
    action._connection = None
    assert (action.call(keep_staged=False), action.calls) == ({}, ["module"])


@pytest.mark.parametrize(("uploads", "content"), [(True, b"data!"), (False, b"!")])
def test_a_kept_file_outlives_the_task_and_later_calls(action, source, uploads, content):
    staged = Path(action.call(src=source if uploads else None, keep_staged=True)["staged"])
    assert action._connection._shell.tmpdir is None, "Ansible deletes this directory after the task"
    assert "staged" not in action.call(src=source)
    assert (list(action.host.iterdir()), staged.read_bytes()) == ([staged.parent], content)


def test_nothing_is_kept_after_a_failure(action, source):
    action.answer = {"failed": True}
    assert (action.call(src=source, keep_staged=True), os.listdir(action.host)) == ({"failed": True}, [])


def test_nothing_is_kept_after_an_exception(action, source):
    action.answer = AnsibleConnectionFailure("lost")
    with pytest.raises(AnsibleConnectionFailure):
        action.call(src=source, keep_staged=True)
    assert os.listdir(action.host) == []


@pytest.mark.parametrize(
    ("size", "answer", "calls"),
    [
        (LARGE - 1, {}, ["upload", "module"]),
        (LARGE, {}, [f"room for {LARGE}", "upload", "module"]),
        (LARGE, {"failed": True}, [f"room for {LARGE}"]),
    ],
)
def test_a_large_file_is_uploaded_only_if_the_host_has_room(action, source, size, answer, calls):
    os.truncate(source, size)
    action.answer = answer
    assert (action.call(src=source), action.calls, os.listdir(action.host)) == (answer, calls, [])


@pytest.mark.parametrize(("size", "code", "content"), [(1, None, b"!"), (2**70, "too_little_room", b"")])
def test_a_result_is_fetched_only_if_the_controller_has_room(action, tmp_path, size, code, content):
    dest = tmp_path / "fetched"
    dest.touch()
    action.answer = {"staged_size": size}
    refusal = action.call(dest=str(dest)).get("refusal", {})
    assert (refusal.get("code"), dest.read_bytes(), os.listdir(action.host)) == (code, content, [])
