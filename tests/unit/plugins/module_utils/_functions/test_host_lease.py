# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_lease, from its arguments or a step to the lease on the host."""

import errno
import os
from dataclasses import asdict, replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_lease
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_lease import release, renew, take
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import lease as lease_steps

from tests.integration.modules.driver import call_function
from tests.support.recorder import HELD, THIS_RUN, Recorder
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.module_utils._module.host_tasks import fake_function
from tests.unit.plugins.module_utils._operations.lease.test_lease_file import ME, OTHER, read_lease

ON_MY_CONTROLLER = replace(ME, run_id="neighbor")


@pytest.fixture
def directory(tmp_path):
    return tmp_path / "leases"


def run(directory, holder, function=take, **options):
    return call_function(function, directory=directory, holder=asdict(holder), **{"name": "etcd", **options})


def test_lease_is_taken_renewed_and_released(directory):
    assert not run(directory, ME, ttl=60).changed
    assert (read_lease(directory).holder, read_lease(directory).ttl) == (ME, 60)
    assert run(directory, ME, renew, ttl=90).ok
    assert read_lease(directory).ttl == 90
    assert not run(directory, ME, release).changed
    assert run(directory, OTHER)["previous_run"] == ME.run_id
    assert read_lease(directory).holder == OTHER


@pytest.mark.parametrize(("function", "code"), [(take, "run_in_progress"), (renew, "lease_lost"), (release, None)])
def test_lease_of_another_run_is_left_alone(directory, function, code):
    run(directory, OTHER)
    before = read_lease(directory)
    assert (run(directory, ME, function).refusal, read_lease(directory)) == (code, before)


def test_unreadable_lease_does_not_fail_a_release(directory):
    run(directory, ME)
    (directory / "etcd.lease").write_text("{")
    result = run(directory, ME, release)
    assert (result.changed, bool(result.warnings)) == (False, True)


@pytest.mark.parametrize(("dead_run", "holder"), [("neighbor", ME), ("unrelated", ON_MY_CONTROLLER)])
def test_only_the_lease_of_the_dead_run_is_taken_over(directory, dead_run, holder):
    run(directory, ON_MY_CONTROLLER)
    run(directory, ME, dead_run=dead_run)
    assert read_lease(directory).holder == holder


def test_each_unit_has_its_own_lease(directory):
    run(directory, OTHER)
    assert run(directory, ME, name="events").ok
    assert sorted(os.listdir(directory)) == ["etcd.lease", "events.lease"]


@pytest.mark.parametrize(("options", "is_ok"), [({"check_mode": True}, True), ({"name": "../etcd"}, False)])
def test_check_mode_and_invalid_arguments_write_nothing(tmp_path, directory, options, is_ok):
    assert (run(directory, ME, **options).ok, os.listdir(tmp_path)) == (is_ok, [])


def run_step(directory, name, leases=None, **options):
    """Runs a step as THIS_RUN, with its calls of host_lease on the directory."""

    def answer(call):
        function = getattr(host_lease, call.function)
        return call_function(function, call.check_mode, directory=directory, holder=asdict(THIS_RUN), **call.args).json

    state = Run(**options).context(leased_host="h1")
    return Recorder(state._variables, {"host_lease": answer}, leases).run(f"lease.{name}")


@pytest.mark.parametrize("seconds", [0, 6])
def test_another_run_is_awaited_until_the_timeout(directory, seconds):
    run(directory, OTHER)
    step = run_step(directory, "take", wait_for_run=seconds)
    assert (step.outcome, step.now) == ("run_in_progress", seconds)


@pytest.mark.parametrize(("is_dead", "holder"), [(True, THIS_RUN), (False, ON_MY_CONTROLLER)])
def test_step_takes_over_only_from_a_run_that_has_exited(directory, monkeypatch, is_dead, holder):
    fake_function(monkeypatch, lease_steps, "is_dead_local_run", is_dead)
    run(directory, ON_MY_CONTROLLER)
    run_step(directory, "take", wait_for_run=0)
    assert read_lease(directory).holder == holder


@pytest.mark.parametrize(("age", "name", "is_skipped"), [(1, "keep", True), (60, "keep", False), (1, "release", False)])
def test_only_the_renewal_of_a_fresh_lease_is_skipped(directory, age, name, is_skipped):
    run(directory, THIS_RUN, ttl=99)
    before = read_lease(directory)
    assert run_step(directory, name, {"h1": HELD._replace(renewed_at=-age)}).outcome == "ok"
    assert (read_lease(directory) == before) is is_skipped


def test_disk_that_cannot_be_flushed_does_not_keep_the_lease_held(directory, monkeypatch):
    def fsync(_descriptor):
        raise OSError(errno.EIO, "Input/output error")

    run(directory, ME)
    monkeypatch.setattr(os, "fsync", fsync)
    released = run(directory, ME, release, flush={"paths": [directory]})
    assert str(directory) in released.warnings
    assert str(directory) in released["flush_error"]
    assert run(directory, OTHER).ok
