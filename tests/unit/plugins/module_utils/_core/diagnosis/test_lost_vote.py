# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the cluster that the hosts' evidence completes or makes unnecessary."""

from __future__ import annotations

import pytest

from .incidents import CRC, Incident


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


def test_links_are_unverified_only_if_some_host_has_not_tested_them():
    assert reporting(Incident(), "links_unverified").codes() == []
    assert "links_unverified" in reporting(Incident().gone("h3"), "links_unverified").codes()
