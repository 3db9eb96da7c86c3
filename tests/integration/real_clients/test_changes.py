# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-apiserver and Patroni under load through every planned change. The tests share one cluster and run in order.

The cluster starts without TLS, and ends with authentication that limits each client to its prefixes.
"""

from __future__ import annotations

import json

import pytest

from etcd_testbed import waiting
from tests.integration.real_clients import kube_apiserver, patroni
from tests.integration.real_clients.stack import stack

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

OLD, NEW = "3.6", "3.7"
MEMBER = "/etc/etcd/pki"
LOCK_OUT = "would_lock_out_clients"
ACCESS = {
    "kube-apiserver": {"prefixes": ["/registry/"]},
    "patroni": {"prefixes": ["/service/"], "password": "patroni-secret", "reload_command": "systemctl reload patroni"},
}
ROOT_PASSWORD = "root-secret"
EVENT = {"metadata": {"name": "leased"}, "involvedObject": {"namespace": "default"}}


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with stack(tmp_path_factory.mktemp("clients"), OLD, spares=1) as made:
        made.variables.update(etcd_cluster_tls=False, etcd_cluster_allow_plaintext=True)
        made.variables["etcd_cluster_settings"]["auto-compaction-retention"] = "1h"
        made.start()
        del made.variables["etcd_cluster_tls"], made.variables["etcd_cluster_allow_plaintext"]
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


def etcdctl(host, directory, arguments):
    """The output, which ends with the exit code."""
    files = f"--cacert={directory}/ca.crt --cert={directory}/client.crt --key={directory}/client.key"
    return host.shell(f"etcdctl {files} {arguments}; echo $?")


def stored(running, key):
    """The key's record, read as root, or `None`."""
    output = etcdctl(running.members["etcd1"], MEMBER, f"--user=root:{ROOT_PASSWORD} get {key} -w json")
    return json.loads(output.splitlines()[0]).get("kvs", [None])[0]


def test_plaintext_stays_open_until_patroni_has_restarted(running):
    def member_processes():
        return [host.shell("systemctl show --property=MainPID etcd") for host in running.members.values()]

    history = patroni.primary_history(running.client_hosts[0])
    client = running.variables["etcd_cluster_clients"][1]
    client["reload_command"] = "systemctl reload patroni"
    running.play("migrate_tls")

    # The refusal must not depend on the record of the reload.
    before = member_processes()
    running.client_hosts[1].shell("rm -r /run/quorum-etcd-clients")
    failure = running.failure("deploy")
    assert failure["refusal"]["code"] == LOCK_OUT
    assert [label in failure["msg"] for label in ("patroni on pg1", "patroni on pg2", "on cp")] == [True, True, False]
    assert member_processes() == before

    patroni.restart(running.client_hosts)
    del client["reload_command"]
    running.play("deploy")
    plaintext = running.members["etcd1"].url(2379, "http")
    assert running.client_hosts[0].shell(f"curl --fail --silent {plaintext}/version || echo closed") == "closed"
    assert len(set(client_files(running, "client.key"))) == 4
    # A member logs a TLS error for each plaintext connection that it rejects.
    assert set(running.report().harm) <= {"TLS errors"}
    assert patroni.primary_history(running.client_hosts[0]) == history


def test_ca_rotation_with_a_restart_while_both_cas_are_trusted(running, change):
    old, certificates = trusted(running), client_files(running, "client.crt")
    change("rotate_certificates", rotate_ca=True, keep_old_ca=True)
    both = trusted(running)
    assert both > old
    assert not set(certificates) & set(client_files(running, "client.crt"))

    before = api_server_starts(running)
    change("restart")
    assert api_server_starts(running) == before

    change("rotate_certificates", rotate_ca=True)
    assert trusted(running) == both - old


def test_upgrade(running, change):
    """Its restarts also make the clients connect with only the new CA."""
    change("upgrade", upgrade_to=running.use_release(NEW))


def test_replace_with_a_new_host(running, change):
    running.swap("etcd3", "etcd4")
    change("replace", member="etcd3")


def test_replace_on_the_same_host_stops_the_member_before_its_removal(running, change):
    host = running.members["etcd2"]
    change("replace", member="etcd2")
    assert host.shell("journalctl -u etcd | grep -c 'permanently removed'; true") == "0"


def test_authentication_is_enabled_under_the_running_clients(running, change):
    running.variables["etcd_cluster_root_password"] = ROOT_PASSWORD
    for client in running.variables["etcd_cluster_clients"]:
        client.update(ACCESS[client["name"]])
    change("deploy", accept=[LOCK_OUT])
    assert etcdctl(running.members["etcd1"], MEMBER, "get /registry/health").endswith("1")
    assert "Leader" in running.client_hosts[0].shell("patronictl -c /etc/patroni list")


def test_renewal_and_a_restart(running, change):
    before = client_files(running, "client.crt")
    change("rotate_certificates")
    assert not set(before) & set(client_files(running, "client.crt"))
    change("restart")
    assert running.changes("deploy") == []


def test_the_api_server_can_use_leases_and_coordinate_compaction(running):
    running.api_servers[0].request("/api/v1/namespaces/default/events", EVENT)
    assert stored(running, "/registry/events/default/leased")["lease"]
    before = stored(running, "compact_rev_key")
    running.client_hosts[1].shell("echo KUBE_API_ARGS=--etcd-compaction-interval=2s > /etc/default/kube-apiserver")
    running.client_hosts[1].shell(f"systemctl restart {kube_apiserver.UNIT}")
    waiting.until("compact_rev_key", lambda: "not written" if stored(running, "compact_rev_key") == before else None)


def test_the_api_server_cannot_read_the_keys_of_patroni(running):
    host = running.client_hosts[0]
    member = running.members["etcd1"]
    for name in ("ca.crt", "client.crt", "client.key"):
        member.file(f"/opt/api-server/{name}", host.shell(f"cat {kube_apiserver.CLIENT_FILES}/{name}"))
    member.apply()
    assert etcdctl(member, "/opt/api-server", "get /registry/health").endswith("0")
    assert etcdctl(member, "/opt/api-server", "get /service/demo/leader").endswith("1")


def test_both_clients_work_after_a_restore(running):
    """A reload does not make Patroni log in again, so etcd must reject its old token."""
    path = next(task.result["snapshot"]["path"] for task in running.play("backup") if "snapshot" in task.result)
    running.play("restore", restore_from=path, forget=running.variables.get("etcd_cluster_name", "etcd"))
    for host in running.client_hosts:
        patroni.wait_for_etcd_contact(host)
    assert stored(running, "/registry/events/default/leased")
    running.api_servers[0].request("/api/v1/namespaces/default/events", {**EVENT, "metadata": {"name": "restored"}})
    running.play("check")
