# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory from the time when the default address was that of the default route."""

from __future__ import annotations

import uuid

import pytest

from tests.support.site import Site, hosts_with_systemd

DEFAULT_ROUTE = "{{ etcd_address }}"
URLS = "grep _URLS= /etc/etcd/etcd.env"
CERTIFICATES = "sha256sum /etc/etcd/pki/*.crt"


pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]


@pytest.fixture
def management_network(engine):
    """A second network, without a default route."""
    network = engine.networks.create(f"quorum-etcd-management-{uuid.uuid4().hex[:6]}", internal=True)
    yield network
    network.remove()


class WithoutAddresses(Site):
    def inventory_content(self):
        content = super().inventory_content()
        del content["etcd"]["vars"]["etcd_cluster_address"]
        return content

    def lines(self, command):
        """The lines that the command prints, each with its host."""
        return {(name, line) for name, output in self.on_all(command).items() for line in output.splitlines()}


@pytest.fixture
def site(engine, management_network, tmp_path):
    """The inventory has management addresses in ansible_host."""
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        made = WithoutAddresses(tmp_path, hosts)
        for name, host in hosts.items():
            container = made.containers[name].id
            management_network.connect(container)
            networks = engine.api.inspect_container(container)["NetworkSettings"]["Networks"]
            # The connection stays as the test bed made it, through the plugin's own variable.
            plugin = "docker" if "docker" in host["ansible_connection"] else "ssh"
            host[f"ansible_{plugin}_host"] = host["ansible_host"]
            host["ansible_host"] = networks[management_network.name]["IPAddress"]
        yield made


def test_members_keep_their_addresses_through_a_migration_and_a_rotation(site):
    site.play("deploy", address=DEFAULT_ROUTE, tls=False, allow_plaintext=True)
    urls = {(host, line.replace("http:", "https:")) for host, line in site.lines(URLS)}

    site.play("migrate_tls")
    certificates = site.lines(CERTIFICATES)
    site.play("deploy")
    site.shell("n2", "systemctl stop etcd")
    site.play("deploy")
    assert (site.lines(URLS), site.lines(CERTIFICATES)) == (urls, certificates)

    site.play("monitor")
    targets = (site.folder / "etcd-monitoring" / "targets-etcd.json").read_text()
    assert all(f"{site.address(name)}:2379" in targets for name in site.group)

    ca = site.folder / "etcd-ca" / "etcd" / "ca.crt"
    old_ca = ca.read_text()
    site.play("rotate_certificates", rotate_ca=True, keep_old_ca=True)
    assert set(site.on_all("grep -c BEGIN /etc/etcd/pki/ca.crt").values()) == {"2"}
    site.play("rotate_certificates", rotate_ca=True)
    assert ca.read_text() != old_ca
    assert set(site.on_all("cat /etc/etcd/pki/ca.crt").values()) == {ca.read_text().strip()}
    assert not site.lines(CERTIFICATES) & certificates
    assert site.lines(URLS) == urls
