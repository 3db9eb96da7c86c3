# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convergence of directories and files on a host."""

from __future__ import annotations

import grp
import os
import pwd
import stat
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import host_files
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.host_files import (
    Access,
    Directory,
    File,
    HostFileProblem,
    Rename,
    ensure_files,
)

USER = pwd.getpwuid(os.geteuid()).pw_name
GROUP = grp.getgrgid(os.getegid()).gr_name


def mine(mode: int) -> Access:
    return Access(USER, GROUP, mode)


def file(path: Path, content: str = "new\n", mode: int = 0o640, secret: bool = False) -> File:
    return File(str(path), content.encode("utf-8"), mine(mode), "secret" if secret else "")


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def tree(directory: Path) -> dict[str, tuple[int, str | None]]:
    return {
        str(path.relative_to(directory)): (mode_of(path), path.read_text() if path.is_file() else None)
        for path in sorted(directory.rglob("*"))
    }


def test_missing_paths_are_created_idempotently(tmp_path):
    directories = [Directory(str(tmp_path / "etcd" / "pki"), mine(0o750))]
    files = [
        file(tmp_path / "etcd" / "pki" / "peer.key", mode=0o600, secret=True),
        file(tmp_path / "etcd" / "pki" / "peer.crt", mode=0o644),
    ]

    assert [Path(one.path).name for one in ensure_files(directories, files)] == ["pki", "peer.key", "peer.crt"]
    assert tree(tmp_path) == {
        "etcd": (0o755, None),
        "etcd/pki": (0o750, None),
        "etcd/pki/peer.crt": (0o644, "new\n"),
        "etcd/pki/peer.key": (0o600, "new\n"),
    }
    assert ensure_files(directories, files) == ()


def test_created_parents_are_world_readable_regardless_of_umask(tmp_path):
    before = os.umask(0o077)
    try:
        ensure_files([Directory(str(tmp_path / "opt" / "etcd" / "bin"), mine(0o755))], [])
        assert os.umask(0o077) == 0o077
    finally:
        os.umask(before)
    assert tree(tmp_path) == {"opt": (0o755, None), "opt/etcd": (0o755, None), "opt/etcd/bin": (0o755, None)}


@pytest.mark.parametrize("is_there", [True, False])
def test_check_mode_reports_the_same_differences_without_changes(tmp_path, is_there):
    if is_there:
        (tmp_path / "pki").mkdir(mode=0o700)
        (tmp_path / "pki" / "left-over").touch()
        (tmp_path / "pki" / "a.crt").write_text("old\n")
    before = tree(tmp_path)
    wanted = [Directory(str(tmp_path / "pki"), mine(0o755))], [file(tmp_path / "pki" / "a.crt")]

    predicted = ensure_files(*wanted, check=True)
    assert tree(tmp_path) == before
    assert ensure_files(*wanted) == predicted


def test_wrong_permissions_are_fixed_without_changing_content(tmp_path):
    path = tmp_path / "peer.key"
    path.write_text("new\n")
    path.chmod(0o644)
    [difference] = ensure_files([], [file(path, mode=0o600)])
    assert (difference.before, difference.after) == (f"{USER}:{GROUP} 0644", f"{USER}:{GROUP} 0600")
    assert (mode_of(path), path.read_text()) == (0o600, "new\n")


@pytest.mark.parametrize("before", ["old key\n", None])
def test_secret_content_is_not_reported(tmp_path, before):
    path = tmp_path / "peer.key"
    if before:
        path.write_text(before)
    [difference] = ensure_files([], [file(path, "new key\n", secret=True)])
    assert "key" not in f"{difference.before} {difference.after}"
    assert path.read_text() == "new key\n"


def test_exclusive_directory_is_purged_idempotently(tmp_path):
    directory = tmp_path / "new"
    (directory / "deeper").mkdir(parents=True)
    (directory / "deeper" / "old.key").touch()
    (directory / "elsewhere").symlink_to(tmp_path)
    (directory / "a.crt").write_text("new\n")
    wanted = [Directory(str(directory), mine(0o700), is_exclusive=True)], [file(directory / "a.crt")]

    predicted = ensure_files(*wanted, check=True)
    assert ensure_files(*wanted) == predicted
    assert tree(directory) == {"a.crt": (0o640, "new\n")}
    assert tmp_path.exists()
    assert ensure_files(*wanted) == ()


def test_no_file_is_renamed_before_all_are_written(tmp_path):
    first, second = tmp_path / "peer.key", tmp_path / "nowhere" / "peer.crt"
    first.write_text("old\n")
    with pytest.raises(HostFileProblem, match="nowhere"):
        ensure_files([], [file(first), file(second)])
    assert first.read_text() == "old\n"


