# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_files, from its arguments to the files and the account."""

import base64
import functools
import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_files

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import OWNER, fake_commands, in_both_modes, mode_of

SECRET = "secret-4711"
ACCOUNT = {"user": "no-such-user", "group": "no-such-group", "home": "/var/lib/kv"}

run = functools.partial(call_function, host_files.ensure)


@pytest.fixture(autouse=True)
def commands(monkeypatch):
    found = []
    fake_commands(monkeypatch, lambda command: found.append(command) or (0, "", ""))
    return found


def test_each_kind_of_content_is_written_once_with_its_mode(tmp_path):
    files = [
        {"path": tmp_path / "settings", "content": "text\n", **OWNER},
        {"path": tmp_path / "program", "program": base64.b64encode(b"\xff").decode(), "mode": "0755", **OWNER},
        {"path": tmp_path / "key", "mode": "0600", **OWNER},
    ]
    results = [run(files=files, secrets={str(tmp_path / "key"): SECRET}) for _run in range(2)]
    assert [result.changed for result in results] == [True, False]
    assert read_tree(tmp_path) == {"settings": b"text\n", "program": b"\xff", "key": SECRET.encode()}
    assert [mode_of(file["path"]) for file in files] == [0o644, 0o755, 0o600]
    assert SECRET not in str(results[0]["diff"])


def test_file_gets_its_owner_and_group(tmp_path, monkeypatch):
    owners = []
    monkeypatch.setattr(os, "chown", lambda _path, *ids: owners.append(ids))
    run(files=[{"path": tmp_path / "settings", "content": "", "owner": "1001", "group": "1002"}])
    assert set(owners) == {(1001, 1002)}


@pytest.mark.parametrize(("options", "remaining"), [({}, ["listed", "other"]), ({"exclusive": True}, ["listed"])])
def test_only_an_exclusive_directory_loses_other_files(tmp_path, options, remaining):
    write_tree(tmp_path, {"pki/other": b""})
    pki = tmp_path / "pki"
    directory = {"path": pki, "mode": "0750", **OWNER, **options}
    assert run(directories=[directory], files=[{"path": pki / "listed", "content": "", **OWNER}]).changed
    assert (sorted(os.listdir(pki)), mode_of(pki)) == (remaining, 0o750)


@in_both_modes
def test_source_replaces_the_file_unless_in_check_mode(tmp_path, check_mode):
    before = {"unpacked": b"new", "etcd": b"old"}
    write_tree(tmp_path, before)
    assert run(renames=[{"source": tmp_path / "unpacked", "path": tmp_path / "etcd"}], check_mode=check_mode).changed
    assert read_tree(tmp_path) == (before if check_mode else {"etcd": b"new"})


def test_missing_account_is_created_unless_in_check_mode(commands):
    assert (run(account=ACCOUNT, check_mode=True).changed, commands) == (True, [])
    assert run(account=ACCOUNT).changed
    assert [(command[0], command[-1]) for command in commands] == [
        ("groupadd", "no-such-group"),
        ("useradd", "no-such-user"),
    ]
    assert {"--gid=no-such-group", "--home-dir=/var/lib/kv"} <= set(commands[1])


def test_unusable_path_fails_before_the_account_is_created(tmp_path, commands):
    (tmp_path / "directory").mkdir()
    files = [{"path": tmp_path / name, "content": "", **OWNER} for name in ("file", "directory")]
    assert str(tmp_path / "directory") in run(files=files, account=ACCOUNT).message
    assert (os.listdir(tmp_path), commands) == (["directory"], [])
