# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The common name that a member's HTTP gateway lends to clients."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.features import gateway_certificate

from tests.unit.plugins.module_utils._core.diagnosis.incidents import NOW, Incident

BYPASSED = "authentication_bypassed"
SETTINGS = {"cert-file": "/server.crt", "client-cert-auth": "true", "listen-client-urls": "https://0.0.0.0:2379"}


def certificate(path, common_name):
    dates = {"not_before": "2020-01-01", "not_after": "2099-01-01", "expires_at": NOW * 2}
    return {"path": path, "ca": False, "common_name": common_name, "problem": "", **dates}


def cluster(names=("root",) * 3, release="3.6.18", origin=None, **evidence):
    incident = Incident(origin)
    for (host, member), name in zip(incident.members.items(), names):
        member["version"] = release
        files = [certificate("/peer.crt", "root"), certificate("/server.crt", name)]
        usual = {"authentication": True, "users": ["root"], "gateway_certificate": "" if origin else "/server.crt"}
        incident.evidence(host, certificates=files, **{**usual, **evidence})
        if origin:
            incident.of[host]["options"]["instance"]["settings"].update(SETTINGS)
    return incident


@pytest.mark.parametrize("fields", [{}, {"users": None}, {"origin": "unit"}, {"origin": "pod"}])
def test_the_name_of_a_user_is_one_failure_for_all_members(fields):
    (finding,) = cluster(**fields).findings()
    assert (finding["code"], finding["severity"], len(finding["evidence"])) == (BYPASSED, "failure", 3)
    assert ("quorum.etcd.deploy" in finding["next_step"]) is ("origin" not in fields)


def test_another_name_is_a_warning():
    findings = cluster(names=("n1", "root", "")).findings()
    assert [(finding["severity"], finding["member"]) for finding in findings] == [("failure", "n2"), ("warning", "n1")]


@pytest.mark.parametrize(
    "fields", [{"names": ("",) * 3}, {"authentication": False}, {"gateway_certificate": ""}, {"release": "3.6.19"}]
)
def test_no_finding_if_one_condition_is_missing(fields):
    assert cluster(**fields).codes() == []


@pytest.mark.parametrize(
    ("changes", "path"),
    [
        ({}, "/server.crt"),
        ({"client-cert-file": "/client.crt"}, "/client.crt"),
        ({"enable-grpc-gateway": "false"}, ""),
        ({"client-cert-auth": "false"}, ""),
        ({"listen-client-urls": "http://0.0.0.0:2379"}, ""),
    ],
)
def test_certificate_of_the_gateway(changes, path):
    assert gateway_certificate({**SETTINGS, **changes}) == path
