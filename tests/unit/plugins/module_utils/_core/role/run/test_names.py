# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member names that a playbook is given. Host hN has the member nN."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import check_plan_scope
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.names import (
    check_names,
    check_survivor_name,
    survivor_name,
)

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member

THREE = [member(1), member(2), member(3)]
# The member on h1 has the name of the second host.
CROSSED = [member(1, name="h2"), member(2), member(3)]


def refusals(entry_point, name, members, **options):
    return list(check_names(Run(entry_point, member=name, **options).context(), [name], members))


def codes(found):
    return [refusal.code for refusal in found]


def crossed(entry_point, **options):
    run = Run(entry_point, **options)
    run.host("h1")["name"] = run.of["h1"]["options"]["member_name"] = "h2"
    run.plan["members"] = CROSSED
    return run


@pytest.mark.parametrize("entry_point", ["remove", "replace"])
@pytest.mark.parametrize("name", ["h3", "H3.example.org", "n3.example.org", "N3", "10.0.0.3"])
def test_a_name_that_misses_its_member_is_refused_unless_accepted(entry_point, name):
    (found,) = refusals(entry_point, name, THREE)
    assert found.code == "member_may_remain"
    assert f"quorum.etcd.{entry_point} -e etcd_cluster_member=n3" in playbook_step(found)
    assert refusals(entry_point, name, THREE, accept=["member_may_remain"]) == []


def test_an_unreachable_host_is_known_by_its_inventory_name():
    run = Run("remove", member="h3")
    del run.of["h3"]["observed"]
    assert codes(check_names(run.context(), ["h3"], THREE)) == ["member_may_remain"]


@pytest.mark.parametrize("entry_point", ["remove", "replace"])
@pytest.mark.parametrize("name", ["n2", "n3", "h3", "n10"])
def test_an_exact_name_and_a_member_that_has_left_pass(entry_point, name):
    assert refusals(entry_point, name, THREE[:2]) == []


@pytest.mark.parametrize(("entry_point", "expected"), [("remove", []), ("replace", ["member_may_remain"])])
def test_only_remove_takes_an_id(entry_point, expected):
    assert codes(refusals(entry_point, "0xA3", THREE)) == expected


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        (member(4, healthy=False), []),
        (member(4, healthy=False, name="server-4"), ["member_may_remain"]),
        (member(4, healthy=False, name=""), ["member_may_remain"]),
        (member(4, healthy=False, name="n9.example.org", is_learner=True), []),
    ],
)
def test_replace_resumes_with_its_learner_but_not_beside_a_voter_that_it_may_mean(other, expected):
    assert codes(refusals("replace", "n9", [*THREE, other])) == expected


@pytest.mark.parametrize("entry_point", ["remove", "replace"])
def test_a_name_of_two_members_or_two_hosts_is_refused(entry_point):
    assert codes(refusals(entry_point, "n9", [*THREE, member(4, name="n9"), member(5, name="n9")])) == [
        "ambiguous_identity"
    ]
    run = Run(entry_point, member="n3")
    run.host("h2")["name"] = "n3"
    assert codes(check_names(run.context(), ["n3"], THREE)) == ["ambiguous_identity"]


@pytest.mark.parametrize(
    ("entry_point", "options"),
    [("replace", {"member": "h2"}), ("restart", {"members": ["n3", "h2"]}), ("reboot", {"members": ["h2"]})],
)
def test_the_name_of_one_member_and_of_the_host_of_another_is_refused_unless_accepted(entry_point, options):
    assert "ambiguous_name" in codes(check_plan_scope(crossed(entry_point, **options).context()))
    accepted = crossed(entry_point, accept=["ambiguous_name"], **options)
    assert "ambiguous_name" not in codes(check_plan_scope(accepted.context()))


def recovering(name, members=CROSSED, **options):
    run = crossed("recover", recover_from=name, **options)
    run.make_new("h3")
    for host in HOSTS:
        run.of[host]["data_dir"] = {"directory": {"members_at_last_index": members}}
    return run


@pytest.mark.parametrize(
    ("name", "survivor", "expected"),
    [
        pytest.param("n2", "n2", [], id="a member"),
        pytest.param("h3", "n3", [], id="a host"),
        pytest.param("0xA2", "n2", [], id="an ID"),
        pytest.param("h2", "h2", ["ambiguous_name"], id="a member, and the host of another"),
        pytest.param("h1", "h2", [], id="the host of that member"),
        pytest.param("n9", "n9", [], id="unknown"),
        pytest.param("", "", [], id="none"),
    ],
)
def test_the_survivor_of_a_recovery_is_unambiguous(name, survivor, expected):
    run = recovering(name).context()
    assert (survivor_name(run), codes(check_survivor_name(run))) == (survivor, expected)


def test_an_accepted_ambiguous_survivor_is_the_member():
    run = recovering("h2", members=[], accept=["ambiguous_name"]).context()
    assert (survivor_name(run), codes(check_survivor_name(run))) == ("h2", [])


def test_the_name_of_a_lost_member_selects_no_host():
    assert survivor_name(recovering("h1", [*CROSSED, member(4, name="h1")]).context()) == "h1"


def test_a_host_is_no_survivor_if_another_has_its_member_name():
    run = recovering("h3")
    run.host("h2")["name"] = "n3"
    assert codes(check_survivor_name(run.context())) == ["ambiguous_identity"]
