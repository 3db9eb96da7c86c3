# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The refusal and the endpoint health reported when no member issues a token."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import health_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.server import login_unavailable
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import EndpointHealth
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

from tests.support.next_steps import module_step

GONE = EndpointHealth("http://n1:2379", query_error="asking the status of http://n1:2379: Connection refused")
LEADERLESS = EndpointHealth("http://n2:2379", "3.7.3", "3.7.0", "3.7.0", "RAFT NO LEADER", ("non_learner",), 5)
UNKNOWN = EndpointHealth("http://n3:2379")


def test_each_endpoint_is_reported_and_counted():
    refused = login_unavailable((GONE, LEADERLESS))
    assert refused.code == "no_quorum"
    assert refused.message == (
        "cannot authenticate without quorum: 1 of 5 members respond, 3 are needed (asking the status of "
        "http://n1:2379: Connection refused; http://n2:2379 responds (etcd 3.7.3, RAFT NO LEADER, failed check "
        "non_learner))"
    )
    assert refused.before == Quorum(5, 0)


def test_cluster_size_falls_back_to_the_endpoint_count():
    refused = login_unavailable((GONE, UNKNOWN))
    assert "1 of 2 endpoints respond" in refused.message
    assert refused.message.endswith("http://n3:2379 responds (unknown version))")
    assert refused.before == Quorum(2, 1)


def test_healthy_majority_without_a_token_is_not_quorum_loss():
    """Advising a recovery would make the user discard a working cluster."""
    healthy = tuple(EndpointHealth(f"http://n{number}:2379", "3.7.3", known_members=3) for number in (2, 3))
    refused = login_unavailable((GONE, *healthy))
    assert refused.code == "cluster_unsettled"
    assert "though 2 of 3 members are healthy and 2 are needed" in refused.message
    assert "recover" not in module_step(refused)


def test_health_data():
    assert health_data(LEADERLESS) == {
        "endpoint": "http://n2:2379",
        "answers": True,
        "version": "3.7.3",
        "cluster_version": "3.7.0",
        "storage_version": "3.7.0",
        "reason": "RAFT NO LEADER",
        "failed_checks": ["non_learner"],
    }
    assert (health_data(GONE)["answers"], health_data(GONE)["version"]) == (False, None)
    assert health_data(GONE)["reason"].endswith("refused")
