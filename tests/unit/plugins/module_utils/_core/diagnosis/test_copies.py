# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which member is named when the databases differ, and the steps that repair it."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.copies import (
    find_disagreement,
    hosts_to_compare,
    uncompared_members,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Copy
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.alarm_override import removals_blocked_by_alarms
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.sides import founding_member_ids
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import new_cluster

from tests.support.next_steps import discards
from tests.unit.plugins.module_utils._core import clusters
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, IN_USE, ORIGINS, Incident
from tests.unit.plugins.module_utils._core.role.runs import HOSTS

HELD = "discovery failed: a2 found data inconsistency with peers"
RIGHT, WRONG = Copy({9: "right"}, was_copied=False), Copy({9: "wrong"}, was_copied=False)
BOOTSTRAPPED = new_cluster({f"n{number}": [f"https://10.0.0.{number}:2380"] for number in (1, 2, 3)}, "token")


def copies(*found):
    return {f"n{number}": one for number, one in enumerate(found, 1) if one}


def commands(finding):
    return re.findall(r"(?:systemctl \w+|quorum\.etcd\.\w+)(?: etcd\S* on h\d| -e \w+=n\d)?", finding["next_step"])


def reporting(incident, code, member=None):
    finding = {"code": code, "member": member, "message": "Symptom.", "next_step": "Guess."}
    incident.response = {**incident.cluster(), "concerns": [finding]}
    return incident


def test_the_member_that_cannot_start_is_not_the_wrong_one():
    cause, held, _effect = Incident().down("h2", HELD).findings(copies=copies(WRONG, RIGHT, RIGHT))
    assert (cause["member"], held["member"], commands(held)) == ("n1", "n2", [])
    assert commands(cause) == [
        "systemctl stop etcd on h1",
        "systemctl start etcd on h2",
        "quorum.etcd.replace -e etcd_cluster_member=n1",
    ]


@pytest.mark.parametrize("origin", ORIGINS)
def test_the_wrong_member_of_another_tool_is_stopped_first(origin):
    step = Incident(origin).down("h2", HELD).findings(copies=copies(WRONG, RIGHT, RIGHT))[0]["next_step"]
    assert re.search(r" on (h\d)", step)[1] == "h1"
    assert "member=n2" not in step


@pytest.mark.parametrize("incident", [Incident(), Incident().down("h2", HELD)], ids=["running", "stopped"])
def test_the_wrong_member_is_rebuilt(incident):
    cause, *others = reporting(incident, "data_differs", "n3").findings(copies=copies(RIGHT, WRONG, RIGHT))
    assert (commands(cause), others) == (["quorum.etcd.replace -e etcd_cluster_member=n2"], [])


@pytest.mark.parametrize(
    "found",
    [
        copies(WRONG, WRONG._replace(was_copied=True), RIGHT),
        copies(WRONG, WRONG._replace(was_copied=None), RIGHT),
        copies(WRONG, RIGHT, Copy({})),
        copies(WRONG, RIGHT, None),
        copies(WRONG, RIGHT, Copy({9: "third"}, was_copied=False)),
        copies(
            *(one._replace(digests={5: "old", **one.digests}) for one in (WRONG, RIGHT)), Copy({5: "old"}, "", False)
        ),
    ],
    ids=["rebuilt", "may be rebuilt", "unreadable", "not read", "three sides", "too old"],
)
def test_no_member_is_named_without_two_independent_copies(found):
    cause, *others = Incident().down("h3", HELD).findings(copies=found)
    assert (cause["code"], cause["member"]) == ("data_differs", None)
    assert [commands(one) for one in (cause, *others)] == [[]] * 3


def test_a_lost_member_is_not_rebuilt_from_members_that_disagree():
    found = Incident().emptied("h3").findings(copies=copies(WRONG, RIGHT))
    assert not any(discards(one["next_step"]) for one in found)


def test_founders_are_witnesses_after_their_wal_is_purged():
    incident = Incident()
    for host, founder in zip(HOSTS, BOOTSTRAPPED.members, strict=True):
        incident.members[host]["id"] = f"{founder.member_id:x}"
        incident.host(host)["data_dir"].update(
            member_id=f"{founder.member_id:x}", cluster_id=f"{BOOTSTRAPPED.cluster_id:x}"
        )
    purged = copies(*(one._replace(was_copied=None) for one in (RIGHT, RIGHT, WRONG)))
    assert incident.findings(copies=purged)[0]["member"] == "n3"
    assert founding_member_ids(BOOTSTRAPPED.cluster_id, BOOTSTRAPPED.voters[1:]) == set()


