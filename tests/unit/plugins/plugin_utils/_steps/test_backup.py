# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups to the controller."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal
from ansible_collections.quorum.etcd.plugins.module_utils._functions.results import Failed
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.support.module_results import error, refused
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import planned_disposal, restoring

BINARY = "/usr/bin/etcd"


@pytest.mark.parametrize(("entry_point", "warnings"), [("backup", 0), ("upgrade", 1), ("uninstall", 1)])
def test_a_failed_backup_ends_the_run(entry_point, warnings):
    step = play("backup.take", Run(entry_point, backup_dir="/b").context(), etcd_backup=error("server_error"))
    assert (step.outcome, len(step.warnings)) == ("server_error", warnings)


@pytest.mark.parametrize(("answer", "outcome"), [(refused("no_quorum"), "ok"), (error("server_error"), "server_error")])
def test_a_restore_continues_without_the_backup_of_a_broken_cluster_only(answer, outcome):
    step = play("backup.take", restoring(backup_dir="/b").context(), etcd_backup=answer)
    assert (step.outcome, len(step.warnings)) == (outcome, 1)


@pytest.mark.parametrize(
    ("exception", "outcome"),
    [
        (Refused(Refusal("too_little_room", "the disk is full", "Free some space.")), "too_little_room"),
        (EtcdError("server_error", "the disk is full"), "server_error"),
        (Failed("the disk is full"), "failed"),
    ],
)
def test_an_exception_on_the_controller_is_a_failed_backup_too(exception, outcome):
    step = play("backup.take", Run("upgrade", backup_dir="/b").context(), etcd_backup=exception)
    (warning,) = step.warnings
    assert (step.outcome, "the disk is full" in step.result["msg"]) == (outcome, True)
    assert "etcd_cluster_backup_before_change=false" in warning


def test_the_backup_before_a_restore_deletes_no_snapshot():
    args = play("backup.take", restoring(backup_dir="/b", backup_keep_days=1).context()).args("etcd_backup")
    assert args["controller"]["retention"] == [None, None]


@pytest.mark.parametrize(("variables", "keep"), [({}, None), ({"backup_keep": 7}, 7)])
def test_the_controller_prunes_only_with_a_retention(variables, keep):
    args = play("backup.take", Run("backup", backup_dir="/b", **variables).context()).args("etcd_backup")
    assert args["controller"]["retention"] == [keep, None]


@pytest.mark.parametrize(
    ("version", "running", "expected"),
    [("3.6.16", False, (None, None)), ("3.6.16", True, (None, BINARY)), (None, False, (True, None))],
)
def test_a_stopped_cluster_is_backed_up_from_the_data_of_the_planned_host(version, running, expected):
    run = Run("uninstall", backup_dir="/b")
    run.observed("h2")["version"], run.host("h2")["running"] = version, running
    state = run.context(disposal=planned_disposal(disposal.BACKED_UP, backup_host="h2"))
    (call,) = play("backup.take", state).all("etcd_backup")
    assert (call.host, call.args["program"]) == ("h2", BINARY)
    assert (call.args.get("database_only"), call.args.get("rehearse_with")) == expected


@pytest.mark.parametrize(
    ("entry_point", "accept", "keys", "outcome", "warnings"),
    [
        ("backup", [], [], "ok", 0),
        ("backup", [], ["/flannel"], "v2_keys", 0),
        ("backup", ["v2_keys"], ["/flannel"], "ok", 1),
        ("upgrade", [], ["/flannel"], "ok", 1),
    ],
)
def test_a_backup_that_lacks_v2_keys_fails_unless_it_precedes_a_change(entry_point, accept, keys, outcome, warnings):
    run = Run(entry_point, backup_dir="/b", accept=accept)
    run.observed()["version"] = "3.5.30"
    step = play("backup.take", run.context(), member_data={"data": {"v2_keys": keys}})
    assert (step.outcome, len(step.all("etcd_backup"))) == (outcome, 1)
    assert ["/flannel" in warning for warning in step.warnings] == [True] * warnings


def test_a_restore_continues_if_its_backup_was_saved_before_the_failure():
    answer = {**error("server_error"), "snapshot": {"path": "/b/saved.db"}}
    step = play("backup.take", restoring(backup_dir="/b").context(), etcd_backup=answer)
    assert (step.outcome, step.warnings) == ("ok", [answer["msg"]])
    assert step.result["snapshot"]["path"] == "/b/saved.db"
