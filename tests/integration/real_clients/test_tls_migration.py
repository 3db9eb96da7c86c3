# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-apiserver and Patroni under load through a migration to TLS. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.integration.real_clients import kube_apiserver, patroni
from tests.integration.real_clients.stack import stack

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

LOCK_OUT = "would_lock_out_clients"


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with stack(tmp_path_factory.mktemp("migration"), "3.7") as made:
        made.variables.update(etcd_cluster_tls=False, etcd_cluster_allow_plaintext=True)
        made.start()
        made.variables["etcd_cluster_clients"][1]["reload_command"] = "systemctl reload patroni"
        del made.variables["etcd_cluster_tls"], made.variables["etcd_cluster_allow_plaintext"]
        yield made


@pytest.fixture(autouse=True)
def _keeps_the_primary(running):
    history = patroni.primary_history(running.client_hosts[0])
    yield
    # A member logs a TLS error for each plaintext connection that it rejects.
    assert set(running.report().harm) <= {"TLS errors"}
    assert patroni.primary_history(running.client_hosts[0]) == history


def member_processes(running):
    return [host.shell("systemctl show --property=MainPID etcd") for host in running.members.values()]


def test_check_reports_the_patroni_that_was_only_reloaded(running):
    running.play("migrate_tls")
    findings = running.failure("check")["msg"]
    assert [label in findings for label in ("patroni on pg1", "patroni on pg2", "on cp")] == [True, True, False]


def test_deploy_keeps_plaintext_open_for_it_even_without_a_record(running):
    before = member_processes(running)
    running.client_hosts[1].shell("rm -r /run/quorum-etcd-clients")
    for options in (["--check"], []):
        failure = running.failure("deploy", *options)
        assert failure["refusal"]["code"] == LOCK_OUT
        assert [f"patroni on {host}" in failure["msg"] for host in ("pg1", "pg2")] == [True, True]
    assert member_processes(running) == before


def test_deploy_closes_plaintext_after_the_advised_restart(running):
    patroni.restart(running.client_hosts)
    running.play("deploy")
    running.play("check")
    endpoints = {host.url(2379) for host in running.members.values()}
    assert [kube_apiserver.etcd_servers(host) for host in running.client_hosts] == [endpoints] * 2
    plaintext = running.members["etcd1"].url(2379, "http")
    assert running.client_hosts[0].shell(f"curl --fail --silent {plaintext}/version || echo closed") == "closed"
