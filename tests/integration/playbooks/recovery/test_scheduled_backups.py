# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scheduled backups in the full sandbox, with authentication, a rehearsal and an encrypted copy made by rclone.

The tests share one cluster and run in order.
"""

from __future__ import annotations

import json
import shutil
import subprocess

import pytest

from etcd_testbed import certificates
from tests.integration.playbooks.deployment import prepared
from tests.support.findings import evidence_of, failures_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

RCLONE = "rclone --config /etc/etcd/rclone.conf"
# Each host has its own server on loopback.
SERVER = f"""
set -e
mkdir -p /srv/offsite /etc/etcd
systemd-run rclone serve webdav /srv/offsite --addr 127.0.0.1:8080
{RCLONE} config create storage webdav url=http://127.0.0.1:8080
{RCLONE} config create offsite crypt remote=storage:etcd password=test-only
chown etcd /etc/etcd/rclone.conf || chmod 644 /etc/etcd/rclone.conf
{RCLONE} mkdir offsite:
"""
ETCDCTL = (
    "cd /etc/etcd/pki; etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key"
)
GIVEN = {
    "root_password": "Xq7-test-only",
    "backup_schedule": "2099-01-01",
    "backup_rehearse": True,
    "backup_host_offsite_command": [*RCLONE.split(), "copy", "{path}", "offsite:"],
    "backup_recipients": [],
}


def docker_cp(source, target):
    subprocess.run(["docker", "cp", "--follow-link", source, target], check=True)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """The server certificate has a common name."""
    rclone = shutil.which("rclone")
    assert rclone, "rclone is missing: run .ci/machine test-all"
    with prepared(tmp_path_factory.mktemp("scheduled"), tls=True, capabilities=("SYS_ADMIN",), **GIVEN) as site:
        addresses = map(site.address, site.group)
        leaf = certificates.ca_of_testbed().issue_cert(*addresses, "127.0.0.1", common_name="etcd-server")
        leaf.cert_chain_pems[0].write_to_path(site.certificates.server)
        leaf.private_key_pem.write_to_path(site.certificates.server_key)
        for container in site.containers.values():
            docker_cp(rclone, f"{container.id}:/usr/bin/rclone")
        yield site


def on_n2(site, command):
    return site.shell("n2", command)


def etcdctl(site, arguments):
    return on_n2(site, f"{ETCDCTL} --command-timeout 60s --user root:{GIVEN['root_password']} {arguments}")


@pytest.mark.follows("job_failed")
def test_only_the_failing_host_is_reported_and_authentication_is_on(site):
    site.on_all(SERVER, ["n1", "n3"])
    on_n2(site, "install -D -m 644 /dev/null /etc/etcd/rclone.conf")
    (failed,) = (task for task in site.run("deploy") if task.outcome not in ("ok", "skipped"))
    assert (failed.host, failed.result["error"]["code"]) == ("n2", "job_failed"), failed
    assert "rclone" in failed.result["msg"]
    assert json.loads(etcdctl(site, "auth status -w json"))["enabled"]
    (finding,) = failures_in(site.run("check", exit_code=2))
    assert (finding["code"], finding["member"], "rclone" in evidence_of(finding)) == ("offsite_failed", "n2", True)

    on_n2(site, SERVER)
    assert site.failures("deploy") == []


def test_a_destination_that_fails_for_all_hosts_is_printed_once(site):
    start = "systemctl start etcd-backup"
    site.on_all(f"sed -i s/8080/8081/ /etc/etcd/rclone.conf; ! {start}")
    printed = " ".join(site.printed("check").split())
    site.on_all(f"sed -i s/8081/8080/ /etc/etcd/rclone.conf; {start}")
    assert [printed.count(words) for words in ("[offsite_failed]", "connection refused")] == [1, 1], printed
    assert f"{start} on n1, n2, n3" in printed
    site.play("check")


def test_offsite_copy_is_encrypted_and_restores(site, tmp_path):
    assert on_n2(site, "systemctl show --property=MemoryDenyWriteExecute --value etcd-backup") == "yes"
    etcdctl(site, "put key before-the-backup")
    status = json.loads(on_n2(site, "systemctl start etcd-backup && cat /var/backups/etcd/last_run.json"))
    path = status["newest"]["path"]
    assert status["rehearsed"]["path"] == path
    assert on_n2(site, f"grep -rl before-the-backup /srv/offsite {path}") == path

    etcdctl(site, "put key after-the-backup")
    on_n2(site, f"{RCLONE} copyto offsite:$(basename {path}) /srv/downloaded.db")
    downloaded = str(tmp_path / "downloaded.db")
    docker_cp(f"{site.containers['n2'].id}:/srv/downloaded.db", downloaded)
    # A failed off-site copy of the replaced data does not block a restore.
    blocked = {"backup_before_change": True, "backup_offsite_command": ["false", "{path}"]}
    assert site.failures("restore", restore_from=downloaded, forget="etcd", **blocked) == []
    assert etcdctl(site, "get key --print-value-only") == "before-the-backup"
    (failed,) = site.failures("backup", **blocked)
    assert (failed["rehearsed"], bool(failed["offsite_error"])) == (True, True)
