# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.health import (
    archive_summary,
    is_behind,
    series_version,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.job_findings import job_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.textfile import HostState, textfile_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

STATUS = {
    "unit": "etcd-archive",
    "active": True,
    "late": False,
    "behind": False,
    "error": None,
    "interval": 10,
    "cluster_id": "c1",
    "uploads": True,
    "saved_until": 2000,
    "uploaded_until": 1000,
    "uploaded_backup": "monday",
}


def host(name="n1", running=True, data_of="c1", **status):
    return {
        "host": {"name": name, "running": running, "data_dir": {"cluster_id": data_of}},
        "jobs": {"archive": {**STATUS, **status}},
    }


@pytest.mark.parametrize(
    ("uploads", "now", "expected"), [(True, 1060, False), (True, 1061, True), (True, 900, True), (False, 2000, False)]
)
def test_archive_is_behind_after_three_intervals(uploads, now, expected):
    assert is_behind({**STATUS, "uploads": uploads}, now) is expected


@pytest.mark.parametrize(
    ("fields", "codes"),
    [
        ({}, []),
        ({"gap": "purged", "error": "No quorum.", "behind": True}, ["archive_gap"]),
        ({"behind": True}, ["archive_behind"]),
        ({"behind": True, "offsite_error": "cp failed.", "uploaded_until": 0}, ["offsite_failed"]),
        ({"behind": True, "offsite_error": "cp failed.", "error": "No WAL."}, ["offsite_failed", "archive_behind"]),
        ({"offsite_error": "cp failed."}, ["offsite_failed"]),
        ({"error": "The disk is full."}, ["job_failed"]),
        ({"skipped": "No quorum."}, ["job_skipped"]),
        ({"behind": True, "active": False}, ["job_inactive"]),
        ({"behind": True, "error": "No WAL.", "running": False}, []),
    ],
)
def test_each_problem_has_one_finding(fields, codes):
    assert [finding.code for finding in job_findings([host(**fields)], [])] == codes


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        ([host(), host("n2", uploaded_until=1500)], [1500]),
        ([host(), host("n2", uploaded_until=1500, data_of="restored")], [1000]),
        ([host(running=False, data_of=None)], [1000]),
        ([host(uploaded_until=0)], [2000]),
        ([host(saved_until=0), {"host": {}}], []),
    ],
)
def test_summary_has_the_latest_time_for_this_cluster(hosts, expected):
    text = " ".join(archive_summary(hosts, {}, PLAYBOOK))

    assert [time for time in (1000, 1500, 2000) if utc_text(time) in text] == expected


TOO_NEW = Refusal("version_unsupported", "CAUSE", "STEP")
FOREIGN = Refusal("managed_elsewhere", "CAUSE", "STEP")


@pytest.mark.parametrize(
    ("verdicts", "named", "words"),
    [
        ({"n1": None, "n2": None}, "n2", []),
        ({"n1": None, "n2": TOO_NEW}, "n1", []),
        ({"n1": None}, "n1", []),
        ({}, "n2", ["--check"]),
        ({"n1": FOREIGN, "n2": FOREIGN}, "n2", [FOREIGN.code, "CAUSE", "STEP"]),
        ({"n1": FOREIGN, "n2": TOO_NEW}, "n2", [TOO_NEW.code, "CAUSE", "STEP", "etcd_cluster_version"]),
    ],
)
def test_summary_names_the_latest_restorable_archive_or_else_the_obstacle(verdicts, named, words):
    text = " ".join(archive_summary([host(), host("n2", uploaded_until=1500)], verdicts, PLAYBOOK))

    assert [name for name in ("n1", "n2") if name in text] == [named]
    possible = ("--check", TOO_NEW.code, FOREIGN.code, "CAUSE", "STEP", "etcd_cluster_version")
    assert [word for word in possible if word in text] == words


@pytest.mark.parametrize(
    ("status", "newest", "expected"),
    [
        ({"uploaded_version": "3.6.18"}, {"path": "/b/monday.db", "cluster_version": "3.5.0"}, "3.6.18"),
        ({}, {"path": "/b/monday.db", "storage_version": None, "cluster_version": "3.5.0"}, "3.5.0"),
        ({}, {"path": "/b/monday.db", "storage_version": "3.6.0", "cluster_version": "3.5.0"}, "3.6.0"),
        ({"uploaded_backup": None}, {"path": "/b/tuesday.db", "cluster_version": "3.5.0"}, "3.5.0"),
        ({}, {"path": "/b/tuesday.db", "cluster_version": "3.5.0"}, ""),
        ({}, {}, ""),
    ],
)
def test_version_of_a_series_is_taken_only_from_its_own_backup(status, newest, expected):
    assert series_version({**STATUS, **status}, newest) == expected


@pytest.mark.parametrize(("fields", "behind", "gap"), [({}, 0, 0), ({"behind": True}, 1, 0), ({"gap": "purged"}, 0, 1)])
def test_metrics_have_the_offsite_time(fields, behind, gap):
    text = textfile_text(HostState(0, 30, [], {"archive": {**STATUS, **fields}}, {}, None), {})

    assert [line for line in text.splitlines() if line.startswith("quorum_etcd_archive")] == [
        "quorum_etcd_archive_timestamp_seconds{} 1000",
        f"quorum_etcd_archive_behind{{}} {behind}",
        f"quorum_etcd_archive_gap{{}} {gap}",
    ]
