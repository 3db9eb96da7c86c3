# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `git add -A` stages in and beside the collection's directories."""

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import git_ignore

from tests.support.checkouts import make_checkout, staged_files
from tests.support.trees import read_tree, write_tree

BACKUP = "2026-12-18T02-00-00Z.1.2.4-1032-980-1.c5d41402a.db"
BACKUPS = (
    *(BACKUP, f"{BACKUP}.json", f"{BACKUP}.age", "2025-01-01T00-00-00Z_2.db", f"history/{BACKUP}"),
    *(".arriving-x/etcd-backup.db", "last_run.json", ".restored-revision"),
)
CAS = ("ca.key", "ca.key.new", "ca.crt", "peer-ca.key", "peer-ca.crt", "new-prepared/ca.key", "new-signing/ca.key")
OTHERS = ["app.db", "files/ca.crt", "inventory.yml"]

each_kind = pytest.mark.parametrize(("patterns", "names"), [(git_ignore.BACKUPS, BACKUPS), (git_ignore.CAS, CAS)])


def write(directory, names):
    write_tree(directory, dict.fromkeys(names, b"content"))


@each_kind
@pytest.mark.parametrize("exists", [False, True])
def test_own_directory_is_ignored_even_in_a_later_checkout(tmp_path, patterns, names, exists):
    if exists:
        write(tmp_path / "a/b", (*names, ".gitignore.new"))
    git_ignore.ignore_directory(str(tmp_path / "a/b"), patterns)
    write(tmp_path / "a/b", names)
    assert staged_files(tmp_path) == []


@each_kind
@pytest.mark.parametrize("own_rules", [None, b"", b"*.retry", b"\xff\r\n*.retry\r\n"])
def test_shared_directory_keeps_the_users_files_and_rules(tmp_path, patterns, names, own_rules):
    write(make_checkout(tmp_path), (*names, *OTHERS))
    file = tmp_path / ".gitignore"
    if own_rules is not None:
        file.write_bytes(own_rules)

    git_ignore.ignore_directory(str(tmp_path), patterns)
    first = file.read_bytes()
    git_ignore.ignore_directory(str(tmp_path), patterns)

    assert staged_files(tmp_path) == [".gitignore", *OTHERS]
    assert (first.startswith(own_rules or b""), file.read_bytes()) == (True, first)


def test_shared_directory_outside_a_checkout_gets_no_file(tmp_path):
    write(tmp_path, (*BACKUPS, *OTHERS))
    git_ignore.ignore_directory(str(tmp_path), git_ignore.BACKUPS)
    assert not (tmp_path / ".gitignore").exists()


def test_exceptions_of_the_user_stay_in_effect(tmp_path):
    write_tree(make_checkout(tmp_path) / "ca", {".gitignore": b"*\n!ca.crt\n", "ca.crt": b"", "ca.key": b""})
    git_ignore.ignore_directory(str(tmp_path / "ca"), git_ignore.CAS)
    assert staged_files(tmp_path) == ["ca/ca.crt"]


def test_group_can_read_the_file(tmp_path):
    umask = os.umask(0o077)
    try:
        git_ignore.ignore_directory(str(tmp_path / "ca"), git_ignore.CAS)
    finally:
        os.umask(umask)
    assert (tmp_path / "ca/.gitignore").stat().st_mode & 0o777 == 0o644


def test_existing_directories_without_our_files_or_without_access_stay_as_they_are(tmp_path):
    write(make_checkout(tmp_path), ("other/notes", "file", "broken/ca.key", "broken/.gitignore/file"))
    before = read_tree(tmp_path)
    for name in ("absent", "other", "file", "broken"):
        git_ignore.ignore_existing(tmp_path / name, git_ignore.CAS)
    assert (read_tree(tmp_path), (tmp_path / "absent").exists()) == (before, False)
