# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking, renewing and releasing the lease."""

import os
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import holder_to_dict
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import lease

from tests.support.module_results import error, refused
from tests.support.recorder import HELD, RUN_ID, THIS_RUN, Recorder
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import RENEWAL, play
from tests.unit.plugins.plugin_utils._steps.states import at_move, upgrading

TAKE, RELEASE = "host_lease take", "host_lease release"
DEPENDENTS = "member_service start_dependents"
UNFINISHED = HELD._replace(change_record="/change.json", staging_dir="/staging")
DUE = HELD._replace(renewed_at=-HELD.ttl)
OTHER_RUN = replace(THIS_RUN, run_id="other-run", host="other-controller", boot_id="other-boot")


def held_by(holder):
    return {**refused("run_in_progress"), "holder": holder_to_dict(holder)}


def starts(step):
    """The labels of the calls, with a list for each start of Python."""
    return [[call.label for call in step.calls if call.start == number] for number in range(1, step.starts + 1)]


def test_the_first_host_gets_the_lease_before_the_others():
    run = Run()
    assert play("lease.join", run.context("h2"), leases={}).calls == []
    first = play("lease.take", run.context("h2"), leases={}).leases
    assert list(first) == ["h1"]
    assert play("lease.join", run.context("h1"), leases=first).calls == []
    assert list(play("lease.join", run.context("h2"), leases=first).leases) == ["h1", "h2"]


def test_a_lease_that_another_run_holds_is_not_recorded_as_held():
    step = play("lease.take", Run().context(), leases={}, host_lease=held_by(OTHER_RUN))
    assert (step.outcome, step.leases) == ("run_in_progress", {})


def test_a_read_only_run_only_looks_at_the_lease():
    assert [call.check_mode for call in play("lease.take", Run("plan").context()).calls] == [True]
    assert play("lease.warn", Run("plan").context()).labels == [TAKE]
    assert play("lease.release", Run("plan").context(leased_host="h1")).calls == []


def test_a_read_only_run_warns_of_another_run():
    step = play("lease.take", Run("plan").context(), host_lease=held_by(OTHER_RUN))
    assert (step.outcome, step.warnings) == ("ok", [f"Another run is changing this cluster: {OTHER_RUN}."])


def test_a_read_only_run_fails_for_a_lease_that_it_cannot_read():
    unreadable = {**refused("file_unreadable"), "holder": None}
    assert play("lease.warn", Run("plan").context(), host_lease=unreadable).outcome == "file_unreadable"


def inspect(wait_for_run=0, **answers):
    """Inspects h2 in a run that holds only the lease on h1."""
    variables = Run(wait_for_run=wait_for_run).context("h2")._variables
    return Recorder(variables, answers, {"h1": HELD}, ignore_errors=True).run("hosts.inspect")


def test_the_lease_is_taken_in_the_same_start_as_the_inspection():
    step = inspect()
    assert (starts(step), list(step.leases), "host" in step.result) == ([[TAKE, "host_info"]], ["h1", "h2"], True)


def test_a_host_that_another_run_holds_is_not_inspected():
    step = inspect(host_lease=held_by(OTHER_RUN))
    assert (step.outcome, step.labels, list(step.leases)) == ("run_in_progress", [TAKE], ["h1"])


def test_a_lease_is_recorded_for_the_release_although_the_inspection_fails():
    step = inspect(host_info=error("server_error"))
    assert (step.outcome, list(step.leases)) == ("server_error", ["h1", "h2"])


def test_a_host_is_inspected_only_once_the_other_run_has_finished():
    step = inspect(60, host_lease=[held_by(OTHER_RUN), held_by(OTHER_RUN), {}])
    assert (step.outcome, starts(step)) == ("ok", [[TAKE], [TAKE], [TAKE, "host_info"]])
    assert step.leases["h2"].renewed_at == step.now == 6


def test_the_wait_for_another_run_is_reported_and_limited(monkeypatch):
    lines = []
    monkeypatch.setattr(lease, "Display", lambda: SimpleNamespace(display=lines.append))
    step = inspect(45, host_lease=held_by(OTHER_RUN))
    assert (step.outcome, step.now) == ("run_in_progress", 45)
    assert lines == [f"Waiting for another run to finish ({waited} of at most 45 s): {OTHER_RUN}" for waited in (0, 30)]


def test_the_lease_of_a_dead_run_on_this_controller_is_taken_over_at_once():
    # The process with its ID has another start time.
    dead = replace(THIS_RUN, run_id="dead-run", process=os.getpid(), process_start="0")
    step = inspect(host_lease=[held_by(dead), {}])
    assert (starts(step), step.now) == ([[TAKE], [TAKE, "host_info"]], 0)
    assert [call.args.get("dead_run") for call in step.all(TAKE)] == [None, "dead-run"]


@pytest.mark.parametrize(("held", "first"), [(DUE, [RENEWAL]), (HELD, [])], ids=["due", "fresh"])
def test_a_due_renewal_comes_first_in_the_next_start(held, first):
    step = play("members.stop", Run().context(move={"host": "h1"}), leases={"h1": held})
    assert starts(step) == [[*first, "etcd_gate stoppable", "member_service stop"]]
    assert step.leases["h1"].renewed_at == 0


def test_a_renewal_joins_only_one_start_and_counts_from_before_it():
    step = play(
        "members.promote",
        at_move(Run(), "promote", host="h1"),
        leases={"h1": DUE},
        seconds=10,
        etcd_member=[refused("learner_not_ready"), {}],
    )
    assert starts(step) == [[RENEWAL, "etcd_member promoted"], ["etcd_member promoted"]]
    assert step.leases["h1"].renewed_at == 0


