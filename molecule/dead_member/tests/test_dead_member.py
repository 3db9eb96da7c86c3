# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dead member was removed, and the new host joined in its place.

A test that takes `host` runs on each host of the group `etcd`.
"""

from __future__ import annotations

import json

import testinfra


def test_the_new_member_votes_in_place_of_the_dead_one(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    expected = host.ansible.get_variables()["groups"]["etcd"]
    assert sorted(member["name"] for member in members) == sorted(expected)
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_the_replacement(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_the_dead_member_was_not_started():
    (dead,) = testinfra.get_hosts(["ansible://former"])
    assert dead.process.filter(comm="etcd") == []
    assert not dead.socket("tcp://0.0.0.0:2379").is_listening
