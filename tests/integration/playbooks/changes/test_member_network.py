# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The address of a new member, on hosts that Ansible reaches on one network and that share a second, private one."""

from __future__ import annotations

import json
import re
import uuid

import pytest

from etcd_testbed import certificates, waiting
from etcd_testbed.docker.engine import connect
from tests.support.site import Site, codes, hosts_with_systemd, prefixed
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1500)]

PLAINTEXT = {"tls": False, "allow_plaintext": True}
MEMBER_LIST = """
if cd /etc/etcd/pki 2>/dev/null; then set -- --cacert=ca.crt --cert=client.crt --key=client.key; scheme=https; fi
etcdctl --endpoints=${scheme:-http}://127.0.0.1:2379 "$@" member list --write-out=json
"""


class TwoNetworks(Site):
    def __init__(self, folder, hosts, network):
        super().__init__(folder, hosts)
        self.subnet = network.attrs["IPAM"]["Config"][0]["Subnet"]
        self.public = {name: host["etcd_address"] for name, host in hosts.items()}
        self._own = {}
        self.private = {}
        for name, container in self.containers.items():
            network.connect(container)
            container.reload()
            self.private[name] = container.attrs["NetworkSettings"]["Networks"][network.name]["IPAddress"]
            # The connection stays as the test bed made it, through the plugin's own variable.
            plugin = "docker" if "docker" in hosts[name]["ansible_connection"] else "ssh"
            hosts[name][f"ansible_{plugin}_host"] = hosts[name]["ansible_host"]
            hosts[name]["ansible_host"] = self.public[name]

    def having(self, **group):
        """Sets the hosts of the group, each with its own variables of the role."""
        self.group, self._own = list(group), group
        return self

    def inventory_content(self):
        group = super().inventory_content()["etcd"]
        del group["vars"]["etcd_cluster_address"]
        hosts = {name: {**host, **prefixed(**self._own[name])} for name, host in group["hosts"].items()}
        return {"etcd": {**group, "hosts": hosts}}

    def members(self):
        """The name, peer address and learner flag of each member."""
        return {
            (one.get("name", ""), re.findall("//(.*):", one["peerURLs"][0])[0], one.get("isLearner", False))
            for one in json.loads(self.shell("n1", MEMBER_LIST))["members"]
        }

    def on_private_network(self, *names):
        return {(name, self.private[name], False) for name in names}

    def listeners(self, name):
        sockets = self.shell(name, "ss --listening --tcp --numeric --no-header")
        return set(re.findall(r"(\S+):23(?:79|80) ", sockets)) - {"127.0.0.1"}

    def is_untouched(self, name):
        return self.shell(name, "ls -d /etc/etcd /var/lib/etcd/data 2>/dev/null; true") == ""


@pytest.fixture
def site(tmp_path):
    network = connect().networks.create(f"quorum-etcd-private-{uuid.uuid4().hex[:6]}", internal=True)
    try:
        with hosts_with_systemd(tmp_path, "n1", "n2", capabilities=("NET_ADMIN",)) as hosts:
            yield TwoNetworks(tmp_path, hosts, network)
    finally:
        network.remove()


def given_certificates(site):
    """They are valid only on the private network."""
    files = certificates.write(site.folder / "tls", (*site.private.values(), "127.0.0.1"))
    paths = {"ca_cert": files.ca, "server_cert": files.server, "server_key": files.server_key}
    paths.update(client_cert=files.client, client_key=files.client_key)
    return {"certificates": "given", **{name: str(path) for name, path in paths.items()}}


@pytest.mark.parametrize("has_tls", sample([False, True]))
def test_a_new_host_joins_the_network_of_the_members_or_is_refused(site, has_tls):
    site.variables = given_certificates(site) if has_tls else PLAINTEXT
    assert site.having(n1={"network": "eth1" if has_tls else site.subnet}).failures("deploy") == []
    address = f"{site.private['n2']}/{site.subnet.partition('/')[2]} dev eth1"

    # Without the address, a route to the members is no reason to use the public one.
    site.shell("n2", f"ip address delete {address} && ip route add {site.subnet} via {site.public['n1']}")
    assert codes(site.having(n1={}, n2={}).failures("deploy")) == {"address_unusable"}
    assert (site.members(), site.is_untouched("n2")) == (site.on_private_network("n1"), True)

    site.shell("n2", f"ip route delete {site.subnet} && ip address add {address}")
    assert site.having(n1={}, n2={}).failures("deploy") == []
    assert (site.members(), site.listeners("n2")) == (site.on_private_network("n1", "n2"), {site.private["n2"]})


