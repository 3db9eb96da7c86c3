# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which modules a step of the role calls, and in which order."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import needs_diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import failure_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import failure
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, worded
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal, invalid_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import NO_CA
from ansible_collections.quorum.etcd.plugins.plugin_utils import _leases
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import EACH_HOST, reads, writes
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Call, End, Step
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import (
    clients,
    hosts,
    install,
    lease,
    members,
    packages,
    restore,
)

from tests.unit.plugins.module_utils._core.role.clients.test_clients import RAW, with_clients
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, change, move

WRITES = writes(EACH_HOST)
LOST = {"failed": True, "msg": "lost"}
HELD = _leases.Held("etcd", "/run", 60, 10, "", None, False, "/change.json", "/staging")


class Recorder(Step):
    """`results` has the result of a module by its name, or by its name and its state."""

    def __init__(self, run, scope=WRITES, check_mode=False, **results):
        task = SimpleNamespace(check_mode=check_mode, environment=[])
        action = SimpleNamespace(_task=task, _templar=SimpleNamespace(template=run._evaluate))
        super().__init__(action, run._variables, scope)
        self.results, self.made = results, []

    def _execute(self, call, check_mode):
        self.made.append(call._replace(check_mode=check_mode))
        return dict(self.results.get(f"{call.module}_{call.args.get('state')}", self.results.get(call.module)) or {})

    def free_bytes(self, _path):
        return self.results["free"]

    @property
    def modules(self):
        return [one.module for one in self.made]


@pytest.fixture(autouse=True)
def _no_leases(monkeypatch, tmp_path):
    monkeypatch.setattr(_leases, "_directory", lambda: tmp_path)
    monkeypatch.setattr(lease, "this_run", lambda _task: SimpleNamespace(run_id="1"))


@pytest.mark.parametrize(
    ("run", "scope", "check_mode", "may_write"),
    [
        (Run(), WRITES, False, True),
        (Run(), WRITES, True, False),
        (Run(check_mode=True), WRITES, False, False),
        (Run("plan"), WRITES, False, False),
        (Run("recover"), WRITES, False, False),
        (Run(), reads(EACH_HOST), False, False),
    ],
    ids=["writes", "task in check mode", "run in check mode", "plan", "no consent", "reads"],
)
def test_only_a_writing_step_of_a_writing_run_can_change_anything(run, scope, check_mode, may_write):
    step = Recorder(run.context(), scope, check_mode)
    step.query("read")
    step.command("write")
    step.call(Call("module", {}, check_mode=False))
    real = [one.args.get("argv", [one.module])[0] for one in step.made if not one.check_mode]
    assert real == (["read", "write", "module"] if may_write else ["read"])


@pytest.mark.parametrize(("renewal", "removes"), [({}, ["ansible.legacy.file"]), (LOST, [])])
def test_a_failed_run_cleans_up_unless_it_has_lost_its_lease(renewal, removes):
    _leases.store("h1", HELD)
    step = Recorder(Run().context(), etcd_host_lease_renewed=renewal)
    lease.release(step)
    assert step.modules == ["member_change", "etcd_host_lease", *removes, "etcd_host_lease"]
    # With this, the module leaves the change of a later run alone.
    assert step.made[0].args["run_id"] == "1"
    assert _leases.hosts() == []


@pytest.mark.parametrize("has_moves", [False, True])
def test_only_the_diff_of_a_plan_is_extended(has_moves):
    other = {"before": "off", "after": "on"}
    plan = {"changed": has_moves, "diff": {"prepared": "a"}}
    step = Recorder(Run().context(), plan=plan, authentication={"changed": True, "diff": dict(other)})
    step.calls(Call("plan", {}), Call("authentication", {}))
    step.extend_plan("b")
    assert step.result({})["diff"] == ([{"prepared": "ab"}, other] if has_moves else other)


def failed(act, *problems):
    with pytest.raises(End) as end:
        act(*problems)
    return worded(end.value.result, PLAYBOOK)


def test_every_refusal_is_shown_under_the_first_code():
    refusals = [
        *invalid_variables(["x is wrong. Did you mean y?"]),
        Refusal("unit_masked", "n1 is masked", "Unmask."),
        Refusal("unit_masked", "n2 is masked", "Unmask."),
    ]
    result = failed(Recorder(Run().context()).require, iter(refusals))
    refusal, text = result["refusal"], failure_text(result)
    assert (refusal["code"], refusal["next_step"]) == ("invalid_variable", f"{refusals[0].next_step} Unmask.")
    assert all(one.message in text for one in refusals)
    assert (text.count("(unit_masked)"), text.count("Next:"), text.count("?.")) == (2, 1, 0)


@pytest.mark.parametrize(
    ("code", "is_diagnosed"),
    [
        (failure.RESTART_FAILED, True),
        (failure.VERIFICATION_FAILED, True),
        (failure.CLIENT_FAILED, False),
        (failure.JOB_FAILED, False),
    ],
)
def test_a_failure_after_a_change_is_an_error(code, is_diagnosed):
    result = failed(Recorder(Run().context()).verify, failure.Failure(code, "It failed", "Fix it."))
    assert result["error"] == {"code": code, "message": "It failed", "next_step": "Fix it."}
    assert needs_diagnosis(result, uses_members=False) is is_diagnosed


