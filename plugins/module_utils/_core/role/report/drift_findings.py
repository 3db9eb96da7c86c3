# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of `check` about differences from the inventory."""

from __future__ import annotations

import typing as t

from ...records.steps import Comparison, DifferenceData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Text, advise, in_order
from ...service.jobs import BACKUP, KINDS
from ...state.finding import Finding
from ..clients.root_password import login_step
from ..identity.identity import lacks_variables
from ..install.installation import version_difference
from ..protection import encryption
from ..run.state import Run, unique
from .check_comparison import ADVERTISED, BOTH_SCHEMES, TLS, lacks_tls
from .differences import (
    ACCESS,
    AUTHENTICATION,
    JOB_LOGIN,
    LOGIN,
    OTHER,
    PREVIOUS_JOB_LOGIN,
    ROOT_PASSWORD,
    SCHEDULE,
    listed,
)

# Each with its host, which is empty for the cluster.
Found = t.List[t.Tuple[str, DifferenceData]]

_MEMBERS_FIRST = "Repair the members and their hosts first, and run quorum.etcd.check again."
_NO_TLS = "etcd_cluster_tls is true, but etcd on {} accepts connections without a certificate."
_ENABLE_ELSEWHERE = "Enable it with the tool that manages the cluster, or unset etcd_cluster_root_password."
_RECIPIENTS_FIRST = (
    "The cluster encrypts its backups, but etcd_cluster_backup_recipients is blank or not set. Set it to the public "
    "keys, or to [] to turn encryption off, and run quorum.etcd.check again."
)
_CONSENTS = {
    codes.WOULD_LOCK_OUT_CLIENTS: "That locks out clients without an etcd user.",
    codes.ROOT_PASSWORD_UNKNOWN: "It overwrites the password of root.",
}


def drift_findings(run: Run) -> list[Finding]:
    """A missing protection or access is a failure. Any other difference is a warning."""
    kinds = (_tls, _authentication, _access, _schedules, _plain_uploads, _job_logins, _others, _unknown)
    return [] if lacks_variables(run) else [finding for findings in kinds for finding in findings(run)]


def plaintext_findings(run: Run) -> list[Finding]:
    """Why `status`, which compares nothing, cannot query a cluster."""
    hosts = [one.host for one in run.everywhere if lacks_tls(one) and one.observed["host"]["running"]]
    step = "Set etcd_cluster_tls to false. To enable TLS once all members are healthy, run quorum.etcd.migrate_tls."
    return (
        [Finding("tls_disabled", _NO_TLS.format(", ".join(hosts)), step)] if hosts and not lacks_variables(run) else []
    )


def _comparisons(run: Run) -> dict[str, Comparison]:
    found = {**{one.host: one.compared for one in run.everywhere}, "": run.compared_access}
    return {host: one for host, one in found.items() if one}


def _of_kind(run: Run, kind: str) -> Found:
    found = ((host, one) for host, compared in _comparisons(run).items() for one in compared["differences"])
    return [(host, one) for host, one in found if one["kind"] == kind]


def _by_subject(found: Found) -> dict[str, Found]:
    groups: dict[str, Found] = {}
    for host, one in found:
        groups.setdefault(one["subject"], []).append((host, one))
    return groups


def _hosts(found: Found) -> str:
    return ", ".join(unique(host for host, _one in found))


def _finding(run: Run, code: str, message: str, step: Text, found: Found) -> Finding:
    hosts = unique(host for host, _one in found)
    member = run.of(hosts[0]).member_name if len(hosts) == 1 and hosts[0] else ""
    return Finding(code, message, step, member, tuple(listed(found)))


def _is_foreign(run: Run) -> bool:
    return any(one.desired["is_foreign"] for one in run.everywhere)


def _needs_migration(run: Run) -> bool:
    return any(one["subject"] in ADVERTISED for _host, one in _of_kind(run, TLS))


def _obstacle(run: Run) -> str:
    """What to do first, if the playbook would refuse."""
    members = run.status.get("members", ())
    # Plaintext members cannot be queried with the inventory's URLs.
    is_healthy = _needs_migration(run) or (members and all(one["healthy"] for one in members))
    working = [one for one in run.reachable.values() if one["host"]["running"] and not one["service"].get("masked")]
    if not is_healthy or len(working) < len(run.group):
        return _MEMBERS_FIRST
    if any(one.options.get("problems") for one in run.everywhere):
        return "Correct the variables first, and run quorum.etcd.check again."
    if any(map(_has_lost_recipients, run.everywhere)):
        return _RECIPIENTS_FIRST
    return next((one["obstacle"] for one in _comparisons(run).values() if one["obstacle"]), "")


def _has_lost_recipients(run: Run) -> bool:
    """Whether a playbook would refuse to write this host's backup timer."""
    is_scheduled = run.desired["jobs"][BACKUP]["calendar"]
    return bool(is_scheduled and encryption.lacks_recipients(run) and encryption.host_evidence(run))


