# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the safeguards that a run removes, such as scheduled backups, their encryption, or systemd sandboxing.

Safeguards that are settings of etcd appear in the cluster's plan instead.
"""

from __future__ import annotations

import typing as t

from ...discovery.units import hardening_of
from ...records.hosts import BackupSettings
from ...records.options import Options
from ...service.jobs import BACKUP
from ..install import jobs
from ..run.pending import changed_parts
from ..run.state import Run
from . import encryption
from .marker import OFF

# The names of the protections. A timer has the name of its job.
ENCRYPTION = "encryption"
RECIPIENT = "recipient"
OFFSITE_COPY = "offsite_copy"
REHEARSAL = "rehearsal"
RETENTION = "retention"
HARDENING = "hardening"
UNKNOWN = "unknown"


class Protection(t.NamedTuple):
    """A safeguard that a run can remove, such as a backup timer or the encryption of backups."""

    name: str
    description: str


# The hosts that lose each protection. The list is empty for a protection of the whole cluster.
Removals = t.Dict[Protection, t.List[str]]


def removed_protections(
    run: Run, catalog: encryption.Catalog, stores_backup: bool, leaving: t.Container[str]
) -> Removals:
    """Returns the safeguards that the run removes, such as backup timers, each with the affected hosts.

    `stores_backup` says whether the run itself takes a backup. The `leaving` hosts lose all their timers.
    """
    removals: Removals = {protection: [] for protection in _lost_by_cluster(run, catalog, stores_backup)}
    for member in run.everywhere:
        for protection in (*_lost_by_timers(member, member.host in leaving), *_lost_by_unit(member)):
            removals.setdefault(protection, []).append(member.host)
    return removals


def _lost_by_cluster(run: Run, catalog: encryption.Catalog, stores_backup: bool) -> t.Iterator[Protection]:
    """Yields the encryption of backups if the run turns it off, for the cluster or only for its own backup."""
    is_recorded = stores_backup or run.operation.deploys or jobs.is_applied(run, BACKUP)
    if not (is_recorded and run.options["requests_plaintext"] and encryption.find_evidence(run, catalog)):
        return
    if encryption.state_after(run, catalog) == OFF:
        yield Protection(ENCRYPTION, "the encryption of new backups, which etcd_cluster_backup_recipients=[] turns off")
    elif stores_backup:
        yield Protection(ENCRYPTION, "the encryption of this run's backup; later runs still need the recipients")


def _lost_by_timers(run: Run, is_leaving: bool) -> t.Iterator[Protection]:
    """Yields the timers that this host loses, and the protections that its scheduled backup loses."""
    for name, job in run.desired["jobs"].items():
        if not jobs.timer_of(run, job) or not (is_leaving or jobs.is_applied(run, name)):
            continue
        is_removed = is_leaving or not job["calendar"]
        if is_removed:
            yield Protection(name, f"the {jobs.timer_label(job)}")
        if name == BACKUP:
            yield from _lost_by_backup_timer(run, is_removed)


def _lost_by_backup_timer(run: Run, is_removed: bool) -> t.Iterator[Protection]:
    """Yields the protections of this host's scheduled backup that end when the run rewrites or removes it."""
    settings = encryption.timer_settings(run)
    if settings is None:
        yield Protection(UNKNOWN, "the previous settings of the scheduled backup, which cannot be read")
        return
    if settings["copies_offsite"] and (is_removed or not run.options["backup_host_offsite_command"]):
        yield Protection(OFFSITE_COPY, "the off-site copy of scheduled backups")
    if settings["rehearses"] and (is_removed or not run.options["backup_rehearse"]):
        yield Protection(REHEARSAL, "the rehearsal of scheduled backups")
    if not is_removed:
        yield from _lost_recipients(settings["recipients"], run.options["backup_recipients"])
        yield from _lost_retention(settings, run.options)


def _lost_recipients(before: t.Sequence[str], after: t.Sequence[str]) -> t.Iterator[Protection]:
    """Yields each recipient that scheduled backups lose, or their encryption if no recipient remains."""
    if before and not after:
        yield Protection(ENCRYPTION, "the encryption of scheduled backups")
        return
    for key in before:
        if key not in after:
            # A post-quantum key has about 2,000 characters.
            short_key = key if len(key) <= 100 else f"{key[:40]}...{key[-20:]}"
            yield Protection(RECIPIENT, f"the recipient {short_key} of scheduled backups")


def _lost_retention(settings: BackupSettings, options: Options) -> t.Iterator[Protection]:
    """Yields each retention limit with which the options keep fewer backups than the installed `settings`."""
    # Without a number, the default applies only to what the installed settings would delete too.
    count = options["backup_keep"]
    if count and (settings["keep"] is None or count < settings["keep"]):
        yield Protection(RETENTION, f"the retention of more than {count} scheduled backups")
    days = options["backup_keep_days"]
    if days and (not settings["keep_days"] or days < settings["keep_days"]):
        yield Protection(RETENTION, f"the retention of scheduled backups that are older than {days} days")


def dropped_hardening(run: Run) -> list[str]:
    """Returns the restrictions that the member's unit loses. Only the task's own host can render the new unit."""
    installed = run.observed["service"].get("hardening")
    # The plan of an adoption has its own account of the unit that it replaces.
    if not installed or not run.options["is_deployed"] or "unit" not in changed_parts(run):
        return []
    return sorted(set(installed) - set(hardening_of(run.unit_text)))


def _lost_by_unit(run: Run) -> t.Iterator[Protection]:
    """Yields the systemd sandbox settings that the member's unit loses, as one protection."""
    # Without a plan, the result may be that of an earlier use of the role.
    if not (run.operation.installs or run.operation.rotates_certificates):
        return
    directives = run.checked.get("dropped_hardening")
    if directives:
        yield Protection(HARDENING, f"the sandbox settings {', '.join(directives)} of {run.options['service']}.service")


def removals_text(removals: Removals) -> str:
    """Returns the section of the plan that lists the removed protections, or "" if there are none."""
    if not removals:
        return ""
    lines = ["", "Protections that this run removes:"]
    for protection, hosts in removals.items():
        place = f"  ({', '.join(hosts)})" if hosts else ""
        lines.append(f"    - {protection.description}{place}")
    return "\n".join([*lines, ""])
