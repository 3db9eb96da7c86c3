# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No way of bringing back etcd's data promotes a former primary that lags. The tests share the hosts, in order."""

from __future__ import annotations

import os
from contextlib import contextmanager
from unittest import mock

import pytest
import yaml

from etcd_testbed.images import recipe
from tests.integration.existing.cluster import hosts_without_etcd
from tests.integration.real_clients import inventory, patroni
from tests.integration.real_clients.image import clients_image
from tests.integration.real_clients.stack import ExampleSite

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

ROWS = 100_000
PKI = "/etc/etcd/pki"


def etcdctl(site, arguments):
    files = f"--cacert={PKI}/ca.crt --cert={PKI}/client.crt --key={PKI}/client.key"
    return site.hosts["etcd1"].shell(f"etcdctl {files} {arguments}")


def back_up(site):
    return next(task.result["snapshot"]["path"] for task in site.play("backup") if "snapshot" in task.result)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("patroni")
    with mock.patch.dict(os.environ, {recipe.OVERRIDE: clients_image()}), hosts_without_etcd(folder, 5) as machines:
        made = ExampleSite(folder, machines, yaml.safe_load(inventory.PATRONI.read_text()))
        made.use_release("3.7")
        for host in made.client_hosts:
            patroni.install(host)
        made.play("deploy")
        patroni.start(made.client_hosts)
        yield made


@contextmanager
def switched_over(site):
    """Switches over, and commits rows that the former primary does not get. They must all exist after the block."""
    former = patroni.leader_of(site.client_hosts)
    (primary,) = (host for host in site.client_hosts if host is not former)
    patroni.query(former, "DROP TABLE IF EXISTS committed")
    patroni.switch_over(former, primary)
    with patroni.replication_stalled(former, primary):
        patroni.query(primary, f"CREATE TABLE committed AS SELECT generate_series(1, {ROWS})")
        yield
        for host in site.client_hosts:
            patroni.wait_for_etcd_contact(host)
        assert patroni.leader_of(site.client_hosts).name == primary.name
        assert patroni.query(primary, "SELECT count(*) FROM committed") == str(ROWS)
    patroni.wait_for_replication(former, primary)


@pytest.mark.parametrize("failsafe_mode", [True, False])
def test_restore_of_a_backup_from_before_a_switchover(site, failsafe_mode):
    patroni.configure(site.client_hosts, failsafe_mode=failsafe_mode)
    backup = back_up(site)
    with switched_over(site):
        site.play("restore", restore_from=backup, forget="etcd")
    # The leader key, and the key of each node.
    assert "deletes 3 keys." in site.output


def test_restore_keys_from_before_a_switchover(site):
    """The former primary still has the lease of the old leader key, because its own key uses it too."""
    etcdctl(site, "put /service/demo/note kept")
    backup = back_up(site)
    with switched_over(site):
        etcdctl(site, "del /service/demo/note")
        site.play("restore_keys", restore_from=backup, restore_keys=["/service/*"], accept=["keys_differ"])
    assert etcdctl(site, "get --print-value-only /service/demo/note") == "kept"


@pytest.mark.parametrize("failsafe_mode", [True, False])
def test_recover_from_a_member_that_has_missed_a_switchover(site, failsafe_mode):
    patroni.configure(site.client_hosts, failsafe_mode=failsafe_mode)
    survivor, *lost = (site.hosts[name] for name in ("etcd1", "etcd2", "etcd3"))
    survivor.shell("systemctl stop etcd")
    with switched_over(site):
        for host in lost:
            host.shell("systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -r /var/lib/etcd/data/member")
        site.play("recover", recover_from="etcd1")
