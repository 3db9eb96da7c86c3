# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deployment changes apart from its moves. `deploy` acts on it, `plan` lists it, and `check` reports it."""

from __future__ import annotations

import typing as t

from ...access.roles import ADD_ROLE, GRANT_PERMISSION, REVOKE_PERMISSION
from ...access.users import ADD_USER, GRANT_ROLE, SET_PASSWORD
from ...deploy.authentication import ENABLE, SET_ROOT_PASSWORD
from ...records.desired import JobData
from ...records.steps import DifferenceData
from ...tls.ca_state import Reader
from ..clients.clients import client_accounts, client_updates, inspected
from ..identity.host_history import due_record
from ..install import jobs
from ..install.etcdctl import due_script
from ..install.files import file_changes
from ..run.pending import has_unfinished_change, installation, needs_enabling, opens_firewall
from ..run.state import Run
from ..tls.certificates import planned_certificates

# The kinds in which a protection or an access is missing.
SCHEDULE, AUTHENTICATION, ACCESS = "schedule", "authentication", "access"
# `check` has other findings for these, or does not read what they depend on.
JOB_STATE, DEPENDENTS, CA, HISTORY = "job_state", "dependents", "ca", "history"
# etcd rejects the root password.
LOGIN = "login"
# A job logs in with etcd_cluster_previous_root_password, or with neither password of the inventory.
PREVIOUS_JOB_LOGIN, JOB_LOGIN = "previous_job_login", "job_login"
OTHER = "other"
ROOT_PASSWORD = "root_password"
NOTHING_TO_DO = "There is nothing to do."

_ACCOUNT_STEPS = {
    ADD_ROLE: (ACCESS, "+ create the role"),
    GRANT_PERMISSION: (ACCESS, "+ grant permissions to the role"),
    REVOKE_PERMISSION: (OTHER, "- revoke permissions from the role"),
    ADD_USER: (ACCESS, "+ create the user"),
    GRANT_ROLE: (ACCESS, "+ grant its role to the user"),
    SET_PASSWORD: (ACCESS, "~ set the password of the user"),
}


def difference(change: str, kind: str = OTHER, subject: str = "") -> DifferenceData:
    return {"kind": kind, "subject": subject, "change": change}


def host_differences(run: Run, read: Reader) -> list[DifferenceData]:
    """How this host differs from the inventory, apart from its member."""
    observed, script = run.observed, due_script(run)
    record = due_record(run, observed["host"]["data_dir"]["cluster_id"], read)
    verb = "reload" if observed["service"]["enabled"] else "enable"
    others = (
        (planned_certificates(run)["due"], "~ install the certificates", OTHER),
        (needs_enabling(run), f"~ {verb} {run.options['service']}.service", OTHER),
        (script, f"~ write {script and script['path']}", OTHER),
        (record, "~ record the cluster's history", HISTORY),
        (run.checked.get("encryption"), "~ record whether backups are encrypted", HISTORY),
        (has_unfinished_change(run), "~ finish or roll back an interrupted change", OTHER),
        (observed["service"]["dependents_recorded"], "~ start the units that were stopped with etcd", DEPENDENTS),
    )
    return [
        *_installation(run),
        *map(difference, file_changes(run)),
        *(difference(change, kind) for is_due, change, kind in others if is_due),
        *job_differences(run),
    ]


def _installation(run: Run) -> list[DifferenceData]:
    work, options, desired = installation(run), run.options, run.desired
    unheld = run.observed["system"]["not_held"] if options["hold_packages"] else []
    found = (
        (work.protect_ca, "~ restrict or encrypt the CA keys", CA),
        (work.create_ca, "+ create the private CAs", CA),
        (work.create_account, f"+ create the account {options['system_user']}:{options['system_group']}", OTHER),
        (work.create_directories, f"+ prepare {options['data_dir']} for a new member", OTHER),
        (work.binaries, f"+ install {desired['binary']}", OTHER),
        (unheld, f"~ hold the packages {', '.join(unheld)}", OTHER),
        (run.observed["access"][desired["staging_dir"]], f"- delete {desired['staging_dir']}", OTHER),
    )
    return [difference(change, kind) for is_due, change, kind in found if is_due]


def job_differences(run: Run) -> list[DifferenceData]:
    removed = (difference(f"- remove the {jobs.timer_label(job)}", OTHER, job["name"]) for job in jobs.to_remove(run))
    return [*(due_job(run, job) for job in jobs.to_install(run)), *removed]