def test_an_alarm_is_disarmed_between_the_removal_and_the_join():
    incident = reporting(Incident(), "alarm")
    incident.members["h1"]["alarms"] = ["CORRUPT"]
    assert len(hosts_to_compare(incident.seen())) == 3
    cause, alarm = incident.findings(copies=copies(RIGHT, WRONG, RIGHT))
    assert re.findall(r"quorum\.etcd\.(\w+)", cause["next_step"]) == ["remove", "maintain", "replace"]
    assert set(re.findall(r"member=(\w+)", cause["next_step"])) == {"n2"}
    assert "Guess" not in alarm["next_step"]


@pytest.mark.parametrize(
    ("third", "broken_links", "accepted"),
    [
        (clusters.alarmed("n3", "CORRUPT"), (), ["would_lose_quorum", "corruption_passed"]),
        (clusters.healthy("n3"), (), ["would_lose_quorum", "corruption_passed"]),
        (clusters.healthy("n3"), ((clusters.id_of("n1"), clusters.id_of("n3")),), ["corruption_passed"]),
        (clusters.leaderless("n3"), (), ["corruption_passed"]),
        (clusters.lagging("n3"), (), ["corruption_passed"]),
    ],
)
def test_the_removal_of_the_wrong_member_overrides_only_the_alarms_of_the_others(third, broken_links, accepted):
    hosts = (clusters.alarmed("n1", "CORRUPT"), clusters.healthy("n2"), third)
    observed = clusters.cluster(*hosts, leader="n2", disconnected_pairs=broken_links)
    incident = reporting(Incident(), "alarm")
    for host, member in zip(HOSTS, observed.members, strict=True):
        incident.members[host]["id"] = incident.host(host)["data_dir"]["member_id"] = f"{member.member_id:x}"
    incident.members["h1"].update(healthy=False, alarms=["CORRUPT"])
    incident.response = {**incident.cluster(), "_blocked_by_alarms": removals_blocked_by_alarms(observed)}
    cause = incident.findings(copies=copies(RIGHT, WRONG, RIGHT))[0]
    assert re.findall(r"accept=(\w+)", cause["next_step"]) == accepted


def test_the_member_is_started_again_if_the_copies_are_equal():
    found = Incident().down("h2", HELD).findings(copies=copies(RIGHT, RIGHT, RIGHT))[0]
    assert (found["code"], commands(found)) == ("corruption_check_failed", ["quorum.etcd.deploy"])


@pytest.mark.parametrize(("damage", "codes"), [("page 7 is damaged", ["data_damaged"]), ("", ["hash_failed"])])
def test_a_failed_hash_is_damage_only_if_the_file_shows_it(damage, codes):
    incident = reporting(Incident(), "hash_failed", "n2")
    assert incident.codes(copies=copies(RIGHT, Copy({}, damage), RIGHT)) == codes


def test_the_databases_are_read_only_after_a_sign_of_a_difference():
    assert hosts_to_compare(Incident().down("h2", CRC).seen()) == []
    assert [one.name for one in hosts_to_compare(Incident().down("h2", HELD).emptied("h3").seen())] == ["n1", "n2"]


def test_the_host_of_a_removed_member_is_no_voter_in_the_comparison():
    incident = Incident().down("h3")
    del incident.members["h3"]
    difference = find_disagreement(incident.seen(copies=copies(RIGHT, WRONG)))
    assert (difference.sides, difference.wrong) == ([["n1"], ["n2"]], [])
    assert [line.partition(":")[0] for line in difference.evidence] == ["n1", "n2"]


def test_the_wrong_member_is_not_rebuilt_while_another_cannot_start():
    incident = Incident().down("h2", HELD).down("h3", IN_USE)
    cause = incident.findings(copies=copies(WRONG, RIGHT, RIGHT))[0]
    assert commands(cause) == ["systemctl stop etcd on h1", "systemctl start etcd on h2", "quorum.etcd.status"]


def test_no_playbook_rejoins_a_pod_after_an_alarm():
    incident = reporting(Incident("pod"), "alarm")
    incident.members["h1"]["alarms"] = ["CORRUPT"]
    cause = incident.findings(copies=copies(RIGHT, WRONG, RIGHT))[0]
    assert re.findall(r"quorum\.etcd\.(\w+)", cause["next_step"]) == ["remove", "maintain", "status"]


def test_check_compares_the_members_that_respond():
    compared = hosts_to_compare(Incident().down("h2").seen(compares_data=True))
    assert [host.name for host in compared] == ["n1", "n3"]
    assert hosts_to_compare(Incident().down("h2").down("h3").seen(compares_data=True)) == []


@pytest.mark.parametrize(("hashes", "codes"), [({}, ["data_not_compared"]), ({"hash": {}}, [])])
def test_a_member_without_an_inspected_host_is_not_compared_unless_etcd_has_hashed_it(hashes, codes):
    seen = Incident().seen(compares_data=True, copies=copies(RIGHT, RIGHT))
    seen = replace(seen, hosts=seen.hosts[:2], cluster={**seen.cluster, **hashes})
    assert [finding.code for finding in uncompared_members(seen)] == codes
