# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster grew from one member to two without a failed write.

A test that takes `host` runs on etcd1 and etcd2.
"""

from __future__ import annotations

import json

from etcd_testbed.verification.writes import test_no_write_failed, test_write_gaps_are_reported

# Shared checks of the client that wrote during the scenario (`writer: true`).
__all__ = ["test_no_write_failed", "test_write_gaps_are_reported"]


def test_both_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_of_the_first_member_is_replicated(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"
