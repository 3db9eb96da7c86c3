# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's tasks that check and read the given certificates on the controller."""

from __future__ import annotations

import hashlib

import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.support.ansible_playbook import run
from tests.support.certificate_forms import BOM, HARMLESS_EDITS, Pki
from tests.support.parsed_options import LOCAL_HOST, PARSE_OPTIONS

PASSWORD = b"vault password"
REPORT = {
    "certificates": "{{ etcd_cluster__given_certificates }}",
    "keys": "{{ etcd_cluster__given_keys | map('hash', 'sha256') | list }}",
    "bundles": "{{ etcd_cluster__ca.bundles }}",
    "mark": "{{ etcd_cluster__ca.trust_mark }}",
}


def vaulted(data):
    return VaultLib().encrypt(data, VaultSecret(PASSWORD))


def play(pki, *arguments, **files):
    """Returns the result of the last task. All paths are relative."""
    options = {"tls": True, "certificates": "given", "ca_cert": "bundle"}
    options.update(config_dir=str(pki.folder / "etc"), install_from="present")
    options.update(server_cert="certificate", server_key="key", client_cert="leaf", client_key="key", **files)
    tasks = [
        {**PARSE_OPTIONS, "vars": {"etcd_cluster__entry_point": "plan"}},
        {"ansible.builtin.import_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "phases/preflight.yml"}},
        {"ansible.builtin.debug": {"msg": REPORT}},
    ]
    variables = LOCAL_HOST | {f"etcd_cluster_{name}": value for name, value in options.items()}
    pki["play.yml"] = yaml.safe_dump(
        [{"hosts": "etcd", "connection": "local", "gather_facts": False, "tasks": tasks, "vars": variables}]
    ).encode()
    pki["hosts"] = b"[etcd]\nn1"
    ended = run([str(pki.folder / "play.yml"), f"--inventory={pki.folder / 'hosts'}", "-vvv", *arguments], pki.folder)
    assert pki["leaf.key"].decode().splitlines()[2] not in repr(ended)
    return ended[-1].result


def test_role_reads_normalized_files_and_keeps_a_working_bundle(tmp_path):
    pki = Pki(tmp_path).create()
    pki["password"] = PASSWORD
    pki["certificate"] = "friendlyName: Zürich\n".encode("latin-1") + pki["key"] + pki["leaf"]
    pki["der"] = vaulted(pki.openssl("pkcs8 -topk8 -nocrypt -in key -outform DER"))
    pki["key"] = BOM + pki["key"]
    pki["bundle"] = vaulted(pki["root"] + pki.crl())
    pki["working"] = HARMLESS_EDITS["CRLF"](HARMLESS_EDITS["comment"](pki["root"]))
    result = play(pki, f"--vault-password-file={tmp_path / 'password'}", peer_ca_cert="working", peer_key="der")
    assert result["msg"] == {
        "certificates": [pki["leaf"].decode()] * 3,
        "keys": [hashlib.sha256(pki["leaf.key"]).hexdigest()] * 3,
        "bundles": {"ca": pki["root"].decode(), "peer-ca": pki["working"].decode()},
        "mark": hashlib.sha256(pki["root"] + pki["working"]).hexdigest()[:16],
    }


def test_role_names_every_unreadable_file_in_one_refusal(tmp_path):
    pki = Pki(tmp_path).create()
    pki["certificate"], pki["key"] = pki.pkcs12(), vaulted(pki["key"])
    refusal = play(pki)["refusal"]
    assert refusal["code"] == "unusable_certificate"
    assert "PKCS#12" in refusal["message"]
    assert "vault password" in refusal["message"]
