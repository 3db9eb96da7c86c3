# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which runs an etcd that is not understood prevents."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import host_facts

from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, POD, instance, unknown
from tests.unit.plugins.module_utils._core.role.runs import Run

WRITERS = (
    "main",
    "plan",
    "adopt",
    "maintain",
    "restart",
    "reboot",
    "remove",
    "replace",
    "restore",
    "recover",
    "upgrade",
)
NO_CLIENT = {"ca_cert": "", "client_cert": "", "client_key": ""}


def verdict(entry_point, other, selected=None, **variables):
    """The refusal, or the warnings."""
    run = Run(entry_point, **{"is_deployed": False, "explicit": list(variables), **variables})
    options = (run.discover(selected, **variables) if selected else run).context().options
    return check_ownership(options, {"unknown": [other]}, False)


@pytest.mark.parametrize("entry_point", WRITERS)
@pytest.mark.parametrize("other", [unknown(), unknown("kv", enabled=False), unknown(supervisor=POD, running=True)])
def test_every_run_that_writes_or_stops_is_refused_and_names_a_variable(entry_point, other):
    refusal = verdict(entry_point, other)
    assert (refusal.code, "etcd_cluster_service" in refusal.next_step) == ("not_understood", True)


@pytest.mark.parametrize("entry_point", ["status", "check", "monitor", "backup"])
def test_a_run_that_only_reads_warns(entry_point):
    assert len(verdict(entry_point, unknown())) == 1


def test_a_backup_that_installs_a_schedule_writes():
    assert verdict("backup", unknown(), backup_schedule="daily").code == "not_understood"


def test_it_does_not_matter_beside_the_member_that_the_run_is_about():
    assert (
        verdict("restart", unknown("kv"), instance()) == verdict("restart", unknown(), instance(supervisor=POD)) == ()
    )
    assert verdict("main", unknown("kv"), is_deployed=True) == ()
    assert verdict("restore", unknown("kv"), instance(running=False)).code == "not_understood"
    assert verdict("restore", unknown("kv"), instance(running=False), service="etcd") == ()


def test_another_unit_can_be_installed_only_beside_one_that_stays_stopped():
    assert verdict("main", unknown("kv", enabled=False), service="etcd") == ()
    assert verdict("main", unknown("kv"), service="etcd").code == "not_understood"


def test_the_roles_own_unit_is_repaired_even_if_its_files_are_missing():
    own = unknown(managed=True, unit_binary="/usr/bin/etcd", overrides=[], trusted={})
    assert (host_facts({"unknown": [own]}, "etcd", {})["is_deployed"], verdict("main", own)) == (True, ())


def test_variables_supply_what_the_database_does_not():
    described = instance(flags={"name": None}, problem="a script", client=NO_CLIENT, running=False)
    step = verdict("restore", described, described).next_step
    assert [name in step for name in ("member_name", "host_ca_cert", "peer_urls")] == [True, True, False]
    assert verdict("restore", described, described, member_name="n1", host_ca_cert="/ca") == ()
    plain = instance(scheme="http", problem="a script")
    assert verdict("restore", plain, plain) == ()


@pytest.mark.parametrize("entry_point", ["restart", "reboot", "remove", "replace", "restore", "recover", "adopt"])
def test_a_manifest_that_may_run_the_member_is_named_before_a_stop(entry_point):
    refusal = verdict(entry_point, unknown(supervisor=POD), instance(supervisor=NO_SUPERVISOR), member="n1")
    assert (refusal.code, POD["name"] in refusal.message) == ("not_understood", True)


@pytest.mark.parametrize("entry_point", ["check", "backup", "maintain", "remove"])
def test_that_manifest_does_not_matter_while_the_member_keeps_running(entry_point):
    assert verdict(entry_point, unknown(supervisor=POD), instance(supervisor=NO_SUPERVISOR), member="n2") == ()


def test_a_process_that_is_not_understood_is_refused_too():
    assert verdict("restart", unknown(supervisor=NO_SUPERVISOR, running=True)).code == "not_understood"
