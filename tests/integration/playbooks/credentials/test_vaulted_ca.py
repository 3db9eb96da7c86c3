# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""CA keys that are encrypted with Ansible Vault and committed, through rotations and backups in a git checkout."""

from __future__ import annotations

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.support.checkouts import make_checkout, published, track
from tests.support.site import Site, hosts_with_systemd
from tests.support.trees import read_tree, write_tree

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

# The vault ID and the password of each key.
SECRETS = {"ca.key": ("prod", "first"), "peer-ca.key": ("default", "second")}
HEADERS = {"ca.key": b"$ANSIBLE_VAULT;1.2;AES256;prod\n", "peer-ca.key": b"$ANSIBLE_VAULT;1.1;AES256\n"}


def vault_of(key):
    vault_id, password = SECRETS[key.name]
    return VaultLib([(vault_id, VaultSecret(password.encode()))])


def decrypted_keys(directory):
    """Returns all keys in and below the directory, each of which must have the secret and vault ID of its CA."""
    keys = sorted(directory.rglob("*.key"))
    assert [key for key in keys if not key.read_bytes().startswith(HEADERS[key.name])] == []
    return {str(key.relative_to(directory)): vault_of(key).decrypt(key.read_bytes()) for key in keys}


def test_rotation_keeps_the_keys_in_vault_and_git_stages_no_secret(tmp_path):
    project = make_checkout(tmp_path / "project")
    cas, backups = project / "ca", project / "backups"
    write_tree(tmp_path, {password: password.encode() for _id, password in (*SECRETS.values(), ("", "unrelated"))})
    passwords = [f"--vault-id={source}" for source in (f"dev@{tmp_path}/unrelated", f"prod@{tmp_path}/first")]
    passwords.append(f"--vault-password-file={tmp_path}/second")
    write_tree(backups, {".gitignore": b"*\n!*/\n!*.*\n"})

    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, ca_dir=str(cas), backup_dir=str(backups), accept=["would_stop_writes"])
        # Like a host with etckeeper.
        site.shell("n1", "mkdir /etc/.git")
        site.play("deploy")
        assert "/server.key" in site.shell("n1", "cat /etc/etcd/pki/.gitignore").split()
        for key in cas.glob("*.key"):
            key.write_bytes(vault_of(key).encrypt(key.read_bytes(), vault_id=SECRETS[key.name][0]))
        track(project, "ca")
        old_keys, before = decrypted_keys(cas), read_tree(cas)

        site.failure("rotate_certificates", rotate_ca=True, accept="ca_lost,would_stop_writes")
        assert read_tree(cas) == before

        site.play("rotate_certificates", *passwords, rotate_ca=True, pause_rotation=True)
        new_keys = {name: decrypted_keys(cas)[f"new-trusted/{name}"] for name in SECRETS}
        # Release 1.0.0 left the keys of an unfinished rotation like this.
        (cas / "new-trusted/ca.key").write_bytes(new_keys["ca.key"])
        site.play("rotate_certificates", *passwords, rotate_ca=True)

        assert decrypted_keys(cas) == new_keys != old_keys
        assert site.changes("deploy", *passwords) == []
    assert list(backups.glob("*.db"))
    assert [name for name, text in published(project).items() if name.endswith(".db") or b"PRIVATE" in text] == []
