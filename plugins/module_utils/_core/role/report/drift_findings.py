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
from ..clients.prefixes import check_prefixes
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
    difference_lines,
)
from .start_findings import override_findings

# Differences from the inventory, each with its host, which is empty for the cluster.
HostDifferences = t.List[t.Tuple[str, DifferenceData]]

_MEMBERS_FIRST = "Repair the members and their hosts first, and run quorum.etcd.check again."
_NO_TLS = "etcd_cluster_tls is true, but etcd on {} accepts connections without a certificate."
_ENABLE_ELSEWHERE = "Enable it with the tool that manages the cluster, or unset etcd_cluster_root_password."
_RECIPIENTS_FIRST = (
    "The scheduled backups need etcd_cluster_backup_recipients, which is blank or not set. Set it to the public keys, "
    "or to [] for plaintext, and run quorum.etcd.check again."
)
_CONSENTS = {
    codes.WOULD_LOCK_OUT_CLIENTS: "That locks out clients without an etcd user.",
    codes.ROOT_PASSWORD_UNKNOWN: "It overwrites the password of root.",
}


def drift_findings(run: Run) -> list[Finding]:
    """Returns the findings on how the cluster differs from the inventory. Empty if the run lacks deployed variables.

    A missing protection or access is a failure. Any other difference is a warning.
    """
    if lacks_variables(run):
        return []
    return [
        *_tls_findings(run),
        *override_findings(run),
        *_authentication_findings(run),
        *_access_findings(run),
        *_schedule_findings(run),
        *_plain_upload_findings(run),
        *_job_login_findings(run),
        *_general_drift_findings(run),
        *_not_compared_findings(run),
    ]


def plaintext_findings(run: Run) -> list[Finding]:
    """Returns a finding if members run without the TLS that the inventory asks for.

    It explains why `status`, which does not compare hosts with the inventory, cannot query the cluster.
    """
    hosts = [host.host for host in run.everywhere if lacks_tls(host) and host.observed["host"]["running"]]
    if not hosts or lacks_variables(run):
        return []
    step = "Set etcd_cluster_tls to false. To enable TLS once all members are healthy, run quorum.etcd.migrate_tls."
    return [Finding("tls_disabled", _NO_TLS.format(", ".join(hosts)), step)]


def _comparisons(run: Run) -> dict[str, Comparison]:
    """Returns the results of comparing the cluster with the inventory, by host.

    The result for authentication and etcd users, which concerns no single host, has an empty string as its key.
    """
    comparisons = {host_run.host: host_run.compared for host_run in run.everywhere}
    comparisons[""] = run.compared_access
    return {host: comparison for host, comparison in comparisons.items() if comparison}


def _differences_of_kind(run: Run, kind: str) -> HostDifferences:
    matches = []
    for host, comparison in _comparisons(run).items():
        matches += [(host, difference) for difference in comparison["differences"] if difference["kind"] == kind]
    return matches


def _by_subject(differences: HostDifferences) -> dict[str, HostDifferences]:
    groups: dict[str, HostDifferences] = {}
    for host, difference in differences:
        groups.setdefault(difference["subject"], []).append((host, difference))
    return groups


def _hosts_text(differences: HostDifferences) -> str:
    return ", ".join(unique(host for host, _difference in differences))


def _finding(run: Run, code: str, message: str, step: Text, differences: HostDifferences) -> Finding:
    """Returns a finding with these differences as its evidence. It names a member if they are all on one host."""
    hosts = unique(host for host, _difference in differences)
    member = ""
    if len(hosts) == 1 and hosts[0]:
        member = run.of(hosts[0]).member_name
    return Finding(code, message, step, member, tuple(difference_lines(differences)))


def _is_foreign(run: Run) -> bool:
    """Returns whether another tool manages any member."""
    return any(host.desired["is_foreign"] for host in run.everywhere)


def _needs_migration(run: Run) -> bool:
    """Returns whether a member advertises http URLs although the inventory has TLS, and so needs `migrate_tls`."""
    return any(difference["subject"] in ADVERTISED for _host, difference in _differences_of_kind(run, TLS))


