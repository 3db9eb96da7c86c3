# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differences from the inventory in files, timers, etcd users and the like, but not in the members themselves.

`deploy` corrects them, `plan` lists them, and `check` reports them.
"""

from __future__ import annotations

import typing as t

from ...access.roles import ADD_ROLE, GRANT_PERMISSION, REVOKE_PERMISSION
from ...access.users import ADD_USER, GRANT_ROLE, SET_PASSWORD
from ...deploy.authentication import ENABLE, SET_ROOT_PASSWORD
from ...records.desired import JobData
from ...records.steps import DifferenceData
from ...tls.ca_state import Reader
from ..clients.clients import client_accounts, client_updates, inspected_targets
from ..identity.host_history import due_record
from ..install import jobs
from ..install.etcdctl import due_script
from ..install.files import file_changes
from ..run.pending import has_unfinished_change, installation, needs_enabling, opens_firewall
from ..run.state import Run
from ..tls.certificates import planned_certificates

# The kinds of difference in which a protection or an access is missing.
SCHEDULE = "schedule"
AUTHENTICATION = "authentication"
ACCESS = "access"
# The kinds that `check` omits: it has other findings for them, or does not read what they depend on.
JOB_STATE = "job_state"
DEPENDENTS = "dependents"
CA = "ca"
HISTORY = "history"
# etcd rejects the root password.
LOGIN = "login"
# A job logs in with etcd_cluster_previous_root_password, or with neither password of the inventory.
PREVIOUS_JOB_LOGIN = "previous_job_login"
JOB_LOGIN = "job_login"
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
    """Returns a difference from the inventory. `change` is its line in the plan; `subject` is its job, user or flag."""
    return {"kind": kind, "subject": subject, "change": change}


def host_differences(run: Run, read: Reader) -> list[DifferenceData]:
    """Returns how this host's installation, files and timers differ from the inventory. `read` parses a CA bundle."""
    service = run.observed["service"]
    script = due_script(run)
    record = due_record(run, run.observed["host"]["data_dir"]["cluster_id"], read)
    differences = []
    if planned_certificates(run)["due"]:
        differences.append(difference("~ install the certificates"))
    if needs_enabling(run):
        verb = "reload" if service["enabled"] else "enable"
        differences.append(difference(f"~ {verb} {run.options['service']}.service"))
    if script:
        differences.append(difference(f"~ write {script['path']}"))
    if record:
        differences.append(difference("~ record the cluster's history", HISTORY))
    if run.checked.get("encryption"):
        differences.append(difference("~ record whether backups are encrypted", HISTORY))
    if has_unfinished_change(run):
        differences.append(difference("~ finish or roll back an interrupted change"))
    if service["dependents_recorded"]:
        differences.append(difference("~ start the units that were stopped with etcd", DEPENDENTS))
    return [*_installation_differences(run), *map(difference, file_changes(run)), *differences, *job_differences(run)]


def _installation_differences(run: Run) -> list[DifferenceData]:
    """Returns the pending changes to the CAs, and to the host's system account, directories, binaries and packages."""
    work = installation(run)
    options = run.options
    desired = run.desired
    unheld = []
    if options["hold_packages"]:
        unheld = run.observed["system"]["not_held"]
    possible_changes = (
        (work.protect_ca, "~ restrict or encrypt the CA keys", CA),
        (work.create_ca, "+ create the private CAs", CA),
        (work.create_account, f"+ create the account {options['system_user']}:{options['system_group']}", OTHER),
        (work.create_directories, f"+ prepare {options['data_dir']} for a new member", OTHER),
        (work.binaries, f"+ install {desired['binary']}", OTHER),
        (unheld, f"~ hold the packages {', '.join(unheld)}", OTHER),
        (run.observed["access"][desired["staging_dir"]], f"- delete {desired['staging_dir']}", OTHER),
    )
    return [difference(change, kind) for is_due, change, kind in possible_changes if is_due]


def job_differences(run: Run) -> list[DifferenceData]:
    """Returns a difference for each timer job that must be installed, updated, started or removed."""
    removed = (difference(f"- remove the {jobs.timer_label(job)}", OTHER, job["name"]) for job in jobs.to_remove(run))
    return [*(job_difference(run, job) for job in jobs.to_install(run)), *removed]


def job_difference(run: Run, job: JobData) -> DifferenceData:
    """Returns the difference for a timer job that must be installed, started or updated."""
    change = jobs.due_change(run, job)
    if change == jobs.INSTALL:
        return difference(f"+ install the {jobs.timer_label(job)}: {job['calendar']}", SCHEDULE, job["name"])
    if change == jobs.START:
        return difference(f"~ start and test the {jobs.timer_label(job)}", JOB_STATE, job["name"])
    return difference(f"~ update the {jobs.timer_label(job)}: {job['calendar']}", OTHER, job["name"])


