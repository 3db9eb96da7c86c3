# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-apiserver and Patroni with etcd's authentication on, each limited to its prefixes. The tests run in order."""

from __future__ import annotations

import json

import pytest

from etcd_testbed import waiting
from tests.integration.real_clients import kube_apiserver, patroni
from tests.integration.real_clients.stack import stack

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

ACCESS = {
    "kube-apiserver": {"prefixes": ["/registry/"]},
    "patroni": {"prefixes": ["/service/"], "password": "patroni-secret", "reload_command": "systemctl reload patroni"},
}
ROOT_PASSWORD = "root-secret"
EVENT = {"metadata": {"name": "leased"}, "involvedObject": {"namespace": "default"}}


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with stack(tmp_path_factory.mktemp("authentication"), "3.7") as made:
        made.variables["etcd_cluster_settings"]["auto-compaction-retention"] = "1h"
        for host in made.client_hosts:
            host.shell("echo KUBE_API_ARGS=--etcd-compaction-interval=5s > /etc/default/kube-apiserver")
        made.start()
        yield made


def etcdctl(host, directory, arguments):
    """The output, which ends with the exit code."""
    files = f"--cacert={directory}/ca.crt --cert={directory}/client.crt --key={directory}/client.key"
    return host.shell(f"etcdctl {files} {arguments}; echo $?")


def stored(running, key):
    """The key's record, read as root, or `None`."""
    output = etcdctl(running.members["etcd1"], "/etc/etcd/pki", f"--user=root:{ROOT_PASSWORD} get {key} -w json")
    return json.loads(output.splitlines()[0]).get("kvs", [None])[0]


def test_authentication_is_enabled_under_the_running_clients(running):
    running.variables["etcd_cluster_root_password"] = ROOT_PASSWORD
    for client in running.variables["etcd_cluster_clients"]:
        client.update(ACCESS[client["name"]])
    running.play("deploy", accept=["would_lock_out_clients"])
    assert running.report().harm == {}
    assert etcdctl(running.members["etcd1"], "/etc/etcd/pki", "get /registry/health").endswith("1")
    assert "Leader" in running.client_hosts[0].shell("patronictl -c /etc/patroni list")


def test_both_clients_work_through_a_restart_and_a_renewal(running):
    for playbook in ("restart", "rotate_certificates", "check"):
        running.play(playbook)
        assert running.report().harm == {}
    assert [task.name for task in running.play("deploy") if task.changed] == []


def test_the_api_server_can_use_leases_and_coordinate_compaction(running):
    running.api_servers[0].request("/api/v1/namespaces/default/events", EVENT)
    assert stored(running, "/registry/events/default/leased")["lease"]
    waiting.until("compact_rev_key", lambda: None if stored(running, "compact_rev_key") else "no such key")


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