def _prerequisite_step(run: Run) -> str:
    """Returns what the user must fix before a playbook can apply the inventory, or an empty string for nothing."""
    members = run.status.get("members", ())
    # Plaintext members cannot be queried with the inventory's URLs.
    is_healthy = _needs_migration(run) or (members and all(member["healthy"] for member in members))
    working = [
        observed
        for observed in run.reachable.values()
        if observed["host"]["running"] and not observed["service"].get("masked")
    ]
    if not is_healthy or len(working) < len(run.group):
        return _MEMBERS_FIRST
    if any(host.options.get("problems") for host in run.everywhere):
        return "Correct the variables first, and run quorum.etcd.check again."
    if any(map(_has_lost_recipients, run.everywhere)):
        return _RECIPIENTS_FIRST
    for comparison in _comparisons(run).values():
        if comparison["obstacle"]:
            return comparison["obstacle"]
    return ""


def _has_lost_recipients(run: Run) -> bool:
    """Returns whether the host's scheduled backups should be encrypted, but the inventory has no recipients.

    A playbook then refuses to write the backup timer.
    """
    is_scheduled = run.desired["jobs"][BACKUP]["calendar"]
    needs_recipients = run.options.get("backup_host_offsite_command") or encryption.host_evidence(run)
    return bool(is_scheduled and encryption.lacks_recipients(run) and needs_recipients)


def repair_step(run: Run, job: str = "") -> Text:
    """Returns advice on how to apply the inventory. On another tool's cluster, it depends on the timer `job` to fix."""
    if _prerequisite_step(run):
        return _prerequisite_step(run)
    if _is_foreign(run):
        return advise("Run {}.", terms.playbook(KINDS[job].entry_points[0]))
    if _needs_migration(run):
        return "Run quorum.etcd.migrate_tls."
    return _deploy_step(run)


def enabling_step(run: Run) -> Text:
    """Returns advice on how to enable authentication on a healthy cluster. Empty unless it was found disabled."""
    if not _differences_of_kind(run, AUTHENTICATION):
        return ""
    if _is_foreign(run):
        return _ENABLE_ELSEWHERE
    return _deploy_step(run)


def _deploy_step(run: Run) -> Text:
    """Returns the advice to run `deploy`, with any risks that the user must accept for it and what they mean."""
    consents = run.compared_access["consents"] if run.compared_access else []
    if not consents:
        return advise("Run {}.", terms.playbook("deploy"))
    command = terms.playbook("deploy", accept=",".join(unique([*run.options["accept"], *consents])))
    return advise("Run {}. {}", command, " ".join(_CONSENTS[code] for code in consents))


def _tls_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding if members lack the TLS that the inventory asks for."""
    http_still_open = _differences_of_kind(run, BOTH_SCHEMES)
    differences = _differences_of_kind(run, TLS) + http_still_open
    if not differences:
        return
    if _is_foreign(run):
        step: Text = "Enforce TLS on every listener with the tool that manages the cluster, or unset etcd_cluster_tls."
    elif http_still_open and not _needs_migration(run):
        step = _prerequisite_step(run) or in_order(
            "http is still open, so move all clients to https.", repair_step(run)
        )
    else:
        step = repair_step(run)
    yield _finding(run, "tls_disabled", _NO_TLS.format(_hosts_text(differences)), step, differences)


def _authentication_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding if etcd rejects the inventory's root password, or has authentication disabled."""
    # Older versions respond to the other queries without a login.
    if _differences_of_kind(run, LOGIN):
        yield Finding("auth_failed", "etcd rejects etcd_cluster_root_password.", login_step(run))
    if _differences_of_kind(run, AUTHENTICATION) or _has_member_without_authentication(run):
        message = "etcd_cluster_root_password is set, but authentication is disabled, so every client has full access."
        step = _ENABLE_ELSEWHERE if _is_foreign(run) else repair_step(run)
        yield Finding("authentication_disabled", message, step)
    unenforced = check_prefixes(run.options, bool(run.root_password))
    if unenforced and not _is_foreign(run):
        yield Finding("authentication_disabled", f"{unenforced.message}.", unenforced.next_step)


