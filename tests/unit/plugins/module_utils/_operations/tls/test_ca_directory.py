# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspection of a private CA directory on disk."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_directory import CaDirectory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls import ca_directory, ca_key
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls.ca_directory import (
    access_for_new_files,
    observe_ca_directory,
)
from cryptography.hazmat.primitives import serialization

PASSPHRASE = "correct horse"
CA = trustme.CA()
KEY = CA.private_key_pem.bytes()
CERTIFICATE = CA.cert_pem.bytes().decode()


def encrypted() -> bytes:
    key = serialization.load_pem_private_key(KEY, None)
    form, encryption = serialization.PrivateFormat.PKCS8, serialization.BestAvailableEncryption(PASSPHRASE.encode())
    return key.private_bytes(serialization.Encoding.PEM, form, encryption)


def observed(path: Path, passphrase: str = "", certificate: str = CERTIFICATE, **decrypted: str) -> CaDirectory:
    return observe_ca_directory(str(path), {"ca": certificate}, passphrase, decrypted)


@pytest.fixture
def ca_dir(tmp_path):
    """An owner-only directory with one key."""
    path = tmp_path / "etcd-ca" / "orders"
    path.mkdir(parents=True, mode=0o700)
    path.chmod(0o700)
    write(path, KEY)
    return path


def write(ca_dir: Path, key: bytes, mode: int = 0o600) -> None:
    (ca_dir / "ca.key").write_bytes(key)
    (ca_dir / "ca.key").chmod(mode)


@pytest.mark.parametrize(
    ("key", "passphrase", "problem"),
    [
        (KEY, "", ""),
        (KEY, PASSPHRASE, ""),
        (encrypted(), PASSPHRASE, ""),
        (encrypted(), "", "ca.key is encrypted. Set etcd_cluster_ca_passphrase"),
        (encrypted(), "another one", "etcd_cluster_ca_passphrase is not the passphrase of"),
        (b"no key", "", "ca.key contains no private key"),
        (trustme.CA().private_key_pem.bytes(), "", "ca.key does not match its CA certificate"),
        (b"$ANSIBLE_VAULT;1.1;AES256\n3031\n", "", "--vault-password-file"),
    ],
)
def test_key_is_verified(ca_dir, key, passphrase, problem):
    write(ca_dir, key)
    found = observed(ca_dir, passphrase).keys["ca"].problem
    assert problem in found
    assert bool(problem) == bool(found)


def test_key_decrypted_by_the_controller_is_verified(ca_dir):
    write(ca_dir, b"$ANSIBLE_VAULT;1.1;AES256\n3031\n", mode=0o644)
    found = observed(ca_dir, ca=KEY.decode())
    assert (found.keys["ca"].protection, found.keys["ca"].problem, found.exposed) == ("vault", "", ())


def test_doubly_encrypted_key_is_reported(ca_dir):
    write(ca_dir, b"$ANSIBLE_VAULT;1.1;AES256\n3031\n")
    found = observed(ca_dir, PASSPHRASE, ca=encrypted().decode())
    assert "ca.key is encrypted twice" in found.keys["ca"].problem


def test_unreadable_key_is_reported(ca_dir, monkeypatch):
    def text_of(path):
        raise PermissionError(13, "Permission denied", path)

    monkeypatch.setattr(ca_directory, "read_bytes", text_of)
    found = observed(ca_dir).keys["ca"]
    assert (found.protection, found.problem.partition(". ")[0]) == ("unreadable", f"{ca_dir}/ca.key cannot be read")


def test_invalid_certificate_is_reported(ca_dir):
    assert "ca.crt contains no certificate" in observed(ca_dir, certificate="no certificate").keys["ca"].problem


def test_keys_are_not_verified_without_cryptography(ca_dir, monkeypatch):
    monkeypatch.setattr(ca_key, "PACKAGE", "no_such_package")
    found = observed(ca_dir)
    assert "lacks the Python package no_such_package" in found.unable
    assert found.keys["ca"].problem == ""


