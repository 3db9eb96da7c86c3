# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`check` and `backup` find a member with wrong data, in a database that is too large for etcd's hash."""

import inspect
import shlex

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.hashing import MAX_HASHED_BYTES

from tests.integration.modules.test_revisions import set_consistent_index
from tests.integration.playbooks.deployment import deployed
from tests.support.next_steps import arguments_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive]

MIB = 2**20


def report(site, playbook):
    """Whether the playbook passed, and its findings about the data."""
    tasks = site.run(playbook)
    found = [task.result["findings"] for task in tasks if "findings" in task.result][-1]
    passed = all(task.outcome in ("ok", "skipped") for task in tasks)
    return passed, {one["code"]: one for one in found if one["code"].startswith("data_")}


def hashed(site):
    never = "etcd_mvcc_hash_rev_duration_seconds_count 0"
    return [never not in member.gateway.get("/metrics", 30)[1] for member in site.cluster.live]


def test_a_member_that_skipped_writes_is_found_without_hashing_and_replaced(tmp_path):
    with deployed(tmp_path, tls=False) as site:
        gateway = site.cluster.gateway_of(site.cluster.endpoints[1])
        for number in range(MAX_HASHED_BYTES // MIB + 1):
            gateway.put(f"large/{number}", "x" * MIB, 30)
        site.shell("n1", "etcdctl get applied && systemctl stop etcd")
        site.shell("n2", "etcdctl --command-timeout=30s endpoint health")
        for number in range(40):
            gateway.put(f"skipped/{number}", "value", 30)
        call = f"set_consistent_index(pathlib.Path('/var/lib/etcd/data/member/snap/db'), {gateway.status(30)['index']})"
        script = f"import pathlib, re\n{inspect.getsource(set_consistent_index)}{call}"
        site.shell("n1", f"python3 -c {shlex.quote(script)} && systemctl start etcd")
        site.wait_healthy()

        passed, found = report(site, "check")
        assert (passed, found["data_differs"]["member"]) == (False, "n1")
        assert hashed(site) == [False] * 3

        assert site.failures("replace", *arguments_in(found["data_differs"]["next_step"], "replace")) == []
        assert [len(member.gateway.range("skipped/", prefix=True)[1]) for member in site.cluster.live] == [40] * 3
        assert report(site, "check") == (True, {})


def test_a_changed_value_is_found_and_is_not_backed_up(tmp_path):
    backups = tmp_path / "backups"
    with deployed(tmp_path, tls=False, backup_dir=str(backups)) as site:
        gateway = site.cluster.gateway_of(site.cluster.endpoints[0])
        for number in range(24):
            gateway.put(f"large/{number}", "x" * MIB, 30)
        gateway.put("key", "as it was written", 30)
        assert report(site, "check") == (True, {})
        change = "import pathlib, sys; db = pathlib.Path(sys.argv[1]); "
        change += "db.write_bytes(db.read_bytes().replace(b'was written', b'was wrikken'))"
        site.shell("n2", "etcdctl get key && systemctl stop etcd")
        site.shell("n2", f"python3 -c {shlex.quote(change)} /var/lib/etcd/data/member/snap/db && systemctl start etcd")
        site.wait_healthy()

        passed, found = report(site, "check")
        assert (passed, found["data_differs"]["member"]) == (False, "n2")
        site.play("backup")
        (backup,) = backups.glob("*.db")
        assert (b"was written" in backup.read_bytes(), b"was wrikken" in backup.read_bytes()) == (True, False)
        assert hashed(site) == [False] * 3

        site.shell("n1", "systemctl stop etcd")
        site.shell("n2", "systemctl stop etcd")
        assert site.failures("backup", "--extra-vars=etcd_cluster_backup_keep=1")
        assert (backup.exists(), len(list(backups.glob("*.stale.db")))) == (True, 1)
