# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which the timers are installed, corrected and removed."""

from tests.support.module_results import output
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    arguments,
    cluster,
    commands,
    foreign,
    record,
    with_timers,
)

UNIT = "/etc/systemd/system/kv-h2-backup"
CONFIG = "/h2/etc/backup.conf"


def test_backup_job_belongs_to_the_account_of_its_host():
    step = record("jobs.install", cluster(backup_schedule="daily").context("h2"))
    args = arguments(step, "host_files", "h2")
    assert list(args.pop("secrets")) == [CONFIG]
    assert args == {
        "directories": [
            {"path": "/h2/etc", "group": "h2-group"},
            {"path": "/h2/backups", "group": "h2-group", "owner": "h2-user", "mode": "0700"},
        ],
        "files": [
            {"path": "/h2/etc/backup.pyz", "program": "program"},
            {"path": f"{UNIT}.service", "content": "unit"},
            {"path": f"{UNIT}.timer", "content": "timer"},
            {"path": CONFIG, "owner": "h2-user", "mode": "0600"},
        ],
    }
    assert commands(step) == ["systemctl reenable kv-h2-backup.timer", "systemctl restart kv-h2-backup.timer"]


def test_schedule_and_recipients_are_checked_on_the_host():
    options = {
        "backup_schedule": "daily",
        "backup_recipients": ["age1first", "age1second"],
        "backup_host_offsite_command": ["upload", "{path}"],
    }
    step = record("jobs.install", foreign("backup", options).context("h2"))
    assert arguments(step, "member_preflight", "h2") == {"calendar": "daily"}
    assert arguments(step, "member_backups check_upload", "h2") == {
        "host": "h2",
        "recipients": ["age1first", "age1second"],
        "offsite": {"files": ["upload"], "user": "h2-user", "group": "kv", "config_dir": "/etc/quorum-etcd/kv-h2"},
    }


def test_accepted_offsite_command_is_not_checked():
    options = {
        "backup_schedule": "daily",
        "backup_host_offsite_command": ["upload", "{path}"],
        "accept": ["offsite_unusable"],
    }
    assert record("jobs.install", foreign("backup", options).context("h2")).all("member_backups") == []


def test_failed_job_is_looked_up_in_its_own_journal():
    state = cluster(backup_schedule="daily").context("h2", scheduled={"jobs": ["backup"]})
    assert commands(record("jobs.run_once", state, systemctl=output(rc=1))) == [
        "systemctl start kv-h2-backup.service",
        "journalctl --identifier kv-h2-backup --lines 1 --output cat --no-pager",
    ]


def test_upgrade_corrects_an_old_timer_and_the_binary_of_its_rehearsal():
    run = with_timers(cluster("upgrade", upgrade_to="3.7.3"), "h2", starts_member=True)
    assert [call.args for call in record("jobs.correct", run.context("h2")).all("replace")] == [
        {"path": f"{UNIT}.timer", "regexp": "^BindsTo=(.*)$", "replace": r"PartOf=\1\nStopWhenUnneeded=yes"},
        {"path": CONFIG, "regexp": '(?<="rehearse_with": )".+"', "replace": '"/h2/bin/etcd"'},
    ]


def test_removal_of_the_backup_job_keeps_the_backups():
    step = record("jobs.remove", with_timers(cluster(), "h2").context("h2"))
    assert arguments(step, "host_cleanup", "h2") == {
        "units": ["kv-h2-backup.timer", "kv-h2-backup.service"],
        "paths": [
            "/var/lib/systemd/timers/stamp-kv-h2-backup.timer",
            CONFIG,
            "/h2/etc/backup.pyz",
            f"{UNIT}.service",
            f"{UNIT}.timer",
        ],
    }
