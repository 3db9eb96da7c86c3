# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking, renewing and releasing the lease."""

import pytest

from tests.support.module_results import error, refused
from tests.support.recorder import HELD, RUN_ID, Recorder
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import RENEWAL, play

RELEASE = "host_lease release"
DEPENDENTS = "member_service start_dependents"
UNFINISHED = HELD._replace(change_record="/change.json", staging_dir="/staging")


def test_the_first_host_gets_the_lease_before_the_others():
    run = Run()
    assert play("lease.join", run.context("h2"), leases={}).calls == []
    first = play("lease.take", run.context("h2"), leases={}).leases
    assert list(first) == ["h1"]
    assert play("lease.join", run.context("h1"), leases=first).calls == []
    assert list(play("lease.join", run.context("h2"), leases=first).leases) == ["h1", "h2"]


def test_a_lease_that_another_run_holds_is_not_recorded_as_held():
    step = play("lease.take", Run().context(), leases={}, host_lease=refused("run_in_progress"))
    assert (step.outcome, step.leases) == ("run_in_progress", {})


def test_a_read_only_run_only_looks_at_the_lease():
    assert [call.check_mode for call in play("lease.take", Run("plan").context()).calls] == [True]
    assert play("lease.warn", Run("plan").context()).labels == ["host_lease"]
    assert play("lease.release", Run("plan").context(leased_host="h1")).calls == []


def test_only_leases_that_are_no_longer_fresh_are_renewed():
    step = play("lease.keep", Run().context(), leases={"h1": HELD, "h2": HELD._replace(renewed_at=-HELD.ttl)})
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
    variables = Run().context(move={"host": "h3"})._variables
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
    # With this, the module leaves the change of a later run alone.
    assert step.calls[0].args["run_id"] == RUN_ID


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
