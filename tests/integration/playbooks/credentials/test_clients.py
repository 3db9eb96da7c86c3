# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_cluster_clients through a cluster's life. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.client_site import CLIENT_HOSTS, PASSWORD, client, client_site

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

CLIENTS = [client("orders", owner="app"), client("billing", password=PASSWORD)]
TARGETS = [(one["name"], host) for one in CLIENTS for host in CLIENT_HOSTS]
KEYS = "cksum /etc/orders/client.key /etc/billing/client.key | cut -d ' ' -f 1"
SERVER_CERTIFICATE = "cksum /etc/etcd/pki/server.crt"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder, members = tmp_path_factory.mktemp("clients"), ("n1", "n2", "n3")
    with client_site(folder, members, ("n4",), clients=CLIENTS, root_password="root-secret") as made:
        yield made


def keys(site):
    return [key for printed in site.on_clients(KEYS) for key in printed.split()]


def all_reloaded(site, *members):
    return [(*target, site.endpoints(*members)) for target in TARGETS]


def assert_clients_work(site):
    assert (
        site.on_clients("(client orders put /orders/a 1 && client billing put /billing/a 1) 2>/dev/null")
        == ["OK\nOK"] * 2
    )


def trusted_cas(site):
    return site.on_clients("grep -c BEGIN /etc/orders/ca.crt")


def test_a_missing_owner_stops_the_run_before_any_change(site):
    failure = site.failure("deploy", clients=[client("orders", owner="nobody-here")])
    assert {one["error"]["code"] for one in failure["results"]} == {"preflight_failed"}
    assert site.shell("n1", "ls /etc/etcd 2>&-; true") == ""


def test_each_client_gets_its_own_key_and_only_its_prefix(site):
    site.play("deploy", "-vvv")
    assert "PRIVATE KEY" not in site.output
    assert "`id`" not in site.output
    assert site.reloads() == all_reloaded(site, "n1", "n2", "n3")
    assert len(set(keys(site))) == len(TARGETS)
    assert_clients_work(site)
    assert "permission denied" in site.shell("c1", "client orders get /billing/a 2>&1; true")
    secrets = "stat -c '%U %a' /etc/orders/client.key /etc/billing/client.env"
    assert site.shell("c1", secrets).splitlines() == ["app 600", "root 600"]


def test_a_second_run_changes_nothing(site):
    assert site.changes("deploy") == []
    assert site.reloads() == []


def test_check_reports_a_damaged_client_and_deploy_repairs_only_that_one(site):
    before = keys(site)
    site.shell("c2", "cp /etc/billing/client.key /etc/orders/client.key")
    findings = site.failure("check")["msg"]
    assert ("orders on c2" in findings, "on c1" in findings) == (True, False)
    site.play("deploy")
    assert [reload[:2] for reload in site.reloads()] == [("orders", "c2")]
    assert [old == new for old, new in zip(before, keys(site), strict=True)] == [True, True, False, True]


def test_a_failed_reload_spares_the_other_hosts_and_is_repeated_first(site):
    before = keys(site)
    site.reloads()
    site.shell("c2", "touch /broken")
    failure = site.failure("rotate_certificates")
    attempted = [result for result in failure["results"] if "skip_reason" not in result]
    assert attempted[-1]["error"]["code"] == "restart_failed"
    assert [reload[:2] for reload in site.reloads()] == [("orders", "c1")]
    site.shell("c2", "rm /broken")
    site.play("rotate_certificates")
    assert [reload[:2] for reload in site.reloads()] == [TARGETS[1], TARGETS[0], *TARGETS[2:]]
    assert set(before).isdisjoint(keys(site))


def test_replace_reloads_each_client_once_before_the_removal(site):
    site.group = ["n1", "n2", "n4"]
    tasks = [task.name for task in site.play("replace", member="n3") if task.changed]
    assert ["reload the clients" in name for name in tasks if "reload the clients" in name or "Remove n3" in name] == [
        True,
        False,
    ]
    assert site.reloads() == all_reloaded(site, "n1", "n2", "n4")
    assert_clients_work(site)


def test_an_unreachable_client_stops_the_rotation_before_each_lockout(site):
    served = site.shell("n1", SERVER_CERTIFICATE)
    site.unreachable = ("c2",)
    assert site.failure("rotate_certificates", rotate_ca=True)["refusal"]["code"] == "would_lock_out_clients"
    assert (trusted_cas(site), site.shell("n1", SERVER_CERTIFICATE)) == (["2", "1"], served)
    assert_clients_work(site)

    site.unreachable = ()
    site.play("rotate_certificates", rotate_ca=True, keep_old_ca=True)
    assert trusted_cas(site) == ["2", "2"]
    assert site.shell("n1", SERVER_CERTIFICATE) != served
    assert_clients_work(site)

    site.unreachable = ("c2",)
    assert site.failure("rotate_certificates", rotate_ca=True)["refusal"]["code"] == "would_lock_out_clients"
    assert site.shell("n1", "grep -c BEGIN /etc/etcd/pki/ca.crt") == "2"
    site.unreachable = ()


def test_a_rotation_that_is_killed_before_the_last_clients_does_not_begin_another(site):
    site.kill_after(": Restart n", "rotate_certificates", results=3, changed=True, rotate_ca=True)
    ca = (site.folder / "etcd-ca/etcd/ca.crt").read_text()
    assert trusted_cas(site) == ["2", "2"]
    site.play("rotate_certificates", rotate_ca=True)
    assert ((site.folder / "etcd-ca/etcd/ca.crt").read_text(), trusted_cas(site)) == (ca, ["1", "1"])
    assert_clients_work(site)


def test_remove_updates_the_reachable_clients_and_check_reports_the_others(site):
    site.reloads()
    site.unreachable = ("c2",)
    site.play("remove", member="n4")
    assert site.reloads() == [(name, "c1", site.endpoints("n1", "n2")) for name in ("orders", "billing")]
    site.group, site.unreachable = ["n1", "n2"], ()
    findings = site.failure("check")["msg"]
    assert ("orders on c2" in findings, "on c1" in findings) == (True, False)
