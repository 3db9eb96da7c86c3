# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore ends with a cluster that its clients and timers can use."""

import re

import pytest

from etcd_testbed import Cluster
from tests.integration.modules.restoring import etcdctl_as_root, save
from tests.integration.playbooks.client_site import PASSWORD, client, client_site

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

MEMBERS = ("n1", "n2", "n3")
PRODUCTION, STAGING = "production-secret", "staging-secret"
ALL_CLIENTS = [("orders", "c1"), ("orders", "c2"), ("billing", "c2")]


@pytest.fixture(scope="module")
def snapshots(tmp_path_factory):
    """Of another cluster, before and after it enables authentication."""
    folder = tmp_path_factory.mktemp("production")
    with Cluster(1) as cluster:
        for number in range(14):
            cluster.put(f"/orders/{number % 7}", "from production")
        for user in ("root", "orders"):
            cluster.etcdctl("user", "add", f"{user}:{PRODUCTION}")
        save(cluster, folder / "open.db")
        cluster.etcdctl("auth", "enable")
        etcdctl_as_root(cluster, PRODUCTION, "snapshot", "save", str(folder / "protected.db"))
    return {name: {"restore_from": str(folder / f"{name}.db"), "forget": "etcd"} for name in ("open", "protected")}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    clients = [client("orders", password=PASSWORD), client("billing", hosts="c2", health_command=[])]
    variables = {"clients": clients, "root_password": STAGING, "backup_schedule": "daily"}
    with client_site(tmp_path_factory.mktemp("staging"), MEMBERS, ["n4"], ("NET_ADMIN",), **variables) as made:
        made.play("deploy")
        made.add_neighbor("n1")
        yield made


def pids(site):
    return [site.shell(name, "systemctl show --property=MainPID etcd") for name in MEMBERS]


def assert_usable(site):
    assert site.on_clients("client orders get /orders/6 --print-value-only") == ["from production"] * 2
    assert site.shell("c2", "client billing put /billing/key value") == "OK"
    site.shell(site.group[-1], "systemctl start etcd-backup.service")
    site.play("check")


def test_wrong_password_and_missing_consent_stop_no_member(site, snapshots):
    before = pids(site)
    refused = site.failure("restore", "--check", **{**snapshots["protected"], "forget": ""})
    assert refused["refusal"]["code"] == "would_replace_data"
    assert re.search(r"Revision +15 +1\n +Keys +7 +0\n", refused["text"])
    assert site.failure("restore", **snapshots["protected"])["refusal"]["code"] == "root_password_unknown"
    assert pids(site) == before


def test_killed_restore_of_production_ends_with_the_passwords_of_staging(site, snapshots):
    variables = {**snapshots["protected"], "previous_root_password": PRODUCTION}
    site.reloads()
    for task in ("Stop etcd", "Verify the restored data"):
        site.kill_after(task, "restore", **variables)
    site.play("restore", **variables)
    assert PRODUCTION not in site.output
    assert [one[:2] for one in site.reloads()] == ALL_CLIENTS
    assert_usable(site)
    search = f"grep -rl {PRODUCTION} /etc /var/lib/*etcd* /usr/local /root; journalctl | grep {PRODUCTION}; true"
    assert {site.shell(name, search) for name in MEMBERS} == {""}
    assert site.changes("restore", **snapshots["protected"]) == []


@pytest.mark.follows("client_failed")
def test_a_repeated_restore_fails_for_a_client_without_access(site, snapshots):
    rule = "OUTPUT --protocol tcp --dport 2379 --jump REJECT --reject-with tcp-reset"
    site.shell("c1", f"iptables --insert {rule}")
    try:
        failure = site.failure("restore", **snapshots["protected"])
    finally:
        site.shell("c1", f"iptables --delete {rule}")
    assert re.findall(r"\w+ on c\d", failure["msg"]) == ["orders on c1"]
    assert failure["error"]["code"] == "client_failed"
    site.play("restore", **snapshots["protected"])
    assert_usable(site)


def test_a_repeated_restore_gives_the_timers_no_future_password(site, snapshots):
    failure = site.failure("restore", **snapshots["protected"], root_password="future", previous_root_password=STAGING)
    assert failure["error"]["code"] == "auth_failed"
    site.shell("n1", f"grep -q {STAGING} /etc/etcd/backup.conf")


def test_disabled_authentication_is_reported_with_the_command_that_enables_it(site, snapshots):
    summary = next(
        one.result["summary"] for one in site.play("restore", **snapshots["open"]) if "summary" in one.result
    )
    (accept,) = re.findall(r"quorum.etcd.deploy -e (\S*\w)", " ".join(summary["next_steps"]))
    site.play("deploy", "-e", accept)
    assert_usable(site)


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
    assert site.changes("recover", recover_from="n1", backup_schedule="") == site.changes("deploy") == []
