# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plays in which the role runs, and those that it refuses before it inspects a host."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.play import check_keywords, task_skipped

from tests.support.recorder import Recorder
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play

UNSUPPORTED = "play_unsupported"


def in_play(run, *hosts):
    """The hosts that have options have them from this use of the role."""
    for name in ("ansible_play_hosts_all", "ansible_play_hosts", "ansible_play_batch"):
        run.variables[name] = list(hosts)
    for results in run.of.values():
        if "desired" in results.get("options", {}):
            results["options"].setdefault("role_id", "current")
    return run


def without_h3(entry_point, left):
    run = Run(entry_point)
    if left == "earlier results":
        run.of["h3"]["options"]["role_id"] = "earlier"
    elif left == "skipped tasks":
        run.of["h3"] = {"options": {"skipped": True}}
    else:
        run.of["h3"] = {}
    return in_play(run, *HOSTS).context()


def with_web(entry_point, **variables):
    """The host web also runs the role, with these variables."""
    run = Run(entry_point)
    run.of["web"] = Run(entry_point).of["h1"]
    run.of["web"]["options"].update(variables)
    return run


@pytest.mark.parametrize("left", ["nothing", "skipped tasks", "earlier results"])
@pytest.mark.parametrize(("entry_point", "outcome"), [("main", "needs_all_hosts"), ("status", "ok"), ("backup", "ok")])
def test_a_host_that_skips_the_role_prevents_a_plan(left, entry_point, outcome):
    assert play("controller.check", without_h3(entry_point, left)).outcome == outcome


@pytest.mark.parametrize("left", ["nothing", "skipped tasks", "earlier results"])
def test_a_host_that_skips_the_role_is_neither_inspected_nor_unreachable(left):
    state = without_h3("status", left)
    seen = build_observation(state, {}, state.reachable)
    assert (list(state.reachable), seen.skipped, seen.unreachable) == (["h1", "h2"], ["h3"], {})


def test_an_earlier_connection_error_of_another_cluster_is_ignored():
    run = Run()
    run.of["web"] = {"options": {"connection_error": "no route", "role_id": "earlier"}}
    assert play("controller.check", in_play(run, "web", *HOSTS).context()).outcome == "ok"


def test_two_clusters_in_one_batch_are_refused():
    run = in_play(with_web("main", group="events"), *HOSTS, "web")
    run.variables["groups"]["events"] = ["web"]
    assert play("controller.check", run.context()).outcome == UNSUPPORTED
    run.variables["ansible_play_batch"] = list(HOSTS)
    assert play("controller.check", run.context()).outcome == "ok"


@pytest.mark.parametrize(
    ("entry_point", "first", "variables", "outcome"),
    [
        ("backup", "web", {}, "ok"),
        ("backup", "web", {"preset": "wan"}, "ok"),
        ("backup", "web", {"backup_keep": 1}, UNSUPPORTED),
        ("backup", "web", {"group": "absent"}, UNSUPPORTED),
        ("backup", "h1", {"backup_keep": 1, "group": "absent"}, "ok"),
        ("status", "web", {"backup_keep": 1}, "ok"),
        ("monitor", "web", {"address": "10.0.0.9"}, "ok"),
    ],
)
def test_a_first_host_outside_the_group_needs_the_groups_variables(entry_point, first, variables, outcome):
    run = in_play(with_web(entry_point, **variables), *dict.fromkeys((first, *HOSTS, "web")))
    assert play("controller.check", run.context(first)).outcome == outcome


@pytest.mark.parametrize(("group", "outcome"), [("etcd", UNSUPPORTED), ("absent", "invalid_variable")])
def test_a_play_without_the_group_is_not_an_outage(group, outcome):
    run = with_web("status", group=group)
    run.of.update({host: {} for host in HOSTS})
    assert play("identity.verify", in_play(run, "web").context("web")).outcome == outcome


def test_a_condition_that_skips_the_first_host_is_refused():
    run = Run()
    run.of["web"] = {"options": {"skipped": True}}
    step = play("controller.refuse_condition", in_play(run, "web", *HOSTS).context())
    assert (step.outcome, "web" in step.result["refusal"]["message"]) == (UNSUPPORTED, True)


@pytest.mark.parametrize(
    ("entry_point", "outcome"),
    [("main", "strategy_unsupported"), ("maintain", "strategy_unsupported"), ("status", "ok")],
)
def test_a_strategy_that_would_make_each_change_on_every_host_is_refused(entry_point, outcome):
    step = Recorder(Run(entry_point).context()._variables, strategy="free").run("controller.check")
    assert (step.outcome, step.calls) == (outcome, [])


@pytest.mark.parametrize(
    ("group_size", "run_once", "delegate_to", "code"),
    [
        (3, False, None, None),
        (3, False, "h1", None),
        (1, True, None, None),
        (3, True, None, UNSUPPORTED),
        (3, False, "h2", UNSUPPORTED),
    ],
)
def test_keywords_that_confuse_the_hosts_are_refused(group_size, run_once, delegate_to, code):
    refusal = check_keywords("h1", group_size, run_once, delegate_to)
    assert (refusal and refusal.code) == code


def test_a_skipped_task_cannot_be_accepted():
    assert not task_skipped("a result is missing").is_accepted([UNSUPPORTED])


def test_a_play_without_a_reachable_host_is_refused_for_that_cause():
    run = Run()
    run.of.update({host: {"options": {"connection_error": "no route"}} for host in HOSTS})
    assert play("controller.check", run.context()).outcome == "host_unreachable"


@pytest.mark.parametrize(
    ("of_h3", "batch", "strategy", "outcome", "writes"),
    [
        pytest.param(None, ["h1", "h2"], "linear", "ok", False, id="later batch"),
        pytest.param(None, HOSTS, "free", "ok", False, id="slower host"),
        pytest.param({"role_id": "earlier"}, ["h1", "h2"], "linear", "ok", True, id="earlier batch"),
        pytest.param({"role_id": "earlier"}, HOSTS, "linear", "ok", True, id="earlier use"),
        pytest.param({"group": "events"}, HOSTS, "linear", "needs_all_hosts", False, id="other cluster"),
        pytest.param(None, HOSTS, "linear", "needs_all_hosts", False, id="skipped"),
    ],
)
def test_monitor_never_writes_the_targets_of_a_part_of_the_group(of_h3, batch, strategy, outcome, writes):
    run = in_play(Run("monitor", monitoring_dir="/m"), *HOSTS)
    run.variables["ansible_play_batch"] = list(batch)
    run.of["h3"] = {"options": {**run.of["h3"]["options"], **of_h3}} if of_h3 else {}
    step = Recorder(run.context()._variables, strategy=strategy).run("reports.write_monitoring_files")
    assert (step.outcome, bool(step.calls)) == (outcome, writes)
