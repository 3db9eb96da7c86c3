# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The partition healed, and the refused removals changed nothing.

A test that takes `host` runs on etcd1, etcd2 and etcd3.
"""

from __future__ import annotations

import json

import testinfra


def test_no_member_was_removed(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1", "etcd2", "etcd3"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_survived_the_partition(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"


def test_the_formerly_isolated_member_accepts_a_write_that_this_member_reads(host):
    name = host.backend.get_hostname()
    testinfra.get_host("ansible://etcd3").check_output("etcdctl put %s healed", f"after/{name}")
    assert host.check_output("etcdctl get %s --print-value-only", f"after/{name}") == "healed"
