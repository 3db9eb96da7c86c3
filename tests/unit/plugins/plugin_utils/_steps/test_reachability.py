# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that need an unreachable host."""

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member
from tests.unit.plugins.plugin_utils._steps.checked import play


@pytest.mark.parametrize(("answers", "asked"), [([{}], ["h1"]), ([error("timeout")], ["h1", "h2"])])
def test_the_reachable_hosts_are_asked_for_the_members_until_one_knows(answers, asked):
    run = Run()
    assert play("controller.check", run.context()).outcome == "ok"
    run.of["h3"] = {"options": {"connection_error": "no route"}}
    step = play("controller.check", run.context(), etcd_cluster_info=answers)
    assert (step.outcome, [call.host for call in step.calls]) == ("host_unreachable", asked)


@pytest.mark.parametrize(("responding", "outcome"), [(["h1"], "ok"), ([], "host_unreachable")])
def test_a_recovery_needs_one_host(responding, outcome):
    state = Run("recover").context(unreachable=HOSTS[1:])
    assert play("reachability.require_any", state, {"responding": responding}).outcome == outcome


LOST = AnsibleConnectionFailure("no route")


def with_dropped(entry_point, *hosts):
    run = Run(entry_point)
    run.of.update({host: {} for host in hosts})
    return run


@pytest.mark.parametrize("entry_point", ["main", "replace", "restart", "upgrade", "uninstall"])
def test_a_lost_host_that_the_play_has_dropped_gets_the_refusal_of_the_playbook(entry_point):
    members = {"members": [member(1), member(2), member(3, healthy=False)]}
    run = with_dropped(entry_point, "h3")
    dropped = play("controller.check", run.context(), etcd_cluster_info=members, ping=LOST)
    run.of["h3"] = {"options": {"connection_error": "no route"}}
    assert dropped.result == play("controller.check", run.context(), etcd_cluster_info=members).result
    assert dropped.outcome == "host_unreachable"


@pytest.mark.parametrize("entry_point", ["main", "recover"])
@pytest.mark.parametrize(
    "answer", [{}, {"failed": True, "msg": "no Python"}, AnsibleError("no password")], ids=["ok", "failed", "error"]
)
def test_a_dropped_host_that_responds_is_not_lost(entry_point, answer):
    step = play("controller.check", with_dropped(entry_point, "h2", "h3").context(), ping=[LOST, answer])
    assert (step.outcome, step.labels) == ("needs_all_hosts", ["ping", "ping"])


def test_a_recovery_continues_without_a_lost_host_that_the_play_has_dropped():
    state = with_dropped("recover", "h2", "h3").context(unreachable=["h2"])
    step = play("controller.check", state, ping=LOST)
    assert (step.outcome, [call.host for call in step.calls], state.lost_hosts) == ("ok", ["h3"], ["h2", "h3"])


def test_a_dropped_host_is_not_contacted_unless_the_run_needs_it():
    assert play("controller.check", with_dropped("status", "h3").context()).calls == []
    run = Run()
    run.variables["ansible_play_hosts_all"].append("web")
    run.of["web"] = {}
    assert play("controller.check", run.context()).calls == []
