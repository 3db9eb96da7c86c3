# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every operation in every wrong situation. One that is not listed as an exception must refuse."""

import itertools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import FOREIGN, PLAYBOOK, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import identify_group
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import (
    clusters_text,
    identity_findings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS, Operation

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import arguments_in

from ..runs import HOSTS, Run
from ..situations import install, lose_data, place, problems, refusal, set_directory, without_records

ALL = " ".join(HOSTS)
MIXED, NAME = "cluster_id_mismatch", "cluster_name_mismatch"
REPORTS = "status check monitor"
WIPING = "main plan preview replace"


def rejected(code, key="error"):
    return lambda run: run.shared["status"].update({key: {"code": code, "message": "rejected", "next_step": ""}})


def stale(stage):
    return lambda run: (install(run, "after"), set_directory(run, stage))


def unnamed(run):
    place(run, ALL, "c1", "prod").of["h1"]["options"]["explicit"] = []


def unreadable(run):
    run.observed("h2")["history"]["error"] = {"code": "format_too_new", "message": "", "next_step": ""}


def successor(run, running=True):
    return place(run, "h3", "c2", running=running, replaced=["c1"])


def stopped_predecessor(run):
    return place(successor(run), "h1 h2", "c1", running=False)


WITHOUT_CAS = "backup maintain restore_keys remove uninstall restart reboot upgrade downgrade"
# How it arises, its code, and the operations that continue beside the reports. All confirmations are given.
SITUATIONS = {
    "another name": (lambda run: place(run, ALL, "c1", "prod"), NAME, ""),
    "another name, stopped": (lambda run: place(run, ALL, "c1", "prod", running=False), NAME, ""),
    "another name, disks not mounted": (lambda run: lose_data(place(run, ALL, "c1", "prod"), ALL), NAME, ""),
    "no name in the inventory": (unnamed, NAME, "backup maintain restore_keys restart reboot"),
    "mixed clusters": (lambda run: place(run, "h3", "c2", "prod"), MIXED, ""),
    "mixed clusters of one name": (lambda run: place(run, "h1", "c2"), MIXED, ""),
    "a running predecessor": (successor, MIXED, ""),
    "a stopped successor": (lambda run: successor(run, running=False), MIXED, ""),
    "a stopped predecessor": (stopped_predecessor, MIXED, f"{WIPING} backup maintain restore_keys remove restore"),
    "another cluster responds": (lambda run: run.shared["status"].update(cluster_id="c2"), MIXED, "restore recover"),
    "a member runs twice": (lambda run: run.host("h2")["data_dir"].update(member_id="a1"), "split_brain", ""),
    "a rejected login": (rejected("auth_failed"), "auth_failed", ""),
    "a plan without a login": (rejected("auth_required", "rejection"), "auth_required", ""),
    "a rejected handshake": (rejected("tls_error", "rejection"), "tls_error", ""),
    "CAs from the first stage": (stale("trusted"), "ca_stale", WITHOUT_CAS),
    "CAs from the second stage": (stale("signing"), "ca_stale", WITHOUT_CAS),
    "a history of a later release": (unreadable, "format_too_new", "backup"),
}


@pytest.fixture(params=[*OPERATIONS, "undeclared"])
def confirmed(request, monkeypatch):
    monkeypatch.setitem(OPERATIONS, "undeclared", Operation("undeclared"))
    options = {"forget": "etcd", "wipe_stale_data": True, "recover_from": "n1", "member": "n1", "explicit": ["name"]}
    return request.param, Run(request.param, **options)


@pytest.mark.parametrize("has_records", [True, False], ids=["recorded", "earlier release"])
@pytest.mark.parametrize("situation", SITUATIONS)
def test_every_operation_in_every_wrong_situation(confirmed, situation, has_records):
    (name, run), (arrange, code, continuing) = confirmed, SITUATIONS[situation]
    arrange(run)
    run = run if has_records else without_records(run)
    for order in (HOSTS, HOSTS[::-1]):
        run.variables["groups"]["etcd"] = order
        assert refusal(run) == (None if name in f"{REPORTS} {continuing}".split() else code)
    if name in REPORTS.split():
        assert code in [one.refusal.code for one in problems(run)]


def test_every_operation_accepts_its_own_cluster(confirmed):
    _name, run = confirmed
    run.shared["status"]["cluster_id"] = "c1"
    run.make_new("h3")
    assert problems(run) == problems(without_records(run)) == []


def current(run):
    found = set()
    for order in itertools.permutations(HOSTS):
        run.variables["groups"]["etcd"] = order
        found.add(getattr(identify_group(run.context()).current, "cluster_id", None))
    (only,) = found
    return only


def test_the_successor_is_known_from_either_its_record_or_the_data_that_it_kept():
    run = successor(Run())
    run.observed("h3")["history"]["set_aside_ids"] = []
    assert current(run) == current(without_records(successor(Run()))) == "c2"
    assert current(without_records(run)) is None


def test_contradicting_or_unrelated_histories_decide_nothing():
    assert current(place(successor(Run()), "h1 h2", "c1", replaced=["c2"])) is None
    assert current(place(successor(Run()), "h1 h2", "c1", "prod")) is None


def test_a_successor_without_its_disk_is_still_the_successor():
    run = lose_data(successor(Run(wipe_stale_data=True, accept=["data_lost"])), "h3")
    assert (current(run), refusal(run)) == ("c2", MIXED)


@pytest.mark.parametrize("entry_point", ["main", "backup"])
def test_a_member_that_has_formed_its_own_cluster_does_not_displace_the_stopped_ones(entry_point):
    run = place(Run(entry_point, wipe_stale_data=True), "h2 h3", "c1", running=False)
    run.host()["data_dir"]["cluster_id"] = "c2"
    assert refusal(run) == refusal(without_records(run)) == MIXED
    for host in ("h2", "h3"):
        run.observed(host)["history"]["revision"] = 1
    assert refusal(run) is None


@pytest.mark.parametrize(("context", "playbook"), [(PLAYBOOK, "deploy"), (FOREIGN, "replace")])
def test_the_next_step_gives_up_the_predecessor(context, playbook):
    (found,) = problems(successor(Run()))
    pairs = (one.split("=") for one in arguments_in(wording(found.refusal.next_step, context), playbook)[1::2])
    options = {name.removeprefix("etcd_cluster_"): value for name, value in pairs}
    entry_point = playbook.replace("deploy", "main")
    assert options.get("member") != "n3"
    assert refusal(stopped_predecessor(Run(entry_point))) == MIXED
    assert refusal(stopped_predecessor(Run(entry_point, **options))) is None


@pytest.mark.parametrize(
    ("entry_point", "code"),
    [("main", None), ("backup", None), ("restore", NAME), ("remove", NAME), ("uninstall", MIXED)],
)
def test_a_stopped_host_of_another_cluster_can_only_be_ignored_or_reused(entry_point, code):
    assert refusal(place(Run(entry_point, wipe_stale_data=True), "h3", "c2", "prod", running=False)) == code


def test_no_wipe_is_offered_for_a_running_cluster_with_another_name():
    step = problems(place(Run(), "h3", "c2", "prod"))[0].refusal.next_step
    assert ("h3" in step, "wipe_stale_data" in step) == (True, False)


@pytest.mark.parametrize(("unit", "is_neighbor"), [("events", True), ("etcd", False)])
def test_no_wipe_is_offered_for_a_neighbor_on_a_new_host(unit, is_neighbor):
    run = without_records(place(Run("check"), "h3", "c2"))
    options = run.context("h3").options
    options.update(service=unit, is_deployed=False)
    options["desired"]["is_foreign"] = True
    step = wording(problems(run)[0].refusal.next_step, PLAYBOOK)
    assert ("etcd_cluster_service" in step, "wipe" in step) == (is_neighbor, not is_neighbor)


def test_a_wiped_host_is_free_for_any_cluster():
    assert refusal(lose_data(place(Run(), "h3", "c2", "prod", replaced=["c1"]), "h3", unfinished=True)) is None


@pytest.mark.parametrize(("entry_point", "code"), [("main", None), ("uninstall", NAME), ("restore", NAME)])
def test_only_a_deployment_renames_a_cluster(entry_point, code):
    assert refusal(place(Run(entry_point, accept=[NAME]), ALL, "c1", "prod")) == code
    assert refusal(place(Run(entry_point, accept=all_codes_but(NAME)), ALL, "c1", "prod")) == NAME


@pytest.mark.parametrize("entry_point", ["main", "restore", "recover"])
@pytest.mark.parametrize(("state", "code"), [("data", MIXED), ("staged", "restore_interrupted")])
def test_an_interrupted_restore_can_only_be_finished(entry_point, state, code):
    run = successor(Run(entry_point, recover_from="n1", wipe_stale_data=True), running=False)
    run.host("h3")["past"]["unfinished"] = True
    run.host("h2")["data_dir"]["state"] = state
    assert refusal(run) == (code if entry_point == "main" else None)


@pytest.mark.parametrize("entry_point", ["restore", "uninstall"])
def test_a_rejected_login_does_not_matter_without_a_backup(entry_point):
    run = Run(entry_point, backup_before_change=False)
    rejected("auth_failed")(run)
    assert refusal(run) is None


@pytest.mark.parametrize(("replaced", "code"), [([], None), (["c2"], MIXED)])
def test_stopped_hosts_may_join_the_cluster_at_the_endpoints_unless_they_replaced_it(replaced, code):
    run = place(Run(wipe_stale_data=True), ALL, "c1", running=False, replaced=replaced)
    run.shared["status"]["cluster_id"] = "c2"
    assert refusal(run) == code


def test_the_reports_show_each_cluster_with_its_hosts_and_revision():
    run = place(Run("status"), "h1", "c2")
    run.observed()["history"]["revision"] = 1234
    lines = clusters_text(run.context()).splitlines()
    for words in (("c2", "h1", "1234"), ("c1", "h2", "h3", "9")):
        assert any(all(word in line for word in words) for line in lines)
    run.host()["running"] = False
    context = run.context(status={"healthy": True, "concerns": []})
    assert (clusters_text(context), [one.code for one in identity_findings(context, {})]) == ("", [MIXED])


def test_a_recovery_may_use_the_successor_beside_a_stopped_predecessor():
    assert refusal(stopped_predecessor(Run("recover", recover_from="n3"))) is None


def test_stale_given_cas_get_no_advice_about_the_ca_directory():
    run = Run(certificates="given")
    stale("trusted")(run)
    (problem,) = problems(run)
    assert problem.refusal.code == "ca_stale"
    assert "etcd_cluster_ca_dir" not in wording(problem.refusal.next_step, PLAYBOOK)


def test_the_list_of_clusters_also_shows_other_problems():
    text = clusters_text(place(Run("status"), "h3", "c2", "prod").context())
    assert MIXED in text
    assert NAME in text


@pytest.mark.parametrize("name", ["n1", "h1"])
def test_a_recovery_never_uses_a_stopped_predecessor(name):
    assert refusal(stopped_predecessor(Run("recover", recover_from=name))) == MIXED
