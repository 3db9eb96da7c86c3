# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lost votes of a database, checked against the snapshot and the WAL."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_votes import read_votes

from tests.unit.plugins.module_utils._formats.log_bytes import snapshot_file
from tests.unit.plugins.module_utils._operations.data.test_raft_files import Disk

SUSPECT = 4
VOTERS = (1, 2, 3)
CONFIGURATION_CHANGE = 1


def change(kind, member_id=SUSPECT, **fields):
    context = json.dumps({"id": member_id, **fields}).encode()
    return encode("ConfChange", {"id": 7, "type": kind, "node_id": member_id, "context": context})


PROMOTION = change(0, isPromote=True)
UPDATE = change(2)


def store(is_learner):
    member = {"Children": {"raftAttributes": {"Value": json.dumps({"isLearner": is_learner})}}}
    return json.dumps({"Root": {"Children": {"0": {"Children": {"members": {"Children": {"4": member}}}}}}}).encode()


@pytest.fixture
def disk(tmp_path):
    return Disk(tmp_path)


def log(disk, *changes):
    for index, data in enumerate(changes, 7):
        disk.log.entry(index, data, kind=CONFIGURATION_CHANGE)
        disk.log.state(index)


def votes(disk, suspects=(SUSPECT,)):
    disk.write()
    return read_votes(str(disk.data_dir), "", suspects)


def test_the_newest_snapshot_clears_a_suspect_without_the_wal(disk):
    disk.take_snapshot(2, content=snapshot_file(2, voters=VOTERS))
    disk.take_snapshot(6, content=snapshot_file(6, voters=(*VOTERS, SUSPECT)))
    assert read_votes(str(disk.data_dir), "", [SUSPECT]) == ((), (*VOTERS, SUSPECT))


@pytest.mark.parametrize(
    ("changes", "lost"),
    [
        ([PROMOTION], ()),
        ([PROMOTION, UPDATE], ()),
        ([change(2, member_id=3), PROMOTION], ()),
        ([UPDATE, PROMOTION], (SUSPECT,)),
        ([UPDATE], (SUSPECT,)),
    ],
    ids=["promoted", "updated later", "other member updated", "updated first", "only updated"],
)
def test_a_promotion_in_the_wal_clears_a_suspect_unless_an_update_precedes_it(disk, changes, lost):
    log(disk, *changes)
    assert votes(disk) == (lost, ())


@pytest.mark.parametrize(("is_learner", "lost"), [(True, ()), (False, (SUSPECT,))])
def test_a_promotion_after_a_snapshot_counts_only_for_a_recorded_learner(disk, is_learner, lost):
    log(disk, UPDATE, PROMOTION)
    disk.take_snapshot(7, content=snapshot_file(7, store=store(is_learner), voters=VOTERS))
    assert votes(disk) == (lost, VOTERS)


def test_a_damaged_snapshot_verifies_nothing(disk):
    disk.take_snapshot(6, content=b"damaged")
    assert votes(disk) == ((SUSPECT,), None)


def test_a_missing_wal_matters_only_with_a_suspect(disk):
    assert read_votes(str(disk.data_dir), "", [SUSPECT]) == ((SUSPECT,), None)
    assert read_votes(str(disk.data_dir), "", []) == ((), ())
