# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The WAL archive on hosts with systemd, from its installation to a restore on new hosts."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import tarfile
import time
from datetime import datetime, timedelta, timezone

import pytest

from etcd_testbed import Cluster, releases, waiting
from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.playbooks.recovery.test_undo import as_root
from tests.support import findings
from tests.support.age_keys import new_key
from tests.support.archives import ArchivingHost
from tests.support.site import Site, hosts_with_systemd
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

NAMES = ("n1", "n2", "n3")
INTERVAL = 10
# A timer's sandbox can write only below the backup directory.
BACKUPS = "/var/backups/etcd"
OFFSITE = f"{BACKUPS}/.offsite"
UPLOAD = f'cd {BACKUPS}; test ! -e .slow || sleep 600; test ! -e .broken && install -D -t {OFFSITE} "$0"'
ARCHIVING = {
    "backup_schedule": "2099-01-01",
    "backup_wal_interval": INTERVAL,
    "backup_host_offsite_command": ["sh", "-c", UPLOAD, "{path}"],
    "backup_recipients": [],
}
# Each key has the time before its request, and /acknowledged adds the time after it.
WRITER = """
cd /etc/etcd/pki
while sleep 0.5; do
  sent=$(date +%s.%N)
  etcdctl --cacert ca.crt --cert client.crt --key client.key --endpoints https://127.0.0.1:2379 \
    --user root:root-secret put /w/$sent value --lease $1 && echo $sent $(date +%s.%N) >> /acknowledged
done
"""


def status_of(site, name):
    return json.loads(site.shell(name, "cat /var/lib/quorum-etcd/etcd-archive/last_run.json"))


def wait_for(site, name, condition):
    def problem():
        time.sleep(1)
        status = status_of(site, name)
        return None if condition(status) else str(status)

    waiting.until(f"the archive on {name}", problem, 120)


def wait_uploaded(site, name):
    now = time.time()
    wait_for(site, name, lambda status: status.get("uploaded_until", 0) > now)


def download(site, name, directory):
    subprocess.run(["docker", "cp", "-q", f"{site.containers[name].id}:{OFFSITE}", directory], check=True)


def install_age(site):
    for container in site.containers.values():
        subprocess.run(["docker", "cp", "-q", shutil.which("age"), f"{container.id}:/usr/bin/"], check=True)


def from_archive(release, folder):
    """Returns the variables with which the hosts have no etcd until the role installs it."""
    path = folder / "release.tar"
    with tarfile.open(path, "w", dereference=True) as archive:
        archive.add(releases.find(release).etcd, "release/etcd")
        archive.add(releases.find(release).etcdctl, "release/etcdctl")
    checksum = f"sha256:{hashlib.sha256(path.read_bytes()).hexdigest()}"
    return {"install_from": "archive", "archive": str(path), "archive_checksum": checksum, "program_dir": "/opt/etcd"}


def written(site):
    return {key.removeprefix("/w/") for key in as_root(site, "get --prefix --keys-only /w/").split()}


def change_leader(site):
    endpoints = json.loads(as_root(site, "endpoint status --cluster --write-out json"))
    (url,) = (
        item["Endpoint"] for item in endpoints if item["Status"]["leader"] == item["Status"]["header"]["member_id"]
    )
    site.shell(next(name for name in NAMES if f"//{site.address(name)}:" in url), "systemctl restart etcd")


def kill_job(site, name):
    site.shell(name, f"touch {BACKUPS}/.slow; timeout 60 sh -c 'until pgrep -xf \"sleep 600\"; do sleep 0.5; done'")
    site.shell(name, f"rm {BACKUPS}/.slow; pkill -KILL -f '[a]rchive.pyz'")


def fail_uploads(site, name):
    site.shell(name, f"touch {BACKUPS}/.broken")
    wait_for(site, name, lambda status: time.time() - status["uploaded_until"] > 6 * INTERVAL)
    reported = findings.failures_in(site.run("check", exit_code=2))
    assert [(finding["code"], finding["member"]) for finding in reported] == [("offsite_failed", name)]
    assert site.shell(name, "systemctl start etcd-metrics; grep ^quorum_etcd_archive_behind /srv/*.prom").endswith(" 1")
    site.shell(name, f"rm {BACKUPS}/.broken")


