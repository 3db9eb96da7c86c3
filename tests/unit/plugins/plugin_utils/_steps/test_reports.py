# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The queries and reports, with comparison.py."""

import errno
import os

import pytest

from tests.support.module_results import default_result, error
from tests.support.recorder import SUMMARY
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play

STATUS = default_result("etcd_cluster_info", {})
LARGE = {"members": [{**one, "db_size_in_use": 2**30} for one in STATUS["members"]]}


@pytest.mark.parametrize("name", ["query", "compare", "try_handshakes"])
def test_an_error_is_left_to_a_later_task(name):
    state, failure = Run("check", check_hashes=None).context(status=STATUS), error("tls_error")
    step = play(f"reports.{name}", state, etcd_cluster_info=failure, served_certificate=failure)
    assert (step.outcome, step.result["error"]["code"]) == ("ok", "tls_error")


@pytest.mark.parametrize(
    ("wanted", "status", "is_found", "hashes"),
    [
        (True, {}, True, False),
        (None, {}, False, True),
        (False, {}, False, False),
        (None, LARGE, False, False),
        (True, LARGE, False, True),
        (True, {"quorum": {"fault_tolerance": 0}}, False, False),
    ],
)
def test_etcd_hashes_only_data_that_the_run_cannot_read_and_only_if_that_is_safe(wanted, status, is_found, hashes):
    run = Run("check", check_hashes=wanted)
    for host, member in zip(HOSTS, STATUS["members"], strict=True):
        run.host(host)["data_dir"]["member_id"] = member["id"] if is_found else None
    step = play("reports.compare", run.context(), etcd_cluster_info=status)
    assert [bool(call.args.get("hash")) for call in step.calls] == [False] + [True] * hashes


def test_the_monitoring_files_have_every_member():
    step = play("reports.write_monitoring_files", Run("monitor", monitoring_dir="/m").context())
    assert step.labels == ["file directory", "copy", "copy", "copy"]
    assert all(f"10.0.0.{number}" in step.calls[-1].args["content"] for number in (1, 2, 3))


def test_a_downgrade_is_cancelled():
    assert play("reports.cancel_downgrade", Run("downgrade").context()).labels == ["etcd_downgrade cancelled"]


@pytest.mark.parametrize(
    ("entry_point", "labels", "has_stats"),
    [("plan", [], False), ("main", [], True), ("maintain", ["etcd_cluster_info"], True)],
)
def test_the_summary_queries_only_a_cluster_whose_state_is_unknown(entry_point, labels, has_stats):
    step = play(SUMMARY, Run(entry_point).context())
    assert (step.labels, "ansible_stats" in step.result) == (labels, has_stats)


def test_monitoring_files_that_cannot_be_flushed_are_not_reported_as_written(tmp_path, monkeypatch):
    def fsync(_descriptor):
        raise OSError(errno.EIO, "Input/output error")

    monkeypatch.setattr(os, "fsync", fsync)
    state = Run("monitor", monitoring_dir=str(tmp_path)).context()
    assert play("reports.write_monitoring_files", state).outcome == "path_unusable"
