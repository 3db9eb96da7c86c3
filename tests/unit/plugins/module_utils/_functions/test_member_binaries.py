# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_binaries, from its arguments to the installed binaries."""

import tarfile
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_binaries
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import OWNER, fake_commands, fake_function

INSTALLED = {"etcd": b"old", "other": b"other"}


@pytest.fixture(autouse=True)
def _archive(tmp_path, monkeypatch):
    """Writes an archive of etcd 3.6.9, and older binaries."""
    write_tree(tmp_path / "bin", INSTALLED)
    write_tree(tmp_path, {"etcd": b"new"})
    with tarfile.open(tmp_path / "etcd.tar", "w") as archive:
        archive.add(tmp_path / "etcd", "release/etcd")
    fake_commands(monkeypatch, lambda _command: (0, "etcd Version: 3.6.9", ""))


def install(root, **options):
    archive = root / "etcd.tar"
    usual = {"checksum": f"sha256:{file_digest(str(archive))}", "dest": root / "bin", "version": "3.6.9"}
    return call_function(
        member_binaries.unpack, archive=archive, staging_dir=root / "bin/.staging", **{**usual, **options}
    )


def test_binary_is_replaced_and_its_staging_directory_is_deleted(tmp_path):
    assert install(tmp_path).changed
    assert read_tree(tmp_path / "bin") == {**INSTALLED, "etcd": b"new"}
    assert not (tmp_path / "bin/.staging").exists()


def test_binary_is_only_staged_without_a_destination(tmp_path):
    write_tree(tmp_path, {"bin/.staging/unpacked/etcdctl": b"of a killed run"})
    assert install(tmp_path, dest="", version="")["binaries"] == ["etcd"]
    assert read_tree(tmp_path / "bin") == {**INSTALLED, ".staging/unpacked/etcd": b"new"}


@pytest.mark.parametrize(
    ("options", "is_ok"),
    [({"version": "3.7.0"}, False), ({"checksum": "sha256:00"}, False), ({"check_mode": True}, True)],
)
def test_wrong_archive_and_check_mode_replace_nothing(tmp_path, options, is_ok):
    assert (install(tmp_path, **options).ok, read_tree(tmp_path / "bin")) == (is_ok, INSTALLED)


def test_other_files_are_written_in_the_same_task(tmp_path):
    install(tmp_path, host_files={"files": [{"path": tmp_path / "settings", "content": "text", **OWNER}]})
    assert (tmp_path / "settings").read_text() == "text"


def test_etcd_is_installed_last(tmp_path, monkeypatch):
    """A run that finds it does not install again."""
    with tarfile.open(tmp_path / "etcd.tar", "a") as archive:
        archive.add(tmp_path / "etcd", "release/etcdctl")
    calls = fake_function(monkeypatch, member_binaries, "ensure_files")
    (tmp_path / "bin/.staging/unpacked").mkdir(parents=True)
    install(tmp_path)
    assert [Path(rename.path).name for rename in calls[-1].renames] == ["etcdctl", "etcd"]