def archive_without_quorum(site, name):
    """Restarts the last running member while its WAL has the key /unarchived, and waits for the key's upload."""
    site.shell(name, "systemctl stop etcd-archive.timer etcd-archive")
    uploaded = site.shell(name, f"ls {OFFSITE}")
    as_root(site, "put /unarchived value")
    # A follower's WAL records a commit with its next entry.
    as_root(site, "put /next value")
    site.on_all("systemctl stop etcd", [other for other in NAMES if other != name])
    site.shell(name, "systemctl stop etcd; systemctl start --no-block etcd")
    wait_for(site, name, lambda status: "deadline" not in status and site.shell(name, f"ls {OFFSITE}") != uploaded)
    assert site.shell(name, "systemctl show --property ActiveState --value etcd") == "activating"
    assert not status_of(site, name)["error"]


def skip_first_start(site, name):
    """Shows that the job leaves its status alone while the host has the marker of a member's first start."""
    site.shell(name, "systemctl stop etcd-archive.timer etcd-archive; touch /etc/etcd/unfinished")
    before = status_of(site, name)
    site.shell(name, "sleep 1; systemctl start etcd-archive; rm /etc/etcd/unfinished")
    assert status_of(site, name) == before


def run_and_lose_cluster(site, offsite):
    """Returns the lease of the keys, the time of each acknowledgement, and the time of the loss."""
    site.play("deploy")
    site.on_all("systemctl start etcd-archive")
    assert set(site.on_all(f"find {OFFSITE} -name '*.increment*'").values()) == {""}
    lease = as_root(site, "lease grant 36000").split()[1]
    site.shell("n1", 'printf %s "$1" > /writer; systemd-run sh /writer "$2"', WRITER, lease)
    as_root(site, "user add early:password")
    assert site.changes("deploy") == []
    change_leader(site)
    kill_job(site, "n2")
    fail_uploads(site, "n2")
    site.shell("n2", "systemctl start etcd-backup")
    site.play("replace", member="n3")
    as_root(site, "user add late:password")
    for name in NAMES:
        wait_uploaded(site, name)
    site.play("check")
    assert site.shell("n3", f"ls {OFFSITE}/{status_of(site, 'n3')['uploaded_backup']}.db.age")
    lost_at = time.time()
    skip_first_start(site, "n3")
    archive_without_quorum(site, "n2")
    site.shell("n2", "systemctl stop etcd-archive.timer etcd-archive")
    download(site, "n2", offsite)
    return lease, dict(line.split() for line in site.shell("n1", "cat /acknowledged").splitlines()), lost_at