def _has_member_without_authentication(run: Run) -> bool:
    """Returns whether a healthy member's database has authentication disabled, although a root password is set.

    Unlike the comparison, this asks every member, and also works if enabling authentication would be refused.
    """
    healthy = [member["name"] for member in run.status.get("members", ()) if member["healthy"]]
    evidence = [observed["evidence"] for observed in run.reachable.values() if observed["host"]["name"] in healthy]
    return bool(run.root_password) and any(found and found.get("authentication") is False for found in evidence)


def _access_findings(run: Run) -> t.Iterator[Finding]:
    for name, differences in _by_subject(_differences_of_kind(run, ACCESS)).items():
        message = f"The client {name} lacks the user, password or permissions that the inventory gives it."
        yield _finding(run, "client_access_missing", message, repair_step(run), differences)


def _schedule_findings(run: Run) -> t.Iterator[Finding]:
    for name, missing in _by_subject(_differences_of_kind(run, SCHEDULE)).items():
        kind = KINDS[name]
        hosts = _hosts_text(missing)
        message = f"etcd_cluster_{kind.variable} is set, but the {kind.title} is not installed on {hosts}."
        yield _finding(run, "schedule_missing", message, repair_step(run, name), missing)


def _plain_upload_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding if scheduled backups should be encrypted, but are copied off-site as plaintext."""
    members = [member for member in run.everywhere if encryption.uploads_plaintext(member)]
    if not members:
        return
    hosts = ", ".join(member.host for member in members)
    message = f"The scheduled backup on {hosts} copies plaintext off-site, and the inventory does not ask for that."
    step = repair_step(run, BACKUP) + " Then delete the plain off-site copies."
    if not members[0].desired["jobs"][BACKUP]["calendar"]:
        step = in_order("Set etcd_cluster_backup_schedule and the off-site command.", step)
    member_name = members[0].member_name if len(members) == 1 else ""
    yield Finding("offsite_unencrypted", message, step, member_name)


def _job_login_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding for each timer job that has an outdated root password."""
    access = run.compared_access
    if not access or access["unknown"] or _differences_of_kind(run, AUTHENTICATION):
        # Unless etcd has accepted the inventory's login, the job's password may be the right one.
        return
    rejected = _differences_of_kind(run, JOB_LOGIN)
    is_password_change_pending = any(difference["subject"] == ROOT_PASSWORD for difference in access["differences"])
    if not is_password_change_pending:
        rejected += _differences_of_kind(run, PREVIOUS_JOB_LOGIN)
    for name, differences in _by_subject(rejected).items():
        hosts = _hosts_text(differences)
        message = f"The {KINDS[name].title} on {hosts} lacks the current root password, so its next run fails."
        yield _finding(run, "job_login_outdated", message, repair_step(run, name), differences)


def _general_drift_findings(run: Run) -> t.Iterator[Finding]:
    """Yields `drift` findings for the differences from the inventory that have no more specific finding."""
    differences = _differences_of_kind(run, OTHER)

    def drift_finding(title: str, evidence: HostDifferences, job: str = "") -> Finding:
        step = _prerequisite_step(run) or in_order("Make sure that the inventory is right.", repair_step(run, job))
        return _finding(run, "drift", f"The {title} differs from the inventory.", step, evidence)

    if _is_foreign(run):
        for subject, of_subject in _by_subject(differences).items():
            if subject in KINDS:
                yield drift_finding(KINDS[subject].title, of_subject, job=subject)
        return
    for text in version_difference(run):
        yield Finding("drift", text)
    # A migration to TLS changes nearly every file, and its next step is not to deploy at once.
    if differences and not (_needs_migration(run) or _differences_of_kind(run, BOTH_SCHEMES)):
        yield drift_finding("cluster", differences)


def _not_compared_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding for each reason why hosts or etcd users could not be compared with the inventory."""
    hosts_by_reason: dict[str, list[str]] = {}
    for host, comparison in _comparisons(run).items():
        if comparison["unknown"]:
            hosts_by_reason.setdefault(comparison["unknown"], []).append(host)
    for reason, hosts in hosts_by_reason.items():
        # An empty host stands for the cluster.
        subject = f"The files of {', '.join(hosts)}" if all(hosts) else "Authentication and users"
        yield Finding("drift_unknown", f"{subject} were not compared with the inventory.", evidence=(reason,))
