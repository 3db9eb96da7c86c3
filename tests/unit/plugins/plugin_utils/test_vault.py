# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption with the secret and vault ID of an existing file."""

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.quorum.etcd.plugins.plugin_utils import _vault

RIGHT, WRONG = VaultSecret(b"right"), VaultSecret(b"wrong")


def encrypt_like(monkeypatch, path, secrets):
    monkeypatch.setattr(_vault, "vault_secrets", lambda _loader: secrets)
    return _vault.encrypt_like("new", str(path), None)


@pytest.mark.parametrize("label", [None, "prod"])
@pytest.mark.parametrize(
    "secrets",
    [[("dev", WRONG), ("prod", RIGHT)], [("default", WRONG), ("default", RIGHT)], [("prod", WRONG), ("dev", RIGHT)]],
)
def test_the_secret_that_decrypts_the_file_is_used_with_its_header(tmp_path, monkeypatch, label, secrets):
    old = VaultLib().encrypt("old", RIGHT, label)
    (tmp_path / "key").write_bytes(old)
    new = encrypt_like(monkeypatch, tmp_path / "key", secrets)
    assert new.splitlines()[0] == old.decode().splitlines()[0]
    assert VaultLib([("any", RIGHT)]).decrypt(new) == b"new"


@pytest.mark.parametrize(("name", "secrets"), [("key", []), ("key", [("default", WRONG)]), ("gone", [("a", RIGHT)])])
def test_no_other_secret_is_used(tmp_path, monkeypatch, name, secrets):
    (tmp_path / "key").write_bytes(VaultLib().encrypt("old", RIGHT))
    assert encrypt_like(monkeypatch, tmp_path / name, secrets) is None
