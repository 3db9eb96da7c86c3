# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `git add -A` stages in and beside the collection's directories."""

import contextlib
import os
import re
import shlex
import shutil
import subprocess

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.file_errors import ExposedSecret, file_step
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import git_ignore
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.programs import execute

from tests.support.checkouts import git, make_checkout, published, staged_files, track
from tests.support.trees import read_tree, write_tree

BACKUP = "2026-12-18T02-00-00Z.1.2.4-1032-980-1.c5d41402a.db"
BACKUPS = (
    *(BACKUP, f"{BACKUP}.json", f"{BACKUP}.age", "2025-01-01T00-00-00Z_2.db", f"history/{BACKUP}"),
    *(".arriving-x/etcd-backup.db", "last_run.json", ".restored-revision"),
)
CAS = ("ca.key", "ca.key.new", "ca.crt", "peer-ca.key", "peer-ca.crt", "new-prepared/ca.key", "new-signing/ca.key")
PLAIN_BACKUPS = (BACKUP, ".arriving-x/etcd-backup.db")
# The common way to ignore only the files without an extension.
ALLOWS_EXTENSIONS = b"*\n!*/\n!*.*\n"
VAULT = b"$ANSIBLE_VAULT;1.1;AES256\n3030\n"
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


def test_existing_directories_without_our_files_stay_as_they_are(tmp_path):
    write(make_checkout(tmp_path), ("other/notes", "file"))
    before = read_tree(tmp_path)
    for name in ("absent", "other", "file"):
        git_ignore.ignore_existing(tmp_path / name, git_ignore.CAS)
    assert (read_tree(tmp_path), (tmp_path / "absent").exists()) == (before, False)


@pytest.fixture(params=["installed", "missing"])
def with_and_without_git(request, monkeypatch):
    def missing(*_arguments):
        raise FileNotFoundError

    if request.param == "missing":
        monkeypatch.setattr(git_ignore, "execute", missing)


@pytest.mark.usefixtures("with_and_without_git")
@pytest.mark.parametrize("rules", [ALLOWS_EXTENSIONS, b"*\n!*.db", b"!*\n", b"????-??-??T??-??-??Z*.db*\n!*.db\n"])
def test_exceptions_of_the_user_expose_no_plain_backup(tmp_path, rules):
    directory = make_checkout(tmp_path) / "backups"
    write_tree(directory, {".gitignore": rules})
    git_ignore.ignore_directory(str(directory), git_ignore.BACKUPS)
    write(directory, PLAIN_BACKUPS)
    assert set(staged_files(tmp_path)) <= {"backups/.gitignore"}
    before = read_tree(directory)
    git_ignore.ignore_directory(str(directory), git_ignore.BACKUPS)
    assert (read_tree(directory), before[".gitignore"].startswith(rules)) == (before, True)


@pytest.mark.usefixtures("with_and_without_git")
@pytest.mark.parametrize("outer_rules", [b"", ALLOWS_EXTENSIONS])
@pytest.mark.parametrize("target", [b"*\n", b"*.retry\n", None])
def test_linked_gitignore_exposes_no_plain_backup_and_stays_as_it_is(tmp_path, target, outer_rules):
    root = make_checkout(tmp_path / "checkout")
    directory = root / "a [b]/#backups"
    directory.mkdir(parents=True)
    (root / ".gitignore").write_bytes(outer_rules)
    shared = tmp_path / "shared"
    if target:
        shared.write_bytes(target)
    (directory / ".gitignore").symlink_to(shared)

    git_ignore.ignore_directory(str(directory), git_ignore.BACKUPS)
    write(directory, PLAIN_BACKUPS)
    before = read_tree(root / ".git/info"), (root / ".gitignore").read_bytes()
    git_ignore.ignore_directory(str(directory), git_ignore.BACKUPS)

    assert [name for name in staged_files(root) if not name.endswith(".gitignore")] == []
    assert (read_tree(root / ".git/info"), (root / ".gitignore").read_bytes()) == before
    assert (directory / ".gitignore").is_symlink()
    assert (shared.read_bytes() if shared.exists() else None) == target


def test_exceptions_for_encrypted_files_stay_in_effect(tmp_path):
    files = {".gitignore": ALLOWS_EXTENSIONS, "ca.key": VAULT, "ca.crt": b"", "new-signing/ca.key": b"plain"}
    write_tree(make_checkout(tmp_path) / "ca", files)
    write_tree(tmp_path / "b", {".gitignore": b"*\n!*.age\n", f"{BACKUP}.age": b"", BACKUP: b""})
    git_ignore.ignore_existing(tmp_path / "ca", git_ignore.CAS)
    git_ignore.ignore_existing(tmp_path / "b", git_ignore.BACKUPS)
    assert staged_files(tmp_path) == [f"b/{BACKUP}.age", "ca/.gitignore", "ca/ca.crt", "ca/ca.key"]
    assert (tmp_path / "b/.gitignore").read_bytes() == b"*\n!*.age\n"


def test_existing_secrets_are_ignored_whatever_their_names(tmp_path):
    names = ["1999-01-01T00-00-00Z.db", "history/1999-01-01T00-00-00Z.db"]
    write_tree(make_checkout(tmp_path), {".gitignore": b"*\n!*/\n!1999-*\n", **dict.fromkeys(names, b"")})
    git_ignore.ignore_existing(tmp_path, git_ignore.BACKUPS)
    assert staged_files(tmp_path) == []


