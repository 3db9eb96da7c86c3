# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a key restore."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys import restore
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.restore import (
    Live,
    Record,
    SourceBackup,
    Tally,
    split_index,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    Alarm,
    Cluster,
    Member,
    Status,
    hex_id,
)

MIB = 1024 * 1024
STATUS = Status(cluster_id=7, member_id=1, version="3.6.0", leader_id=1, raft_term=2, raft_index=9, revision=50)
CLUSTER = Cluster(7, (Member(1, "n1", (), ()),), statuses=(STATUS,))
OWN = SourceBackup(hex_id(7), [hex_id(1)], 50, has_other_history=False)


@pytest.mark.parametrize(
    ("live", "is_lease_gone", "outcomes"),
    [
        (Live(), False, ["create", "create"]),
        (Live(), True, ["lease_gone", "lease_gone"]),
        (Live(5, has_same_value=True), True, ["same", "same"]),
        (Live(5), False, ["different", "overwrite"]),
        (Live(5), True, ["lease_gone", "lease_gone"]),
        (Live(5, lease=7), False, ["different", "overwrite"]),
        (Live(5, lease=8), False, ["taken_over", "taken_over"]),
    ],
)
def test_the_outcome_of_a_key_without_and_with_consent(live, is_lease_gone, outcomes):
    assert [restore.plan_key(live, 7, is_lease_gone, may_overwrite) for may_overwrite in (False, True)] == outcomes


def test_a_key_without_a_lease_may_overwrite_one_that_has_got_a_lease():
    assert restore.plan_key(Live(5, lease=8), 0, is_lease_gone=False, may_overwrite=True) == "overwrite"


@pytest.mark.parametrize(
    ("fields", "is_refused"),
    [
        ({}, False),
        ({"member_ids": [hex_id(2)]}, False),
        ({"cluster_id": None}, False),
        ({"cluster_id": None, "member_ids": [hex_id(2)]}, True),
        ({"cluster_id": hex_id(8)}, True),
        ({"cluster_id": hex_id(8), "successors": [hex_id(7)]}, False),
        ({"cluster_id": hex_id(8), "successors": [hex_id(9)]}, True),
        ({"revision": 51}, True),
        ({"has_other_history": True}, True),
    ],
    ids=str,
)
def test_each_sign_of_another_cluster_needs_consent(fields, is_refused):
    refusal = restore.check_source(OWN._replace(**fields), CLUSTER, ())
    assert bool(refusal) == is_refused
    assert not refusal or refusal.is_accepted(["other_cluster_backup"])


@pytest.mark.parametrize(("kind", "code"), [("NOSPACE", "quota_exceeded"), ("CORRUPT", "member_corrupt")])
def test_no_consent_overrides_an_alarm(kind, code):
    refusal = restore.check_alarms(replace(CLUSTER, alarms=(Alarm(1, kind),)))
    assert (refusal.code, refusal.is_accepted([code]), restore.check_alarms(CLUSTER)) == (code, False, None)


@pytest.mark.parametrize(
    ("file", "in_use", "quota", "configured", "keys", "fits"),
    [
        (50, 50, 100, 0, 20, True),
        (70, 70, 100, 0, 20, False),
        (1, 1, 100, 0, 60, False),
        (90, 50, 100, 0, 20, True),
        (99, 10, 100, 0, 20, False),
        (70, 0, 100, 0, 20, False),
        (70, 70, 0, 100, 20, False),
        (70, 70, 200, 100, 20, True),
        (70, 70, -1, 100, 20, True),
        (101, 101, 100, 0, 0, True),
    ],
)
def test_the_fullest_member_decides_whether_the_keys_fit(file, in_use, quota, configured, keys, fits):
    full = replace(STATUS, db_size=file * MIB, db_size_in_use=in_use * MIB, db_size_quota=quota * MIB)
    refusal = restore.check_quota(replace(CLUSTER, statuses=(STATUS, full)), keys * MIB, configured * MIB, lambda: 7)
    assert (refusal and refusal.code) == (None if fits else "quota_exceeded")


@pytest.mark.parametrize(("safe_revision", "advised"), [(7, ["7"]), (None, [])])
def test_a_compaction_is_advised_only_at_a_safe_revision(safe_revision, advised):
    full = replace(STATUS, revision=9, db_size=90 * MIB, db_size_in_use=90 * MIB, db_size_quota=100 * MIB)
    refusal = restore.check_quota(replace(CLUSTER, statuses=(full,)), 20 * MIB, 0, lambda: safe_revision)
    assert re.findall(r"compaction --physical (\w+)", wording(refusal.next_step, MODULE)) == advised


def test_a_report_has_a_few_names_and_no_value():
    tally = Tally()
    for number in range(100):
        tally.add(restore.SAME, b"%d" % number)
    assert tally.outcomes == {"same": {"count": 100, "names": list("0123456789")}}
    assert not restore.has_writes(tally.outcomes)
    assert "secret" not in repr(Record(b"key", b"secret"))


@pytest.mark.parametrize(("attached", "expected"), [(b"", 3), (b"d", 2), (b"cd", 1), (b"bcd", 3)])
def test_a_batch_is_split_before_an_owner_if_it_has_several(attached, expected):
    batch = [Record(key, b"") for key in (b"a", b"b", b"c", b"d")]

    assert split_index(batch, lambda record: record.key in attached) == expected
