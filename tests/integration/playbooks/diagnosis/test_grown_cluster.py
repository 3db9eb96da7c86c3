# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plaintext cluster on etcd 3.5.16, grown from one member to three, whose members have host names."""

import pytest

from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES, PREPARE, Deployment
from tests.integration.playbooks.incidents import START, STOP, drop_in, fails_after, until
from tests.support.findings import cause_in, failures_in
from tests.support.site import hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

IDLE = "import socket, time; idle = [socket.create_connection(('{}', 2379)) for _ in range(1000)]; time.sleep(600)"


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    folder = tmp_path_factory.mktemp("grown")
    with hosts_with_systemd(folder, *NAMES) as hosts:
        named = {name: {**host, "etcd_cluster_address": f"{name}.etcd.test"} for name, host in hosts.items()}
        site = Deployment(folder, named, tls=False)
        entries = "".join(f"{host['etcd_address']} {name}.etcd.test\\n" for name, host in hosts.items())
        site.on_all(f"{PREPARE}printf '{entries}' >> /etc/hosts; echo nameserver 127.0.0.1 > /etc/resolv.conf")
        for name in NAMES:
            site.copy_release("3.5.16", name, "/opt/etcd/bin")
        site.variables.update(listen_peer_urls=["http://0.0.0.0:2380"], listen_client_urls=["http://0.0.0.0:2379"])
        for site.group in (NAMES[:1], NAMES):
            assert site.failures("deploy", accept="version_bug") == []
        yield site


@pytest.fixture
def site(shared):
    yield shared
    # Only the hosts can resolve the members' names.
    shared.on_all(until("etcdctl endpoint health"))


def damage(site, *names):
    """Returns the failures while no member responds, and puts the data back."""
    site.on_all(f"{STOP}; cp -a {incidents.MEMBER} /root/good")
    site.on_all(fails_after(incidents.DAMAGE_WAL), names)
    found = failures_in(site.run("status"))
    site.on_all(
        f"{STOP}; rm -r {incidents.MEMBER}; mv /root/good {incidents.MEMBER}; systemctl reset-failed etcd; {START}"
    )
    return found


@pytest.mark.parametrize(("damaged", "is_lost"), [(["n1"], False), (["n2", "n3"], True)])
def test_the_voters_are_read_from_the_wal(site, damaged, is_lost):
    steps = [one["next_step"] for one in damage(site, *damaged) if one["code"] == "data_damaged"]
    assert ["quorum.etcd.recover" in step for step in steps] == [is_lost] * len(damaged)


def test_idle_connections_up_to_the_limit(site):
    site.shell("n3", f"{drop_in('LimitNOFILE=1024')}; systemctl restart etcd")
    flood = f'systemd-run --unit=idle --property=LimitNOFILE=2000 python3 -c "{IDLE.format("n3.etcd.test")}"'
    site.shell("n3", f"{flood}; {until('[ $(ss -Htn state established dport = 2379 | wc -l) -ge 1000 ]')}")
    cause = cause_in(site.run("status"), "limit_reached", "n3")
    site.shell("n3", f"systemctl stop idle; {incidents.REMOVE_DROP_INS}")
    assert "1024" in cause["message"]


def test_names_that_do_not_resolve(site):
    site.on_all("cp /etc/hosts /root/hosts; grep -v etcd.test /root/hosts > /etc/hosts")
    tasks = site.run("status")
    site.on_all("cat /root/hosts > /etc/hosts")
    cause_in(tasks, "name_unresolved")
