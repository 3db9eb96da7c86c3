# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member has grown to three.

A test that takes `host` runs on each host of the group `etcd`.
"""

from __future__ import annotations

import json


def test_all_three_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    expected = host.ansible.get_variables()["groups"]["etcd"]
    assert sorted(member["name"] for member in members) == sorted(expected)
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_of_the_first_member_is_replicated(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"