def due_job(run: Run, job: JobData) -> DifferenceData:
    change = jobs.due_change(run, job)
    if change == jobs.INSTALL:
        return difference(f"+ install the {jobs.timer_label(job)}: {job['calendar']}", SCHEDULE, job["name"])
    if change == jobs.START:
        return difference(f"~ start and test the {jobs.timer_label(job)}", JOB_STATE, job["name"])
    return difference(f"~ update the {jobs.timer_label(job)}: {job['calendar']}", OTHER, job["name"])


def outdated_jobs(run: Run, found: t.Iterable[DifferenceData]) -> list[JobData]:
    """The installed jobs that differ from the inventory, and so may have another root password."""
    names = {one["subject"] for one in found if one["kind"] == OTHER}
    return [job for job in jobs.installed(run) if job["name"] in names and job["calendar"] and run.root_password]


def login_differences(run: Run, job: JobData, config_text: str) -> list[DifferenceData]:
    password = jobs.password_in(config_text)
    if password in (None, run.root_password):
        return []
    kind = PREVIOUS_JOB_LOGIN if password and password == run.previous_root_password else JOB_LOGIN
    return [difference(f"~ give the {jobs.timer_label(job)} the root password", kind, job["name"])]


def firewall_differences(ports: t.Iterable[str]) -> list[DifferenceData]:
    return [difference(f"+ open the port {port}/tcp in the firewall") for port in ports]


def authentication_differences(actions: t.Sequence[str]) -> list[DifferenceData]:
    """From the plan of etcd_authentication."""
    if ENABLE in actions:
        return [difference("+ enable authentication", AUTHENTICATION)]
    if SET_ROOT_PASSWORD in actions:
        return [difference("~ change the root password", OTHER, ROOT_PASSWORD)]
    return [difference("~ finish enabling authentication")] if actions else []


def account_differences(name: str, actions: t.Container[str]) -> list[DifferenceData]:
    """From the plan of etcd_role or etcd_user."""
    steps = (step for action, step in _ACCOUNT_STEPS.items() if action in actions)
    return [difference(f"{change} {name}", kind, name) for kind, change in steps]


def initial_access(run: Run) -> list[DifferenceData]:
    """A new cluster has no users, and cannot be asked."""
    accounts = (account_differences(one["name"], (ADD_ROLE, ADD_USER)) for one in client_accounts(run))
    enabling = authentication_differences([ENABLE] if run.root_password else [])
    return [*(one for some in accounts for one in some), *enabling]


def client_differences(run: Run) -> t.Iterator[tuple[str, DifferenceData]]:
    """Each with its host."""
    states = {target["label"]: state for target, state in inspected(run)}
    for update in client_updates(run):
        changes = [f"~ write {path} for" for path in states[update["label"]]["changed_paths"]]
        changes += [] if update["issued"] is None else ["+ issue a certificate for"]
        for change in changes or ["~ reload"]:
            yield update["host"], difference(f"{change} the client {update['name']}", OTHER, update["name"])


def on_hosts(run: Run) -> t.Iterator[tuple[str, DifferenceData]]:
    """The results of the tasks that have preceded the plan, each with its host."""
    for one in run.everywhere:
        ports = one.firewall["ports"] if opens_firewall(one) and one.firewall else []
        yield from ((one.host, found) for found in (*one.checked["differences"], *firewall_differences(ports)))


def closing_text(run: Run, changes: t.Sequence[str], unknown: t.Sequence[str]) -> str:
    """The end of `plan`. A plan with moves or renewals has been shown as a diff."""
    sections = {"Other changes:": changes, "Not compared:": unknown}
    parts = ["\n    ".join([title, *lines]) + "\n" for title, lines in sections.items() if lines]
    is_shown = not run.maybe_plan or run.plan["plan"] or run.certificate_plan["due"]
    return "\n".join(parts if is_shown else [run.plan["text"], *(parts or [NOTHING_TO_DO])])


def listed(found: t.Iterable[tuple[str, DifferenceData]]) -> list[str]:
    """One line for each change, with its hosts. A change to the cluster has an empty host."""
    hosts: dict[str, list[str]] = {}
    for host, one in found:
        hosts.setdefault(one["change"], []).extend([host] if host and one["kind"] != CA else [])
    return [f"{change}  ({', '.join(names)})" if names else change for change, names in hosts.items()]
