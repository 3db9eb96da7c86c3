# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-apiserver and Patroni under load through every planned change. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.integration.real_clients import kube_apiserver, patroni
from tests.integration.real_clients.stack import stack

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

OLD, NEW = "3.6", "3.7"
MEMBER = "/etc/etcd/pki"


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with stack(tmp_path_factory.mktemp("clients"), OLD, spares=1) as made:
        made.start()
        yield made


@pytest.fixture
def change(running, capsys):
    """Runs a playbook, and asserts that the clients came to no harm."""
    primary = running.client_hosts[0]

    def play(playbook, **variables):
        history = patroni.primary_history(primary)
        running.play(playbook, **variables)
        report = running.report()
        with capsys.disabled():
            print(f"\n[measured] {playbook} {variables}: {report}")
        assert report.harm == {}
        assert patroni.primary_history(primary) == history
        endpoints = {host.url(2379) for host in running.members.values()}
        for host in running.client_hosts:
            assert kube_apiserver.etcd_servers(host) == endpoints
            assert patroni.etcd_servers(host) == endpoints

    return play


def client_files(running, name):
    """The contents of this file for each client on each host."""
    directories = (kube_apiserver.CLIENT_FILES, patroni.DIRECTORY)
    return [host.shell(f"cat {directory}/{name}") for host in running.client_hosts for directory in directories]


def trusted(running):
    """The CA certificates, which must be the same for all members and clients."""
    bundles = [
        *client_files(running, "ca.crt"),
        *(one.shell(f"cat {MEMBER}/ca.crt") for one in running.members.values()),
    ]
    (certificates,) = {frozenset(map(str.strip, bundle.split("-----BEGIN CERTIFICATE-----")[1:])) for bundle in bundles}
    return certificates


def api_server_starts(running):
    return [server.last_start() for server in running.api_servers]


def test_a_second_deploy_changes_nothing(running):
    assert [task.name for task in running.play("deploy") if task.changed] == []
    assert len(set(client_files(running, "client.key"))) == 4


def test_restart(running, change):
    before = api_server_starts(running)
    change("restart")
    assert api_server_starts(running) == before


def test_replace_with_a_new_host(running, change):
    running.swap("etcd3", "etcd4")
    change("replace", member="etcd3")
    change("check")


def test_replace_on_the_same_host_stops_the_member_before_its_removal(running, change):
    host = running.members["etcd2"]
    change("replace", member="etcd2")
    assert host.shell("journalctl -u etcd | grep -c 'permanently removed'; true") == "0"


def test_upgrade(running, change):
    change("upgrade", upgrade_to=running.use_release(NEW))


def test_renewal(running, change):
    before = client_files(running, "client.crt")
    change("rotate_certificates")
    assert not set(before) & set(client_files(running, "client.crt"))
    change("restart")


def test_ca_rotation_with_a_restart_at_every_stage(running, change):
    old = trusted(running)
    certificates = client_files(running, "client.crt")

    change("rotate_certificates", rotate_ca=True, pause_rotation=True)
    both = trusted(running)
    assert both > old
    assert client_files(running, "client.crt") == certificates
    change("restart")

    change("rotate_certificates", rotate_ca=True, keep_old_ca=True)
    assert trusted(running) == both
    assert not set(certificates) & set(client_files(running, "client.crt"))
    change("restart")

    change("rotate_certificates", rotate_ca=True)
    assert trusted(running) == both - old
    change("restart")
    change("check")
