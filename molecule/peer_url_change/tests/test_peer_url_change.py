# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every peer URL moved from http on port 2380 to https on port 2381.

A test that takes `host` runs on etcd1, etcd2 and etcd3.
"""

from __future__ import annotations

import json


def test_all_three_members_still_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd3"]
    assert not any(member.get("isLearner") for member in members)


def test_this_member_has_only_the_new_peer_url(host):
    variables = host.ansible.get_variables()
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    peer_urls = {member["name"]: member["peerURLs"] for member in members}
    assert peer_urls[variables["inventory_hostname"]] == [f"https://{variables['etcd_address']}:2381"]


def test_etcd_runs_and_peers_connect_to_the_new_port(host):
    assert len(host.process.filter(comm="etcd")) == 1
    address = host.ansible.get_variables()["etcd_address"]
    assert host.socket(f"tcp://{address}:2381").is_listening
    assert host.socket("tcp://2381").clients


def test_the_data_survived_the_restarts(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_no_acknowledged_write_was_lost(writer):
    """`writer` is the report of the client that wrote during the scenario."""
    assert writer["acknowledged"] > 0
    assert (writer["lost"], writer["violations"]) == (0, [])
