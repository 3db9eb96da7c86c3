# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning about vulnerable versions."""

from __future__ import annotations

import itertools
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.advisories import ADVISORIES, GATEWAY_LENDS_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.features import (
    AUTHENTICATION,
    SPLIT_PORT_CRL,
    TLS,
)

from tests.unit.plugins.module_utils._core.diagnosis.incidents import Incident


def running(releases, authentication=True, features=(TLS,), scheme="https", origin=None):
    incident = Incident(origin)
    for (host, member), release in zip(incident.members.items(), itertools.cycle(releases.split())):
        member.update(version=release, peer_urls=[f"{scheme}://{host}:2380"], client_urls=[f"{scheme}://{host}:2379"])
        incident.evidence(host, authentication=authentication, features=features)
    return incident


def warning(incident, **fields):
    (finding,) = (finding for finding in incident.findings(**fields) if finding["code"] == "version_bug")
    assert finding["severity"] == "warning"
    return finding


def listed(finding):
    return [advisory for advisory in ADVISORIES if advisory.rule.summary in " ".join(finding["evidence"])]


def features_of(finding):
    return {advisory.feature for advisory in listed(finding)}


def targets(finding):
    return re.findall(r"quorum\.etcd\.upgrade -e etcd_cluster_version=([\w.+-]+)", finding["next_step"])


@pytest.mark.parametrize("authentication", [True, False])
@pytest.mark.parametrize(
    ("releases", "minor"),
    [("3.4.23", 5), ("3.4.45", 5), ("3.5.1", 5), ("3.5.16+vendor", 5), ("3.6.0", 6), ("3.5.32 3.6.9", 6), ("3.7.0", 7)],
)
def test_one_warning_names_a_release_without_any(releases, minor, authentication):
    target = versions.RECOMMENDED_VERSIONS[3, minor].release
    assert targets(warning(running(releases, authentication))) == [target]
    assert running(target, features=None).codes() == []


@pytest.mark.parametrize(
    ("releases", "target"),
    [("3.3.25", "3.4.45"), ("3.3.25 3.4.23", "3.4.45"), ("3.5.16 3.5.100-eks", "3.5.100"), ("3.8.1 3.7.0", "3.8.1")],
)
def test_the_target_skips_no_minor_version_and_downgrades_no_member(releases, target):
    assert targets(warning(running(releases))) == [target]


@pytest.mark.parametrize("release", ["3.7.99", "3.8.0", "4.0.0", "not_decided"])
def test_unknown_versions_get_no_warning(release):
    assert running(release).codes() == []


def test_every_advisory_and_critical_bug_is_listed_once():
    finding = warning(running("3.5.1 3.5.8 3.6.0", features=None))
    bugs = {rule.summary for rule in versions.CRITICAL_BUGS if rule is not versions.SECURITY_ADVISORIES}
    # No three versions have all of them.
    bugs.remove(versions.ALARMS_OUTRUN_DATABASE.summary)
    assert versions.ALARMS_OUTRUN_DATABASE.summary in warning(running("3.5.4"))["evidence"]
    bugs.add(versions.RECEIVED_SNAPSHOT_NOT_SYNCED.summary)
    advisories = [advisory for advisory in ADVISORIES if advisory is not GATEWAY_LENDS_NAME]
    assert listed(finding) == advisories
    assert bugs <= set(finding["evidence"])
    assert len(finding["evidence"]) == len(advisories) + len(bugs)


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ({}, {AUTHENTICATION, TLS}),
        ({"authentication": False}, {TLS}),
        ({"authentication": None}, {AUTHENTICATION, TLS}),
        ({"features": []}, {AUTHENTICATION}),
        ({"features": None}, {AUTHENTICATION, TLS, SPLIT_PORT_CRL}),
        ({"features": None, "scheme": "http"}, {AUTHENTICATION}),
    ],
)
def test_only_features_that_are_known_to_be_off_are_left_out(state, expected):
    assert features_of(warning(running("3.5.16", **state))) == expected


def test_a_member_that_would_not_start_is_a_failure_on_any_version():
    incident = running("3.7.99")
    incident.host("h2")["data_dir"]["snapshot_gap"] = "a gap"
    found = [(finding["code"], finding["severity"], finding["member"]) for finding in incident.findings()]
    assert found == [("would_not_start", "failure", "n2")]


def test_one_member_with_a_feature_is_enough():
    incident = running("3.5.16", False, []).evidence("h2", authentication=True, features=[TLS, SPLIT_PORT_CRL])
    assert features_of(warning(incident)) == {AUTHENTICATION, TLS, SPLIT_PORT_CRL}


def test_a_stopped_member_does_not_show_that_authentication_is_off():
    assert AUTHENTICATION in features_of(warning(running("3.5.16", None).down("h3", authentication=False)))


def test_nothing_is_ruled_out_without_the_hosts():
    assert features_of(warning(running("3.5.16", False), hosts=[])) == {AUTHENTICATION, TLS, SPLIT_PORT_CRL}


def test_without_tls_and_authentication_only_the_fault_of_replication_remains():
    assert warning(running("3.5.16", False, []))["evidence"] == [versions.RECEIVED_SNAPSHOT_NOT_SYNCED.summary]


@pytest.mark.parametrize(("release", "is_reported"), [("3.5.16", False), ("3.7.0", True)])
def test_a_single_member_without_those_features_is_reported_only_on_a_refused_release(release, is_reported):
    incident = running(release, False, []).excluded("h2", "h3")
    incident.members = {"h1": incident.members["h1"]}
    assert ("version_bug" in incident.codes()) == is_reported


def test_another_tools_cluster_is_judged_by_its_settings_and_gets_no_playbook():
    incident = running("3.5.16", False, None, origin="unit")
    for host in incident.seen().hosts:
        host.instance["settings"]["listen-client-urls"] = "https://0.0.0.0:2379"
    finding = warning(incident)
    assert (features_of(finding), targets(finding)) == ({TLS}, [])
    assert versions.RECOMMENDED_VERSIONS[3, 5].release in finding["next_step"]


def test_no_upgrade_is_offered_during_a_downgrade():
    incident = running("3.7.0 3.6.18")
    incident.response = {**incident.cluster(), "downgrade": {"enabled": True, "target_version": "3.6.0"}}
    assert targets(warning(incident)) == []
