# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd2 was refused with its client port as peer URL, and joined again with the right one. Then etcd3 joined.

A test that takes `host` runs on etcd1, etcd2 and etcd3.
"""

from __future__ import annotations

import json

import pytest
import testinfra


def test_all_three_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd3"]
    assert not any(member.get("isLearner") for member in members)


def test_this_member_is_registered_with_its_peer_port(host):
    variables = host.ansible.get_variables()
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    peer_urls = {member["name"]: member["peerURLs"] for member in members}
    assert peer_urls[variables["inventory_hostname"]] == [f"http://{variables['etcd_address']}:2380"]


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_of_the_first_member_is_replicated(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def until_success(host, command):
    """Retries for up to a minute, because requests fail during an election and while a member starts."""
    host.check_output("timeout 60 sh -c %s", f"until {command}; do sleep 0.2; done")


@pytest.mark.parametrize(("stopped", "other"), [("etcd1", "etcd2"), ("etcd2", "etcd3"), ("etcd3", "etcd1")])
def test_the_cluster_accepts_writes_while_one_member_is_stopped(stopped, other):
    """With wrong peer URLs, etcd2 and etcd3 could not reach each other, and stopping etcd1 would stop all writes."""
    member = testinfra.get_host(f"ansible://{stopped}")
    member.check_output("etcd-stop KILL")
    try:
        assert member.process.filter(comm="etcd") == []
        until_success(testinfra.get_host(f"ansible://{other}"), f"etcdctl put without/{stopped} accepted")
    finally:
        member.check_output("etcd-start")
        until_success(member, "etcdctl get health")
    assert member.check_output(f"etcdctl get without/{stopped} --print-value-only") == "accepted"
