# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loopback and routable peer URLs cannot be mixed."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    cluster,
    healthy,
    present,
    reached,
    refusal,
    url,
    verdict,
    voters,
)

LOCAL = "http://localhost:2380"


def test_loopback_url_is_refused_in_a_multi_host_cluster():
    found = refusal(cluster(*voters(3)), present("m4", [LOCAL]))
    assert found.code == "peer_url_unreachable"
    assert module_step(found).startswith("Use peer_urls that m")
    assert verdict(cluster(*voters(3), probes=reached(LOCAL)), present("m2", [LOCAL])) == "peer_url_unreachable"
    assert verdict(cluster(*voters(3)), present("m4", [LOCAL], accept=("peer_url_unreachable",))) == "add_learner m4"


@pytest.mark.parametrize("local", [LOCAL, "http://127.0.0.1:2380", "http://[::1]:2380"])
def test_loopback_member_needs_a_routable_url_before_another_joins(local):
    alone = cluster(healthy("m1"))
    (only,) = alone.members
    alone = replace(alone, members=(replace(only, peer_urls=(local,)),), probes=reached(url(1)))
    found = refusal(alone, present("m2", [url(2)]))
    assert local in found.message
    assert module_step(found).startswith("Give m1 routable peer URLs first")
    assert verdict(alone, present("m1", [url(1)])) == "update_peer_urls m1"
    assert verdict(alone, present("m2", ["http://127.0.0.1:2381"])) == "add_learner m2"
