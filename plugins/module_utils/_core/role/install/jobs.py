# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that systemd timers run on a host, such as backups: their files, and which a run installs or removes."""

from __future__ import annotations

import json

from ...discovery.units import ROLE_HEADER
from ...records.desired import FileData, JobData
from ...records.discovery import Data
from ...records.hosts import Timer
from ...records.options import Options
from ...records.requests import InspectedJobs, Removal
from ...service.jobs import ARCHIVE, BACKUP, KINDS, MAINTAIN, METRICS, STATE_DIR, TIMER_STAMP
from ..run.operations import Operation
from ..run.state import Run, text_checksum
from .job_configs import CONFIGS

# The changes that a job may need.
INSTALL = "install"
UPDATE = "update"
START = "start"


def desired_job(options: Options, name: str) -> JobData:
    """Returns the units, files and schedule of a timer job. Its `calendar` is empty if the job is disabled."""
    unit = f"{options['service']}-{name}"
    value = str(options.get(KINDS[name].variable) or "")
    directory = options["backup_host_dir"] if name == BACKUP else f"{STATE_DIR}/{unit}"
    calendars = {ARCHIVE: f"every {value} s", METRICS: "minutely"}
    outputs = {ARCHIVE: [options["backup_host_dir"]], METRICS: [value]}
    # Only these run the user's commands. The others need root for the lease and the other jobs' files.
    is_unprivileged = name in (BACKUP, ARCHIVE)
    return {
        "name": name,
        "title": KINDS[name].title,
        "unit": unit,
        "calendar": value and calendars.get(name, value),
        "interval": int(value or 0) if name == ARCHIVE else 0,
        "works_on_member": name != METRICS,
        "needs_quorum": name in (BACKUP, MAINTAIN),
        "user": options["system_user"] if is_unprivileged else "root",
        "group": options["system_group"] if is_unprivileged else "root",
        "directory": directory,
        "writable": [directory, *outputs.get(name, ())],
        "unit_file": f"/etc/systemd/system/{unit}.service",
        "timer_file": f"/etc/systemd/system/{unit}.timer",
        "program_file": f"{options['config_dir']}/{name}.pyz",
        "config_file": f"{options['config_dir']}/{name}.conf",
        "conflicts": [
            path for path in options["backup_units"] if path.endswith((f"/{unit}.service", f"/{unit}.timer"))
        ],
    }


def managed_jobs(options: Options, operation: Operation, is_foreign: bool) -> list[str]:
    """Returns the names of the timer jobs that the operation may install, update or remove."""
    if not is_foreign:
        if operation.deploys or not operation.on_foreign:
            return list(KINDS)
        return []
    # Another tool's cluster has no `deploy`. The playbooks that stand in for it must not remove a job by omission.
    names = []
    for name, kind in KINDS.items():
        if operation.name in kind.entry_points and kind.variable in options["explicit"]:
            names.append(name)
    if BACKUP in names and ARCHIVE not in names and not options["backup_schedule"]:
        # The archive cannot run without the backup job.
        names.append(ARCHIVE)
    return names


def inspection_options(run: Run) -> InspectedJobs:
    """Returns the arguments with which an inspection covers the role's timer jobs."""
    # Another tool's timer may have the name of a job.
    own_jobs = {name: job for name, job in run.desired["jobs"].items() if job["timer_file"] not in job["conflicts"]}
    backup = own_jobs.pop(BACKUP, None)
    return {
        "backup_timer": backup["timer_file"] if backup else "",
        "backup_dir": run.options["backup_host_dir"],
        "jobs": [
            {"name": name, "timer": job["timer_file"], "directory": job["directory"]} for name, job in own_jobs.items()
        ],
    }


def timer_of(run: Run, job: JobData) -> Timer | None:
    """Returns the state of a job's systemd timer on the host, or None if the role has not installed the timer."""
    if job["name"] == BACKUP:
        return run.observed["backups"]
    return run.observed["jobs"].get(job["name"])


def has_jobs(run: Run) -> bool:
    """Returns whether any timer job is enabled in the variables or installed on the host."""
    return any(job["calendar"] or timer_of(run, job) for job in run.desired["jobs"].values())


def installed_jobs(run: Run) -> list[JobData]:
    """Returns the jobs that have both a timer and a configuration file on the host."""
    with_timer = (job for job in run.desired["jobs"].values() if timer_of(run, job))
    return [job for job in with_timer if run.observed["files"][job["config_file"]]]


def public_files(run: Run, job: JobData) -> list[FileData]:
    """Returns a job's files that contain no secrets: its program, its service unit and its timer."""
    unit, timer = next(units["texts"] for units in run.job_units if units["name"] == job["name"])
    return [
        {"path": job["program_file"], "program": run.job_program},
        {"path": job["unit_file"], "content": unit},
        {"path": job["timer_file"], "content": timer},
    ]


def config_text(run: Run, job: JobData) -> str:
    """Returns the text of a job's configuration file, which is written last and has a checksum of its other files."""
    shared = {
        "job": job["name"],
        "directory": job["directory"],
        "files": text_checksum(json.dumps(public_files(run, job))),
    }
    text = json.dumps({**CONFIGS[job["name"]](run), **shared}, indent=4, sort_keys=True)
    return f"{ROLE_HEADER}, which overwrites changes.\n{text}\n"


def password_in(text: str) -> str | None:
    """Returns the root password in a job's configuration file: empty if it has none, or None if it is malformed."""
    try:
        return str(json.loads(text[text.index("{") :])["connection"].get("password", ""))
    except (ValueError, KeyError, AttributeError):
        return None


