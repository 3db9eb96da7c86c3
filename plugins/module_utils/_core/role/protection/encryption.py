# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects whether a cluster encrypts its backups, and refuses plaintext that the user has not asked for."""

from __future__ import annotations

import typing as t

from ...backup.encryption import plain_upload
from ...options.variables import RECIPIENTS
from ...records.hosts import BackupSettings
from ...records.snapshots import ListedBackup, Listing
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import RECIPIENTS_MISSING, Refusal
from ...service.jobs import BACKUP
from ...state.hosts import DATA
from ...state.peer_urls import addresses
from ..identity.host_history import past_ids, recorded_inputs
from ..install import jobs
from ..run.state import Run
from .marker import ABSENT, OFF, ON, marker_path, recorded_state

# Lists a directory on the controller.
Catalog = t.Callable[[str], Listing]

_NEXT_STEP = advise(
    "Set {} to the public keys again, or provide what its lookup reads. To turn encryption off, use {}.",
    terms.option("recipients"),
    terms.setting("recipients", "[]"),
)


class Evidence(t.NamedTuple):
    """A reason to believe that the cluster encrypts its backups.

    Something unreadable is uncertain evidence: it stops a run too, but is not recorded as a fact.
    """

    reason: str
    is_certain: bool = True


def has_recipients(run: Run) -> bool:
    return bool(run.options.get("backup_recipients"))


def lacks_recipients(run: Run) -> bool:
    """Returns whether this host has no public keys to encrypt backups to, and has not opted out of encryption."""
    return not has_recipients(run) and not run.options["requests_plaintext"]


def timer_settings(run: Run) -> BackupSettings | None:
    """Returns the settings of this host's backup timer, or None if it has none or they cannot be read."""
    timer = run.observed["backups"]
    return timer.get("settings") if timer else None


def _timer_encrypts(run: Run) -> bool:
    settings = timer_settings(run)
    return bool(settings and settings["recipients"])


def _has_data(run: Run) -> bool:
    return run.observed["host"]["data_dir"]["state"] == DATA


def _members(run: Run) -> list[Run]:
    """Returns the inspected hosts that have a member, including those outside --limit."""
    hosts = map(run.of, run.reachable)
    # Files on a new host are those of an earlier cluster.
    return [host for host in hosts if _has_data(host) or host.options["is_deployed"] or host.desired["is_foreign"]]


def host_evidence(run: Run) -> Evidence | None:
    """Returns evidence of backup encryption from the hosts' timers, marker files or variables, or else None."""
    for member in _members(run):
        if _timer_encrypts(member):
            return Evidence(f"the scheduled backup on {member.host} has recipients")
        if recorded_state(member) == ON:
            return Evidence(f"{marker_path(member)} on {member.host} records that backups are encrypted")
    for host in run.options_of:
        if has_recipients(run.of(host)):
            return Evidence(f"{host} has recipients")
    return None


def find_evidence(run: Run, catalog: Catalog) -> Evidence | None:
    """Returns evidence that the cluster encrypts its backups, or None.

    Existing backups count only while no host has a marker file that records whether encryption is on.
    """
    evidence = host_evidence(run)
    if evidence:
        return evidence
    if _creates_cluster(run) or any(recorded_state(member) == OFF for member in _members(run)):
        return None
    listing = catalog(run.options.get("backup_dir", ""))
    return _newest_backup_evidence(run, listing) or _restored_backup_evidence(run) or _unreadable_evidence(run, listing)


def _creates_cluster(run: Run) -> bool:
    """Returns whether the run bootstraps an empty cluster, which may get the ID and backup directory of a wiped one."""
    return run.operation.reconciles and not _members(run)


def _newest_backup_evidence(run: Run, listing: Listing) -> Evidence | None:
    """Returns evidence if the newest of the cluster's listed backups is encrypted."""
    taken = (backup for backup in listing["backups"] if not backup["replay"])
    newest = next((backup for backup in taken if _is_own(run, backup)), None)
    if newest and newest["is_encrypted"]:
        return Evidence(f"the newest backup, {newest['path']}, is encrypted")
    return None


def _is_own(run: Run, backup: ListedBackup) -> bool:
    """Returns whether a backup is of this cluster, or of one that it has replaced. Clusters may share a directory."""
    host_urls = []
    for host in run.hosts:
        host_urls += host["peer_urls"]
    backup_urls = []
    for member in backup["members"]:
        backup_urls += member["peer_urls"]
    shares_address = not addresses(host_urls).isdisjoint(addresses(backup_urls))
    return shares_address or backup["cluster_id"] in set(past_ids(run)) - {""}


def _restored_backup_evidence(run: Run) -> Evidence | None:
    """Returns evidence if an encrypted backup is restored to new hosts. It is all that remains of the cluster."""
    if run.operation.restores_file and not _members(run) and run.source["is_encrypted"]:
        return Evidence(f"the backup to restore, {run.options['restore_from']}, is encrypted")
    return None


