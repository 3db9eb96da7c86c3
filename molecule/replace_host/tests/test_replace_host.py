# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd4 replaced the dead etcd3. Then etcd2 lost its disk, and rejoined with its old name and address.

A test that takes `host` runs on etcd1, etcd2 and etcd4.
"""

from __future__ import annotations

import json

import testinfra


def test_etcd4_votes_in_place_of_etcd3(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd4"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_both_replacements(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_the_dead_member_was_not_started():
    dead = testinfra.get_host("ansible://etcd3")
    assert dead.process.filter(comm="etcd") == []
    assert not dead.socket("tcp://0.0.0.0:2379").is_listening


def test_the_wiped_host_has_a_new_member_id():
    wiped = testinfra.get_host("ansible://etcd2")
    id_before = int(wiped.file("/root/member-id-before").content_string, 16)  # Written by side_effect.yml.
    (endpoint,) = json.loads(wiped.check_output("etcdctl endpoint status -w json"))
    assert endpoint["Status"]["header"]["member_id"] != id_before