def test_world_accessible_paths_are_reported(ca_dir):
    assert observed(ca_dir).exposed == ()
    ca_dir.chmod(0o755)
    write(ca_dir, KEY, mode=0o644)
    (ca_dir / "new-trusted").mkdir(mode=0o755)
    assert observed(ca_dir).exposed == (str(ca_dir), str(ca_dir / "new-trusted"), str(ca_dir / "ca.key"))


def test_paths_of_other_users_are_reported_separately(ca_dir, monkeypatch):
    ca_dir.chmod(0o755)
    monkeypatch.setattr(os, "geteuid", lambda: ca_dir.stat().st_uid + 1)
    found = observed(ca_dir)
    assert (found.exposed, found.foreign) == ((), (str(ca_dir),))


@pytest.mark.parametrize(
    ("mode", "directory", "key", "shared"),
    [
        (None, "0700", "0600", False),
        (0o700, "0700", "0600", False),
        (0o755, "0700", "0600", False),
        (0o750, "0750", "0640", True),
        (0o2770, "2770", "0660", True),
    ],
)
def test_new_files_inherit_group_access(tmp_path, mode, directory, key, shared):
    ca_dir = tmp_path / "orders"
    if mode is not None:
        ca_dir.mkdir()
        ca_dir.chmod(mode)
    access = access_for_new_files(str(ca_dir))
    assert (access["directory"], access["key"]) == (directory, key)
    assert access["group"] == (str(ca_dir.stat().st_gid) if shared else None)


def test_installed_collection_is_distinguished_from_a_checkout(tmp_path):
    collection = tmp_path / "ansible_collections" / "acme" / "infra"
    (collection / "inventory").mkdir(parents=True)
    (tmp_path / "link").symlink_to(collection / "inventory")
    assert observed(tmp_path / "link" / "etcd-ca" / "orders").collection == ""
    (collection / "MANIFEST.json").write_text("{}")
    assert observed(tmp_path / "link" / "etcd-ca" / "orders").collection == str(collection)
    assert observed(tmp_path / "etcd-ca").collection == ""


def test_existing_or_creatable_directory_is_writable(tmp_path, ca_dir, monkeypatch):
    assert observed(ca_dir).is_writable
    assert observed(tmp_path / "not" / "there").is_writable
    # Root may write anywhere.
    monkeypatch.setattr(os, "access", lambda path, _mode: path != str(tmp_path))
    assert observed(ca_dir).is_writable
    assert not observed(tmp_path / "not" / "there").is_writable


class TestGit:
    @pytest.fixture(autouse=True)
    def checkout(self, tmp_path, monkeypatch):
        """Isolates git from the user's ignore rules."""
        monkeypatch.setenv("HOME", str(tmp_path))
        monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
        subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
        return tmp_path

    def test_unignored_keys_are_reported(self, ca_dir, checkout):
        assert observed(ca_dir).checkout == str(checkout)

    @pytest.mark.parametrize("ignored", ["etcd-ca", "etcd-ca/orders/.gitignore"])
    def test_ignored_keys_are_not_reported(self, ca_dir, checkout, ignored):
        file = checkout / ignored if ignored.endswith(".gitignore") else checkout / ".gitignore"
        file.write_text("*\n" if file.parent == ca_dir else f"{ignored}/\n")
        assert observed(ca_dir).checkout == ""

    def test_tracked_keys_are_reported_even_if_ignored(self, ca_dir, checkout):
        subprocess.run(["git", "-C", checkout, "add", ca_dir], check=True)
        (ca_dir / ".gitignore").write_text("*\n")
        assert observed(ca_dir).checkout == str(checkout)

    def test_directory_without_keys_is_not_reported(self, checkout):
        assert observed(checkout / "etcd-ca").checkout == ""

    def test_gitignore_is_read_if_git_is_missing(self, ca_dir, checkout, monkeypatch):
        monkeypatch.setenv("PATH", "/none")
        assert observed(ca_dir).checkout == str(checkout)
        (ca_dir / ".gitignore").write_text("*\n")
        assert observed(ca_dir).checkout == ""
