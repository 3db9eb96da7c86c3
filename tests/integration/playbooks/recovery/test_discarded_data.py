# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `restore`, `recover` and `uninstall` do with the data that they discard, on etcd 3.5 with the v2 API."""

import shutil
import urllib.request
from contextlib import closing

import pytest

from etcd_testbed.gateway import encoded
from tests.integration.playbooks.deployment import NAMES, prepared
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes
from tests.support.tested_releases import ETCD_3_5

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.several_releases, pytest.mark.timeout(900)]

DATA = "/var/lib/etcd/data"
DAMAGE = f"""
until grep -q damaged {DATA}/member/snap/db; do sleep 0.1; done
for offset in $(grep -aboE '(damaged)+' {DATA}/member/snap/db | cut -d: -f1); do
    dd if=/dev/zero of={DATA}/member/snap/db bs=1 seek=$((offset - 8)) count=8 conv=notrunc
done
"""
BACK_UP = "Back up the cluster"
FAULTS = {"stopped": "systemctl stop etcd", "damaged": DAMAGE}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("discard")
    given = {"settings": {"enable-v2": True}, "backup_before_change": True, "backup_dir": str(folder / "backups")}
    with prepared(folder, tls=False, **given) as made:
        for name in NAMES:
            made.copy_release(ETCD_3_5, name, "/opt/etcd/bin")
        made.play("deploy")
        for day in ("monday", "tuesday"):
            put(made, day)
            made.shell("n1", "etcdctl snapshot save /root/day.db")
            (folder / day).write_bytes(b"".join(made.containers["n1"].get_archive("/root/day.db")[0]))
        yield made


def put(site, value):
    return site.cluster.live[0].gateway.put("key", value)


def put_v2(site):
    urllib.request.urlopen(
        urllib.request.Request(f"{site.cluster.endpoints[0]}/v2/keys/old", b"value=1", method="PUT")
    ).close()


def backups(site):
    return len(list(site.folder.glob("backups/*.db")))


def restoring(site, day, **variables):
    return {"restore_from": str(site.folder / day), "forget": "etcd", **variables}


def succeeds(site, *arguments, **variables):
    tasks = site.run(*arguments, **variables)
    assert [task.result for task in tasks if task.outcome not in ("ok", "skipped")] == []
    return [task.result for task in tasks]


def compaction_seen_after(site, revision):
    """A watcher that resumes on any member is canceled with the same, higher revision."""
    site.wait_healthy()
    request, told = {"create_request": {"key": encoded("key"), "start_revision": revision + 1}}, set()
    for member in site.cluster.live:
        with closing(member.gateway.stream("/watch", request, 20)) as responses:
            told.add(next(int(one["compact_revision"]) for one in responses if one.get("canceled")))
    (compacted,) = told
    assert compacted > revision
    return compacted


def test_an_older_snapshot_raises_the_revision_also_after_kills(site):
    succeeds(site, "restore", **restoring(site, "tuesday"))
    assert backups(site) == 1
    with site.killed_after("Rehearse the restore", "restore", "--forks=1", **restoring(site, "monday")):
        seen = put(site, "late")
    site.kill_after("Activate the restored", "restore", "--forks=1", **restoring(site, "monday"))
    succeeds(site, "restore", **restoring(site, "monday"))
    assert compaction_seen_after(site, seen) == 2_000_000_002


def test_a_failed_backup_leaves_no_copy_of_the_snapshot_and_stops_no_member(site):
    variables = restoring(site, "monday", restore_again="after the backup")
    seen = put(site, "kept")
    tasks = site.run("restore", **{**variables, "backup_dir": str(site.folder / "monday/backups")})
    outcomes = {task.host: (task.outcome, task.result["changed"]) for task in tasks if BACK_UP in task.name}
    assert sorted(outcomes.values()) == [("failed", False), ("ok", True), ("ok", True)]
    site.on_all(f"test ! -e {DATA}/restore.snapshot")
    assert put(site, "still the same cluster") == seen + 1

    site.kill_after(BACK_UP, "restore", **variables)
    summary = succeeds(site, "restore", **variables)[-1]["summary"]
    newest = max(site.folder.glob("backups/*.db"))
    assert any(str(newest) in line for line in summary["changes"])
    assert compaction_seen_after(site, seen + 1)


@pytest.mark.parametrize("fault", FAULTS)
def test_a_cluster_that_cannot_be_backed_up_is_kept_and_reported(site, fault):
    seen, before = put(site, fault * 200), backups(site)
    site.on_all(FAULTS[fault])
    summary = succeeds(site, "restore", **restoring(site, "monday", restore_again=fault))[-1]["summary"]
    assert compaction_seen_after(site, seen)
    assert backups(site) == before
    assert any("not backed up" in line and DATA in line for line in summary["changes"])


@pytest.mark.parametrize("lost", ["hosts", "controller"])
def test_the_revision_rises_if_the_replaced_data_is_gone(site, lost):
    seen = put(site, lost)
    site.on_all(f"systemctl stop etcd && rm -r {DATA}/* {'/var/lib/quorum-etcd' * (lost == 'hosts')}")
    if lost == "controller":
        shutil.rmtree(site.folder / "backups")
    else:
        (refused,) = site.failures("restore", **restoring(site, "monday"))
        assert refused["refusal"]["code"] == "later_writes_exist"
    succeeds(site, "restore", **restoring(site, "monday", accept=["later_writes_exist"]))
    assert compaction_seen_after(site, seen)


def test_every_backup_fails_for_v2_keys_until_they_are_accepted(site):
    put_v2(site)
    snapshot = {"endpoints": site.cluster.endpoints, "dest": "/root/v3.db"}
    play = site.write_play(hosts="n1", tasks=[{"quorum.etcd.etcd_snapshot": snapshot}])
    assert codes(site.failures(play)) == {"v2_keys"}

    assert codes(site.failures("deploy", backup_schedule="yearly")) == {"job_failed"}
    site.on_all("ls /var/backups/etcd/*.db")
    findings = site.failure("check", backup_schedule="yearly")["findings"]
    assert [finding["code"] for finding in findings if finding["severity"] == "failure"] == ["job_failed"]

    site.play("deploy", backup_schedule="yearly", accept=["v2_keys"])
    site.play("check", backup_schedule="yearly", accept=["v2_keys"])
    site.play("deploy", backup_schedule="")


@pytest.mark.follows("v2_keys")
def test_v2_keys_are_lost_only_with_consent(site):
    put_v2(site)
    site.shell("n1", "systemctl stop etcd")
    site.shell("n2", "until etcdctl put key behind; do sleep 1; done")
    seen = put(site, "unknown to n1")
    site.on_all(f"systemctl stop etcd && rm -r {DATA}/member", ["n2", "n3"])
    (refused,) = site.failures("recover", recover_from="n1")
    assert codes([refused]) == {"v2_keys"}
    succeeds(site, "recover", *arguments_in(step_of(refused)), recover_from="n1")
    assert compaction_seen_after(site, seen)


def test_a_later_wipe_takes_the_backup_from_the_data(site):
    seen = put(site, "last")
    succeeds(site, "uninstall", forget="etcd", backup_before_change=False)
    site.on_all("rm /opt/etcd/bin/etcd")
    results = succeeds(site, "uninstall", forget="etcd", wipe_stale_data=True)
    assert [one["snapshot"]["revision"] for one in results if "snapshot" in one] == [seen]
    assert all("member" not in names.split() for names in site.on_all(f"ls {DATA} || true").values())
