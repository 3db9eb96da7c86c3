# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each test causes a playbook's refusal or error, runs the command that it names, and ends with a healthy cluster.

The tests share one of Debian's clusters, once as a foreign cluster and once after the role has adopted it.
"""

from __future__ import annotations

import gzip
import json
import re
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from etcd_testbed import waiting
from etcd_testbed.filling import fill
from etcd_testbed.gateway import Gateway
from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support.ansible_playbook import TaskEnded
from tests.support.findings import follow
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes

pytestmark = [pytest.mark.expensive, pytest.mark.sampled("shared")]

MODULE_WORDS = re.compile(r"state: |accept: |\b(username|ca_cert|wait_timeout|member_id|etcd_member)\b")
LEASE = "/run/quorum-etcd/etcd.lease"
MEMBER = "/var/lib/etcd/default/member"
QUOTA = 16 * 2**20
QUICK = {"wait_timeout": 3}

# For next steps that do not depend on who manages the cluster, or that only a foreign cluster gets.
foreign_only = pytest.mark.parametrize("shared", ["foreign"], indirect=True)


@pytest.fixture(scope="module", params=["foreign", "managed"])
def shared(request, tmp_path_factory):
    with origin("debian", tmp_path_factory.mktemp("advice")) as cluster:
        cluster.is_foreign = request.param == "foreign"
        cluster.set_group(*cluster.names, backup_before_change=False)
        if not cluster.is_foreign:
            day_two.succeeds(cluster, "adopt")
        yield cluster


@pytest.fixture
def cluster(shared):
    shared.put("kept", "yes")
    yield shared
    day_two.reconnect(shared)
    assert (sorted(shared.members()), shared.get("kept")) == (shared.names, "yes")


def advice(cluster, code, playbook, *options, **variables):
    failures = day_two.failures(cluster, playbook, *options, **variables)
    assert codes(failures) == {code}, failures
    step = step_of(failures[0])
    assert not MODULE_WORDS.search(step), step
    return step


def run_advised(cluster, step, playbook):
    day_two.succeeds(cluster, playbook, *arguments_in(step, playbook))


def start_as_advised(cluster, step):
    run_advised(cluster, step, "restart" if cluster.is_foreign else "deploy")


def stop(cluster, *names):
    for name in names:
        cluster.shell(name, "systemctl stop etcd")


def etcdctl(cluster, arguments):
    """Waits while etcd rejects membership changes, as it does for 5 s after a member has connected."""
    command = f"for try in $(seq 30); do etcdctl {arguments} 2>/dev/null && exit; sleep 1; done; exit 1"
    return cluster.shell("node1", command)


@pytest.mark.follows("member_unhealthy", "quorum_alive", "would_lose_quorum", foreign=True)
def test_one_stopped_member_is_started(cluster):
    stop(cluster, "node3")
    steps = [
        advice(cluster, "member_unhealthy", "maintain", defrag_threshold=0, defrag_min_size=0, **QUICK),
        advice(cluster, "quorum_alive", "recover"),
        advice(cluster, "would_lose_quorum", "remove", member="node2", **QUICK),
    ]
    playbook = "restart" if cluster.is_foreign else "deploy"
    assert [arguments_in(step, playbook) for step in steps] == [[]] * 3
    start_as_advised(cluster, steps[0])
    day_two.succeeds(cluster, "maintain", defrag_threshold=0, defrag_min_size=0)


@pytest.mark.follows("no_quorum", "quorum_can_return", "connection_refused", foreign=True)
@pytest.mark.parametrize("running", [1, 0])
def test_stopped_majority_is_started(cluster, running):
    stop(cluster, *cluster.names[running:])
    step = advice(cluster, "no_quorum" if running else "connection_refused", "remove", member="node3", **QUICK)
    assert (
        arguments_in(advice(cluster, "quorum_can_return", "recover"), "restart" if cluster.is_foreign else "deploy")
        == []
    )
    start_as_advised(cluster, step)


@pytest.mark.follows("another_learner", "member_unstarted", foreign=True)
@pytest.mark.parametrize(("code", "flag"), [("another_learner", "--learner"), ("member_unstarted", "")])
def test_abandoned_join_is_removed(cluster, code, flag):
    etcdctl(cluster, f"member add gone {flag} --peer-urls=http://{cluster.hosts['node1'].address}:2390")
    step = advice(cluster, code, "replace", member="node3", **QUICK)
    run_advised(cluster, step, "remove")


@pytest.mark.follows("data_lost", foreign=True)
def test_member_without_data_is_rebuilt(cluster):
    cluster.shell("node3", f"systemctl stop etcd; rm -r {MEMBER}")
    run_advised(cluster, advice(cluster, "data_lost", "restart"), "replace")


@pytest.mark.follows("stale_data", "cluster_id_mismatch", foreign=True)
@pytest.mark.parametrize("code", ["stale_data", "cluster_id_mismatch"])
def test_removed_member_joins_again(cluster, code):
    etcdctl(cluster, f"member remove {int(cluster.members()['node3']):x}")
    stop(cluster, "node3")
    if code == "cluster_id_mismatch":
        alone = f"setpriv --reuid etcd etcd --data-dir {cluster.layout.data_dir} 2>/dev/null"
        write = "etcdctl --dial-timeout 60s --command-timeout 60s put a b"
        cluster.shell("node3", f"rm -r {MEMBER}; {alone} & {write}; kill $!; wait; true")
    run_advised(cluster, advice(cluster, code, "restart"), "replace" if cluster.is_foreign else "deploy")


@pytest.mark.follows("corruption_undecided", "member_corrupt", "corruption_passed", foreign=True)
def test_corrupt_member_is_rebuilt(cluster):
    cluster.put("key", "as it was written")
    cluster.shell("node3", "etcdctl get key; systemctl stop etcd")
    cluster.shell("node3", f"sed -i 's/as it was written/as it was altered/g' {MEMBER}/snap/db")
    alarm = {"action": "ACTIVATE", "memberID": str(cluster.members()["node3"]), "alarm": "CORRUPT"}
    request = f"urllib.request.urlopen('http://localhost:2379/v3/maintenance/alarm', b'''{json.dumps(alarm)}''')"
    cluster.shell("node1", f"python3 - <<'END'\nimport urllib.request\n{request}\nEND")
    # The hashes decide nothing while a member is stopped, but the files do.
    step = advice(cluster, "corruption_undecided", "maintain")
    cluster.shell("node3", "systemctl start etcd")
    # Nor do they after an earlier test has rebuilt a member.
    (refused,) = day_two.failures(cluster, "maintain")
    assert refused["refusal"]["code"] in ("member_corrupt", "corruption_undecided")
    assert step_of(refused) == step
    run_advised(cluster, step, "remove")
    assert arguments_in(advice(cluster, "corruption_passed", "maintain")) == arguments_in(step, "maintain")
    run_advised(cluster, step, "maintain")
    run_advised(cluster, step, "replace")
    assert cluster.shell("node3", "etcdctl get key --consistency=s --print-value-only") == "as it was written"


@pytest.mark.follows("run_in_progress", "record_unreadable", "format_too_new", foreign=True)
@foreign_only
def test_lease_of_another_run_or_version(cluster):
    with closing(iter(cluster.launch("maintain"))) as events:
        next(one for one in events if isinstance(one, TaskEnded) and one.name.endswith("Show the database sizes"))
        lease = json.loads(cluster.shell("node1", f"cat {LEASE}"))

    def write(content):
        cluster.shell("node1", f"cat > {LEASE} <<'END'\n{content}\nEND")

    def write_theirs(ttl):
        now = {**lease["renewed_at"], "uptime": float(cluster.shell("node1", "cat /proc/uptime").split()[0])}
        holder = {**lease["holder"], "host": "other", "run_id": "other", "boot_id": "other"}
        write(json.dumps({**lease, "ttl": ttl, "is_released": False, "holder": holder, "renewed_at": now}))

    for code, content in (("record_unreadable", "{"), ("format_too_new", json.dumps({**lease, "format_version": 99}))):
        write(content)
        assert "elete the file" in advice(cluster, code, "maintain")
    cluster.shell("node1", f"rm {LEASE}")
    day_two.succeeds(cluster, "maintain")
    write_theirs(ttl=10_000)
    arguments = arguments_in(advice(cluster, "run_in_progress", "maintain"))
    write_theirs(ttl=20)
    day_two.succeeds(cluster, "maintain", *arguments)


@pytest.mark.follows("would_replace_data", "snapshot_damaged", "snapshot_missing", foreign=True)
@foreign_only
def test_restore_gets_its_consents(cluster, tmp_path):
    copy, arguments = tmp_path / "db", []
    assert "etcd_cluster_restore_from" in advice(cluster, "snapshot_missing", "restore", restore_from=str(copy))
    copy.write_bytes(Path(day_two.back_up(cluster)).read_bytes()[:-32])
    cluster.put("later", "replayed")
    for code in ("snapshot_damaged", "would_replace_data"):
        arguments += arguments_in(advice(cluster, code, "restore", *arguments, restore_from=str(copy)))
    day_two.succeeds(cluster, "restore", *arguments, restore_from=str(copy), restore_until="end")
    day_two.reconnect(cluster)
    assert cluster.get("later") == "replayed"


@pytest.mark.follows("not_a_snapshot", "snapshot_too_large", "restore_interrupted", "path_unusable", foreign=True)
def test_restore_gets_the_right_file_and_is_finished(cluster, tmp_path):
    archive = tmp_path / "etcd.db.gz"
    archive.write_text("notes")
    advice(cluster, "path_unusable", "backup", backup_dir=str(archive))
    restore = {"restore_from": str(archive), "forget": "etcd"}
    assert "another snapshot" in advice(cluster, "not_a_snapshot", "restore", **restore)
    archive.write_bytes(gzip.compress(Path(day_two.back_up(cluster)).read_bytes()))
    step = advice(cluster, "snapshot_too_large", "restore", restore_max_size="4KiB", **restore)
    assert "raise etcd_cluster_restore_max_size" in step
    day_two.succeeds(cluster, "restore", **restore)
    for name in cluster.names:
        cluster.shell(name, f"systemctl stop etcd; mv {MEMBER} {MEMBER}.new")
    assert arguments_in(advice(cluster, "restore_interrupted", "restart"), "restore")
    day_two.succeeds(cluster, "restore", **restore)


@pytest.mark.follows("limit_exceeded", foreign=True)
@foreign_only
def test_input_beyond_a_limit_is_replaced(cluster, tmp_path):
    download = tmp_path / "download"
    download.joinpath(*"d" * 100).mkdir(parents=True)
    shutil.copytree(Path(day_two.back_up(cluster)).parent, download / "backups")
    restore = {"restore_until": "end", "forget": "etcd"}
    advice(cluster, "limit_exceeded", "restore", restore_from=str(download), **restore)
    day_two.succeeds(cluster, "restore", "--check", restore_from=str(download / "backups"), **restore)

    cluster.shell("node3", "cp -a /etc/default/etcd /root/etcd; truncate -s 1G /etc/default/etcd")
    try:
        advice(cluster, "limit_exceeded", "restart")
        shown = day_two.result_of(cluster.run("status"), "Show the members")
        assert [(one["code"], one["member"]) for one in shown["findings"] if one["severity"] == "failure"] == [
            ("inspection_failed", "node3")
        ]
        assert [member["healthy"] for member in shown["members"]] == [True] * 3
        assert "inspection_failed" in [one["code"] for one in day_two.failures(cluster, "check")[-1]["findings"]]
    finally:
        cluster.shell("node3", "mv /root/etcd /etc/default/etcd")
    day_two.succeeds(cluster, "restart", "--check")


@pytest.mark.follows("restart_failed", "timeout", foreign=True)
@foreign_only
def test_cause_on_the_host_is_removed(cluster):
    drop_in = "/etc/systemd/system/etcd.service.d/fails.conf"
    content = "[Service]\\nExecStartPre=/bin/false\\n"
    cluster.shell("node3", f"mkdir -p $(dirname {drop_in}); printf '{content}' > {drop_in}; systemctl daemon-reload")
    assert "journalctl" in advice(cluster, "restart_failed", "restart", members=["node3"])
    cluster.shell("node3", f"rm {drop_in}; systemctl daemon-reload")
    day_two.succeeds(cluster, "restart", members=["node3"])
    for name in cluster.names:
        cluster.shell(name, "pkill -STOP -x etcd")
    step = advice(cluster, "timeout", "maintain", request_timeout=1)
    assert follow({"next_step": step}, cluster.shell, None) == ["kill"] * len(cluster.names)
    day_two.succeeds(cluster, "maintain", request_timeout=15)


@pytest.mark.follows("recovery_unconfirmed", "no_survivor", "data_damaged", foreign=True)
def test_recovery_is_confirmed(cluster):
    cluster.shell("node1", "etcdctl get kept")
    for name in cluster.names[1:]:
        cluster.shell(name, f"systemctl stop etcd; rm -r {MEMBER}")
    assert advice(cluster, "no_survivor", "recover", recover_from="node2").endswith("node1.")
    consent = arguments_in(advice(cluster, "recovery_unconfirmed", "recover"))
    cluster.shell("node1", f"systemctl stop etcd; rm -r {MEMBER}/wal")
    day_two.succeeds(cluster, "recover", *arguments_in(advice(cluster, "data_damaged", "recover", *consent)))


@pytest.mark.follows("space_not_freed", foreign=True)
@foreign_only
def test_key_history_is_discarded(cluster):
    settings = "/etc/default/etcd"
    for name in cluster.names:
        cluster.shell(name, f"echo ETCD_QUOTA_BACKEND_BYTES={QUOTA} >> {settings}; systemctl restart etcd")
    day_two.reconnect(cluster)
    fill(Gateway(cluster.hosts["node1"].url(2379, "http")), overwrite=True)
    day_two.succeeds(cluster, "maintain", *arguments_in(advice(cluster, "space_not_freed", "maintain", compact=False)))
    cluster.put("writable", "again")


@pytest.mark.follows("data_dir_changed", "wal_dir_changed")
@pytest.mark.parametrize("shared", ["managed"], indirect=True)
def test_changed_directories_are_reverted(cluster):
    step = advice(cluster, "data_dir_changed", "deploy", data_dir="/srv/etcd")
    (data_dir,) = re.findall(r"Set etcd_cluster_data_dir to (\S+)\.", step)
    step = advice(cluster, "wal_dir_changed", "deploy", data_dir=data_dir, wal_dir="/srv/wal")
    assert step.startswith("Revert etcd_cluster_wal_dir")
    day_two.succeeds(cluster, "deploy", data_dir=data_dir)


@pytest.mark.follows("auth_required", "auth_failed", "would_stop_writes", "root_password_unknown", foreign=True)
def test_foreign_cluster_with_authentication(tmp_path):
    with origin("debian", tmp_path, size=1) as cluster:
        password = "Sesame-open"
        # Without free pages, no defragmentation would be due.
        cluster.shell("node1", "seq 100000 | etcdctl put large")
        revision = json.loads(cluster.shell("node1", "etcdctl put large '' -w json"))["header"]["revision"]
        cluster.shell("node1", f"etcdctl compact --physical {revision}")
        cluster.shell("node1", f"etcdctl user add root:{password} && etcdctl auth enable")
        assert "etcd_cluster_root_password" in advice(cluster, "auth_required", "maintain")
        assert "etcd_cluster_root_password" in advice(cluster, "auth_failed", "maintain", root_password="Wrong-one")
        variables = {"root_password": password, "defrag_threshold": 0, "defrag_min_size": 0}
        step = advice(cluster, "would_stop_writes", "maintain", **variables)
        day_two.succeeds(cluster, "maintain", *arguments_in(step), **variables)
        restore = {"restore_from": day_two.back_up(cluster, root_password=password), "forget": "etcd"}
        cluster.shell("node1", f"etcdctl --user root:{password} auth disable")
        assert "etcd_cluster_root_password" in advice(cluster, "root_password_unknown", "restore", **restore)
        day_two.succeeds(cluster, "restore", root_password=password, **restore)
        assert "true" in cluster.shell("node1", f"etcdctl --user root:{password} auth status")


@pytest.mark.follows("unclaimed_data", foreign=True)
def test_data_of_a_disabled_unit_is_adopted(tmp_path):
    with origin("debian", tmp_path, size=1) as cluster:
        cluster.put("kept", "yes")
        for name in cluster.names:
            cluster.shell(name, "systemctl disable --now etcd")
        new = {"service": "store", "data_dir": "/srv/store", "tls": False, "allow_plaintext": True}
        step = advice(cluster, "unclaimed_data", "deploy", install_from="present", program_dir="/usr/bin", **new)
        for name in cluster.names:
            cluster.shell(name, "systemctl enable --now --no-block etcd")
        day_two.reconnect(cluster)
        run_advised(cluster, step, "adopt")
        assert cluster.get("kept") == "yes"


@pytest.mark.follows("tls_error", foreign=True)
def test_foreign_cluster_with_auto_tls(tmp_path):
    with origin("debian", tmp_path) as cluster:
        for name in cluster.names:
            edit = "sed -i '/CLIENT_URLS/s/http:/https:/g' /etc/default/etcd"
            cluster.shell(name, f"{edit}; echo ETCD_AUTO_TLS=true >> /etc/default/etcd; systemctl restart etcd")
        health = "etcdctl --endpoints https://localhost:2379 --insecure-skip-tls-verify endpoint health --cluster"
        waiting.until(
            "the members", lambda: cluster.shell("node1", f"{health} >/dev/null 2>&1 || echo unhealthy") or None
        )
        arguments = arguments_in(advice(cluster, "tls_error", "status"))
        status = day_two.result_of(day_two.succeeds(cluster, "status", *arguments), "Show the members")
        assert [member["healthy"] for member in status["members"]] == [True] * 3
        day_two.succeeds(cluster, "backup", *arguments)
        day_two.succeeds(cluster, "restart", *arguments, members=["node1"])