@pytest.mark.several_releases
@pytest.mark.parametrize("release", sample((ETCD_3_5, ETCD_3_6, ETCD_3_7)))
def test_new_hosts_are_restored_from_the_offsite_files_of_one_host(release, tmp_path):
    key = new_key(tmp_path / "identity.txt")
    offsite = tmp_path / "offsite"
    settings = {"bcrypt-cost": 4}
    variables = {
        **ARCHIVING,
        "backup_recipients": [key.recipient],
        "root_password": "root-secret",
        "settings": settings,
    }
    with hosts_with_systemd(tmp_path / "old", *NAMES, version=release) as hosts:
        site = Site(tmp_path, hosts, textfile_dir="/srv", **variables)
        install_age(site)
        lease, acknowledged, lost_at = run_and_lose_cluster(site, offsite)
    assert {path.read_bytes()[:18] for path in offsite.iterdir()} == {b"age-encryption.org"}

    def required(moment):
        return {sent for sent, received in acknowledged.items() if float(received) < moment - 2 * INTERVAL}

    # An earlier backup has no increments if a second one was taken before the archive's first run.
    taken_at = min(offsite.glob("*.increment.age")).name.partition(".")[0]
    source = {"restore_from": str(min(offsite.glob(f"{taken_at}.*.db.age"))), "backup_identity": str(key.identity)}
    with hosts_with_systemd(tmp_path / "new", *NAMES, version=release) as hosts:
        site = Site(tmp_path, hosts, **variables, **from_archive(release, tmp_path))
        install_age(site)
        increment = sorted(offsite.glob("*.increment.age"))[2]
        content = increment.read_bytes()
        increment.write_bytes(content[:-20])
        assert site.failure("restore", restore_until="end", **source)["refusal"]["code"] == "wal_incomplete"
        increment.write_bytes(content)
        site.play("restore", "--check", restore_until="end", **source)
        assert set(site.on_all("ls -d /opt/etcd /etc/etcd 2> /dev/null; true").values()) == {""}

        site.play("restore", restore_until="end", **source)
        assert required(lost_at) <= written(site)
        assert as_root(site, "get --print-value-only /unarchived") == "value"
        assert as_root(site, f"lease timetolive --keys {lease}").count("/w/") == len(written(site))
        assert as_root(site, "user list").split() == ["early", "late", "root"]

        moment = float(min(acknowledged)) + 5 * INTERVAL
        timestamp = datetime.fromtimestamp(moment, timezone(timedelta(hours=2))).isoformat()
        (tmp_path / "until.yml").write_text(f"etcd_cluster_restore_until: {timestamp}\n")
        to_time = ("restore", "-e", f"@{tmp_path}/until.yml")
        site.play(*to_time, forget="etcd", **source)
        assert required(moment) <= written(site)
        assert max(map(float, written(site))) < moment
        assert as_root(site, "user list").split() == ["early", "root"]
        wait_uploaded(site, "n1")
        assert site.changes(*to_time, forget="etcd", **source) == []


def test_cluster_of_another_tool_is_archived_and_restored(tmp_path):
    with origin("kubespray", tmp_path) as cluster:
        name = cluster.names[1]
        day_two.succeeds(cluster, "backup", **ARCHIVING)
        cluster.put("/orders/1", "first")
        wait_uploaded(cluster, name)
        moment = datetime.now(timezone.utc).isoformat()
        cluster.delete_prefix("/orders/")
        wait_uploaded(cluster, name)

        on_host = cluster.shell(name, f"ls {BACKUPS}/*.db | head -n 1")
        day_two.succeeds(cluster, "restore_keys", restore_from=on_host, restore_until=moment, restore_keys="/orders/*")
        assert cluster.get("/orders/1") == "first"

        download(cluster, name, tmp_path / "offsite")
        cluster.delete_prefix("/orders/")
        directory = str(tmp_path / "offsite")
        day_two.succeeds(
            cluster, "restore_keys", restore_from=directory, restore_until=moment, restore_keys="/orders/*"
        )
        cluster.put("/orders/2", "only in the WAL")
        backup = str(min(tmp_path.glob("offsite/*.db")))
        day_two.succeeds(cluster, "restore", restore_from=backup, restore_until="end", forget="etcd")
        day_two.reconnect(cluster)
        assert [cluster.get("/orders/1"), cluster.get("/orders/2")] == ["first", "only in the WAL"]
        wait_uploaded(cluster, name)
        assert int(status_of(cluster, name)["cluster_id"], 16) == int(cluster.cluster_id())

        day_two.succeeds(cluster, "backup", backup_schedule="")
        assert set(cluster.on_all("find /etc /var/lib -name '*etcd-archive*'").values()) == {""}


def test_backup_that_nothing_has_followed_is_restored_to_its_end_on_new_hosts(tmp_path):
    with Cluster(1, version=ETCD_3_6) as cluster:
        cluster.put("key", "value")
        backup = ArchivingHost(tmp_path, cluster.connection, cluster.leader.data_dir).back_up()
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, tls=False, allow_plaintext=True, **from_archive(ETCD_3_6, tmp_path))
        source = {"restore_from": str(backup), "restore_until": "end"}
        site.play("restore", "--check", **source)
        site.play("restore", **source)

        assert (
            site.shell("n1", f"/opt/etcd/etcdctl --endpoints {site.address('n1')}:2379 get key").split()[1] == "value"
        )
        assert site.changes("restore", **{**source, "restore_from": str(backup.parent)}) == []
