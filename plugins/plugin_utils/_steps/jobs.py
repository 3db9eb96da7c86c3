# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs, tests and removes the systemd timers of scheduled jobs, such as backups."""

from __future__ import annotations

import typing as t

from ...module_utils._core.backup.offsite import required_files
from ...module_utils._core.deploy.authentication import ROOT
from ...module_utils._core.records.connection import ConnectionOptions
from ...module_utils._core.records.desired import DirectoryData, FileData, JobData
from ...module_utils._core.refusals.failure import JOB_FAILED, Failure
from ...module_utils._core.refusals.refusal import OFFSITE_UNUSABLE
from ...module_utils._core.role.clients.root_password import PASSWORD_ERRORS
from ...module_utils._core.role.install import jobs
from ...module_utils._core.role.install.job_configs import textfile_path
from ...module_utils._core.role.run.conditions import has_unverified_login
from ...module_utils._core.role.run.pending import changes_version
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.service.jobs import BACKUP, METRICS
from ...module_utils._functions import commands, etcd_user, host_cleanup, host_files, member_backups, member_preflight
from .._call import Call
from .._compat import Data
from .._scope import EACH_HOST, writes
from .._step import End, Result, Step


def check_calls(run: Run) -> list[Call[Result]]:
    """Returns the calls that check the schedules, the recipients and the off-site command of the jobs to install."""
    due = jobs.to_install(run)
    options = run.options
    calls: list[Call[Result]] = [
        Call(member_preflight.check_schedule, calendar=job["calendar"]) for job in due if not job["interval"]
    ]
    is_uploading = any(job["name"] == BACKUP for job in due) and options["backup_host_offsite_command"]
    offsite = _offsite_requirements(run) if is_uploading else None
    if is_uploading and (options["backup_recipients"] or offsite):
        recipients = options["backup_recipients"]
        calls.append(Call(member_backups.check_upload, host=run.host, recipients=recipients, offsite=offsite))
    return calls


def _offsite_requirements(run: Run) -> member_backups.Offsite | None:
    """Returns what the off-site command needs on the host, or None if the run does not test it."""
    options = run.options
    if not jobs.is_applied(run, BACKUP) or OFFSITE_UNUSABLE in options["accept"]:
        return None
    job = run.desired["jobs"][BACKUP]
    files = required_files(options["backup_host_offsite_command"])
    return {"files": files, "user": job["user"], "group": job["group"], "config_dir": options["config_dir"]}


def _job_files_call(run: Run, job: JobData) -> Call[Result]:
    """Returns the call that writes a job's directories, program, units and configuration."""
    options = run.options
    directories: list[DirectoryData] = [
        {"path": options["config_dir"], "group": options["system_group"]},
        {"path": job["directory"], "group": job["group"], "owner": job["user"], "mode": "0700"},
    ]
    # An existing directory keeps the owner and mode that node_exporter needs.
    if job["name"] == METRICS and not run.observed["access"][options["textfile_dir"]]:
        directories.append({"path": options["textfile_dir"]})
    files: list[FileData] = [
        *jobs.public_files(run, job),
        {"path": job["config_file"], "owner": job["user"], "mode": "0600"},
    ]
    secrets = {job["config_file"]: jobs.config_text(run, job)}
    return Call(host_files.ensure, directories=directories, files=files, secrets=secrets)


@writes(EACH_HOST)
def install(step: Step) -> Result:
    """Installs and starts the timers of the jobs that are new, have changed or have failed. Returns what changed."""
    run = step.run
    due = jobs.to_install(run) if run.maybe_observed else []
    step.when(due, "a job is new, has changed or has failed")
    if has_unverified_login(run):
        verify_login(step)
    # A deployment has made these checks before its first change.
    remaining_checks = check_calls(run) if run.desired["is_foreign"] else []
    with_moved_textfile = [job for job in due if jobs.written_textfile(run, job) not in ("", textfile_path(run))]
    removals = [removal_call(run, job) for job in with_moved_textfile]
    installations = [_job_files_call(run, job) for job in due]
    starts = []
    if not run.check_mode:
        for job in due:
            action = "stop" if jobs.is_dormant(run, job) else "restart"
            starts += [_enabling_call(job), Call(commands.run, argv=["systemctl", action, f"{job['unit']}.timer"])]
    step.calls(*remaining_checks, *retention_calls(run, due), *removals, *installations, *starts)
    changes = {job["name"]: jobs.due_change(run, job) for job in due}
    return {"jobs": list(changes), "changes": changes, "time": run.observed["time"]}


