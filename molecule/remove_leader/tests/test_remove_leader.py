# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leader etcd3 transferred leadership and was removed without a failed write.

A test that takes `host` runs on etcd1 and etcd2.
"""

from __future__ import annotations

import json

import testinfra

from etcd_testbed.verification.writes import test_no_write_failed, test_write_gaps_are_reported

# Shared checks of the client that wrote during the scenario (`writer: true`).
__all__ = ["test_no_write_failed", "test_write_gaps_are_reported"]


def test_the_other_two_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_the_removal(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_the_removed_member_exits():
    removed = testinfra.get_host("ansible://etcd3")
    removed.run("timeout 30 pidwait --exact etcd")
    assert removed.process.filter(comm="etcd") == []
    assert not removed.socket("tcp://0.0.0.0:2379").is_listening
