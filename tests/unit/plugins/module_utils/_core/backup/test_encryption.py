# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables and refusals of encrypted backups and replays."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import encryption
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import parser, validation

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


@pytest.mark.parametrize(("source", "count"), [("{path}", 0), ("{directory}/", 0), ("/var/backups/etcd", 1)])
def test_an_offsite_command_must_refer_to_the_encrypted_copy(source, count):
    given = {"recipients": ["age1"], "schedule": "daily", "host_offsite_command": ["rsync", source, "offsite:"]}
    assert len(validation.problems({f"etcd_cluster_backup_{name}": one for name, one in given.items()})) == count


def test_each_problem_has_its_code():
    refusals = encryption.age_missing("n1", "absent"), encryption.not_encrypted("bad"), encryption.needs_identity("/a")
    assert [one.code for one in refusals] == ["binary_unavailable", "encryption_failed", "not_a_snapshot"]
