# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions of the role's tasks."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import pending

from tests.unit.plugins.module_utils._core.role.runs import PKI, SETTINGS, Run, change, move

BUNDLES = [f"{PKI}/ca.crt", f"{PKI}/peer-ca.crt"]
CREATIONS = ("create_account", "create_directories", "create_ca", "issue_certificates")


@pytest.mark.parametrize(("restart", "commits"), [([], True), (["n1"], False)])
def test_a_change_is_committed_unless_a_restart_has_done_that(restart, commits):
    run = Run()
    run.plan["restart"] = restart
    assert pending.needs_commit(run.context(change=change(SETTINGS))) is commits


@pytest.mark.parametrize(("others", "commits"), [([], False), ([PKI], True)])
def test_a_renewal_commits_only_the_certificates(others, commits):
    run = Run()
    run.certificates["rolling"] = ["n1"]
    assert pending.needs_commit(run.context(change=change(f"{PKI}/peer.crt", *others))) is commits


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_new_host_gets_everything_except_in_check_mode(check_mode):
    run = Run(check_mode=check_mode)
    run.make_new()
    run.ca["exists"] = False
    run.certificates["hosts"][0].update(due=True, renews=True)
    context = run.context()
    found = [getattr(pending.installation(context), name) for name in CREATIONS]
    assert {*found, pending.needs_staging(context), pending.can_test(context)} == {not check_mode}


@pytest.mark.parametrize(("hold", "resumes"), [(True, True), (False, False)])
def test_packages_that_lost_their_hold_are_held_again(hold, resumes):
    run = Run(hold_packages=hold)
    run.observed()["system"]["not_held"] = ["etcd-server"]
    assert pending.installation(run.context()).resume is resumes


def test_plain_ca_keys_are_encrypted_once_there_is_a_passphrase():
    assert not pending.installation(Run().context()).protect_ca
    assert pending.installation(Run().context(ca_passphrase="sesame")).protect_ca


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
    assert pending.changed_parts(run.context(**private)) == parts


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
    files = pending.unused_tls_files(run.context())
    assert (len(files), files[:2]) == (count, BUNDLES[:count])


@pytest.mark.parametrize(("quorum", "expected"), [(None, False), ({"healthy": 1, "size": 2}, False)])
def test_a_cluster_that_is_new_or_down_has_no_quorum(quorum, expected):
    run = Run()
    assert pending.has_quorum(run.plan)
    run.plan["quorum"] = quorum
    assert pending.has_quorum(run.plan) is expected


@pytest.mark.parametrize(
    ("check_mode", "units", "expected"), [(False, ["a"], True), (True, ["a"], False), (False, [], False)]
)
def test_only_a_real_run_starts_dependent_units(check_mode, units, expected):
    run = Run(check_mode=check_mode)
    run.observed()["service"]["dependents"] = units
    assert pending.has_dependents(run.context()) is expected


def test_only_a_member_whose_version_changes_downloads_and_stages_it():
    run = Run("upgrade", upgrade_to="3.7.3")
    run.plan["upgrade"] = ["n1", "n3"]
    run.observed("h3")["version"] = "3.7.3"
    assert [pending.needs_download(one) for one in run.context().everywhere] == [True, False, False]
    assert [pending.needs_staging(one) for one in run.context().everywhere] == [True, False, True]


@pytest.mark.parametrize(
    ("restart", "is_unchanged", "is_tested"), [(["n1"], True, False), (["n1"], False, True), ([], False, False)]
)
def test_a_restart_tests_only_what_has_changed_since_the_last_start(restart, is_unchanged, is_tested):
    run = Run("restart")
    run.plan["restart"] = restart
    run.observed()["service"]["unchanged_since_start"] = is_unchanged
    assert pending.needs_staging(run.context()) is is_tested


@pytest.mark.parametrize("running", [False, True])
def test_a_bootstrap_enables_only_a_unit_that_it_starts(running):
    run = Run()
    run.moves(move("bootstrap", 1))
    run.host("h1")["running"], run.observed()["service"]["enabled"] = running, False
    assert pending.needs_enabling(run.context()) == running
