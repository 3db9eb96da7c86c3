# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with TLS and authentication grew to three members, and rejects clients without credentials.

A test that takes `host` runs on etcd1, etcd2 and etcd3.
"""

from __future__ import annotations

import json
import shlex


def etcdctl(host, arguments, **overrides):
    """Runs etcdctl against this host's member, with the certificates and the user from the inventory."""
    variables = host.ansible.get_variables()
    environment = {**variables["etcdctl_environment"], "ETCDCTL_ENDPOINTS": variables["etcd_client_url"], **overrides}
    assignments = shlex.join(f"{name}={value}" for name, value in environment.items() if value is not None)
    return host.run(f"env {assignments} etcdctl {arguments}")


def test_all_three_members_vote(host):
    members = json.loads(etcdctl(host, "member list -w json").stdout)["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd3"]
    assert not any(member.get("isLearner") for member in members)


def test_all_urls_are_https(host):
    members = json.loads(etcdctl(host, "member list -w json").stdout)["members"]
    assert {url.split(":")[0] for member in members for url in member["peerURLs"] + member["clientURLs"]} == {"https"}


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_of_the_first_member_is_replicated(host):
    assert etcdctl(host, "get before/0 --print-value-only").stdout == "written before the scenario, 0\n"


def test_a_client_without_a_certificate_is_rejected(host):
    assert etcdctl(host, "get before/0", ETCDCTL_CERT=None, ETCDCTL_KEY=None).failed


def test_a_client_without_a_password_is_rejected(host):
    assert etcdctl(host, "get before/0", ETCDCTL_USER=None).failed
