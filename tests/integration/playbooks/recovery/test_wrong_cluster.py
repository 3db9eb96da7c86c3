# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs with the wrong name or hosts, on a cluster with TLS and authentication."""

import json
from contextlib import contextmanager

import pytest

from tests.integration.playbooks.client_site import ClientSite
from tests.integration.playbooks.deployment import NAMES
from tests.support.next_steps import arguments_in
from tests.support.site import codes, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

PASSWORD = "first-secret"
HISTORY = "/var/lib/quorum-etcd/etcd.history.json"
STATE = f"pgrep -x etcd; cksum {HISTORY} /etc/etcd/pki/* /etc/systemd/system/etcd.service; ls /var/lib/etcd/*"
MIXED = "cluster_id_mismatch"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    directories = {"ca_dir": str(folder / "ca"), "backup_dir": str(folder / "backups")}
    with hosts_with_systemd(folder, *NAMES) as hosts:
        site = ClientSite(folder, hosts, NAMES, name="prod", root_password=PASSWORD, **directories)
        site.play("deploy")
        yield site


def etcdctl(site, name, arguments, password=PASSWORD):
    tls = "--cacert ca.crt --cert client.crt --key client.key --command-timeout 60s --dial-timeout 60s"
    return site.shell(
        name, f"cd /etc/etcd/pki; etcdctl {tls} --endpoints {site.endpoints(name)} --user root:{password} {arguments}"
    )


def history(site, names=NAMES):
    (text,) = {site.shell(name, f"cat {HISTORY}") for name in names}
    return json.loads(text)


@contextmanager
def untouched(site):
    def state():
        return [site.shell(name, STATE) for name in NAMES], sorted(site.folder.glob("backups/*"))

    before = state()
    yield
    assert state() == before


def refused(site, code, playbook, **variables):
    """Returns the next step."""
    with untouched(site):
        result = site.failure(playbook, **variables)
    assert codes([result]) == {code}, result
    return (result.get("refusal") or result["error"])["next_step"]


@pytest.mark.follows("cluster_name_mismatch")
def test_another_name_is_refused_unless_the_cluster_is_renamed(site):
    wrong = {"name": "staging", "forget": "staging", "wipe_stale_data": True}
    for name in NAMES:
        site.shell(name, f"rm {HISTORY}")
    step = refused(site, "cluster_name_mismatch", "uninstall", **wrong)
    pids = [site.shell(name, "pgrep -x etcd") for name in NAMES]
    site.variables["name"] = "orders"
    site.play("deploy", *arguments_in(step, "deploy"))
    assert (history(site)["name"], [site.shell(name, "pgrep -x etcd") for name in NAMES]) == ("orders", pids)


def test_a_host_that_has_formed_its_own_cluster_is_shown_and_joins_again(site):
    etcdctl(site, "n2", "put written before")
    alone = f"ETCD_INITIAL_CLUSTER=n1={site.endpoints('n1').replace(':2379', ':2380')} ETCD_INITIAL_CLUSTER_STATE=new"
    site.shell("n1", "systemctl stop etcd; rm -r /var/lib/etcd/data/member")
    site.shell("n1", f"printf '%s\\n' {alone} > /etc/etcd/first_start.env; timeout 120 systemctl start etcd")
    (status,) = json.loads(etcdctl(site, "n1", "endpoint status --write-out json 2>/dev/null"))
    shown = json.dumps(site.play("status")[-1].result)
    assert history(site)["cluster_id"] in shown
    assert f"{status['Status']['header']['cluster_id']:x}" in shown
    step = refused(site, MIXED, "restart")
    site.shell("n1", "systemctl stop etcd")
    site.play("deploy", *arguments_in(step, "deploy"))
    assert etcdctl(site, "n1", "get written --print-value-only") == "before"
    site.shell("n1", "test -d /var/lib/etcd/data/member-before-wipe-*")
