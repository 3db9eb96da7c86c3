# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scheduled maintenance and the metrics export in the full sandbox. The tests share one cluster and run in order."""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from etcd_testbed import waiting
from etcd_testbed.writer import Writer
from tests.integration.playbooks.deployment import NAMES, prepared
from tests.support.findings import failures_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

MIB = 2**20
GIVEN = {
    "maintain_schedule": "2099-01-01",
    "textfile_dir": "/srv/textfiles",
    "defrag_min_size": 4 * MIB,
    "wait_timeout": 30,
    "settings": {"unsafe-no-fsync": True, "quota-backend-bytes": 48 * MIB},
}
PUT = "head -c 1000000 /dev/zero | etcdctl.sh put big"
# Each member commits at its own times. With larger values, one can raise NOSPACE while another is under 90% full.
FILL = "while head -c 200000 /dev/zero | etcdctl.sh put /app/history; do :; done"
FRAGMENT = f"""
for _ in $(seq 20); do {PUT}; done
etcdctl.sh compact --physical $(etcdctl.sh put big small -w fields | sed -n 's/"Revision" : //p')
for _ in 1 2 3; do etcdctl.sh put big small; sleep 0.2; done
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with prepared(tmp_path_factory.mktemp("timers"), tls=True, capabilities=("SYS_ADMIN",), **GIVEN) as made:
        made.on_all("install -d -o nobody -m 750 /srv/textfiles")
        made.play("deploy")
        assert set(made.on_all("stat -c '%U %a' /srv/textfiles").values()) == {"nobody 750"}
        yield made


def fire(site, names=NAMES):
    """Starts the services at once, and returns their status files."""
    command = "systemctl start etcd-maintain 2> /dev/null; cat /var/lib/quorum-etcd/etcd-maintain/last_run.json"
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda name: json.loads(site.shell(name, command)), names))


def outcomes(statuses):
    print(statuses)
    return {"failed" if one["error"] else one.get("skipped", "done").partition(":")[0] for one in statuses}


def defragmentations(site, since):
    """The member of each start and each end, in order, from etcd's logs."""
    logs = site.on_all(f"journalctl --sync; journalctl --unit etcd --since @{since:.3f} --output cat")
    event = re.compile(r'"ts":"([^"]+)".*"msg":"(?:starting|finished) defragment"')
    return [name for _time, name in sorted((time, name) for name, log in logs.items() for time in event.findall(log))]


def metrics(site):
    text = site.shell("n2", "systemctl start etcd-metrics && cat /srv/textfiles/*.prom")
    samples = re.findall(r'(?m)^quorum_etcd_(\w+)\{.*?"([^"]*)"\} (\d+)$', text)
    return {(name, last_label): int(value) for name, last_label, value in samples}


def test_nothing_happens_during_another_run_or_while_a_member_is_down(site):
    site.shell("n1", FRAGMENT)
    began, hook = time.time(), site.folder / "wait.yml"
    hook.write_text(yaml.safe_dump([{"pause": {"seconds": 300}}]))
    with site.killed_after("Plan the cluster", "reboot", before_reboot_tasks=str(hook)):
        assert outcomes(fire(site)) == {"run_in_progress"}
    assert site.failures("deploy") == []
    site.shell("n3", "systemctl stop etcd")
    assert outcomes(fire(site, ["n1", "n2"])) == {"member_unhealthy"}
    site.shell("n3", "systemctl start etcd")
    site.wait_healthy()
    assert defragmentations(site, began) == []
    assert [one["code"] for one in site.run("check")[-1].result["findings"]].count("job_skipped") == 1


def test_all_timers_at_once_defragment_each_member_once_and_the_leader_last(site):
    leader = next(
        name
        for name, text in site.on_all("etcdctl.sh --endpoints 127.0.0.1:2379 endpoint status -w json").items()
        for status in [json.loads(text)[0]["Status"]]
        if status["leader"] == status["header"]["member_id"]
    )
    began = time.time()
    with Writer(site.cluster, rate=50, deadline=waiting.DEADLINE_SECONDS) as writer:
        writer.wait_acknowledged()
        assert outcomes(fire(site)) == {"done"}
        report = writer.stop()
    order = [*(name for name in NAMES if name != leader), leader]
    assert defragmentations(site, began) == [name for name in order for _event in ("start", "end")]
    assert (report.lost, list(report.violations)) == (0, [])
    assert metrics(site)["task_last_success_timestamp_seconds", "maintain"] >= int(began)


