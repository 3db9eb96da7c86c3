# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the cluster that the hosts' evidence completes or makes unnecessary."""

from __future__ import annotations

import pytest

from .incidents import CRC, Incident
from .test_offers import actions, findings


def reporting(incident, code, member=None):
    found = [{"code": code, "member": member, "message": "Symptom.", "next_step": "Guess."}]
    incident.response = {**incident.cluster(), "concerns": found, "findings": found}
    return incident


@pytest.mark.parametrize(("origin", "playbook"), [(None, "replace"), ("unit", "replace"), ("pod", "remove")])
def test_a_lost_vote_gets_the_rebuild_that_fits_its_host(origin, playbook):
    (finding,) = reporting(Incident(origin), "vote_lost", "n3").findings()
    assert (finding["code"], finding["member"]) == ("vote_lost", "n3")
    assert f"quorum.etcd.{playbook} -e etcd_cluster_member=n3" in finding["next_step"]


def test_no_data_is_discarded_while_another_member_is_damaged():
    findings = reporting(Incident().down("h2", CRC, damage=[CRC]), "vote_lost", "n3").findings()
    (finding,) = (found for found in findings if found["code"] == "vote_lost")
    assert "etcd_cluster_member" not in finding["next_step"]


def disputed(*keeping, version="3.6.18", snapshot_voters=()):
    """The files of n1 say that n3 is a learner, and the snapshots of these hosts that it is a voter."""
    incident = Incident()
    incident.observed("h1")["history"].update(lost_votes=["a3"], snapshot_voters=snapshot_voters)
    for host in keeping:
        incident.observed(host)["history"]["snapshot_voters"] = ["a1", "a2", "a3"]
    incident.members["h1"]["version"] = version
    return incident


def vote_findings(incident):
    """Returns the code and member of each finding, and the playbooks that it offers."""
    found = [finding for finding in findings(incident) if finding.code != "version_bug"]
    return [(finding.code, finding.member, actions(finding.next_step)) for finding in found]


def test_the_member_that_a_majority_contradicts_is_the_one_to_rebuild():
    incident = disputed("h2", "h3")
    assert vote_findings(incident) == [("votes_differ", "n1", ["replace"])]
    assert "etcd_cluster_member=n1" in incident.findings()[0]["next_step"]


@pytest.mark.parametrize("keeping", ["h2", "h3"])
def test_no_member_is_rebuilt_on_a_tie(keeping):
    assert vote_findings(disputed(keeping)) == [("votes_differ", "n1", [])]


@pytest.mark.parametrize("keeping", [(), ("h2", "h3")])
def test_a_database_that_cannot_be_verified_is_only_a_warning(keeping):
    assert vote_findings(disputed(*keeping, snapshot_voters=None)) == [("data_not_compared", "n1", [])]


def test_no_vote_is_disputed_on_3_7():
    assert vote_findings(disputed("h2", "h3", version="3.7.5")) == []


def test_a_member_that_reports_its_lost_vote_is_the_only_one_to_rebuild():
    assert vote_findings(reporting(disputed("h2", "h3"), "vote_lost", "n3")) == [("vote_lost", "n3", ["replace"])]


def test_links_are_unverified_only_if_some_host_has_not_tested_them():
    assert reporting(Incident(), "links_unverified").codes() == []
    assert "links_unverified" in reporting(Incident().gone("h3"), "links_unverified").codes()
