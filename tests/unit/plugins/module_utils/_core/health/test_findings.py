# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classification of health check results as failures or warnings."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.finding import Finding
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.findings import (
    Findings,
    HealthInputs,
    findings_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import Expiring

from ..clusters import cluster, learner, unstarted, voters


def of(observed) -> Findings:
    return findings_of(HealthInputs(concerns=concerns(observed)))


def test_healthy_cluster_has_no_findings():
    assert of(cluster(*voters(3))) == Findings((), ())


@pytest.mark.parametrize(
    ("observed", "words"),
    [
        (cluster(*voters(3, dead_ones=2)), "The cluster has no quorum"),
        (cluster(*voters(3, dead_ones=1)), "One more failure stops all writes"),
        (cluster(*voters(5, dead_ones=1)), "m5 refuses connections"),
        (cluster(*voters(3), unstarted(4)), "has not started"),
        (cluster(*voters(3), foreign_cluster_ids=(0xC2,)), "Some endpoints belong to other clusters"),
    ],
)
def test_failures(observed, words):
    assert any(words in failure for failure in of(observed).failures)


@pytest.mark.parametrize(
    ("observed", "words"),
    [
        (cluster(*voters(2)), "2 voters tolerate no more failures than 1 would"),
        (cluster(*voters(3), learner("m4")), "m4 is a learner"),
        (cluster(*voters(4)), "4 voters tolerate no more failures than 3 would"),
    ],
)
def test_warnings(observed, words):
    found = of(observed)
    assert found.failures == ()
    assert any(words in warning for warning in found.warnings)


def test_certificate_expiry_is_the_last_concern():
    expiring = [Expiring("n1", "served at https://n1:2379", 3)]
    assert [one.code for one in concerns(cluster(*voters(2)), expiring)] == ["even_size", "certificate_expires"]


def test_unknown_concern_is_a_failure():
    assert findings_of(HealthInputs(concerns=(Finding("new", "Something is wrong."),))).failures == (
        "Something is wrong.",
    )


@pytest.mark.parametrize(
    ("seen", "failure"),
    [
        (HealthInputs(query_error="no answer."), "The cluster cannot be queried: no answer."),
        (HealthInputs(unreachable=("n3",)), "The host n3 cannot be reached."),
        (
            HealthInputs(differences=(("add_learner", "n4"), ("start", "n4"))),
            "n4 is in the inventory group but is not a member. Add it (quorum.etcd.deploy).",
        ),
        (
            HealthInputs(differences=(("update_peer_urls", "n2"),)),
            "n2 has peer URLs that differ from the inventory. Run quorum.etcd.deploy.",
        ),
        (HealthInputs(handshakes=("https://10.0.0.2:2380 refuses.",) * 2), "https://10.0.0.2:2380 refuses."),
        (HealthInputs(expiring=(Expiring("n1", "ca.crt", 3, True),)), "A CA in ca.crt on n1 expires in 3 days."),
    ],
)
def test_each_kind_of_failure_is_named_once(seen, failure):
    assert findings_of(seen) == Findings((failure,), ())


def test_blocked_plan_is_reported_unless_a_member_problem_explains_it():
    seen = HealthInputs(blocked="n4 has etcd 3.4", handshakes=("https://10.0.0.2:2380 refuses.",))
    assert findings_of(seen).failures == (
        "The cluster and its inventory group differ: n4 has etcd 3.4.",
        "https://10.0.0.2:2380 refuses.",
    )
    assert findings_of(HealthInputs(blocked="n3 is silent", unreachable=("n3",))).failures == (
        "The host n3 cannot be reached.",
    )


def test_unlisted_member_is_a_warning():
    seen = HealthInputs(differences=(("remove", "n9"), ("move_leader", "n1")))
    assert findings_of(seen) == Findings((), ("n9 is a member but is not in the inventory group.",))


def test_member_on_an_unreachable_host_is_not_reported_as_unlisted():
    seen = HealthInputs(differences=(("remove", "n3"),), unreachable=("n3",))
    assert findings_of(seen) == Findings(("The host n3 cannot be reached.",), ())


@pytest.mark.parametrize("action", ["add_learner", "update_peer_urls"])
def test_foreign_cluster_is_not_sent_to_deploy(action):
    for is_foreign in (False, True):
        (failure,) = findings_of(HealthInputs(differences=((action, "n4"),), is_foreign=is_foreign)).failures
        assert ("quorum.etcd.deploy" in failure) is not is_foreign