def test_a_full_database_is_repaired_although_the_alarm_blocks_the_lock(site):
    site.shell("n1", f"for _ in $(seq 32); do {PUT}; done; {FILL}")
    assert metrics(site)["alarm", "NOSPACE"] == 1
    began = time.time()
    # A timer that has defragmented its member waits only a few seconds for the last one, which disarms the alarm.
    assert outcomes(fire(site)) - {"cluster_unsettled"} == {"done"}
    events = defragmentations(site, began)
    assert (events[::2], sorted(events[::2])) == (events[1::2], list(NAMES))
    assert metrics(site)["alarm", "NOSPACE"] == 0
    site.on_all(PUT)


def test_maintenance_settings_without_the_data_directory_still_work(site):
    path = "/etc/etcd/maintain.conf"
    site.shell("n1", f"grep -q data_dir {path} && sed -i s/data_dir/unknown_key/ {path}")
    found = outcomes(fire(site, ["n1"]))
    site.shell("n1", f"sed -i s/unknown_key/data_dir/ {path}")
    assert found == {"done"}


def test_a_failed_run_and_a_stopped_timer_are_reported_and_repaired(site):
    site.shell("n2", "sed -i s/client.key/missing.key/ /etc/etcd/maintain.conf; systemctl stop etcd-maintain.timer")
    site.shell("n3", "systemctl stop etcd-maintain.timer")
    assert outcomes(fire(site, ["n2"])) == {"failed"}
    found = metrics(site)
    assert (found["task_failed", "maintain"], found["task_overdue", "maintain"]) == (1, 1)
    reported = failures_in(site.run("check", exit_code=2))
    assert [(one["code"], one["member"]) for one in reported] == [("job_failed", "n2"), ("job_inactive", "n3")]
    assert site.failures("deploy") + site.failures("check") == []


@pytest.mark.parametrize("default", ["ln -s python3.99 python3", "ln -s false python3", "true"])
def test_the_jobs_survive_the_removal_of_their_interpreter(site, default):
    """After a distribution upgrade, python3 is the new version, fails the version test, or is missing."""
    old = site.shell("n2", "readlink /usr/bin/python3")
    site.shell("n2", f"cd /usr/bin && mv {old} python3.99 && rm python3 && {default}")
    try:
        site.shell("n2", "rm /srv/textfiles/*.prom && systemctl start etcd-maintain")
        assert metrics(site)["task_failed", "maintain"] == 0
    finally:
        site.shell("n2", f"cd /usr/bin && mv python3.99 {old} && ln -sf {old} python3")


def test_the_jobs_and_the_script_log_in_and_unset_variables_remove_the_jobs(site):
    given, pids = {"root_password": "Xq7-test-only", "accept": ["would_lock_out_clients"]}, site.pids
    assert site.failures("deploy", **given) == []
    assert (outcomes(fire(site)), metrics(site)["alarms_known", "etcd"]) == ({"done"}, 1)
    site.on_all("ETCDCTL_PASSWORD=Xq7-test-only etcdctl.sh user list && ! grep Xq7 /usr/local/bin/etcdctl.sh")
    assert site.failures("deploy", **{**given, "textfile_dir": "/srv/other"}) == []
    assert set(site.on_all("find /srv -name '*.prom'").values()) == {"/srv/other/quorum-etcd-etcd.prom"}
    assert site.failures("deploy", **{**given, "textfile_dir": "", "maintain_schedule": ""}) == []
    left = site.on_all("find /srv /etc /var/lib | grep -E 'etcd.(maintain|metrics)|[.]prom' || true")
    assert (set(left.values()), site.pids) == ({""}, pids)