def outdated_jobs(run: Run, differences: t.Iterable[DifferenceData]) -> list[JobData]:
    """Returns the installed timer jobs that differ from the inventory, and so may store an outdated root password.

    The list is empty if the inventory has no root password.
    """
    names = {entry["subject"] for entry in differences if entry["kind"] == OTHER}
    return [job for job in jobs.installed_jobs(run) if job["name"] in names and job["calendar"] and run.root_password]


def login_differences(run: Run, job: JobData, config_text: str) -> list[DifferenceData]:
    """Returns a difference if a job's configuration file lacks the current root password, or else an empty list."""
    password = jobs.password_in(config_text)
    if password in (None, run.root_password):
        return []
    kind = PREVIOUS_JOB_LOGIN if password and password == run.previous_root_password else JOB_LOGIN
    return [difference(f"~ give the {jobs.timer_label(job)} the root password", kind, job["name"])]


def firewall_differences(ports: t.Iterable[str]) -> list[DifferenceData]:
    return [difference(f"+ open the port {port}/tcp in the firewall") for port in ports]


def authentication_differences(actions: t.Sequence[str]) -> list[DifferenceData]:
    """Returns the difference, if any, that describes the actions that etcd_authentication has planned."""
    if ENABLE in actions:
        return [difference("+ enable authentication", AUTHENTICATION)]
    if SET_ROOT_PASSWORD in actions:
        return [difference("~ change the root password", OTHER, ROOT_PASSWORD)]
    if actions:
        return [difference("~ finish enabling authentication")]
    return []


def account_differences(name: str, actions: t.Container[str]) -> list[DifferenceData]:
    """Returns a difference for each action that etcd_role or etcd_user has planned for the role or user `name`."""
    steps = (step for action, step in _ACCOUNT_STEPS.items() if action in actions)
    return [difference(f"{change} {name}", kind, name) for kind, change in steps]


def initial_access(run: Run) -> list[DifferenceData]:
    """Returns the differences in users, roles and authentication for a new cluster, which cannot be queried yet."""
    differences = []
    for account in client_accounts(run):
        differences += account_differences(account["name"], (ADD_ROLE, ADD_USER))
    if run.root_password:
        differences += authentication_differences([ENABLE])
    return differences


def client_differences(run: Run) -> t.Iterator[tuple[str, DifferenceData]]:
    """Yields (host, difference) for each file, certificate or reload that a managed client needs."""
    states = {target["label"]: state for target, state in inspected_targets(run)}
    for update in client_updates(run):
        changes = [f"~ write {path} for" for path in states[update["label"]]["changed_paths"]]
        if update["issued"] is not None:
            changes.append("+ issue a certificate for")
        for change in changes or ["~ reload"]:
            yield update["host"], difference(f"{change} the client {update['name']}", OTHER, update["name"])


def differences_on_hosts(run: Run) -> t.Iterator[tuple[str, DifferenceData]]:
    """Yields (host, difference) for each difference from the inventory, including closed ports, found on the hosts."""
    for host_run in run.everywhere:
        differences = list(host_run.checked["differences"])
        if opens_firewall(host_run) and host_run.firewall:
            differences += firewall_differences(host_run.firewall["ports"])
        for entry in differences:
            yield host_run.host, entry


def closing_text(run: Run, changes: t.Sequence[str], unknown: t.Sequence[str]) -> str:
    """Returns the text with which the `plan` playbook ends.

    `changes` has the lines on changes other than those to members. `unknown` has those on what could not be compared.
    """
    sections = {"Other changes:": changes, "Not compared:": unknown}
    parts = ["\n    ".join([title, *lines]) + "\n" for title, lines in sections.items() if lines]
    # A plan with moves or renewals has already been shown as a diff.
    if not run.maybe_plan or run.plan["plan"] or run.certificate_plan["due"]:
        return "\n".join(parts)
    if not parts:
        parts = [NOTHING_TO_DO]
    return "\n".join([run.plan["text"], *parts])


def difference_lines(differences: t.Iterable[tuple[str, DifferenceData]]) -> list[str]:
    """Returns one line for each distinct change, with the hosts that need it.

    `differences` has (host, difference) pairs. The host is empty for a change to the whole cluster.
    """
    hosts_by_change: dict[str, list[str]] = {}
    for host, entry in differences:
        hosts = hosts_by_change.setdefault(entry["change"], [])
        if host and entry["kind"] != CA:
            hosts.append(host)
    lines = []
    for change, hosts in hosts_by_change.items():
        if hosts:
            lines.append(f"{change}  ({', '.join(hosts)})")
        else:
            lines.append(change)
    return lines
