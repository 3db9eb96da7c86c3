# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd joins from a prepared data directory, although its settings would bootstrap a cluster of one member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.rejoin import Rejoin

from etcd_testbed import Cluster, waiting
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.several_releases]


@pytest.mark.parametrize("version", ["3.4.23", "3.5.1", ETCD_3_5, ETCD_3_6, ETCD_3_7])
@pytest.mark.parametrize("writes", [1, 5100], ids=["from_the_log", "from_a_snapshot"])
def test_a_fenced_member_does_not_start_and_a_joined_one_catches_up(version, writes):
    with Cluster(3, version=version, tls=True, strict=False, flags={"snapshot_count": 1000}) as cluster:
        leader, member = cluster.leader, cluster.followers[0]
        writer = cluster.gateway_of(leader.client_url, keeps_alive=True)
        for number in range(writes):
            writer.put("key", str(number))
        writer.close()
        alone = {"initial_cluster": f"{member.name}={member.peer_url}", "initial_cluster_state": "new"}
        old_id, data = member.member_id, Rejoin(str(member.data_dir))
        member.kill()
        member.wipe()
        data.fence()
        member.restart(wait=False, **alone)
        member.wait_end()
        assert member.exit_code != 0

        leader.gateway.member_remove(old_id)
        waiting.for_change(
            "the addition", lambda: leader.gateway.member_add([member.peer_url], learner=True), waiting.ALREADY_ADDED
        )
        [new_id] = [listed["ID"] for listed in leader.gateway.member_list() if listed["isLearner"]]
        data.join(new_id, leader.status()["cluster_id"])
        member.restart(wait=False, **alone)
        waiting.for_change(
            "the promotion", lambda: cluster.leader.gateway.member_promote(new_id), waiting.ALREADY_PROMOTED
        )
        for _start in range(2):
            found = waiting.for_answer("a read", lambda: member.gateway.range("key"))[1]
            assert found["key"][0] == str(writes - 1)
            assert member.gateway.member_list() == cluster.leader.gateway.member_list()
            member.restart(wait=False)