def test_a_restore_puts_a_new_host_on_the_network_of_the_remaining_member(site):
    site.variables = {**PLAINTEXT, "backup_before_change": False}
    assert site.having(n1={"network": site.subnet}).failures("deploy") + site.having(n1={}).failures("backup") == []
    (snapshot,) = (site.folder / "etcd-backups").rglob("*.db")
    site.variables.update(restore_from=str(snapshot), forget="etcd")
    assert site.having(n1={}, n2={}).failures("restore") == []
    assert (site.members(), site.listeners("n2")) == (site.on_private_network("n1", "n2"), {site.private["n2"]})


@pytest.mark.parametrize("is_corrected_by_hand", sample([True, False]))
def test_a_corrected_address_replaces_a_learner_that_never_started(site, is_corrected_by_hand):
    site.variables = {"wait_timeout": 20}
    assert site.having(n1={"network": site.subnet}).failures("deploy") == []
    # n1 rejects the certificate, which lacks the address that the connection comes from.
    site.shell("n1", "echo '127.0.0.2 n2' >>/etc/hosts")
    assert site.having(n1={}, n2={"address": site.public["n2"]}).failures("deploy") != []
    assert site.members() == {*site.on_private_network("n1"), ("", site.public["n2"], True)}

    site.having(n1={}, n2={"address": site.private["n2"]} if is_corrected_by_hand else {}).play("deploy")
    assert (site.members(), site.listeners("n2")) == (site.on_private_network("n1", "n2"), {site.private["n2"]})


@pytest.mark.parametrize("has_tls", sample([False, True]))
def test_a_corrected_address_replaces_a_started_learner(site, has_tls):
    site.variables = {} if has_tls else PLAINTEXT
    # n1 accepts the certificate by its host name.
    site.shell("n1", f"echo '{site.private['n2']} n2' >>/etc/hosts")
    assert site.having(n1={"network": site.subnet}).failures("deploy") == []
    site.having(n1={}, n2={"address": site.public["n2"]}).kill_after("Start etcd and wait until it listens", "deploy")
    stuck = {*site.on_private_network("n1"), ("n2", site.public["n2"], True)}
    waiting.until(
        "the learner to start",
        lambda: None if site.members() == stuck else str(site.members()),
        waiting.DEADLINE_SECONDS,
    )

    assert site.having(n1={}, n2={"address": site.private["n2"]}).failures("deploy") == []
    assert (site.members(), site.listeners("n2")) == (site.on_private_network("n1", "n2"), {site.private["n2"]})


@pytest.mark.follows("address_unusable")
def test_a_floating_ip_is_advertised_only_with_listen_urls(site):
    """n2 plays the router: it has the floating IP, and forwards its ports to n1."""
    site.variables = {**PLAINTEXT, "backup_before_change": False}
    floating, own = site.public["n2"], site.public["n1"]
    site.hostvars["n1"]["ansible_host"] = floating
    for port in (2379, 2380):
        proxy = f"/usr/lib/systemd/systemd-socket-proxyd {own}:{port}"
        site.shell("n2", f"systemd-run --socket-property=ListenStream={floating}:{port} {proxy}")

    assert codes(site.having(n1={"address": floating}).failures("deploy")) == {"address_unusable"}
    assert site.is_untouched("n1")

    assert site.having(n1={}).failures("deploy") == []
    assert (site.members(), site.listeners("n1")) == ({("n1", own, False)}, {own})

    behind_nat = {
        "address": floating,
        "listen_peer_urls": [f"http://{own}:2380"],
        "listen_client_urls": [f"http://{own}:2379", "http://127.0.0.1:2379"],
    }
    assert site.having(n1=behind_nat).failures("deploy") == []
    assert (site.members(), site.listeners("n1")) == ({("n1", floating, False)}, {own})
