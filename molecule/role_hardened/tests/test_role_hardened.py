# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd runs fully sandboxed with separate data and WAL disks, and no write was lost."""

from __future__ import annotations

import json
import re

from etcd_testbed.verification.starts import starts
from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost

__all__ = ["test_no_acknowledged_write_is_lost"]

MAX_EXPOSURE = 1.5
"""The systemd-analyze score, from 0 (safe) to 10. Network access accounts for most of it."""
LOGS = {"etcd1": "/srv/log/wal", "etcd2": "/srv/data/member/wal", "etcd3": "/srv/other/wal"}


def test_unit_exposure_is_low(node, capsys):
    output = node.host.check_output("systemd-analyze security --no-pager etcd.service")
    exposure = float(re.search(r"Overall exposure level for etcd.service: ([0-9.]+)", output).group(1))
    with capsys.disabled():
        print(f"\n{output}\n[measured] systemd-analyze security etcd.service on {node.name}: {exposure}")
    assert exposure <= MAX_EXPOSURE


def test_the_process_is_in_the_sandbox(node):
    """systemd skips settings that it cannot apply, so checking the unit file is not enough."""
    status = node.host.check_output("cat /proc/$(pgrep -x etcd)/status")
    found = dict(re.findall(r"^(\w+):\s+(\S+)", status, re.MULTILINE))
    assert (found["Seccomp"], found["NoNewPrivs"], int(found["CapBnd"], 16)) == ("2", "1", 0)
    writable = node.host.check_output(
        "awk '$6 ~ /^rw/ && $5 !~ /^.(dev|proc|run|sys|tmp|var.tmp)/ {print $5}' /proc/$(pgrep -x etcd)/mountinfo"
    )
    places = {"/srv/data", LOGS[node.name].removesuffix("/wal")} - {"/srv/data/member"}
    assert set(writable.split()) == places


def test_the_host_takes_backups_in_the_same_sandbox(node):
    """The role triggered one backup, and the next is scheduled."""
    output = node.host.check_output("systemd-analyze security --no-pager etcd-backup.service")
    assert float(re.search(r"exposure level for etcd-backup.service: ([0-9.]+)", output).group(1)) <= MAX_EXPOSURE
    last = json.loads(node.host.file("/var/backups/etcd/last_run.json").content_string)
    assert last["error"] is None
    assert node.host.file(last["newest"]["path"]).size == last["newest"]["size"]
    assert "03:" in node.host.check_output("systemctl list-timers --no-pager etcd-backup.timer")


def test_the_timer_takes_a_backup(node):
    """Uses the role's timer with an overridden schedule."""
    folder = "/run/systemd/system/etcd-backup.timer.d"
    soon = r"[Timer]\nOnCalendar=*:*:*\nRandomizedDelaySec=0\nAccuracySec=1ms\n"
    before = len(node.host.file("/var/backups/etcd").listdir())
    node.host.check_output(f"mkdir -p {folder} && printf '{soon}' > {folder}/soon.conf")
    node.host.check_output("systemctl daemon-reload && systemctl restart etcd-backup.timer")
    more = f"until [ $(ls /var/backups/etcd | wc --lines) -gt {before} ]; do sleep 0.1; done"
    node.host.check_output(f"timeout 60 sh -c '{more}'")
    node.host.check_output("systemctl stop etcd-backup.timer")


def test_the_timer_runs_as_long_as_etcd(node):
    """Both restart after a crash, and both stop after a clean exit.

    A removed member exits cleanly, and its host must no longer back up the cluster's data.
    """

    def wait_until(etcd: str, timer: str) -> None:
        states = "echo $(systemctl is-active etcd etcd-backup.timer)"
        until = f'until [ "$({states})" = "{etcd} {timer}" ]; do sleep 0.2; done'
        node.host.check_output(f"timeout 60 sh -c '{until}'")

    node.host.check_output("rm -r /run/systemd/system/etcd-backup.timer.d && systemctl daemon-reload")
    node.host.check_output("systemctl start etcd-backup.timer && systemctl kill --signal=KILL etcd")
    node.host.check_output("timeout 60 sh -c 'while systemctl is-active etcd; do sleep 0.1; done'")
    wait_until("active", "active")
    node.host.check_output("pkill -TERM -x etcd")
    wait_until("inactive", "inactive")
    node.host.check_output("systemctl start etcd")
    wait_until("active", "active")


def test_wal_is_in_the_configured_directory(node):
    """A rebuild leaves the removed member's WAL for the operator to delete."""
    found = node.host.check_output("find /srv -name '*.wal' -printf '%h\\n' | sort -u").split()
    assert found == (["/srv/log/wal"] if node.name == "etcd3" else []) + [LOGS[node.name]]


def test_a_snapshot_is_saved(node):
    node.etcdctl("snapshot", "save", "/root/snapshot")
    assert "total" not in node.etcdctl("endpoint", "health")


def test_unit_requires_its_mounts(node):
    required = node.host.check_output("systemctl show --property=Requires --value etcd").split()
    assert "srv-data.mount" in required
    assert ("srv-log.mount" in required) == (node.name == "etcd1")


def test_unit_section_settings_are_applied(node):
    after = node.host.check_output("systemctl show --property=After --value etcd").split()
    assert {"network-online.target", "chrony.service", "remote-fs.target"} <= set(after)


def test_unit_section_change_causes_no_restart(node):
    """One start at bootstrap, one for the disk, and two in the timer test."""
    assert starts(node) == 4
