# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a host's jobs, and the jobs that a run installs or removes."""

from __future__ import annotations

import hashlib
import json

from ...discovery.units import ROLE_HEADER
from ...records.desired import JobData
from ...records.discovery import Data
from ...records.hosts import Timer
from ...records.options import Options
from ...service.jobs import ARCHIVE, BACKUP, KINDS, METRICS, STATE_DIR, TIMER_STAMP
from ..run.operations import Operation
from ..run.state import Run
from .job_configs import CONFIGS

# What a job that is due needs.
INSTALL, UPDATE, START = "install", "update", "start"


def desired_job(options: Options, name: str) -> JobData:
    """Describes the units and the files of a job, even if the variables do not enable it."""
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
    """Another tool's cluster has no `deploy`. The playbooks that stand in for it must not remove a job by omission."""
    if is_foreign:
        kinds = (item for item in KINDS.items() if operation.name in item[1].entry_points)
        names = [name for name, kind in kinds if kind.variable in options["explicit"]]
        if BACKUP in names and ARCHIVE not in names and not options["backup_schedule"]:
            # The archive cannot run without the backup job.
            names.append(ARCHIVE)
        return names
    return list(KINDS) if operation.deploys or not operation.on_foreign else []


def inspection(run: Run) -> Data:
    """The options of etcd_host_info. Another tool's timer may have the name of a job."""
    own = {name: job for name, job in run.desired["jobs"].items() if job["timer_file"] not in job["conflicts"]}
    backup = own.pop(BACKUP, None)
    return {
        "backup_timer": backup["timer_file"] if backup else None,
        "backup_dir": run.options["backup_host_dir"],
        "jobs": [
            {"name": name, "timer": job["timer_file"], "directory": job["directory"]} for name, job in own.items()
        ],
    }


def timer_of(run: Run, job: JobData) -> Timer | None:
    return run.observed["backups"] if job["name"] == BACKUP else run.observed["jobs"].get(job["name"])


def has_jobs(run: Run) -> bool:
    return any(job["calendar"] or timer_of(run, job) for job in run.desired["jobs"].values())


def installed(run: Run) -> list[JobData]:
    with_timer = (job for job in run.desired["jobs"].values() if timer_of(run, job))
    return [job for job in with_timer if run.observed["files"][job["config_file"]]]


def public_files(run: Run, job: JobData) -> list[Data]:
    unit, timer = next(one["texts"] for one in run.job_units if one["name"] == job["name"])
    return [
        {"path": job["program_file"], "program": run.job_program},
        {"path": job["unit_file"], "content": unit},
        {"path": job["timer_file"], "content": timer},
    ]


def config_text(run: Run, job: JobData) -> str:
    """It is written last, and contains a checksum of the other files."""
    shared = {"job": job["name"], "directory": job["directory"], "files": _checksum(json.dumps(public_files(run, job)))}
    text = json.dumps({**CONFIGS[job["name"]](run), **shared}, indent=4, sort_keys=True)
    return f"{ROLE_HEADER}, which overwrites changes.\n{text}\n"


def password_in(text: str) -> str | None:
    """The root password in a text of `config_text`. None if that is unreadable, and empty if it has none."""
    try:
        return str(json.loads(text[text.index("{") :])["connection"].get("password", ""))
    except (ValueError, KeyError, AttributeError):
        return None


