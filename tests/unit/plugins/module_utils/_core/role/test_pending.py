# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions of the role's tasks."""

from __future__ import annotations

import hashlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.pending import (
    backup_schedule,
    has_dependents,
    pending,
    phases,
)

from tests.unit.plugins.module_utils._core.role.runs import PKI, Run, move

BUNDLES = [f"{PKI}/ca.crt", f"{PKI}/peer-ca.crt"]
CREATIONS = ("create_account", "create_directories", "create_ca", "issue_certificates")


def test_a_converged_host_skips_the_optional_phases():
    context = Run().context()
    assert phases(context) == {"install": False, "apply": False}


@pytest.mark.parametrize(("restart", "commits"), [([], True), (["n1"], False)])
def test_a_change_is_committed_unless_a_restart_has_done_that(restart, commits):
    run = Run()
    run.plan["restart"] = restart
    assert pending(run.context(change={"pending": True}))["commit"] is commits


@pytest.mark.parametrize(("others", "commits"), [([], False), ([PKI], True)])
def test_a_renewal_commits_only_the_certificates(others, commits):
    run = Run()
    run.certificates["rolling"] = ["n1"]
    change = {"pending": True, "changed_paths": [f"{PKI}/peer.crt", *others]}
    assert pending(run.context(change=change))["commit"] is commits


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_new_host_gets_everything_except_in_check_mode(check_mode):
    run = Run(check_mode=check_mode)
    run.make_new()
    run.ca["exists"] = False
    run.certificates["hosts"][0].update(due=True, renews=True)
    found = pending(run.context(change={"changed": True}))
    assert {found[name] for name in (*CREATIONS, "stage", "test_configuration")} == {not check_mode}


def test_all_hosts_enter_a_phase_that_one_of_them_needs():
    """These phases renew the lease and plan for the whole group."""
    run = Run()
    run.make_new("h3")
    run.of["h3"]["change"] = {"pending": True}
    assert phases(run.context("h1")) == {"install": True, "apply": True}


@pytest.mark.parametrize(("hold", "resumes"), [(True, True), (False, False)])
def test_packages_that_lost_their_hold_are_held_again(hold, resumes):
    run = Run(hold_packages=hold)
    run.observed()["system"]["not_held"] = ["etcd-server"]
    assert pending(run.context())["resume_installation"] is resumes


def test_plain_ca_keys_are_encrypted_once_there_is_a_passphrase():
    assert not pending(Run().context())["protect_ca"]
    assert pending(Run().context(ca_passphrase="sesame"))["protect_ca"]


@pytest.mark.parametrize(
    ("entry_point", "outdated", "private", "parts"),
    [
        ("main", [], {}, ["certificates", "settings", "unit"]),
        ("main", [], {"certificates_only": True}, ["certificates"]),
        ("restart", [], {}, []),
        ("restart", ["etcd"], {}, ["settings"]),
        ("upgrade", [], {}, ["settings"]),
    ],
)
def test_the_files_that_an_entry_point_manages(entry_point, outdated, private, parts):
    run = Run(entry_point, upgrade_to="3.7.3")
    run.host()["outdated"] = outdated
    assert pending(run.context(**private))["parts"] == parts


@pytest.mark.parametrize(("staged", "when"), [({"/usr/bin/etcd": "/new"}, "after"), ({}, "before")])
def test_packages_are_installed_after_the_restart_if_their_binary_is_staged(staged, when):
    run = Run("upgrade", upgrade_to="3.7.3")
    run.plan["upgrade"] = ["n1"]
    found = pending(run.context(change={"staged": staged}))
    assert [key for key in found if key.startswith("packages_") and found[key]] == [f"packages_{when}_restart"]
    assert not pending(run.context("h2"))["download"]


def test_packages_are_installed_if_a_run_was_killed_after_the_restart():
    found = pending(Run("upgrade", upgrade_to="3.6.16").context())
    assert (found["resume_packages"], found["download"]) == (True, False)


@pytest.mark.parametrize(
    ("planned", "rolling", "outdated", "count"),
    [
        ({"installs_ca": True}, [], [], 2),
        ({"installs_ca": True}, [], ["QUORUM_ETCD_TRUST"], 0),
        ({"renews": True}, ["n1"], [], 0),
        ({"renews": True}, [], [], 8),
    ],
    ids=["same trust", "new trust waits for the restart", "served certificates wait for their turn", "none served"],
)
def test_tls_files_become_live_early_only_if_the_member_does_not_use_them(planned, rolling, outdated, count):
    run = Run()
    run.certificates["hosts"][0].update(planned)
    run.certificates["rolling"] = rolling
    run.host()["outdated"] = outdated
    files = pending(run.context())["unused_tls_files"]
    assert (len(files), files[:2]) == (count, BUNDLES[:count])


def test_check_mode_makes_no_moves():
    run = Run(check_mode=True)
    run.moves(move("restart", 1))
    assert not phases(run.context())["apply"]


@pytest.mark.parametrize(("quorum", "expected"), [(None, False), ({"healthy": 1, "size": 2}, False)])
def test_a_cluster_that_is_new_or_down_has_no_quorum(quorum, expected):
    run = Run()
    assert pending(run.context())["has_quorum"]
    run.plan["quorum"] = quorum
    assert pending(run.context())["has_quorum"] is expected


RUNNING, STOPPED = {"active": True, "working": True}, {"active": False, "working": True}


@pytest.mark.parametrize(
    ("schedule", "timer", "installed", "change"),
    [
        ("", None, "", ""),
        ("daily", None, "", "schedule"),
        ("daily", RUNNING, "config", ""),
        ("daily", RUNNING, "another config", "schedule"),
        ("daily", {**RUNNING, "working": False}, "config", "schedule"),
        # A run was killed before it started the timer.
        ("daily", STOPPED, "config", "schedule"),
        ("", RUNNING, "config", "unschedule"),
        ("", STOPPED, "", "unschedule"),
    ],
)
def test_backup_schedule(schedule, timer, installed, change):
    run = Run(backup_schedule=schedule)
    run.observed()["backups"] = timer
    run.observed()["files"]["/etc/etcd/backup.conf"] = hashlib.sha256(installed.encode()).hexdigest()
    assert backup_schedule(run.context(backup_config_text="config")) == change


@pytest.mark.parametrize(
    ("check_mode", "units", "expected"), [(False, ["a"], True), (True, ["a"], False), (False, [], False)]
)
def test_only_a_real_run_starts_dependent_units(check_mode, units, expected):
    run = Run(check_mode=check_mode)
    run.observed()["service"]["dependents"] = units
    assert has_dependents(run.context()) is expected