def nested_checkout(root, kind):
    """Returns a checkout of this kind inside another one."""
    write(root / "origin", ["file"])
    track(root / "origin", "file")
    write(root / "outer", ["file"])
    track(root / "outer", "file")
    if kind == "worktree":
        git(root / "outer", "worktree", "add", "--quiet", "inner")
    else:
        git(root / "outer", "-c", "protocol.file.allow=always", "submodule", "-q", "add", str(root / "origin"), "inner")
    return root / "outer/inner"


@pytest.mark.parametrize("kind", ["worktree", "submodule"])
def test_git_is_asked_in_the_innermost_checkout(tmp_path, kind, monkeypatch):
    root = nested_checkout(tmp_path, kind)
    # As in a hook of another repository.
    monkeypatch.setenv("GIT_DIR", str(tmp_path / "origin/.git"))
    (root / ".gitignore").symlink_to("file")
    git_ignore.protect(str(root / "key"))
    write(root, ["key"])
    assert sorted(published(root)) == [".gitignore", "file"]
    track(root, "key")
    with pytest.raises(ExposedSecret):
        git_ignore.protect(str(root / "key"))


@pytest.mark.parametrize("name", ["key", "#a [b]*.db ", "!key", "schlüssel", "missing/directory/key"])
def test_only_the_secret_is_ignored(tmp_path, name):
    (tmp_path / "link").symlink_to(make_checkout(tmp_path / "checkout"))
    write(tmp_path / "checkout", ["#a b.db ", "key2"])
    track(tmp_path / "checkout", ".")
    git_ignore.protect(str(tmp_path / "link" / name))
    write(tmp_path / "checkout", [name, "other/key"])
    assert sorted(published(tmp_path / "checkout")) == ["#a b.db ", ".gitignore", "key2", "other/key"]


def test_nothing_is_written_outside_a_checkout(tmp_path):
    git_ignore.protect(str(tmp_path / "key"))
    assert read_tree(tmp_path) == {}


@pytest.mark.parametrize("exists", [True, False])
def test_tracked_path_is_refused_until_it_is_removed_from_git(tmp_path, exists):
    write_tree(tmp_path, {"a b/key": b"old", "a b/.gitignore": b"*\n"})
    track(tmp_path, "a b/key")
    if not exists:
        (tmp_path / "a b/key").unlink()
    before = read_tree(tmp_path)
    with pytest.raises(ExposedSecret) as refused:
        git_ignore.protect(str(tmp_path / "other"), str(tmp_path / "a b/key"))
    assert read_tree(tmp_path) == before
    command = re.search(r"`(.*)`", file_step(refused.value))[1]
    subprocess.run(shlex.split(command), check=True)
    git_ignore.protect(str(tmp_path / "a b/key"))


def test_a_rule_is_added_if_git_distrusts_the_checkout_of_another_user(tmp_path, monkeypatch):
    make_checkout(tmp_path)
    git(tmp_path, "config", "core.fsmonitor", f"touch {tmp_path}/ran")

    def as_another_user(command, seconds, output, environment):
        return execute(command, seconds, output, {**environment, "GIT_TEST_ASSUME_DIFFERENT_OWNER": "1"})

    monkeypatch.setattr(git_ignore, "execute", as_another_user)
    git_ignore.protect(str(tmp_path / "key"))
    assert not (tmp_path / "ran").exists()
    git(tmp_path, "config", "--unset", "core.fsmonitor")
    write(tmp_path, ["key"])
    assert list(published(tmp_path)) == [".gitignore"]


@pytest.mark.parametrize(
    ("name", "is_configured", "is_safe"), [("git-crypt", True, True), ("git-crypt", False, False), ("lfs", True, False)]
)
def test_tracked_file_may_be_replaced_if_git_encrypts_it(tmp_path, name, is_configured, is_safe):
    write_tree(tmp_path, {"key": b"old"})
    track(tmp_path, "key")
    write_tree(tmp_path, {".gitattributes": f"key filter={name}\n".encode()})
    if is_configured:
        git(tmp_path, "config", f"filter.{name}.clean", "cat")
    assert git_ignore.would_stage(str(tmp_path / "key")) is not is_safe
    with contextlib.nullcontext() if is_safe else pytest.raises(ExposedSecret):
        git_ignore.protect(str(tmp_path / "key"))


def test_key_that_etckeeper_tracks_can_still_be_renewed(tmp_path):
    write(tmp_path, [".etckeeper", "etcd/server.key"])
    track(tmp_path, ".")
    git_ignore.protect(str(tmp_path / "etcd/server.key"))


def test_file_in_vault_is_not_replaced_even_outside_a_checkout(tmp_path):
    write_tree(tmp_path, {"key": VAULT})
    with pytest.raises(ExposedSecret):
        git_ignore.protect(str(tmp_path / "key"))


def test_secret_is_refused_if_no_rule_can_be_added(tmp_path):
    (make_checkout(tmp_path) / ".gitignore").symlink_to("elsewhere")
    shutil.rmtree(tmp_path / ".git/info")
    (tmp_path / ".git/info").touch()
    with pytest.raises(ExposedSecret):
        git_ignore.protect(str(tmp_path / "key"))


def test_broken_checkout_refuses_nothing(tmp_path):
    (tmp_path / ".git").write_text("gitdir: /missing\n")
    git_ignore.protect(str(tmp_path / "key"))
    assert "/key" in (tmp_path / ".gitignore").read_text().splitlines()
