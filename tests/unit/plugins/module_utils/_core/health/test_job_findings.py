# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cause that shows on several hosts and in several jobs is one finding."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import HostBackups
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.job_findings import job_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, wording

from tests.unit.plugins.module_utils._core.archive.test_health import host

NAMES = ("n1", "n2", "n3")


def rclone(second, file, cause="connection refused"):
    return f'rclone exited with code 1. 2027/01/08 10:00:0{second} Failed: Put "http://storage/{file}": {cause}'


def backups(name, **fields):
    return HostBackups(name, unit="etcd-backup", **fields)


def test_a_broken_destination_is_one_finding_with_its_error_once():
    archives = [host(name, offsite_error=rclone(n, f"{n}-90.wal"), behind=True) for n, name in enumerate(NAMES[:2])]
    failed = [backups(name, offsite_error=rclone(n, f"2027-01-0{n}.db")) for n, name in enumerate(NAMES)]
    (finding,) = job_findings(archives, failed)
    assert (finding.code, finding.member, "n1, n2, n3" in finding.message) == ("offsite_failed", "", True)
    error, missing_writes = finding.evidence
    assert (error.count("connection refused"), "1970-01-01T00:16:40Z" in missing_writes) == (1, True)
    assert "etcd-backup on n1, n2, n3, and systemctl start etcd-archive on n1, n2." in finding.next_step


def test_another_error_keeps_its_own_evidence():
    causes = {"n1": "status 403", "n2": "status 507", "n3": "status 403"}
    (finding,) = job_findings([], [backups(name, offsite_error=rclone(1, "a.db", causes[name])) for name in NAMES])
    assert [(line.partition(":")[0], line[-3:]) for line in finding.evidence] == [
        ("n1 (similar on n3)", "403"),
        ("n2", "507"),
    ]


def test_each_damaged_member_is_reported_once():
    findings = job_findings([], [backups(name, damaged_members=("n2", "n3")) for name in NAMES])
    assert [(finding.code, finding.member) for finding in findings] == [("data_damaged", "n2"), ("data_damaged", "n3")]


def test_a_backup_on_the_controller_is_repeated_with_the_playbook():
    failed = [backups("n1", offsite_error="denied"), HostBackups("the controller", offsite_error="denied")]
    on_host, on_controller = job_findings([], failed)
    assert (on_host.member, on_controller.member) == ("n1", "")
    assert "quorum.etcd.backup" in wording(on_controller.next_step, PLAYBOOK)
