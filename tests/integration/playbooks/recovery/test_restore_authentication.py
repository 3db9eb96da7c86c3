# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data without authentication is never served without a login if the inventory has a root password."""

from __future__ import annotations

import json
from contextlib import contextmanager

import pytest

from tests.integration.playbooks.client_site import PASSWORD, client, client_site
from tests.integration.playbooks.recovery.test_undo import kill_when

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

MEMBERS = ("n1", "n2", "n3")
ROOT_PASSWORD = "inventory-secret"
# A serializable read needs no quorum. The certificate of `orders` has no common name, so the request has no user.
POLL = r"""
cat > /poll.py <<'END'
import json, ssl, sys, time, urllib.error, urllib.request
context = ssl.create_default_context(cafile="/etc/orders/ca.crt")
context.load_cert_chain("/etc/orders/client.crt", "/etc/orders/client.key")
while True:
    for url in sys.argv[1].split(","):
        request = urllib.request.Request(url + "/v3/kv/range", b'{"key": "AA==", "serializable": true}')
        request.add_header("Accept", "application/json")
        try:
            print(json.load(urllib.request.urlopen(request, timeout=1, context=context))["header"]["cluster_id"])
        except urllib.error.HTTPError as error:
            print("denied" if b"user name is empty" in error.read() else "down")
        except Exception:
            print("down")
    time.sleep(0.05)
END
systemd-run --unit poll --property StandardOutput=truncate:/polled python3 -u /poll.py "$1"
until [ -s /polled ]; do sleep 0.1; done
"""


@contextmanager
def no_new_cluster_is_open(site):
    """Reads from all members without a login throughout the block. Only the old cluster may answer."""
    old = json.loads(site.shell("c1", f"etcdctl {tls_flags(site)} get key --consistency s --write-out json"))
    site.shell("c1", POLL, site.endpoints(*MEMBERS))
    yield
    answers = site.shell("c1", "systemctl stop poll; cat /polled; rm /polled").split()
    assert {*answers} == {str(old["header"]["cluster_id"]), "down", "denied"}
    assert answers[-3:] == ["denied"] * 3


def as_root(site, command):
    return site.shell("c1", f"ETCDCTL_USER=root:{ROOT_PASSWORD} etcdctl {tls_flags(site)} {command}")


def tls_flags(site):
    files = "--cacert /etc/orders/ca.crt --cert /etc/orders/client.crt --key /etc/orders/client.key"
    return f"{files} --endpoints {site.endpoints('n1')}"


def shows_authentication(site, playbook, **variables):
    site.play(playbook, "--check", **variables)
    return "The new cluster has authentication" in site.output


@pytest.mark.follows("client_failed")
def test_no_request_succeeds_without_a_login(tmp_path):
    clients = [client("orders", password=PASSWORD), client("billing")]
    with client_site(tmp_path, MEMBERS, client_hosts=["c1"], clients=clients, root_password=ROOT_PASSWORD) as site:
        site.play("deploy")
        as_root(site, "auth disable")
        for user in ("root", "orders", "billing"):
            site.shell("c1", f"etcdctl {tls_flags(site)} user delete {user}")
        backup = next(task.result["snapshot"] for task in site.play("backup") if "snapshot" in task.result)
        site.shell("c1", f"etcdctl {tls_flags(site)} put /orders/replayed yes")

        command = {"restore_from": backup["path"], "restore_until": "end", "forget": "etcd"}
        assert shows_authentication(site, "restore", **command)
        clients.append(client("audit", prefixes=[], health_command=[]))
        with no_new_cluster_is_open(site):
            kill_when(site, "Activate the restored data", "restore", "--forks=1", **command)
            failure = site.failure("restore", **command)
        assert failure["error"]["code"] == "client_failed"
        assert [name for name in ("orders", "billing", "audit") if f"{name} on c1" in failure["msg"]] == ["audit"]
        as_root(site, "user add audit --no-password")
        site.play("restore", **command)
        assert site.shell("c1", "client orders get /orders/replayed --print-value-only") == "yes"
        assert site.shell("c1", "client billing put /billing/key value") == "OK"
        search = f"grep -rl {ROOT_PASSWORD} /etc /var/lib/*etcd* /var/backups /root; true"
        assert set(site.on_all(search).values()) == {""}

        as_root(site, "auth disable")
        site.on_all("systemctl stop etcd; rm -r /var/lib/etcd/data/member*", MEMBERS[1:])
        assert shows_authentication(site, "recover", recover_from="n1")
        with no_new_cluster_is_open(site):
            site.play("recover", recover_from="n1")
        assert site.shell("c1", "client billing get /billing/key --print-value-only") == "value"
        assert site.changes("deploy") == []