def verify_login(step: Step) -> None:
    """Fails if etcd rejects the root password that the scheduled jobs would use. Ignores other errors."""
    connection: ConnectionOptions = {**step.connection, "previous_password": None}
    result: Result = step.probe(
        Call(etcd_user.manage_user, connection=connection, name=ROOT, wait_timeout=0).optional()
    )
    if result.get("error", {}).get("code") in PASSWORD_ERRORS:
        raise End(result)


def _enabling_call(job: JobData) -> Call[Result]:
    """Returns the call that enables the job's timer, deletes the links to it from any other unit, and reloads."""
    return Call(commands.run, argv=["systemctl", "reenable", f"{job['unit']}.timer"])


@writes(EACH_HOST)
def correct(step: Step) -> Result:
    """Corrects the installed timers that would start a stopped etcd. Returns the names of their jobs."""
    step.when(step.run.maybe_observed and jobs.to_correct(step.run), "a timer on this host would start etcd")
    correct_installed(step)
    return {"jobs": [job["name"] for job, _timer in jobs.to_correct(step.run)], "time": step.run.observed["time"]}


def needs_correction(run: Run) -> bool:
    return bool(jobs.to_correct(run) or _rehearsal_correction(run))


def _rehearsal_correction(run: Run) -> Data | None:
    return jobs.rehearsal_correction(run, bool(run.maybe_plan) and changes_version(run))


def correct_installed(step: Step) -> None:
    """Corrects systemd timers that would start a stopped etcd, and the binary that tests scheduled backups.

    The jobs are edited in place, and keep their schedules and options.
    """
    for job, timer in jobs.to_correct(step.run):
        step.module("ansible.builtin.replace", jobs.timer_correction(job))
        if timer["enabled"]:
            step.call(_enabling_call(job))
        else:
            step.command("systemctl", "daemon-reload")
    edit = _rehearsal_correction(step.run)
    if edit:
        # The file has the root password.
        with step.secret():
            step.module("ansible.builtin.replace", edit)


@writes(EACH_HOST)
def run_once(step: Step) -> Result:
    """Tests each job that this run has installed by running it once. Fails if any job fails."""
    run = step.run
    installed = run.scheduled["jobs"] if run.scheduled and not run.check_mode else []
    due = [job for job in run.desired["jobs"].values() if job["name"] in installed and not jobs.is_dormant(run, job)]
    step.when(due, "a job was installed on this host, and does not wait for a stopped member")
    failures = "\n".join(filter(None, [_run_job(step, job) for job in due]))
    if failures:
        identifiers = " ".join(f"--identifier {job['unit']}" for job in due)
        next_step = (
            f"Everything else is done. Read the whole log with journalctl {identifiers}, correct the command, key or "
            "directory that it names, and run the playbook again."
        )
        step.fail(Failure(JOB_FAILED, failures.rstrip(". \n"), next_step))
    return {}


def _run_job(step: Step, job: JobData) -> str:
    """Runs the job's service. Returns a message with its last log line if it fails, or else ""."""
    result = step.command("systemctl", "start", f"{job['unit']}.service", required=False)
    if not result["rc"]:
        return ""
    last_line = ("--lines", "1", "--output", "cat", "--no-pager")
    log = step.query("journalctl", "--identifier", job["unit"], *last_line, required=False)
    return f"The test of the {job['title']} failed on {step.host}: {log['stdout'] or result['stderr']}"


def retention_calls(run: Run, replaced: t.Iterable[JobData]) -> list[Call[Result]]:
    """Returns the call that records the backup timer's retention, if that is among the jobs to rewrite or remove."""
    installed = (job for job in replaced if job["name"] == BACKUP and jobs.timer_of(run, job))
    return [Call(member_backups.record_timer_retention, timer_file=job["timer_file"]) for job in installed]


def removal_call(run: Run, job: JobData) -> Call[Result]:
    return Call(host_cleanup.clean_up, **jobs.removal_options(run, job))


@writes(EACH_HOST)
def remove(step: Step) -> Result:
    """Removes the jobs that the inventory no longer schedules. Returns their names."""
    run = step.run
    due = jobs.to_remove(run) if run.maybe_observed else []
    step.when(due, "this host has a job that is no longer wanted")
    step.calls(*retention_calls(run, due), *(removal_call(run, job) for job in due))
    return {"jobs": [job["name"] for job in due], "time": run.observed["time"]}