def test_files_are_renamed_in_their_order(tmp_path, monkeypatch):
    renamed = []
    rename = host_files.os.rename
    monkeypatch.setattr(
        host_files.os, "rename", lambda before, after: (rename(before, after), renamed.append(Path(after).name))
    )
    ensure_files([], [file(tmp_path / name) for name in ("b.key", "b.crt", "a.key", "a.crt")])
    assert renamed == ["b.key", "b.crt", "a.key", "a.crt"]


@pytest.mark.parametrize("wanted_content", ["new\n", "half\n"])
def test_leftover_temporary_file_is_overwritten_or_removed(tmp_path, wanted_content):
    path = tmp_path / "peer.key"
    path.write_text("new\n")
    (tmp_path / "peer.key.new").write_text("half of a key")
    ensure_files([], [file(path, wanted_content)])
    assert tree(tmp_path) == {"peer.key": (0o640, wanted_content)}


def test_file_is_private_until_its_owner_is_set(tmp_path, monkeypatch):
    modes: list[int] = []
    give = host_files._set_access
    monkeypatch.setattr(
        host_files, "_set_access", lambda path, access: (modes.append(mode_of(Path(path))), give(path, access))
    )
    ensure_files([], [file(tmp_path / "peer.key", mode=0o644)])
    assert modes[0] == 0o600


@pytest.mark.parametrize("content", ["old\n", "new\n"])
def test_symlink_is_replaced_without_changing_its_target(tmp_path, content):
    elsewhere, link = tmp_path / "elsewhere", tmp_path / "a.crt"
    elsewhere.write_text(content)
    elsewhere.chmod(0o604)
    link.symlink_to(elsewhere)

    predicted = ensure_files([], [file(link)], check=True)
    assert ensure_files([], [file(link)]) == predicted
    assert [one.path for one in predicted] == [str(link)]
    assert not link.is_symlink()
    assert (elsewhere.read_text(), mode_of(elsewhere)) == (content, 0o604)
    assert ensure_files([], [file(link)]) == ()


@pytest.mark.parametrize(
    ("directories", "files", "message"),
    [
        (["new", "a-file"], [], "a-file exists and is not a directory"),
        (["new"], ["a-directory"], "a-directory is a directory and not a file"),
        (["new", "a-file/below/it"], [], "a-file exists and is not a directory"),
        (["new"], ["a-file/below"], "a-file/below: Not a directory"),
    ],
)
@pytest.mark.parametrize("check", [True, False])
def test_conflicting_path_is_reported_before_any_change(tmp_path, directories, files, message, check):
    (tmp_path / "a-file").touch()
    (tmp_path / "a-directory").mkdir()
    before = tree(tmp_path)
    with pytest.raises(HostFileProblem, match=message):
        ensure_files(
            [Directory(str(tmp_path / name), mine(0o755)) for name in directories],
            [file(tmp_path / name) for name in files],
            check,
        )
    assert tree(tmp_path) == before


@pytest.mark.parametrize(
    ("owner", "group", "message"),
    [("nobody-at-all", GROUP, "no user nobody-at-all"), (USER, "none-at-all", "no group none-at-all")],
)
def test_unknown_owner_is_reported_before_any_change(tmp_path, owner, group, message):
    (tmp_path / "a.crt").write_text("old\n")
    with pytest.raises(HostFileProblem, match=message):
        ensure_files(
            [Directory(str(tmp_path / "pki"), mine(0o755))],
            [File(str(tmp_path / "a.crt"), b"new\n", Access(owner, group, 0o644))],
        )
    assert [(path.name, path.read_text()) for path in tmp_path.iterdir()] == [("a.crt", "old\n")]


def test_owners_may_be_given_by_number(tmp_path):
    access = Access(str(os.geteuid()), str(os.getegid()), 0o644)
    ensure_files([], [File(str(tmp_path / "a.crt"), b"new\n", access)])
    assert ensure_files([], [File(str(tmp_path / "a.crt"), b"new\n", access)]) == ()


def test_binary_and_settings_are_replaced_together_idempotently(tmp_path):
    (tmp_path / "new").write_text("3.7")
    (tmp_path / "etcd").write_text("3.6")
    renames = [Rename(str(tmp_path / "new"), str(tmp_path / "etcd"))]
    predicted = ensure_files([], [file(tmp_path / "etcd.env")], check=True, renames=renames)
    assert (tmp_path / "etcd").read_text() == "3.6"
    assert ensure_files([], [file(tmp_path / "etcd.env")], renames=renames) == predicted
    assert [Path(one.path).name for one in predicted] == ["etcd", "etcd.env"]
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"etcd": "3.7", "etcd.env": "new\n"}
    assert ensure_files([], [file(tmp_path / "etcd.env")], renames=renames) == ()


def test_missing_rename_source_is_reported(tmp_path):
    with pytest.raises(HostFileProblem, match=f"neither {tmp_path}/new nor {tmp_path}/etcd exists. Copy"):
        ensure_files([], [], renames=[Rename(str(tmp_path / "new"), str(tmp_path / "etcd"))])
