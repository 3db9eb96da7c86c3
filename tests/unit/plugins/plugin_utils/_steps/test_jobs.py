# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timers on the hosts."""

import pytest

from tests.support.module_results import error, output
from tests.unit.plugins.module_utils._core.role.install.test_jobs import ALL, RUNNING, installed
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import PASSWORD, upgrading, with_password

ENABLE = "systemctl reenable"


def test_only_the_user_of_a_job_can_read_its_root_password_and_its_backups():
    step = play(
        "jobs.install", with_password(Run(backup_schedule="daily", backup_host_dir="/var/backups/etcd")).context()
    )
    args = step.args("host_files")
    assert (step.labels[1:], PASSWORD in str(args["files"])) == ([ENABLE, "systemctl restart"], False)
    assert PASSWORD in args["secrets"]["/etc/etcd/backup.conf"]
    assert args["files"][-1] == {"path": "/etc/etcd/backup.conf", "owner": "etcd", "mode": "0600"}
    assert args["directories"][-1] == {"path": "/var/backups/etcd", "owner": "etcd", "group": "etcd", "mode": "0700"}


@pytest.mark.parametrize(
    ("answer", "outcome"), [({}, "ok"), (error("timeout"), "ok"), (error("auth_failed"), "auth_failed")]
)
def test_no_job_gets_a_password_that_etcd_rejects(answer, outcome):
    step = play("jobs.install", with_password(Run("upgrade", **ALL)).context(), etcd_user=answer)
    assert (step.outcome, "host_files" in step.labels) == (outcome, outcome == "ok")


def test_a_moved_export_deletes_its_old_file_first():
    run = installed(Run(textfile_dir="/textfiles"), {**RUNNING, "working": False})
    step = play("jobs.install", run.context())
    assert "/old/etcd.prom" in step.args("host_cleanup")["paths"]
    assert step.labels.index("host_cleanup") < step.labels.index("host_files")


@pytest.mark.parametrize(("command", "checks"), [([], 0), (["cp", "{path}", "/mnt"], 1)])
def test_a_host_needs_age_only_for_an_offsite_copy(command, checks):
    variables = {"backup_schedule": "daily", "backup_recipients": ["age1"], "backup_host_offsite_command": command}
    step = play("jobs.install", Run("backup").discover(instance(), **variables).context())
    assert step.labels[: checks + 2] == ["member_preflight", *["member_backups check_upload"] * checks, "host_files"]
    if checks:
        assert step.args("member_backups")["host"] == "h1"


def test_a_timer_does_not_start_another_tools_stopped_member():
    run = Run("backup").discover(instance(), backup_schedule="daily")
    run.host()["running"] = False
    step = play("jobs.install", run.context())
    assert step.labels == ["member_preflight", "host_files", ENABLE, "systemctl stop"]
    assert play("jobs.run_once", run.context(scheduled=step.result)).outcome == "idle"


@pytest.mark.parametrize(("enabled", "command"), [(True, ENABLE), (False, "systemctl daemon-reload")])
def test_a_corrected_timer_stays_enabled_or_disabled(enabled, command):
    run = Run("backup")
    run.observed()["backups"] = {**RUNNING, "starts_member": True, "enabled": enabled}
    assert play("jobs.correct", run.context()).labels == ["replace", command]


def test_the_rehearsal_follows_a_new_binary_without_showing_the_password():
    run = installed(upgrading(backup_schedule="daily"))
    (edit,) = play("change.finish", run.context()).all("replace")
    assert (edit.args["path"], edit.is_secret) == ("/etc/etcd/backup.conf", True)


@pytest.mark.parametrize(("rc", "outcome"), [(0, "ok"), (1, "job_failed")])
def test_every_new_job_is_tested_even_if_one_fails(rc, outcome):
    state = Run(**ALL).context(scheduled={"jobs": ["backup", "metrics"]})
    step = play("jobs.run_once", state, systemctl=output(rc=rc))
    assert (step.outcome, len(step.all("systemctl start"))) == (outcome, 2)


def test_only_jobs_that_are_no_longer_wanted_are_removed():
    step = play("jobs.remove", installed(Run(backup_schedule="daily")).context())
    assert [call.args["units"][0] for call in step.calls] == [
        "etcd-archive.timer",
        "etcd-maintain.timer",
        "etcd-metrics.timer",
    ]


@pytest.mark.parametrize(
    ("timer", "files", "change"),
    [
        (None, {}, "install"),
        (RUNNING, {"job_program": "newer"}, "update"),
        ({**RUNNING, "working": False}, {}, "start"),
    ],
)
def test_an_installation_records_what_it_has_changed(timer, files, change):
    run = installed(Run(**ALL), timer) if timer else Run(**ALL)
    assert play("jobs.install", run.context(**files)).result["changes"] == dict.fromkeys(
        ("backup", "archive", "maintain", "metrics"), change
    )


@pytest.mark.parametrize(("name", "schedule"), [("jobs.install", "weekly"), ("jobs.remove", "")])
def test_the_retention_of_a_backup_timer_is_recorded_before_its_settings_are_lost(name, schedule):
    step = play(name, installed(Run(backup_schedule=schedule), {**RUNNING, "working": False}).context())
    label = "member_backups record_timer_retention"
    assert step.args(label) == {"timer_file": "/etc/systemd/system/etcd-backup.timer"}
    assert step.labels.index(label) < step.labels.index("host_files" if schedule else "host_cleanup")
