# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When `deploy` needs the lease, and when its first plan remains valid."""

from __future__ import annotations

import hashlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role import deployment
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.group import cleanup

from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, ROLE, SETTINGS, Run, move

UNIT = "/etc/systemd/system/etcd.service"
TEXTS = {"settings_text": "settings", "unit_text": "unit"}
ACCESS = {
    SETTINGS: "root:etcd 0640",
    UNIT: "root:root 0644",
    "/etc/etcd": "root:etcd 0755",
    PKI: "root:etcd 0755",
    "/var/lib/etcd": "etcd:etcd 0700",
    "/var/lib/etcd/data": "etcd:etcd 0700",
}
IDLE = {"prepare": False, "change": False}


def converged(**options):
    run = Run(**options)
    for host in HOSTS:
        checksums = {
            path: hashlib.sha256(text).hexdigest() for path, text in ((SETTINGS, b"settings"), (UNIT, b"unit"))
        }
        run.observed(host)["files"].update(checksums)
        run.observed(host)["access"].update(ACCESS)
        run.of[host].update(checked={"value": dict(IDLE)}, lease={"previous_run": "earlier"})
    return run


@pytest.mark.parametrize(
    ("part", "key", "value"),
    [
        ("files", UNIT, "other"),
        ("access", SETTINGS, "root:etcd 0644"),
        ("access", "/var/lib/etcd/data", "root:etcd 0700"),
        ("access", f"{PKI}/new", "root:root 0700"),
        ("access", "/usr/bin/.quorum-etcd", "root:root 0700"),
        ("service", "enabled", False),
        ("system", "not_held", ["etcd-server"]),
    ],
)
def test_any_drift_of_a_host_is_work(part, key, value):
    run = converged()
    assert deployment.host_work(run.context(**TEXTS)) == IDLE
    run.observed()[part][key] = value
    assert deployment.host_work(run.context(**TEXTS))["change"]


def test_due_certificates_are_work_before_they_are_issued():
    run = converged()
    run.certificates["hosts"][0].update(due=True, installs_ca=True)
    assert deployment.host_work(run.context())["change"]


@pytest.mark.parametrize("options", [{"manage_firewall": True}, {"backup_schedule": "daily"}])
def test_a_host_that_must_be_prepared_defers_the_plan(options):
    run = converged(**options)
    assert deployment.can_plan_first(run.context())
    run.of["h2"]["checked"]["value"] = deployment.host_work(run.context("h2", **TEXTS))
    assert not deployment.can_plan_first(run.context())


def test_unusable_certificates_and_skipped_checks_defer_the_plan():
    run = converged()
    assert not deployment.can_plan_first(run.context(certificate_plan={"unusable": ["n1"]}))
    run.of["h3"]["checked"] = {"skipped": True}
    assert not deployment.can_plan_first(run.context())


def test_another_run_or_its_unfinished_change_on_any_host_defers_everything():
    held, unfinished = converged(), converged()
    assert deployment.is_undisturbed(held.context())
    held.of["h3"]["options"]["last_run"] = {"run_id": "other", "held": True}
    unfinished.observed("h2")["files"]["/etc/etcd/change.json"] = "checksum"
    assert [deployment.is_undisturbed(run.context()) for run in (held, unfinished)] == [False, False]


@pytest.mark.parametrize(
    ("options", "private", "steps"),
    [
        ({"tls": False}, {}, []),
        ({}, {"root_password": "x"}, ["tls/verify", "deploy/authentication"]),
        ({"check_mode": True}, {}, []),
        ({}, {"plan": {"skipped": True}}, ["deploy/change"]),
        ({}, {"plan": {"plan": [], "changed": True}}, ["deploy/change"]),
    ],
)
def test_the_steps_after_the_first_plan(options, private, steps):
    assert deployment.deployment_steps(converged(**options).context(**private)) == steps
    assert all((ROLE / "tasks" / f"{step}.yml").is_file() for step in steps)


def test_all_hosts_take_the_lease_if_one_has_work():
    run = converged()
    run.of["h3"]["checked"]["value"]["change"] = True
    assert [deployment.deployment_steps(run.context(host)) for host in HOSTS] == [["deploy/change"]] * 3


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_first_plan_is_void_if_another_run_has_held_any_lease_since(check_mode):
    run = converged(check_mode=check_mode)
    assert deployment.plan_is_current(run.context())
    assert not deployment.plan_is_current(run.context(plan={"skipped": True}))
    run.of["h3"]["lease"]["previous_run"] = "other"
    assert deployment.plan_is_current(run.context()) is check_mode


@pytest.mark.parametrize(("check_mode", "count"), [(False, 3), (True, 0)])
def test_the_final_steps_have_task_files(check_mode, count):
    run = Run(check_mode=check_mode)
    run.moves(move("restart", 1))
    steps = deployment.final_steps(run.context(root_password="x"))
    assert [(ROLE / "tasks" / f"{step}.yml").is_file() for step in steps] == [True] * count


@pytest.mark.parametrize(("change", "hosts"), [({}, ["h1"]), ({"staged": {"a": "b"}}, []), ({"skipped": True}, [])])
def test_unpacked_binaries_are_removed_unless_they_were_staged(change, hosts):
    run = Run("upgrade")
    run.of["h1"].update(unpacked={"binaries": ["etcd"]}, change=change)
    assert cleanup(run.context())["downloads"] == hosts
