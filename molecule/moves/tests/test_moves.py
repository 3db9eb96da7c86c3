# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After all membership changes, etcd1 and etcd4 are the cluster.

A test that takes `host` runs on etcd1 and etcd4.
"""

from __future__ import annotations

import json

import pytest
import testinfra


def test_the_last_two_members_vote(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd4"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_every_change(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


@pytest.mark.parametrize("name", ["etcd2", "etcd3"])
def test_former_members_have_no_process_and_no_data(name):
    former = testinfra.get_host(f"ansible://{name}")
    assert former.process.filter(comm="etcd") == []
    assert not former.file("/var/lib/etcd/test").exists


def test_the_bootstrap_and_all_13_changes_were_verified():
    """tasks/verify.yml appends one line each time."""
    verified = testinfra.get_host("ansible://etcd1").file("/root/moves-verified")
    assert len(verified.content_string.splitlines()) == 14
