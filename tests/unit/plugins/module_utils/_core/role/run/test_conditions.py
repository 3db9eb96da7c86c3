# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When `deploy` needs the lease, and when its first plan remains valid."""

from __future__ import annotations

import hashlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.differences import host_differences
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import conditions
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.pending import preparations

from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, SETTINGS, Run, move
from tests.unit.plugins.module_utils._core.role.situations import read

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


def converged(**options):
    run = Run(**options)
    for host in HOSTS:
        checksums = {
            path: hashlib.sha256(text).hexdigest() for path, text in ((SETTINGS, b"settings"), (UNIT, b"unit"))
        }
        run.observed(host)["files"].update(checksums)
        run.observed(host)["access"].update(ACCESS)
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
    assert host_differences(run.context(**TEXTS), read) == []
    run.observed()[part][key] = value
    assert host_differences(run.context(**TEXTS), read)


def test_due_certificates_are_work_before_they_are_issued():
    run = converged()
    run.certificates["hosts"][0].update(due=True, installs_ca=True)
    assert host_differences(run.context(**TEXTS), read)


def test_a_new_backup_schedule_is_work():
    (found,) = host_differences(converged(backup_schedule="daily").context(**TEXTS), read)
    assert (found["kind"], found["subject"]) == ("schedule", "backup")


def test_preparations_and_unusable_certificates_defer_the_plan():
    unprepared, unusable = converged(), converged()
    assert conditions.can_plan_first(unprepared.context())
    unprepared.of["h1"]["checked"]["preparations"] = ["h2: the WAL must be read"]
    unusable.certificates["unusable"] = ["n1"]
    assert [conditions.can_plan_first(run.context()) for run in (unprepared, unusable)] == [False, False]


def test_every_host_knows_the_preparations_of_the_others():
    held, unfinished, firewall = converged(), converged(), converged()
    assert preparations(held.context()) == []
    held.of["h3"]["options"]["last_run"] = {"run_id": "other", "held": True}
    unfinished.observed("h2")["files"]["/etc/etcd/change.json"] = "checksum"
    firewall.of["h2"]["options"]["manage_firewall"] = True
    found = [preparations(run.context()) for run in (held, unfinished, firewall)]
    assert [[one.partition(":")[0] for one in some] for some in found] == [["h3"], ["h2"], ["h2"]]


def test_a_converged_cluster_meets_no_condition_for_work():
    found = conditions.conditions(converged().context())
    assert {name for name in found if found[name]} == {"has_quorum", "needs_staging"}


def test_all_hosts_take_the_lease_if_the_plan_or_one_host_has_work():
    differs, planned = converged(), converged()
    differs.of["h3"]["checked"]["differences"] = ["files"]
    planned.plan["changed"] = True
    assert all(conditions.conditions(run.context(host))["has_work"] for run in (differs, planned) for host in HOSTS)


def test_all_hosts_enter_a_phase_that_one_of_them_needs():
    """These phases plan for the whole group."""
    run = Run()
    run.make_new("h3")
    found = conditions.conditions(run.context("h1"))
    assert found["needs_version"]


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_first_plan_is_void_if_another_run_has_held_any_lease_since(check_mode):
    run, previous = converged(check_mode=check_mode), dict.fromkeys(HOSTS, "earlier")
    assert conditions.is_first_plan_current(run.context(), previous)
    assert not conditions.is_first_plan_current(run.context(plan={"skipped": True}), previous)
    assert conditions.is_first_plan_current(run.context(), {**previous, "h3": "other"}) is check_mode


@pytest.mark.parametrize("check_mode", [False, True])
def test_check_mode_makes_no_moves_and_enables_no_authentication(check_mode):
    run = Run(check_mode=check_mode)
    run.moves(move("restart", 1))
    found = conditions.conditions(run.context(root_password="x"))
    assert {found["has_moves"], found["needs_completion"]} == {not check_mode}