def jobs_in_scope(run: Run) -> list[JobData]:
    """Returns the timer jobs that this run may install, update or remove."""
    return [run.desired["jobs"][name] for name in run.desired["managed_jobs"]]


def is_applied(run: Run, name: str) -> bool:
    """Returns whether the run installs, updates or removes the timer job `name` according to the inventory."""
    return name in run.desired["managed_jobs"] and (run.operation.deploys or run.desired["is_foreign"])


def timer_label(job: JobData) -> str:
    return f"{job['title']} ({job['unit']}.timer)"


def to_install(run: Run) -> list[JobData]:
    """Returns the enabled jobs that are missing, outdated or stopped, or that have failed and need another test."""
    return [job for job in jobs_in_scope(run) if job["calendar"] and not _is_current(run, job)]


def is_dormant(run: Run, job: JobData) -> bool:
    """Returns whether a job's timer stays inactive until its stopped member starts."""
    # Only another tool's member can be stopped here: a deployment starts its members before it installs timers.
    follows_member = job["works_on_member"] and run.desired["unit"]
    return bool(follows_member and run.desired["is_foreign"] and not run.observed["host"]["running"])


def job_files(job: JobData) -> list[str]:
    return [job["config_file"], job["program_file"], job["unit_file"], job["timer_file"]]


def is_missing(run: Run, job: JobData) -> bool:
    """Returns whether the host lacks a job's timer or any of its files."""
    return not (timer_of(run, job) and all(run.observed["files"][path] for path in job_files(job)))


def has_current_files(run: Run, job: JobData) -> bool:
    """Returns whether a job's unit, timer and configuration file on the host have the desired contents."""
    texts = {file["path"]: file["content"] for file in public_files(run, job) if "content" in file}
    texts[job["config_file"]] = config_text(run, job)
    return all(run.observed["files"][path] == text_checksum(text) for path, text in texts.items())


def due_change(run: Run, job: JobData) -> str:
    """Returns INSTALL, UPDATE or START for a timer job that is known to need a change."""
    if is_missing(run, job):
        return INSTALL
    if has_current_files(run, job):
        # The job is stopped, or has failed.
        return START
    return UPDATE


def _is_current(run: Run, job: JobData) -> bool:
    """Returns whether a job needs no change: it has current files, and its timer works or waits for its member."""
    timer = timer_of(run, job)
    if not timer or timer["starts_member"]:
        return False
    is_scheduled = timer["enabled"] if is_dormant(run, job) else timer["active"] and timer["working"]
    if not is_scheduled:
        return False
    return not is_missing(run, job) and has_current_files(run, job)


def to_correct(run: Run) -> list[tuple[JobData, Timer]]:
    """Returns (job, timer) for each timer that wrongly starts etcd, as those of earlier releases do.

    The correction needs none of the job's variables.
    """
    timers = ((job, timer_of(run, job)) for job in run.desired["jobs"].values())
    return [(job, timer) for job, timer in timers if timer and timer["starts_member"]]


def timer_correction(job: JobData) -> Data:
    """Returns the options of ansible.builtin.replace that give a timer the dependencies of job.timer.j2."""
    return {"path": job["timer_file"], "regexp": "^BindsTo=(.*)$", "replace": r"PartOf=\1\nStopWhenUnneeded=yes"}


def rehearsal_correction(run: Run, is_switched: bool) -> Data | None:
    """Returns the options of ansible.builtin.replace that make the backup job test restores with the new etcd binary.

    None if no edit is due. The edit has no effect on a job that tests no restores, and is the only one that a version
    change makes to a job. `is_switched` is whether this run has switched the member to the new binary.
    """
    desired = run.desired
    job = desired["jobs"][BACKUP]
    if not desired["version"] or job not in installed_jobs(run):
        return None
    # An interrupted run may have switched the member already, which then has no former binary.
    if desired["former_binary"] and not is_switched:
        return None
    return _config_edit(job, "rehearse_with", desired["binary"])


def password_edits(run: Run) -> list[Data]:
    """Returns the options of ansible.builtin.replace that give the root password to each job that stores one."""
    # The archive reads the settings of the backup.
    with_login = [job for job in installed_jobs(run) if job["name"] != ARCHIVE]
    return [_config_edit(job, "password", run.root_password) for job in with_login if run.root_password]


def _config_edit(job: JobData, name: str, value: str) -> Data:
    """Returns the options of ansible.builtin.replace that change a string setting in a job's configuration file.

    A setting that is missing or empty in the file stays that way.
    """
    replacement = json.dumps(value).replace("\\", "\\\\")
    return {"path": job["config_file"], "regexp": f'(?<="{name}": )".+"', "replace": replacement}


def to_remove(run: Run) -> list[JobData]:
    """Returns the installed timer jobs that the variables no longer enable."""
    return [job for job in jobs_in_scope(run) if timer_of(run, job) and not job["calendar"]]


def written_textfile(run: Run, job: JobData) -> str:
    """Returns the path of the Prometheus text file that the job has written. Empty for all but the metrics job."""
    state = run.observed["jobs"].get(job["name"]) or {}
    return str(state.get("file", ""))


def removal_options(run: Run, job: JobData) -> Removal:
    """Returns the arguments with which host_cleanup removes a job's units, files and state. Backups are kept."""
    paths = []
    if job["name"] != BACKUP:
        metrics_file = written_textfile(run, job)
        if metrics_file:
            paths.append(metrics_file)
        paths.append(job["directory"])
    timer = f"{job['unit']}.timer"
    # The timer file is last, because it shows that work remains.
    paths += [TIMER_STAMP.format(timer), *job_files(job)]
    return {"units": [timer, f"{job['unit']}.service"], "paths": paths}