def _checksum(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def managed(run: Run) -> list[JobData]:
    return [run.desired["jobs"][name] for name in run.desired["managed_jobs"]]


def is_applied(run: Run, name: str) -> bool:
    """Whether the run installs, updates or removes this job according to its variables."""
    return name in run.desired["managed_jobs"] and (run.operation.deploys or run.desired["is_foreign"])


def timer_label(job: JobData) -> str:
    return f"{job['title']} ({job['unit']}.timer)"


def to_install(run: Run) -> list[JobData]:
    """Also those whose last run has failed, so that they are tested again."""
    return [job for job in managed(run) if job["calendar"] and not _is_current(run, job)]


def is_dormant(run: Run, job: JobData) -> bool:
    """Whether the timer waits for a stopped member. A deployment starts its members before it installs timers."""
    follows_member = job["works_on_member"] and run.desired["unit"]
    return bool(follows_member and run.desired["is_foreign"] and not run.observed["host"]["running"])


def job_files(job: JobData) -> list[str]:
    return [job["config_file"], job["program_file"], job["unit_file"], job["timer_file"]]


def is_missing(run: Run, job: JobData) -> bool:
    return not (timer_of(run, job) and all(run.observed["files"][path] for path in job_files(job)))


def has_current_files(run: Run, job: JobData) -> bool:
    texts = {one["path"]: one["content"] for one in public_files(run, job) if "content" in one}
    texts[job["config_file"]] = config_text(run, job)
    return all(run.observed["files"][path] == _checksum(text) for path, text in texts.items())


def due_change(run: Run, job: JobData) -> str:
    """Returns what changes for a job of `to_install`. One with current files is stopped, or has failed."""
    if is_missing(run, job):
        return INSTALL
    return START if has_current_files(run, job) else UPDATE


def _is_current(run: Run, job: JobData) -> bool:
    timer = timer_of(run, job)
    if not timer or timer["starts_member"]:
        return False
    if not (timer["enabled"] if is_dormant(run, job) else timer["active"] and timer["working"]):
        return False
    return not is_missing(run, job) and has_current_files(run, job)


def to_correct(run: Run) -> list[tuple[JobData, Timer]]:
    """The timers of earlier releases, which start etcd. This needs none of their variables."""
    found = ((job, timer_of(run, job)) for job in run.desired["jobs"].values())
    return [(job, timer) for job, timer in found if timer and timer["starts_member"]]


def timer_correction(job: JobData) -> Data:
    """The options of ansible.builtin.replace that give a timer the dependencies of job.timer.j2."""
    return {"path": job["timer_file"], "regexp": "^BindsTo=(.*)$", "replace": r"PartOf=\1\nStopWhenUnneeded=yes"}


def rehearsal_correction(run: Run, is_switched: bool) -> Data | None:
    """The options of ansible.builtin.replace that make a backup rehearse with its member's binary, if it rehearses.

    A version change applies no other variable of a job. An interrupted one may have switched the member already.
    """
    job, desired = run.desired["jobs"][BACKUP], run.desired
    if not (desired["version"] and job in installed(run)) or (desired["former_binary"] and not is_switched):
        return None
    return _config_edit(job, "rehearse_with", desired["binary"])


def password_edits(run: Run) -> list[Data]:
    """The options of ansible.builtin.replace that give the root password to each job that stores one."""
    # The archive reads the settings of the backup.
    with_login = [job for job in installed(run) if job["name"] != ARCHIVE]
    return [_config_edit(job, "password", run.root_password) for job in with_login if run.root_password]


def _config_edit(job: JobData, name: str, value: str) -> Data:
    """Replaces a string that is not empty."""
    replacement = json.dumps(value).replace("\\", "\\\\")
    return {"path": job["config_file"], "regexp": f'(?<="{name}": )".+"', "replace": replacement}


def to_remove(run: Run) -> list[JobData]:
    return [job for job in managed(run) if timer_of(run, job) and not job["calendar"]]


def written_textfile(run: Run, job: JobData) -> str:
    """Only the metrics export records one."""
    return str((run.observed["jobs"].get(job["name"]) or {}).get("file", ""))


def removal(run: Run, job: JobData) -> Data:
    """The options of host_cleanup. Backups are kept. The timer is last, because it shows that work remains."""
    state = [] if job["name"] == BACKUP else [*filter(None, [written_textfile(run, job)]), job["directory"]]
    timer = f"{job['unit']}.timer"
    return {"units": [timer, f"{job['unit']}.service"], "paths": [*state, TIMER_STAMP.format(timer), *job_files(job)]}
