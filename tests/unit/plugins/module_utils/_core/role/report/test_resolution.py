# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings that a run leaves out, compared with those of the cluster after its change."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import member_status_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.resolution import (
    concerns_in,
    unresolved_findings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding, Symptom
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.projection import project
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import REMOVE, Step

from ...clusters import alarmed, cluster, dead, healthy, lagging, learner, unstarted_learner, url, voters
from ..runs import Run

GIB = 1 << 30


def status_of(observed):
    return {
        "has_quorum": observed.has_quorum,
        "members": [member_status_data(observed, member) for member in observed.members],
        "findings": [finding.data(PLAYBOOK) for finding in find_concerns(observed)],
    }


def reported(observed, entry_point, findings=None, **options):
    remaining = unresolved_findings(
        Run(entry_point, **options).context(), status_of(observed), findings or find_concerns(observed)
    )
    return [finding.code for finding in remaining]


def sized(size, in_use, quota=8 * GIB):
    observed = cluster(*voters(3))
    first = replace(observed.statuses[0], db_size=size, db_size_in_use=in_use, db_size_quota=quota)
    return replace(observed, statuses=(first, *observed.statuses[1:]))


def test_the_removal_of_the_dead_one_of_four_members_leaves_no_finding():
    observed = cluster(*voters(3), dead("m4"))
    assert reported(observed, "backup") == ["no_fault_tolerance", "even_size", "member_unhealthy"]
    assert reported(observed, "remove", member="m4") == []


CLUSTERS = {
    "four": cluster(*voters(4)),
    "one dead of three": cluster(*voters(2), dead("m3")),
    "one dead of four": cluster(*voters(3), dead("m4")),
    "two dead of five": cluster(*voters(3), dead("m4"), dead("m5")),
    "two dead of six": cluster(*voters(4), dead("m5"), dead("m6")),
    "learner": cluster(*voters(4), learner("m5")),
    "unstarted": cluster(*voters(3), unstarted_learner(4)),
    "lagging": cluster(*voters(4), lagging("m5", 1001)),
    "alarm": cluster(*voters(4), alarmed("m5")),
    "versions": cluster(*voters(5), versions={"m2": "3.5.30"}),
    "namesakes": cluster(healthy("m1"), healthy("m1", [url(2)], 0xB2), healthy("m3")),
}
REMOVALS = [
    pytest.param(observed, member, id=f"{name}, {number}")
    for name, observed in CLUSTERS.items()
    for number, member in enumerate(observed.members, 1)
]


@pytest.mark.parametrize(("observed", "leaving"), REMOVALS)
def test_a_removal_reports_exactly_the_findings_that_outlast_it(observed, leaving):
    after = project(observed, Step(REMOVE, leaving.member_id, leaving.name, leaving.peer_urls))
    lasting = {(finding.code, finding.member) for finding in find_concerns(after)}
    before = find_concerns(observed)
    state = Run("remove", member=f"0x{leaving.member_id:X}").context()
    shown = unresolved_findings(state, status_of(observed), before)
    # A removal that would cost the quorum is refused, and etcd keeps an alarm.
    stays = [finding for finding in before if (finding.code, finding.member) in lasting or finding.code == "alarm"]
    is_refused = {"no_quorum", "too_few_healthy"} & {code for code, _member in lasting}
    assert set(shown) >= set(stays) if is_refused else shown == stays


@pytest.mark.parametrize(
    ("observed", "name"),
    [(cluster(*voters(3), dead("m4")), "m9"), (cluster(*voters(3, 2)), "m3")],
    ids=["typo", "outage"],
)
def test_a_removal_that_cannot_happen_resolves_nothing(observed, name):
    assert reported(observed, "remove", member=name) == reported(observed, "status")


def test_a_symptom_ends_with_its_last_cause():
    causes = [Finding("slow_disk", "", member=name, explains=(Symptom("leader_changes"),)) for name in ("m1", "m2")]
    observed = cluster(*voters(3))
    symptom = Finding("leader_changes", "")
    assert reported(observed, "remove", [causes[0], symptom], member="m1") == []
    assert reported(observed, "remove", [*causes, symptom], member="m1") == ["slow_disk", "leader_changes"]


@pytest.mark.parametrize(
    ("observed", "options", "remaining"),
    [
        pytest.param(cluster(*voters(2), alarmed("m3")), {}, [], id="alarm"),
        pytest.param(
            cluster(*voters(3), alarmed("m4"), dead("m5")),
            {},
            ["no_fault_tolerance", "member_unhealthy"],
            id="alarm and a dead member",
        ),
        pytest.param(sized(GIB, GIB // 4), {}, [], id="fragmented"),
        pytest.param(sized(GIB, GIB // 4), {"defrag_threshold": 90}, ["fragmented"], id="below the threshold"),
        pytest.param(sized(GIB, GIB // 4, GIB), {}, [], id="full of free space"),
        pytest.param(sized(GIB, GIB, GIB), {}, ["quota"], id="full of data"),
        pytest.param(sized(GIB, GIB, GIB), {"compact": True}, [], id="compacted"),
        pytest.param(sized(GIB, GIB - 9, GIB), {"defrag_threshold": 0}, ["quota"], id="full after a defragmentation"),
    ],
)
def test_maintenance_reports_what_it_cannot_repair(observed, options, remaining):
    assert reported(observed, "maintain", **{"compact": False, **options}) == remaining


def test_maintenance_compacts_a_database_that_has_raised_the_alarm():
    assert reported(cluster(*voters(2), alarmed("m3")), "maintain", [Finding("quota", "", member="m3")]) == []


def test_an_uninstallation_reports_only_what_is_outside_the_cluster():
    observed = cluster(*voters(3), dead("m4"), removed_ids=(0xDEAD,))
    assert reported(observed, "uninstall") == ["removed_member_answers"]


@pytest.mark.parametrize(("cancels", "remaining"), [(True, ["lag"]), (False, ["downgrade", "lag"])])
def test_a_canceled_downgrade_is_no_finding(cancels, remaining):
    findings = [Finding("downgrade", ""), Finding("lag", "")]
    assert reported(cluster(*voters(3)), "downgrade", findings, downgrade_cancel=cancels) == remaining


def test_a_finding_that_is_no_concern_is_left_to_status():
    findings = [Finding(code, "").data(PLAYBOOK) for code in ("lag", "links_unverified")]
    assert [finding.code for finding in concerns_in({"concerns": findings[:1], "findings": findings})] == ["lag"]
