# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leader transferred leadership and was removed without a failed write.

A test that takes `host` runs on each host of the group `etcd`.
"""

from __future__ import annotations

import json

import testinfra

from etcd_testbed.verification.host_writer import writer
from etcd_testbed.verification.writes import test_no_write_failed, test_write_gaps_are_reported

# Shared checks of the client that prepare.yml started.
__all__ = ["test_no_write_failed", "test_write_gaps_are_reported", "writer"]


def test_the_other_two_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    expected = host.ansible.get_variables()["groups"]["etcd"]
    assert sorted(member["name"] for member in members) == sorted(expected)
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_the_removal(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_the_removed_member_exits():
    (removed,) = testinfra.get_hosts(["ansible://former"])
    removed.run("timeout 30 pidwait --exact etcd")
    assert removed.process.filter(comm="etcd") == []
    assert not removed.socket("tcp://0.0.0.0:2379").is_listening
