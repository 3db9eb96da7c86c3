# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster_findings filter, and the report that it shares with the `check` playbook."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.quorum.etcd.plugins.filter.cluster_findings import cluster_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import check_text

HEALTHY: dict[str, list[str]] = {"concerns": [], "plan": []}


def test_healthy_cluster_has_no_findings():
    assert cluster_findings(HEALTHY) == {"failures": [], "warnings": [], "text": "All is well."}


def test_failures_are_listed_before_warnings():
    learner = {"code": "learner_waiting", "message": "m4 is a learner."}
    alarm = {"code": "alarm", "message": "The alarm NOSPACE is on."}
    new = {"action": "add_learner", "member": {"id": None, "name": "n4", "peer_urls": ["http://10.0.0.4:2380"]}}
    nameless = {"action": "remove", "member": {"id": "c9", "name": None, "peer_urls": []}}
    expiring = {"path": "/etc/etcd/pki/server.crt", "ca": False, "common_name": "", "days": 3}
    cluster = {"concerns": [learner, alarm], "plan": [new, nameless]}
    observation = Observation(
        cluster,
        results=[{"host": {"name": "n1"}, "expiring": [expiring]}],
        handshakes=[{"changed": False}, {"error": {"message": "https://10.0.0.2:2380 refuses it"}}],
    )
    assert check_text(observation, diagnose(observation).findings) == (
        "The cluster needs attention.\n\n"
        "! The alarm NOSPACE is on. [alarm]\n\n"
        "! n4 is in the inventory group but is not a member. [not_a_member]\n"
        "  Next: Add it (quorum.etcd.deploy).\n\n"
        "! https://10.0.0.2:2380 refuses it. [tls_error]\n\n"
        "! The certificate server.crt on n1 expires in 3 days. [certificate_expires]\n\n"
        "! Warning: m4 is a learner. [learner_waiting]\n\n"
        "! Warning: c9 is a member but is not in the inventory group. [member_unlisted]"
    )
    found = cluster_findings(cluster, clients=["web1 has no certificate."])
    assert (len(found["failures"]), len(found["warnings"])) == (3, 2)


def test_refused_plan_is_a_failure():
    """For example, two hosts with the same peer URL produce neither a plan nor a concern."""
    blocked = {**HEALTHY, "plan": [], "refusal": {"code": "ambiguous_identity", "message": "two members share a name"}}
    assert cluster_findings(blocked)["failures"] == [
        "The cluster and its inventory group differ: two members share a name."
    ]


def test_a_cluster_that_cannot_be_queried_is_a_failure():
    found = cluster_findings({"failed": True, "msg": "Connection refused."}, unreachable=["n3"])
    assert found["failures"] == ["The cluster cannot be queried: Connection refused.", "The host n3 cannot be reached."]


@pytest.mark.parametrize("wrong", [{"concerns": [{}]}, {"stdout": ""}, "text"])
def test_invalid_input_is_rejected(wrong):
    with pytest.raises(AnsibleFilterError, match="cluster_findings received invalid input"):
        cluster_findings(wrong)


@pytest.mark.parametrize(("positional", "named"), [([[], ["n3"]], {}), ([], {"hosts": []}), ([], {"handshakes": []})])
def test_results_of_removed_modules_are_rejected(positional, named):
    with pytest.raises(AnsibleFilterError, match=r"hosts or handshakes.*quorum\.etcd\.status or quorum\.etcd\.check"):
        cluster_findings(HEALTHY, *positional, **named)
