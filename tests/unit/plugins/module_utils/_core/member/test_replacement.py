# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A dead member is replaced by a removal and then an addition."""

from __future__ import annotations

import pytest

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    id_of,
    learner,
    present,
    promoted,
    reached,
    refusal,
    unreached,
    url,
    verdict,
    voters,
)

JOIN_M4 = present("m4", [url(4)])


def test_dead_member_of_three_is_replaced_by_removing_it_first():
    assert verdict(cluster(*voters(3, 1)), JOIN_M4) == "would_lose_quorum"
    assert verdict(cluster(*voters(3, 1)), absent("m3")) == "remove m3"
    assert verdict(cluster(*voters(2)), JOIN_M4) == "add_learner m4"
    assert verdict(cluster(*voters(2), learner("m4")), promoted("m4")) == "promote m4"


@pytest.mark.parametrize("version", ["3.4.45", "3.5.16", "3.5.30", "3.7.0"])
def test_dead_member_of_five_is_replaced_on_every_version(version):
    assert verdict(cluster(*voters(5, 1), version=version), absent("m5")) == "remove m5"
    assert verdict(cluster(*voters(4), version=version), present("m6", [url(6)])) == "add_learner m6"


def test_a_wiped_host_keeps_its_old_record_until_that_is_removed():
    """With the same name and address the goal appears reached, although etcd cannot start as the old member."""
    assert verdict(cluster(*voters(3, 1)), present("m3", [url(3)])) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), absent("m3")) == "remove m3"
    assert verdict(cluster(*voters(2)), present("m3", [url(3)])) == "add_learner m3"


def test_replaced_host_is_not_treated_as_a_url_update():
    """The new host has not joined and is not listening, so an update would leave an unreachable voting member."""
    found = refusal(cluster(*voters(3, 1), probes=unreached(url(9))), present("m3", [url(9)]))
    assert found.code == "peer_url_unreachable"
    assert "remove the old member" in module_step(found)
    assert f"{id_of('m3'):x}" in module_step(found)


def test_dead_voter_listening_at_a_new_address_is_updated():
    assert verdict(cluster(*voters(3, 1), probes=reached(url(9))), present("m3", [url(9)])) == "update_peer_urls m3"
