# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks that are offered for an unreachable host."""

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.reachability import (
    check_any_reachable,
    connection_errors,
    host_unreachable,
    outside_limit,
)

from tests.support.next_steps import arguments_in, foreign_step, playbook_step

from ..runs import Run, member


def without(dead, entry_point="main", **options):
    run = Run(entry_point, **options)
    for number in dead:
        run.of[f"h{number}"]["options"] = {"connection_error": "No route\nto host."}
    return run


def refused(run, members):
    return host_unreachable(run, connection_errors(run), members)


def offered(step):
    return " ".join(dict.fromkeys(re.findall(r"quorum\.etcd\.(\w+)", step)))


@pytest.mark.parametrize(
    ("entry_point", "dead", "members", "healthy", "managed", "foreign"),
    [
        ("main", "1", "123", "23", "remove replace", "remove"),
        ("main", "12", "12345", "345", "remove deploy", "remove"),
        ("main", "1", "123", "123", "", ""),
        ("main", "1", "23", "23", "", ""),
        ("main", "12", "123", "", "recover", "recover"),
        ("main", "1", "123", "", "deploy", "restart"),
        ("main", "1", "12", "", "recover", "recover"),
        ("main", "12", "1234", "", "recover", "recover"),
        ("main", "1", "1234", "34", "deploy", "restart"),
        ("main", "1", "1234", "234", "remove deploy", "remove"),
        ("main", "1", "", "", "deploy recover", "restart recover"),
        ("main", "123", "", "", "restore", "restore"),
        ("restore", "1", "123", "23", "", ""),
        ("uninstall", "1", "123", "23", "remove", "remove"),
    ],
)
def test_choices(entry_point, dead, members, healthy, managed, foreign):
    listed = [member(number, healthy=number in healthy) for number in members]
    refusal = refused(without(dead, entry_point).context(), listed)
    assert "h1: No route to host" in refusal.message
    assert (offered(playbook_step(refusal)), offered(foreign_step(refusal))) == (managed, foreign)


def test_hosts_without_members_have_nothing_to_remove():
    assert offered(playbook_step(refused(without("1", is_deployed=False).context(), []))) == "restore"


def test_an_unstarted_member_is_removed_by_its_id():
    refusal = refused(without("1").context(), [member(1, name="", healthy=False), member(2), member(3)])
    assert arguments_in(playbook_step(refusal), "remove") == ["-e", "etcd_cluster_member=0xa1"]


def test_any_reachable_host_knows_those_outside_the_limit():
    assert outside_limit(without("1").limit("h1", "h2").context()) == ["h3"]
    assert outside_limit(without("1").limit("h1").context()) == []


@pytest.mark.parametrize(("responding", "codes"), [(["h3"], []), ([], ["host_unreachable"])])
def test_a_recovery_needs_one_reachable_host(responding, codes):
    run = Run("recover").context(unreachable=["h1", "h2"])
    assert [refusal.code for refusal in check_any_reachable(run, responding)] == codes


def test_the_limit_is_named_only_if_the_run_has_one():
    assert "--limit" not in playbook_step(refused(without("123").context(), []))
    assert "--limit" in playbook_step(refused(without("1").limit("h1").context(), []))