def test_a_step_without_a_call_still_renews_the_lease():
    step = play("change.activate_tls", Run().context(), leases={"h1": DUE})
    assert (step.outcome, starts(step), step.leases["h1"].renewed_at) == ("idle", [[RENEWAL]], 0)


def test_a_due_renewal_precedes_a_module():
    step = play("install.stage_version", upgrading().context(), leases={"h1": DUE})
    assert step.labels[:2] == [RENEWAL, "setup"]


@pytest.mark.parametrize("failure", [refused("lease_lost"), error("server_error")], ids=["lost", "unknown"])
@pytest.mark.parametrize(
    ("name", "state"),
    [
        pytest.param("members.stop", lambda: Run().context(move={"host": "h1"}), id="in the same start"),
        pytest.param("members.promote", lambda: at_move(Run(), "promote", host="h1"), id="optional"),
        pytest.param("install.stage_version", lambda: upgrading().context(), id="cleanup after a failure"),
    ],
)
def test_a_failed_renewal_keeps_every_later_call_from_running(name, state, failure):
    step = Recorder(state()._variables, {RENEWAL: failure}, {"h1": DUE}, ignore_errors=True).run(name)
    assert (step.labels, step.result["failed"], step.result["msg"]) == ([RENEWAL], True, failure["msg"])
    assert step.leases["h1"].renewed_at == DUE.renewed_at


def test_the_last_calls_share_a_start_with_the_release_which_their_failure_prevents():
    assert starts(play("change.verify_tls", Run().context())) == [["served_certificate", RELEASE]]
    failed = play("change.verify_tls", Run().context(), served_certificate=error("tls_error"))
    assert (failed.all(RELEASE), "h1" in failed.leases) == ([], True)


def test_only_leases_that_are_no_longer_fresh_are_renewed():
    step = play("lease.keep", Run().context(), leases={"h1": HELD, "h2": DUE})
    assert ([call.host for call in step.calls], step.leases["h2"].renewed_at) == (["h2"], 0)


@pytest.mark.parametrize(
    "name",
    [
        *("members.add", "members.promote", "members.remove", "members.update_peer_urls", "members.check_reachable"),
        *("members.await_voter", "members.enable_downgrade", "clients.before_update", "lease.keep"),
    ],
)
def test_a_move_that_runs_once_first_renews_the_leases_of_all_hosts(name):
    leases = dict.fromkeys(HOSTS, HELD._replace(renewed_at=None))
    variables = at_move(Run(), "promote", host="h1")._variables
    step = Recorder(variables, {RENEWAL: [{}, {}, refused("lease_lost")]}, leases).run(name)
    assert (step.outcome, [(call.label, call.host) for call in step.calls]) == (
        "lease_lost",
        [(RENEWAL, host) for host in HOSTS],
    )


def test_a_host_renews_its_lease_in_the_move_of_another():
    leases = dict.fromkeys(HOSTS, HELD._replace(renewed_at=None))
    step = play("members.restart", Run().context("h2", move={"host": "h3"}), leases=leases)
    assert [(call.label, call.host) for call in step.calls] == [(RENEWAL, "h2")]


def release(held, **answers):
    return play("lease.release", Run().context(leased_host="h2"), leases={"h2": held}, **answers)


@pytest.mark.parametrize(("renewal", "removes"), [({}, ["host_cleanup"]), (refused("lease_lost"), [])])
def test_a_failed_run_cleans_up_unless_it_has_lost_its_lease(renewal, removes):
    step = release(UNFINISHED, **{RENEWAL: renewal})
    assert (step.labels, step.leases) == (["member_change resolve", RENEWAL, *removes, RELEASE], {})
    # With this, the function leaves the change of a later run alone.
    assert step.calls[0].args["change"]["run_id"] == RUN_ID


def test_a_change_that_cannot_be_undone_does_not_keep_the_lease_held():
    step = release(UNFINISHED, member_change=error("timeout"))
    assert (step.outcome, len(step.warnings), step.labels[-1]) == ("ok", 1, RELEASE)


@pytest.mark.parametrize(("has_failed", "outcome"), [(False, "timeout"), (True, "ok")])
def test_dependents_start_last_and_their_failure_never_replaces_an_earlier_one(has_failed, outcome):
    step = release(HELD._replace(has_unit=True, has_failed=has_failed), member_service=error("timeout"))
    assert (step.labels[:2], step.outcome) == ([RELEASE, DEPENDENTS], outcome)


@pytest.mark.parametrize("ignore_errors", [False, True])
def test_a_failure_that_ends_the_run_is_noted_for_the_release(ignore_errors):
    step = Recorder(Run(tls=False).context()._variables, leases={"h1": HELD}, ignore_errors=ignore_errors)
    assert step.run("hosts.require_tls").leases["h1"].has_failed is not ignore_errors


@pytest.mark.parametrize(
    ("entry_point", "has_failed", "outcome"),
    [
        ("main", False, "verification_failed"),
        ("main", True, "ok"),
        ("remove", False, "ok"),
        ("restore_keys", False, "ok"),
    ],
)
def test_a_failed_flush_fails_a_run_that_has_changed_files(entry_point, has_failed, outcome):
    held = play("lease.take", Run(entry_point, restore_keys=["*"]).context(), leases={}).leases["h1"]
    held = held._replace(has_failed=has_failed, has_unit=False)
    step = release(held, **{RELEASE: {"flush_error": "/etc/etcd: Input/output error"}})
    assert (step.outcome, step.leases) == (outcome, {})
