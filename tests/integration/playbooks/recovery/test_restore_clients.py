# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore ends with a cluster that its clients and timers can use."""

import re

import pytest

from etcd_testbed import Cluster
from tests.integration.modules.restoring import etcdctl_as_root
from tests.integration.playbooks.client_site import PASSWORD, client, client_site

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

MEMBERS = ("n1", "n2", "n3")
PRODUCTION, STAGING = "production-secret", "staging-secret"
ALL_CLIENTS = [("orders", "c1"), ("orders", "c2"), ("billing", "c2")]


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    """The variables that restore a snapshot of another cluster with authentication."""
    folder = tmp_path_factory.mktemp("production")
    with Cluster(1) as cluster:
        for number in range(14):
            cluster.put(f"/orders/{number % 7}", "from production")
        for user in ("root", "orders"):
            cluster.etcdctl("user", "add", f"{user}:{PRODUCTION}")
        cluster.etcdctl("auth", "enable")
        etcdctl_as_root(cluster, PRODUCTION, "snapshot", "save", str(folder / "protected.db"))
    return {"restore_from": str(folder / "protected.db"), "forget": "etcd"}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    clients = [client("orders", password=PASSWORD), client("billing", hosts="c2", health_command=[])]
    variables = {"clients": clients, "root_password": STAGING, "backup_schedule": "daily"}
    with client_site(tmp_path_factory.mktemp("staging"), MEMBERS, ["n4"], ("NET_ADMIN",), **variables) as made:
        made.play("deploy")
        made.add_neighbor("n1")
        yield made


def assert_usable(site):
    assert site.on_clients("client orders get /orders/6 --print-value-only") == ["from production"] * 2
    assert site.shell("c2", "client billing put /billing/key value") == "OK"
    site.shell(site.group[-1], "systemctl start etcd-backup.service")


def test_killed_restore_of_production_ends_with_the_passwords_of_staging(site, snapshot):
    variables = {**snapshot, "previous_root_password": PRODUCTION}
    site.reloads()
    for task in ("Stop etcd", "Verify the restored data"):
        site.kill_after(task, "restore", **variables)
    site.play("restore", **variables)
    assert PRODUCTION not in site.output
    assert [one[:2] for one in site.reloads()] == ALL_CLIENTS
    assert_usable(site)
    search = f"grep -rl {PRODUCTION} /etc /var/lib/*etcd* /usr/local /root; journalctl | grep {PRODUCTION}; true"
    assert {site.shell(name, search) for name in MEMBERS} == {""}


@pytest.mark.follows("client_failed")
def test_a_restore_is_unfinished_until_every_client_has_access(site, snapshot):
    rule = "OUTPUT --protocol tcp --dport 2379 --jump REJECT --reject-with tcp-reset"
    variables = {**snapshot, "previous_root_password": PRODUCTION, "restore_again": "second"}
    site.kill_after("Verify the access to the restored data", "restore", **variables)
    assert_usable(site)
    with site.firewall("c1", rule):
        failure = site.failure("restore", **variables)
    assert re.findall(r"\w+ on c\d", failure["msg"]) == ["orders on c1"]
    assert failure["error"]["code"] == "client_failed"
    site.play("restore", **variables)
    assert site.failure("restore", **variables)["refusal"]["code"] == "already_restored"


def test_killed_recovery_onto_a_new_host_sets_up_the_clients_and_timers(site):
    site.reloads()
    for name in MEMBERS[1:]:
        site.shell(name, "systemctl stop etcd; rm -r /var/lib/etcd/data/member")
    site.group[-1] = "n4"
    site.kill_after("Activate the restored data", "recover", "--forks=1", recover_from="n1", results=3)
    site.kill_after("Start etcd", "recover", recover_from="n1", results=3)
    site.play("recover", recover_from="n1")
    assert [one[:2] for one in site.reloads()] == ALL_CLIENTS
    assert_usable(site)
    assert site.changes("deploy") == []
