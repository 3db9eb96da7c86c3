# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore and a recovery revoke the same leases on all members, also after an interruption."""

from __future__ import annotations

import json
import shutil

import pytest

from tests.integration.playbooks.recovery.test_undo import kill_when
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

TTLS = {"leader": 100, "event": 3600, "month": 30 * 86400}
READ_ORIGIN = (
    """grep --text --only-matching '{"cluster_id": [^}]*}[^}]*}' /var/lib/etcd/data/member/snap/db | sort -u"""
)


def put_leased_keys(site):
    for key, ttl in TTLS.items():
        lease = site.shell("n1", f"etcdctl.sh lease grant {ttl}").split()[1]
        site.shell("n1", f"etcdctl.sh put /app/{key} value --lease {lease}")


def keys_on_all(site):
    """The keys in each member's own database, which must be the same."""
    query = "etcdctl.sh get --endpoints https://127.0.0.1:2379 --consistency s --prefix --keys-only /app/"
    (keys,) = set(site.on_all(query).values())
    return keys.split()


def origin_on_all(site):
    (text,) = set(site.on_all(READ_ORIGIN).values())
    return json.loads(text)


def test_an_interrupted_restore_keeps_its_limit_and_a_recovery_keeps_long_leases(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        site = Site(tmp_path, hosts, backup_before_change=False)
        site.play("deploy")
        put_leased_keys(site)
        backup = next(task.result["snapshot"] for task in site.play("backup") if "snapshot" in task.result)
        command = {"restore_from": backup["path"], "forget": "etcd"}
        kill_when(site, "Activate the restored data", "restore", "--forks=1", **command)

        # By the time of the second run, the longer leases have expired too.
        record = tmp_path / f"{backup['path']}.json"
        record.write_text(json.dumps({**json.loads(record.read_text()), "taken_at": "2020-01-01T00:00:00Z"}))
        site.play("restore", **command)
        assert "deletes 1 key." in site.output
        assert keys_on_all(site) == ["/app/event", "/app/month"]
        origin = origin_on_all(site)
        assert (origin["name"], origin["restored_from"]) == ("etcd", backup["cluster_id"])
        assert (origin["min_lease_ttl"], origin["revoking_revisions"]) == (TTLS["leader"] + 1, 1)
        assert site.changes("restore", **command) == []

        # Nothing shows when the survivor last had quorum, so its data counts as an hour old.
        put_leased_keys(site)
        site.on_all("systemctl stop etcd; rm -r /var/lib/etcd/data/member*", ["n2", "n3"])
        site.play("recover", recover_from="n1")
        assert keys_on_all(site) == ["/app/month"]


def test_a_live_quorum_proves_the_age_and_otherwise_the_file_estimates_it(tmp_path):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, backup_before_change=False)
        site.play("deploy")
        put_leased_keys(site)
        backup = next(task.result["snapshot"] for task in site.play("backup") if "snapshot" in task.result)
        # Like another tool's snapshot, the copy has neither a record nor a dated name.
        copy = tmp_path / "other" / "snapshot.db"
        copy.parent.mkdir()
        shutil.move(tmp_path / backup["path"], copy)
        site.shell("n1", "etcdctl.sh put /later value")

        site.play("restore", restore_from=str(copy), restore_until="end", forget="etcd")
        assert keys_on_all(site) == ["/app/event", "/app/month"]

        site.play("restore", restore_from=str(copy), forget="etcd", accept="later_writes_exist")
        assert keys_on_all(site) == ["/app/month"]
