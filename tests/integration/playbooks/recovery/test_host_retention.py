# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention and the disk's reserve, on a host whose backups share a small file system with its database.

The tests share one cluster and run in order.
"""

from __future__ import annotations

import pytest

from tests.integration.playbooks.deployment import prepared
from tests.support.findings import evidence_of, failures_in
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

MIB = 2**20
DISK = "/srv/disk"
BACKUPS = f"{DISK}/backups"
GIVEN = {"backup_schedule": "2099-01-01", "data_dir": f"{DISK}/etcd", "backup_host_dir": BACKUPS}
PUT = "head -c 1000000 /dev/zero | tr '\\0' v | etcdctl.sh put"
BACK_UP = "systemctl reset-failed; systemctl start etcd-backup"
# Makes copies of the only backup that are from the last 20 nights.
ADD_NIGHTS = f"""
set -e; cd {BACKUPS}; backup=$(ls *.db)
for days in $(seq 20); do
  time=$(date -u -d "$days days ago" +%FT%TZ); name=$(echo $time | tr : -).${{backup#*.}}
  cp -p $backup $name; cp -p $backup.json $name.json
  sed -i "s/\\"taken_at\\": .*/\\"taken_at\\": \\"$time\\",/" $name.json
done
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("retention")
    with prepared(folder, tls=False, names=("n1",), capabilities=("SYS_ADMIN",), **GIVEN) as site:
        resize(site, 250, f"mkdir -p {DISK}; mount -t tmpfs etcd {DISK} -o mode=755")
        yield site


def resize(site, mebibytes, mount=f"mount {DISK} -o remount"):
    site.shell("n1", f"{mount},size={mebibytes}m")


def backups(site):
    return site.shell("n1", f"ls {BACKUPS}/*.db").split()


def spare_bytes(site):
    """Returns the free space beyond the reserve."""
    free, database = site.shell(
        "n1", f"df -B1 --output=avail {DISK} | tail -1; stat -c %s {DISK}/etcd/member/snap/db"
    ).split()
    return int(free) - 2 * int(database) - 256 * MIB


def test_small_backups_keep_their_days_on_a_small_disk_even_once_the_variable_is_gone(site):
    site.play("deploy", backup_keep_days=30)
    site.shell("n1", ADD_NIGHTS)
    site.shell("n1", BACK_UP)
    assert (len(backups(site)), spare_bytes(site) < 0) == (22, True)

    # The job of version 1.0.0 has the same settings, but records nothing.
    site.shell("n1", f"rm {BACKUPS}/.retention")
    site.play("deploy")
    assert len(backups(site)) == 23
    assert site.changes("deploy") == []
    site.play("backup")


def test_the_default_makes_room_for_etcd(site):
    resize(site, 780)
    site.shell("n1", f"rm {BACKUPS}/.retention {BACKUPS}/*.db*; for key in $(seq 40); do {PUT} $key; done")
    taken = []
    for _run in range(10):
        site.shell("n1", BACK_UP)
        taken += [path for path in backups(site) if path not in taken]
        assert spare_bytes(site) >= 0
    kept = backups(site)
    assert 2 <= len(kept) < 7
    assert set(kept) == set(taken[-len(kept) :])
    site.shell("n1", f"for key in $(seq 41 50); do {PUT} $key || exit 1; done; {BACK_UP}")
    assert spare_bytes(site) >= 0


def test_with_a_set_number_the_backup_fails_instead(site):
    before = backups(site)
    site.shell("n1", f"""sed -i 's/"keep": null/"keep": 30/' /etc/etcd/backup.conf; ! ({BACK_UP})""")
    assert (backups(site), spare_bytes(site) >= 0) == (before, True)
    (finding,) = failures_in(site.run("check", exit_code=2))
    assert (finding["code"], BACKUPS in evidence_of(finding)) == ("job_failed", True)


def test_a_temporary_snapshot_may_use_the_reserve_but_not_the_last_space(site):
    on_disk = ("-e", f"ansible_remote_tmp={DISK}/tmp")
    site.shell("n1", f"install -d -m 1777 {DISK}/tmp")
    site.play("backup", *on_disk)
    snapshot = {"dest": f"{DISK}/tmp/by-hand.db", "endpoints": ["http://127.0.0.1:2379"]}
    task = {"quorum.etcd.etcd_snapshot": snapshot}
    assert codes(site.failures(site.write_play(hosts="n1", tasks=[task]))) == {"too_little_room"}

    site.shell("n1", f"fallocate -l 250M {DISK}/other")
    assert codes(site.failures("backup", *on_disk)) == {"too_little_room"}
    site.play("backup")
