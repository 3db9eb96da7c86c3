# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A split comes first, and nothing that follows from it gives another step."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import identity_findings

from tests.unit.plugins.module_utils._core.diagnosis.incidents import Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_offers import actions, findings
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, member, move


def restored_separately(url):
    """Each host runs a cluster of one member, with the same ID and this peer URL."""
    incident = Incident("unit")
    incident.members = {host: member(1, peer_urls=[url], reachable=True) for host in HOSTS}
    for host in HOSTS:
        incident.host(host)["data_dir"]["member_id"] = "a1"
        incident.evidence(host, ports=[{"url": url, "unreachable": "refused", "tls_error": ""}])
    plan = [move("update_peer_urls", 1), move("add_learner", 2)]
    incident.response = {**incident.cluster(), "members": [incident.members["h1"]], "plan": plan}
    return incident


def with_identity(incident):
    return findings(incident, identity=identity_findings(incident.context(), {}))


@pytest.mark.parametrize("url", ["http://localhost:2380", "https://10.0.0.1:2380"])
def test_only_the_split_is_reported(url):
    assert [finding.code for finding in with_identity(restored_separately(url))] == ["split_brain"]


def test_no_member_is_started_before_the_split_is_resolved():
    incident = Incident().down("h3")
    incident.host("h2")["data_dir"]["member_id"] = "a1"
    split, stopped, _effect = with_identity(incident)
    assert (split.code, stopped.code, actions(stopped.next_step)) == ("split_brain", "member_stopped", ["wait"])


def test_no_firewall_is_blamed_for_a_loopback_address():
    assert "peer_unreachable" not in restored_separately("http://localhost:2380").codes()
