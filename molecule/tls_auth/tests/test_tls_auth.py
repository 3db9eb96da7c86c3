# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with TLS and authentication grew to three members, and rejects clients without credentials.

A test that takes `host` runs on etcd1, etcd2 and etcd3.
"""

from __future__ import annotations

import json


def test_all_three_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd3"]
    assert not any(member.get("isLearner") for member in members)


def test_all_urls_are_https(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert {url.split(":")[0] for member in members for url in member["peerURLs"] + member["clientURLs"]} == {"https"}


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_of_the_first_member_is_replicated(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_a_client_without_a_certificate_is_rejected(host):
    assert host.run("ETCDCTL_CERT= ETCDCTL_KEY= etcdctl get before/0").failed


def test_a_client_without_a_password_is_rejected(host):
    assert host.run("ETCDCTL_USER= etcdctl get before/0").failed
