# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Backups to the controller, and the timer for backups on the hosts."""

from __future__ import annotations

from ...module_utils._core.role import pending
from ...module_utils._core.role.operations import REMOVE
from .._action import Result
from .._step import Call, End, Step, tolerated
from .removal import is_leaving


def take(step: Step) -> Result:
    options, backup = step.run.options, step.run.desired["backup"]
    args = {
        "dest": options["backup_dir"],
        "keep": backup["keep"],
        "keep_days": backup["keep_days"] or None,
        "src": backup["src"] or None,
        "rehearse_with": step.run.of(step.host).desired["backup"]["rehearse_with"] or None,
        "stall_timeout": options["stall_timeout"],
        "max_size": options["restore_max_size"],
        "skip_hash_check": options["restore_skip_hash_check"],
        "offsite_command": options["backup_offsite_command"],
        "offsite_timeout": options["backup_offsite_timeout"],
    }
    result = step.delegate(step.etcd("etcd_backup", **args)._replace(required=False))
    # A restore continues once the old data is saved. `check` reports a failed rehearsal or off-site copy.
    if result.get("failed") and not (step.run.desired["restores"] and "snapshot" in result):
        raise End(result)
    return tolerated(result)


def _unit(step: Step, kind: str) -> str:
    return f"{step.run.options['service']}-backup.{kind}"


def schedule(step: Step) -> Result:
    run, options, desired = step.run, step.run.options, step.run.desired
    step.when(run.maybe_observed and pending.backup_schedule(run) == "schedule", "the schedule is new or has changed")
    group, private = {"group": options["system_group"]}, {"owner": options["system_user"]}
    args = {
        "directories": [
            {"path": options["config_dir"], **group},
            {"path": options["backup_host_dir"], **group, **private, "mode": "0700"},
        ],
        "files": [*run.backup_files, {"path": desired["backup_config_file"], **private, "mode": "0600"}],
        "secrets": {desired["backup_config_file"]: run.backup_config_text},
    }
    # A deployment has checked the schedule before its first change.
    check = [Call("member_preflight", {"calendar": options["backup_schedule"]})] if desired["is_foreign"] else []
    result = step.calls(*check, Call("etcd_host_files", args))[-1]
    if not run.check_mode:
        timer = {"name": _unit(step, "timer"), "state": "restarted", "enabled": True, "daemon_reload": True}
        step.call(Call("ansible.legacy.systemd_service", timer))
    return result


def test_schedule(step: Step) -> Result:
    run = step.run
    step.when(run.scheduled and not run.check_mode, "the schedule was installed on this host")
    result = step.command("systemctl", "start", _unit(step, "service"), changes=True, required=False)
    if result["rc"]:
        last_line = ("--lines", "1", "--output", "cat", "--no-pager")
        log = step.command("journalctl", "--identifier", f"{run.options['service']}-backup", *last_line, required=False)
        step.fail(
            f"The test of the scheduled backup failed on {run.host}. Everything else is done. Fix the cause and run "
            f"the playbook again: {log.get('stdout') or result['stderr']}"
        )
    return {}


def unschedule(step: Step) -> Result:
    """Existing backups are kept."""
    run, desired = step.run, step.run.desired
    step.when(run.maybe_observed and run.observed["backups"], "this host has a scheduled backup")
    if run.operation is REMOVE:
        # The timer of a unit stops with that unit.
        step.when(is_leaving(run) and not desired["unit"], "the removed member has no unit")
    else:
        step.when(pending.backup_schedule(run) == "unschedule", "etcd_cluster_backup_schedule is empty")
    # The systemd_service module fails on a timer whose schedule systemd has rejected.
    if not run.check_mode:
        timer = run.observed["backups"]
        flag = "--now" if timer and timer["active"] else "--quiet"
        step.command("systemctl", "disable", flag, _unit(step, "timer"), changes=True)
    # The timer is removed last, because it shows the next run that work remains.
    paths = (desired["backup_config_file"], desired["backup_program_file"], desired["backup_unit_file"])
    return {"deleted": step.remove(*paths, desired["backup_timer_file"])}