def _unreadable_evidence(run: Run, listing: Listing) -> Evidence | None:
    """Returns uncertain evidence if a timer's settings or the backup directory cannot be read.

    Returns None if a host shows that the cluster was set up without recipients.
    """
    members = _members(run)
    if any(timer_settings(member) or _was_deployed_plain(member) for member in members):
        return None
    for member in members:
        if member.observed["backups"]:
            return Evidence(f"the settings of the scheduled backup on {member.host} cannot be read", is_certain=False)
    # A backup to the controller reports an unusable directory itself.
    if listing["problem"] and any(map(schedules_backups, run.everywhere)):
        return Evidence(listing["problem"], is_certain=False)
    return None


def _was_deployed_plain(run: Run) -> bool:
    """Returns whether the host's history records a deployment without backup recipients."""
    inputs = recorded_inputs(run)
    if inputs:
        return RECIPIENTS not in inputs["variables"]
    return run.observed["history"]["record"] is not None


def schedules_backups(run: Run) -> bool:
    """Returns whether the run gives this host a backup timer with the run's variables."""
    return jobs.is_applied(run, BACKUP) and bool(run.desired["jobs"][BACKUP]["calendar"])


def check_recipients_kept(run: Run, catalog: Catalog) -> t.Iterator[Refusal]:
    """Refuses to continue if the cluster encrypts its backups, but this host's variables have no public keys."""
    if not lacks_recipients(run):
        return
    evidence = find_evidence(run, catalog)
    if evidence:
        message = f"{RECIPIENTS} is blank or not set for {run.host}, but {evidence.reason}"
        yield Refusal(RECIPIENTS_MISSING, f"{message}. New backups would not be encrypted", _NEXT_STEP)


def check_timer_upload(run: Run) -> t.Iterator[Refusal]:
    """Refuses a backup timer that would upload plaintext, unless the user has chosen that."""
    if schedules_backups(run) and run.options["backup_host_offsite_command"] and lacks_recipients(run):
        yield plain_upload(f"the off-site command of {run.host}")


def check_controller_upload(run: Run) -> t.Iterator[Refusal]:
    """Refuses a backup to the controller that would be uploaded in plaintext, unless the user has chosen that."""
    # A restore must not wait for the choice, and leaves out the upload.
    if withholds_upload(run) and not run.operation.restores:
        yield plain_upload("etcd_cluster_backup_offsite_command")


def withholds_upload(run: Run) -> bool:
    """Returns whether the controller has an off-site command that must not run, for lack of recipients."""
    return bool(run.options["backup_offsite_command"]) and lacks_recipients(run)


def still_encrypting(run: Run) -> list[str]:
    """Returns the hosts with a scheduled, encrypted backup that the run neither reconfigures nor removes."""
    if run.operation.removes_cluster:
        return []
    rewritten = {member.host for member in run.everywhere if jobs.is_applied(member, BACKUP)}
    return [member.host for member in _members(run) if _timer_encrypts(member) and member.host not in rewritten]


def state_after(run: Run, catalog: Catalog) -> str:
    """Returns whether the hosts should record backup encryption as ON or OFF after the run, or ABSENT for neither."""
    evidence = find_evidence(run, catalog)
    if evidence:
        is_requested = all(options["requests_plaintext"] for options in run.options_of.values())
        if is_requested and not still_encrypting(run):
            return OFF
        return ON if evidence.is_certain else ABSENT
    if any(recorded_state(run.of(host)) for host in run.reachable):
        return OFF
    # Later runs would take the backups of the wiped cluster for those of the new one.
    if _creates_cluster(run) and _newest_backup_evidence(run, catalog(run.options["backup_dir"])):
        return OFF
    return ABSENT


def due_state(run: Run, catalog: Catalog) -> str:
    """Returns ON or OFF if this host's record of backup encryption must change to that state, or else ABSENT."""
    if not (run.operation.deploys or _has_data(run)):
        return ABSENT
    state = state_after(run, catalog)
    return ABSENT if state == recorded_state(run) else state


def uploads_plaintext(run: Run) -> bool:
    """Returns whether this host's timer copies plain backups off-site, although the user has not chosen that."""
    settings = timer_settings(run)
    if not settings or settings["recipients"] or not settings["copies_offsite"]:
        return False
    return not run.options["requests_plaintext"]


def backs_up_before_moves(run: Run) -> bool:
    """Returns whether the run takes a backup to the controller before it applies the current plan."""
    if run.operation.restores:
        return run.plan["disposal"]["takes_backup"]
    if not run.options.get("backup_before_change"):
        return False
    if run.operation.takes_over:
        return bool(run.plan["restart"])
    if run.operation.changes_version:
        return bool(run.plan["plan"])
    return run.whole_rotation and backs_up_before_rotation(run)


def backs_up_before_rotation(run: Run) -> bool:
    """Returns whether the run replaces the CAs, and takes a backup first."""
    if not (run.operation.rotates_certificates and run.options["rotate_ca"] and run.options["backup_before_change"]):
        return False
    return bool(run.certificate_plan["text"])
