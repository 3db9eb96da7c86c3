# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables and refusals of encrypted backups and replays."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import encryption
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import parser

SECRET = "AGE-SECRET-KEY-1TESTONLY"


def parse(**variables):
    given = {f"etcd_cluster_{name}": value for name, value in variables.items()}
    return parser.parse(given, lambda name, _parsed: given[name])


@pytest.mark.parametrize("name", ["backup_recipients", "backup_identity"])
@pytest.mark.parametrize("value", [SECRET, ["age1", SECRET.lower()], "-----BEGIN OPENSSH PRIVATE KEY-----\nTESTONLY"])
def test_a_private_key_in_a_variable_is_refused_and_not_repeated(name, value):
    (error,) = parse(**{name: value}).errors.values()
    assert "TESTONLY" not in error.upper()


def test_an_empty_recipient_does_not_turn_encryption_off():
    assert parse(backup_recipients=[""]).errors
    assert list(parse(backup_recipients="age1, ssh-ed25519 AA me").values.values()) == [["age1", "ssh-ed25519 AA me"]]


@pytest.mark.parametrize(
    ("value", "parsed"), [(12, "12"), ("012", "12"), (0, "0"), (" End", "end"), (None, ""), ("14:00", None), (-1, None)]
)
def test_the_target_of_a_replay_is_an_index_or_end(value, parsed):
    assert parse(restore_until=value).values.get("etcd_cluster_restore_until") == parsed


@pytest.mark.parametrize(
    ("refusal", "code"),
    [
        (encryption.age_missing("n1", "absent"), "binary_unavailable"),
        (encryption.encryption_failed("n1", "bad"), "encryption_failed"),
        (encryption.rejected_recipient("n1", 2, "bad"), "encryption_failed"),
        (encryption.mixed_recipients(), "encryption_failed"),
        (encryption.too_old_to_encrypt("n1", "1.1.1"), "encryption_failed"),
        (encryption.too_old_to_decrypt("/a", "n1", "1.1.1"), "identity_unusable"),
        (encryption.unusable_identity("/a", "bad", ("age1pq1" + "q" * 2000,)), "identity_unusable"),
        (encryption.needs_identity("/a"), "not_a_snapshot"),
    ],
)
def test_each_problem_has_its_code_and_no_long_key(refusal, code):
    assert refusal.code == code
    assert "q" * 100 not in repr(refusal)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be"])
def test_an_identity_file_is_split_into_its_keys(encoding):
    ssh = "-----BEGIN RSA PRIVATE KEY-----\nTESTONLY\n-----END RSA PRIVATE KEY-----"
    text = f"AGE-PLUGIN-X-1A\nPublic key: age1\n# {SECRET}OLD\n{SECRET} # Zoë\n{ssh}".replace("\n", " \r\n\t")
    read = text.encode(encoding).decode("utf-8", "replace")
    assert encryption.split_identities(read) == [SECRET, ssh, "AGE-PLUGIN-X-1A"]
    assert encryption.has_private_key(repr([read]))


def test_only_the_start_of_a_public_key_is_shown():
    assert encryption.without_keys(f"age1{'q' * 58} KEY-1{'Q' * 58} keys.txt") == f"age1{'q' * 12}... KEY-... keys.txt"


def test_post_quantum_keys_need_a_new_version():
    assert list(filter(encryption.is_post_quantum, ["age1pqq", "age1pq1q", SECRET])) == ["age1pq1q"]
    versions = ["1.1.1", "(devel)", "v1.2.1", "v1.3.0", "1.10.0"]
    assert list(filter(encryption.supports_post_quantum, versions)) == ["v1.3.0", "1.10.0"]


def test_the_variable_may_be_the_text_of_a_recipients_file():
    parsed = parse(backup_recipients="# ops, on call\nage1\nssh-ed25519 AA Doe, Jane\n")
    assert parsed.values["etcd_cluster_backup_recipients"] == ["age1", "ssh-ed25519 AA Doe, Jane"]


def backup(is_encrypted, cluster_id="c1", host="n1", replay=None):
    members = [{"peer_urls": [f"https://{host}:2380"]}]
    return {"path": "/b", "is_encrypted": is_encrypted, "cluster_id": cluster_id, "members": members, "replay": replay}


@pytest.mark.parametrize(
    ("backups", "is_refused", "in_check_mode"),
    [
        ([], False, False),
        ([backup(True)], True, True),
        ([backup(True), backup(False)], True, False),
        ([backup(False), backup(True)], False, False),
        ([backup(False, replay={"until": "9"}), backup(True)], True, True),
        ([backup(True, cluster_id="replaced")], True, True),
        ([backup(True, host="former")], True, True),
        ([backup(True, "c2", "other"), backup(False)], False, False),
    ],
)
def test_a_plain_backup_does_not_follow_an_encrypted_one_of_its_cluster(backups, is_refused, in_check_mode):
    assert bool(encryption.check_plain_backup(backups, backup(False))) == is_refused
    assert bool(encryption.check_plain_backup(backups, None)) == in_check_mode