def repair_step(run: Run, job: str = "") -> Text:
    """How to apply the inventory. On another tool's cluster, that depends on the `job`."""
    if _obstacle(run):
        return _obstacle(run)
    if _is_foreign(run):
        return advise("Run {}.", terms.playbook(KINDS[job].entry_points[0]))
    if _needs_migration(run):
        return "Run quorum.etcd.migrate_tls."
    return _deploy_step(run)


def enabling_step(run: Run) -> Text:
    """How to enable authentication on a healthy cluster. Empty unless it was found disabled."""
    if not _of_kind(run, AUTHENTICATION):
        return ""
    return _ENABLE_ELSEWHERE if _is_foreign(run) else _deploy_step(run)


def _deploy_step(run: Run) -> Text:
    consents = run.compared_access["consents"] if run.compared_access else []
    if not consents:
        return advise("Run {}.", terms.playbook("deploy"))
    command = terms.playbook("deploy", accept=",".join(unique([*run.options["accept"], *consents])))
    return advise("Run {}. {}", command, " ".join(_CONSENTS[code] for code in consents))


def _tls(run: Run) -> t.Iterator[Finding]:
    found = _of_kind(run, TLS)
    if found:
        message = _NO_TLS.format(_hosts(found))
        foreign = "Enable TLS with the tool that manages the cluster, or unset etcd_cluster_tls."
        yield _finding(run, "tls_disabled", message, foreign if _is_foreign(run) else repair_step(run), found)


def _authentication(run: Run) -> t.Iterator[Finding]:
    # Older versions respond to the other queries without a login.
    if _of_kind(run, LOGIN):
        yield Finding("auth_failed", "etcd rejects etcd_cluster_root_password.", login_step(run))
    if _of_kind(run, AUTHENTICATION):
        message = "etcd_cluster_root_password is set, but authentication is disabled, so every client has full access."
        yield Finding("authentication_disabled", message, _ENABLE_ELSEWHERE if _is_foreign(run) else repair_step(run))


def _access(run: Run) -> t.Iterator[Finding]:
    for name, found in _by_subject(_of_kind(run, ACCESS)).items():
        message = f"The client {name} lacks the user, password or permissions that the inventory gives it."
        yield _finding(run, "client_access_missing", message, repair_step(run), found)


def _schedules(run: Run) -> t.Iterator[Finding]:
    for name, found in _by_subject(_of_kind(run, SCHEDULE)).items():
        kind = KINDS[name]
        message = f"etcd_cluster_{kind.variable} is set, but the {kind.title} is not installed on {_hosts(found)}."
        yield _finding(run, "schedule_missing", message, repair_step(run, name), found)


def _plain_uploads(run: Run) -> t.Iterator[Finding]:
    members = [member for member in run.everywhere if encryption.uploads_plaintext(member)]
    if not members:
        return
    hosts = ", ".join(member.host for member in members)
    message = f"Backups should be encrypted, but the scheduled backup on {hosts} copies plaintext off-site."
    step = repair_step(run, BACKUP) + " Then delete the plain off-site copies."
    if not members[0].desired["jobs"][BACKUP]["calendar"]:
        step = in_order("Set etcd_cluster_backup_schedule and the off-site command.", step)
    yield Finding("offsite_unencrypted", message, step, members[0].member_name if len(members) == 1 else "")


def _job_logins(run: Run) -> t.Iterator[Finding]:
    """Only if etcd has accepted the inventory's login. Otherwise the job's password may be the right one."""
    access = run.compared_access
    if not access or access["unknown"] or _of_kind(run, AUTHENTICATION):
        return
    is_pending = any(one["subject"] == ROOT_PASSWORD for one in access["differences"])
    rejected = _of_kind(run, JOB_LOGIN) + ([] if is_pending else _of_kind(run, PREVIOUS_JOB_LOGIN))
    for name, found in _by_subject(rejected).items():
        message = f"The {KINDS[name].title} on {_hosts(found)} lacks the current root password, so its next run fails."
        yield _finding(run, "job_login_outdated", message, repair_step(run, name), found)


def _others(run: Run) -> t.Iterator[Finding]:
    both = _of_kind(run, BOTH_SCHEMES)
    found = both + _of_kind(run, OTHER)
    first = "http is still open, so move all clients to https." if both else "Make sure that the inventory is right."
    if _is_foreign(run):
        groups = {name: some for name, some in _by_subject(found).items() if name in KINDS}
    else:
        # The migration changes nearly every file.
        groups = {"": found} if found and not _needs_migration(run) else {}
        yield from (Finding("drift", text) for text in version_difference(run))
    for job, some in groups.items():
        message = f"The {KINDS[job].title if job else 'cluster'} differs from the inventory."
        step = _obstacle(run) or in_order(first, repair_step(run, job))
        yield _finding(run, "drift", message, step, some)


def _unknown(run: Run) -> t.Iterator[Finding]:
    hosts: dict[str, list[str]] = {}
    for host, one in _comparisons(run).items():
        hosts.setdefault(one["unknown"], []).append(host)
    for reason, names in (item for item in hosts.items() if item[0]):
        subject = f"The files of {', '.join(names)}" if all(names) else "Authentication and users"
        yield Finding("drift_unknown", f"{subject} were not compared with the inventory.", evidence=(reason,))
