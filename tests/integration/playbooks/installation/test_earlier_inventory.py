# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory and a command line from the time when the default address was that of the default route."""

from __future__ import annotations

import uuid

import pytest
import yaml

from tests.support.ansible_playbook import run
from tests.support.site import VARIABLES, hosts_with_systemd

DEFAULT_ROUTE = ("-e", '{"etcd_cluster_address": "{{ etcd_address }}"}')
PLAINTEXT = ("-e", "etcd_cluster_tls=false", "-e", "etcd_cluster_allow_plaintext=true")
URLS = "grep _URLS= /etc/etcd/etcd.env"
CERTIFICATES = "sha256sum /etc/etcd/pki/*.crt"


pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]


@pytest.fixture
def management_network(engine):
    """A second network, without a default route."""
    network = engine.networks.create(f"quorum-etcd-management-{uuid.uuid4().hex[:6]}", internal=True)
    yield network
    network.remove()


@pytest.fixture
def folder(engine, management_network, tmp_path):
    """A folder with an inventory that has no etcd_cluster_address, and management addresses in ansible_host."""
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        containers = {
            network["IPAddress"]: container["Id"]
            for container in engine.api.containers()
            for network in container["NetworkSettings"]["Networks"].values()
        }
        for host in hosts.values():
            container = containers[host["etcd_address"]]
            management_network.connect(container)
            networks = engine.api.inspect_container(container)["NetworkSettings"]["Networks"]
            # The connection stays as the test bed made it, through the plugin's own variable.
            plugin = "docker" if "docker" in host["ansible_connection"] else "ssh"
            host[f"ansible_{plugin}_host"] = host["ansible_host"]
            host["ansible_host"] = networks[management_network.name]["IPAddress"]
        variables = {name: value for name, value in VARIABLES.items() if name != "etcd_cluster_address"}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": variables}}))
        yield tmp_path


def play(folder, *arguments):
    ended = run(["-i", str(folder / "hosts.yml"), *arguments], folder)
    assert [(task.name, task.result.get("msg")) for task in ended if task.outcome not in ("ok", "skipped")] == []
    return ended


def shell(folder, command, hosts="etcd"):
    """The lines that the command prints, each with its host."""
    tasks = [{"ansible.builtin.shell": command}]
    (folder / "shell.yml").write_text(yaml.safe_dump([{"hosts": hosts, "gather_facts": False, "tasks": tasks}]))
    return {
        (task.host, line) for task in play(folder, str(folder / "shell.yml")) for line in task.result["stdout_lines"]
    }


@pytest.mark.deprecated_names
def test_members_keep_their_addresses_and_the_deprecated_variables_rotate_the_ca(folder):
    play(folder, "quorum.etcd.deploy", *DEFAULT_ROUTE)
    urls, certificates = shell(folder, URLS), shell(folder, CERTIFICATES)
    assert [task.name for task in play(folder, "quorum.etcd.deploy") if task.changed] == []

    shell(folder, "systemctl stop etcd", "n2")
    play(folder, "quorum.etcd.deploy")
    assert (shell(folder, URLS), shell(folder, CERTIFICATES)) == (urls, certificates)

    play(folder, "quorum.etcd.monitor")
    targets = (folder / "etcd-monitoring" / "targets-etcd.json").read_text()
    for host in yaml.safe_load((folder / "hosts.yml").read_text())["etcd"]["hosts"].values():
        assert f"{host['etcd_address']}:2379" in targets

    ca = folder / "etcd-ca" / "etcd" / "ca.crt"
    old_ca = ca.read_text()
    rotate = ("quorum.etcd.rotate_certificates", "-e", "etcd_cluster_rotate_authorities=true")
    play(folder, *rotate, "-e", "etcd_cluster_keep_old_authorities=true")
    assert {count for _, count in shell(folder, "grep -c BEGIN /etc/etcd/pki/ca.crt")} == {"2"}
    play(folder, *rotate)
    assert ca.read_text() != old_ca
    assert {line for _, line in shell(folder, "cat /etc/etcd/pki/ca.crt")} == set(ca.read_text().splitlines())
    assert not shell(folder, CERTIFICATES) & certificates
    assert shell(folder, URLS) == urls


def test_members_keep_their_addresses_in_a_migration_to_tls(folder):
    play(folder, "quorum.etcd.deploy", *DEFAULT_ROUTE, *PLAINTEXT)
    urls = shell(folder, URLS)
    play(folder, "quorum.etcd.migrate_tls")
    certificates = shell(folder, CERTIFICATES)
    play(folder, "quorum.etcd.deploy")
    assert shell(folder, URLS) == {(host, line.replace("http:", "https:")) for host, line in urls}
    assert shell(folder, CERTIFICATES) == certificates
