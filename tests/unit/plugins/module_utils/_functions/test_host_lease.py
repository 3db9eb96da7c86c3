# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_host_lease, from its options to the lease on the host."""

import errno
import functools
import os
from dataclasses import asdict, replace

import pytest
from ansible_collections.quorum.etcd.plugins.action import etcd_host_lease as action

from tests.unit.plugins.module_utils._module.host_tasks import fake_action, fake_function, run_task
from tests.unit.plugins.module_utils._operations.lease.test_lease_file import ME, OTHER, read_lease
from tests.unit.plugins.module_utils._operations.scripted_cluster import Clock

ON_MY_CONTROLLER = replace(ME, run_id="neighbor")


@pytest.fixture
def directory(tmp_path):
    return tmp_path / "leases"


def run(directory, holder, **options):
    return run_task("etcd_host_lease", directory=directory, holder=asdict(holder), **{"name": "etcd", **options})


@pytest.mark.option("directory", "holder", "ttl", "state")
def test_lease_is_taken_renewed_and_released(directory):
    assert not run(directory, ME, ttl=60).changed
    assert (read_lease(directory).holder, read_lease(directory).ttl) == (ME, 60)
    assert run(directory, ME, state="renewed", ttl=90).ok
    assert read_lease(directory).ttl == 90
    assert not run(directory, ME, state="absent").changed
    assert run(directory, OTHER)["previous_run"] == ME.run_id
    assert read_lease(directory).holder == OTHER


@pytest.mark.parametrize(
    ("state", "code"), [("present", "run_in_progress"), ("renewed", "lease_lost"), ("absent", None)]
)
def test_lease_of_another_run_is_left_alone(directory, state, code):
    run(directory, OTHER)
    before = read_lease(directory)
    assert (run(directory, ME, state=state).refusal, read_lease(directory)) == (code, before)


def test_unreadable_lease_does_not_fail_a_release(directory):
    run(directory, ME)
    (directory / "etcd.lease").write_text("{")
    result = run(directory, ME, state="absent")
    assert (result.changed, bool(result.warnings)) == (False, True)


@pytest.mark.option("dead_run")
@pytest.mark.parametrize(("dead_run", "holder"), [("neighbor", ME), ("unrelated", ON_MY_CONTROLLER)])
def test_only_the_lease_of_the_dead_run_is_taken_over(directory, dead_run, holder):
    run(directory, ON_MY_CONTROLLER)
    run(directory, ME, dead_run=dead_run)
    assert read_lease(directory).holder == holder


@pytest.mark.option("name")
def test_each_unit_has_its_own_lease(directory):
    run(directory, OTHER)
    assert run(directory, ME, name="events").ok
    assert sorted(os.listdir(directory)) == ["etcd.lease", "events.lease"]


@pytest.mark.option("check_mode")
@pytest.mark.parametrize(
    ("options", "is_ok"), [({"check_mode": True}, True), ({"name": "../etcd"}, False), ({"ttl": 0.5}, False)]
)
def test_check_mode_and_invalid_options_write_nothing(tmp_path, directory, options, is_ok):
    assert (run(directory, ME, **options).ok, os.listdir(tmp_path)) == (is_ok, [])


@pytest.fixture
def clock(monkeypatch):
    """The clock of the action plugin, which runs as ME."""
    found = Clock()
    monkeypatch.setattr(action, "time", found)
    monkeypatch.setattr(action, "uptime", found.monotonic)
    monkeypatch.setattr(action, "this_run", lambda _task: ME)
    return found


def run_action(directory, **options):
    run_module = functools.partial(run_task, "etcd_host_lease", name="etcd", directory=directory)
    plugin = fake_action(action.ActionModule, run_module, options)
    plugin._task.delegate_to = None
    return plugin.execute({"inventory_hostname": "h1"})


@pytest.mark.option("wait_timeout")
@pytest.mark.parametrize(("wait_timeout", "seconds"), [(None, 0), (6, 6)])
def test_another_run_is_awaited_until_the_timeout(directory, clock, wait_timeout, seconds):
    run(directory, OTHER)
    assert run_action(directory, wait_timeout=wait_timeout)["refusal"]["code"] == "run_in_progress"
    assert sum(clock.pauses) == seconds


@pytest.mark.parametrize(("is_dead", "holder"), [(True, ME), (False, ON_MY_CONTROLLER)])
def test_action_takes_over_only_from_a_run_that_has_exited(directory, clock, monkeypatch, is_dead, holder):
    fake_function(monkeypatch, action, "is_dead_local_run", is_dead)
    run(directory, ON_MY_CONTROLLER)
    run_action(directory)
    assert read_lease(directory).holder == holder


@pytest.mark.option("last")
@pytest.mark.parametrize(
    ("age", "state", "is_skipped"), [(1, "renewed", True), (60, "renewed", False), (1, "absent", False)]
)
def test_only_the_renewal_of_a_fresh_lease_is_skipped(directory, clock, age, state, is_skipped):
    last = run_action(directory)
    before = read_lease(directory)
    clock.sleep(age)
    run_action(directory, state=state, last=last)
    assert (read_lease(directory) == before) is is_skipped


@pytest.mark.option("flush")
def test_disk_that_cannot_be_flushed_does_not_keep_the_lease_held(directory, monkeypatch):
    def fsync(_descriptor):
        raise OSError(errno.EIO, "Input/output error")

    run(directory, ME)
    monkeypatch.setattr(os, "fsync", fsync)
    released = run(directory, ME, state="absent", flush={"paths": [directory]})
    assert str(directory) in released.warnings
    assert str(directory) in released["flush_error"]
    assert run(directory, OTHER).ok
