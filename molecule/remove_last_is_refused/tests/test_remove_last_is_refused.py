# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The removal of the only member was refused, and changed nothing.

A test that takes `host` runs on etcd1.
"""

from __future__ import annotations

import json


def test_the_only_member_still_votes(host):
    members = json.loads(host.check_output("etcdctl member list -w json"))["members"]
    assert sorted(member["name"] for member in members) == ["etcd1"]
    assert not any(member.get("isLearner") for member in members)


def test_etcd_still_runs_and_listens(host):
    assert len(host.process.filter(comm="etcd")) == 1
    assert host.socket("tcp://0.0.0.0:2379").is_listening
    assert host.socket("tcp://0.0.0.0:2380").is_listening


def test_the_data_is_still_there(host):
    assert host.check_output("etcdctl get before/0 --print-value-only") == "written before the scenario, 0"