def test_a_read_only_run_releases_no_other_runs_lease():
    step = Recorder(Run("plan").context(), etcd_host_lease={"holder": {"run_id": "another"}})
    lease.take(step)
    lease.release(step)
    assert [one.check_mode for one in step.made] == [True]


def test_an_unreachable_learner_gets_one_last_attempt_with_the_remaining_time(monkeypatch):
    run = Run()
    run.moves(move("promote", 3))
    refused = {"failed": True, "refusal": {"code": "peer_url_unreachable"}}
    step = Recorder(run.context(move=moves(run.context())[0]), etcd_member=refused)
    monkeypatch.setattr(members, "time", SimpleNamespace(monotonic=lambda: 11 * len(step.made)))
    with pytest.raises(End):
        members.promote(step)
    assert [one.args["wait_timeout"] for one in step.made] == [10, step.run.options["wait_timeout"] - 11]


def test_a_member_with_a_later_move_is_awaited_by_that_move():
    run = Run()
    run.moves(move("promote", 3))
    run.plan["start"] = ["n2", "n3"]
    step = Recorder(run.context(move=moves(run.context())[0]))
    members.await_started(step)
    assert [one.args["name"] for one in step.made] == ["n2"]


@pytest.mark.parametrize(
    ("source", "staged", "modules"),
    [
        ("package", {"/usr/bin/etcd": "/new"}, ["etcd_restart", "packages"]),
        ("package", {}, ["packages", "etcd_restart"]),
        ("archive", {}, ["etcd_restart"]),
    ],
)
def test_packages_are_installed_after_the_restart_if_their_binary_is_staged(monkeypatch, source, staged, modules):
    monkeypatch.setattr(
        packages, "install_downloaded", lambda step: step.made.append(SimpleNamespace(module="packages"))
    )
    run = Run("upgrade", upgrade_to="3.7.3", install_from=source)
    run.moves(move("upgrade", 1))
    run.plan["upgrade"] = ["n1"]
    state = run.context(move=moves(run.context())[0], change=change(staged=staged))
    step = Recorder(state, etcd_restart={"version": "3.7.3"})
    members.restart(step)
    assert step.modules == modules


def test_packages_are_installed_if_a_run_was_killed_after_the_restart(monkeypatch):
    installed = []
    monkeypatch.setattr(packages, "install", installed.append)
    step = Recorder(Run("upgrade", upgrade_to="3.6.16").context())
    install.stage_version(step)
    assert (installed, step.made) == ([step], [])


@pytest.mark.parametrize(("free", "word"), [(2047, "/usr/bin"), (2048, "Cannot unpack")])
def test_packages_are_unpacked_only_if_there_is_space(free, word):
    step = Recorder(Run().context(), free=free)
    step.command = step.query = lambda *_argv: {"stdout_lines": ["1", "", "1"], "stdout": "etcd.deb", "stderr": ""}
    with pytest.raises(End) as end:
        packages._unpack(step)
    assert word in end.value.result["msg"]


@pytest.mark.parametrize(("running", "outcome"), [(["h3"], "failed"), ([], "skip_reason")])
def test_a_recovery_checks_the_space_while_a_member_still_runs(running, outcome):
    run = Run("recover")
    for host in HOSTS:
        run.host(host)["running"] = host in running
    step = Recorder(run.context(snapshot={"snapshot": {"size": 1000}}), free=0)
    with pytest.raises(End) as end:
        restore.require_recovery_space(step)
    assert step.result(end.value.result)[outcome]


@pytest.mark.parametrize(("has_quorum", "modules"), [(True, ["etcd_role", "etcd_user"]), (False, [])])
def test_check_mode_plans_the_accounts_of_a_cluster_with_quorum(has_quorum, modules):
    run = with_clients(check_mode=True)
    run.plan["has_quorum"] = has_quorum
    step = Recorder(run.context())
    clients.plan(step)
    assert step.modules == modules


def test_a_user_gets_the_password_of_its_client():
    step = Recorder(with_clients().context(raw_clients=[{**RAW[1], "name": "api"}]))
    clients.create_accounts(step)
    assert step.made[-1].args["user_password"] == "secret"


def test_a_partly_adopted_group_is_refused_although_its_first_host_has_read_no_cas():
    run = Run("restart").discover(instance(), "h1")
    run.shared["ca"] = NO_CA
    hosts.check(Recorder(run.context("h2")))
    with pytest.raises(End) as end:
        hosts.check(Recorder(run.context("h1")))
    assert "quorum.etcd.adopt" in end.value.result["msg"]


def test_an_installation_does_not_inherit_the_skip_of_an_inspection():
    run = Run()
    run.observed().update(skipped=True, system={"user": False, "group": False, "not_held": []})
    step = Recorder(run.context())
    assert (step.result(install.host(step)).get("skip_reason", False), step.modules) == (False, ["etcd_host_files"])
