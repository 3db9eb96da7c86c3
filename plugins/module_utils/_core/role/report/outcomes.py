# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notes that each playbook adds to its summary: its own changes, and the user's next steps."""

from __future__ import annotations

import typing as t

from ...discovery.pods import parked_path
from ...output.recovery_text import follow_up_steps
from ...refusals.advice import FOREIGN, PLAYBOOK
from ...tls.ca_state import SIGNING, TRUSTED
from ...tls.expiry import ExpiringCertificate, expiring_on, expiry_lines
from ..clients.client_checks import client_notes
from ..clients.clients import has_clients
from ..data import disposal, former_hosts, key_restore, quota, restoration
from ..data.rebuild import data_location, rebuilds_foreign
from ..install.etcdctl import script_path
from ..install.installation import version_difference
from ..install.jobs import has_jobs
from ..run.operations import (
    ADOPT,
    BACKUP,
    DEPLOY,
    DOWNGRADE,
    MIGRATE_TLS,
    PLAN,
    RECOVER,
    REMOVE,
    REPLACE,
    RESTORE,
    RESTORE_KEYS,
    ROTATE_CERTIFICATES,
    UNINSTALL,
    UPGRADE,
)
from ..run.state import Run
from . import uninstall_summary
from .changes import applied_changes, is_unreported_change

CHANGE = "changes"
NEXT_STEP = "next_steps"
# Pairs of a section of the summary, CHANGE or NEXT_STEP, and a text.
Notes = t.Iterator[t.Tuple[str, str]]


def _change(text: str) -> tuple[str, str]:
    """Returns a note for the summary's list of changes."""
    return CHANGE, text


def _next_step(text: str) -> tuple[str, str]:
    """Returns a note for the summary's list of next steps."""
    return NEXT_STEP, text


def _new_endpoints_note(run: Run) -> tuple[str, str]:
    others = ""
    if run.options.get("clients"):
        others = " that are not in etcd_cluster_clients"
    return _next_step(f"Update the clients{others} to the new endpoints.")


def _deploy_notes(run: Run) -> Notes:
    """Yields the summary's notes for `deploy` and `replace`: leftover data and secrets, new endpoints and versions."""
    added = {name for action, name in applied_changes(run) if action == "promote"}
    yield from _remaining_data_notes(run, [name for name in run.host_of if name in added])
    if rebuilds_foreign(run):
        yield from _disabled_unit_notes(run, added)
    elif any(action in ("promote", "remove") for action, _name in applied_changes(run)) and not _only_rebuilds(run):
        yield _new_endpoints_note(run)
    gone = [name for action, name in applied_changes(run) if action == "remove" and name not in run.host_of]
    yield from _secret_notes(run, gone)
    yield from map(_next_step, version_difference(run))


def _secret_notes(run: Run, removed: t.Sequence[str]) -> Notes:
    """Yields notes on which of the role's secrets and timers were deleted, or remain, on the removed members' hosts."""
    retired = None
    if run.operation.removes_member or run.operation.replaces_member:
        retired = run.retired
    if retired and retired["deleted"]:
        yield _change(f"Deleted the role's secrets and timers on {retired['host']}.")
    if retired and retired["remaining"]:
        paths = ", ".join(retired["remaining"])
        yield _next_step(f"These files remain on {retired['host']}, because something else may use them: {paths}.")
    is_cleaned = retired and retired["host"]
    if removed and not is_cleaned and (run.desired["manages_tls"] or any(map(has_jobs, run.everywhere))):
        yield _next_step(
            f"The role's secrets and timers remain on the host of {', '.join(removed)}. If that still exists, run "
            "quorum.etcd.remove for the member while its host is in the group and reachable."
        )


def _only_rebuilds(run: Run) -> bool:
    """Returns whether the members that the plan adds have the same client URLs as those that it removes."""
    moves = run.plan["plan"]
    removed_ids = {move["member"]["id"] for move in moves if move["action"] == "remove"}
    removed_urls: set[str] = set()
    for member in run.plan["members"]:
        if member["id"] in removed_ids:
            removed_urls.update(member["client_urls"])
    added_names = {move["member"]["name"] for move in moves if move["action"] == "promote"}
    added_urls: set[str] = set()
    for host in run.everywhere:
        if host.member_name in added_names:
            added_urls.update(host.options["client_urls"])
    return bool(removed_urls) and removed_urls == added_urls


def _disabled_unit_notes(run: Run, names: t.Container[str]) -> Notes:
    """Yields a next step for each of the named members whose systemd unit is not enabled."""
    for name in run.host_of:
        host_run = run.of_member(name)
        if name in names and not host_run.observed["service"]["enabled"]:
            service = host_run.options["service"]
            yield _next_step(f"{name} does not start at boot. Run systemctl enable {service} on {host_run.host}.")


def _remaining_data_notes(run: Run, names: t.Iterable[str]) -> Notes:
    """Yields one note that lists the data that this run or an earlier restore has set aside on these members' hosts."""
    hosts_by_paths: dict[str, list[str]] = {}
    for name in names:
        host = run.host_of[name]
        kept = set(run.reachable[host]["set_aside"])
        restored = run.of(host).restored
        if restored:
            kept.update(restored["kept"])
        if not run.check_mode:
            kept.update(disposal.kept_paths(disposal.decided_disposal(run), host))
        if kept:
            hosts_by_paths.setdefault(", ".join(sorted(kept)), []).append(host)
    if hosts_by_paths:
        places = "; ".join(f"on {', '.join(hosts)} in {paths}" for paths, hosts in hosts_by_paths.items())
        yield _next_step(f"Earlier data remains {places}. Delete it when it is no longer needed.")


def _removed_data_notes(run: Run, name: str) -> Notes:
    """Yields notes on the data that `remove` has deleted on the member's host, and on what it has left there."""
    host_run = run.of_member(name)
    host = host_run.host
    options = host_run.options
    observed = host_run.observed
    wiped = host_run.wiped
    is_kept = bool(disposal.kept_paths(disposal.decided_disposal(run), host))
    if wiped and wiped["deleted"]:
        verb = "Set aside" if is_kept else "Deleted"
        yield _change(f"{verb} the data of {name}: {', '.join(wiped['deleted'])} on {host}.")
    paths = data_location(options["desired"])
    has_data = observed["host"]["data_dir"]["state"] not in ("absent", "empty")
    if has_data and not options["wipe_stale_data"]:
        yield _next_step(
            f"The data of {name} remains on {host} in {paths}. To delete it, set etcd_cluster_wipe_stale_data."
        )
    elif has_data and run.check_mode:
        verb = "sets aside" if is_kept else "deletes"
        yield _next_step(f"A real run {verb} the data of {name}: {paths} on {host}.")
    yield from _remaining_data_notes(run, [name])
    if observed["backups"]:
        yield _next_step(f"The scheduled backups of {name} remain on {host} in {options['backup_host_dir']}.")


def _backup_notes(run: Run) -> Notes:
    if run.options["rehearse_from"]:
        yield _change(f"{run.backup_run['snapshot']['path']} is intact.")
    if run.backup_run["rehearsed"]:
        yield _change("The restore rehearsal succeeded.")


def _restore_notes(run: Run) -> Notes:
    """Yields the summary's notes on what the cluster was restored from, and where its earlier data remains."""
    restored = run.restored
    if not (restored and run.plan["restore"]):
        yield _next_step(
            "The cluster was already restored from this snapshot and is unchanged. To restore it again and lose all "
            "later writes, set etcd_cluster_restore_again to a new value."
        )
        return
    replay = run.source["replay"]
    source = run.snapshot["snapshot"]["path"] if run.source.get("selection") else run.options["restore_from"]
    if run.source["host"]:
        source += f" on {run.source['host']}"
    if replay:
        source += f" and the WAL up to entry {replay['last_index']}"
    yield _change(
        f"The cluster {restored['cluster_id']} was restored from {source}, which ends at revision "
        f"{restored['snapshot_revision']}."
    )
    time = run.snapshot_contents["time"]
    if replay or run.snapshot_contents["current_at"]:
        yield _change(f"Its data ends at {time}.")
    else:
        # The snapshot may be a copy of an older file, or from a member that was cut off.
        yield _change(f"Its data ends at an unknown time. The snapshot is dated {time}.")
    if replay and replay["verification"]:
        yield _change(replay["verification"])
    if replay:
        directory = run.of(replay["host"]).options["backup_host_dir"]
        yield _change(f"The replayed snapshot is saved in {directory} on {replay['host']}.")
    if disposal.decided_disposal(run)["takes_backup"] and not is_unreported_change(run, run.maybe_backup_run):
        yield _change(disposal.missing_backup_text(run, disposal.decided_disposal(run), "the backup has failed"))
    yield from _remaining_data_notes(run, run.host_of)


def _key_restore_notes(run: Run) -> Notes:
    yield from map(_change, key_restore.changes(run))
    yield from map(_next_step, key_restore.planned_notes(run))
    yield from map(_next_step, key_restore.written_notes(run))


def _recovery_notes(run: Run) -> Notes:
    """Yields the summary's notes on which member the cluster was recovered from, and what the user must still do."""
    recovery = run.recovery
    if recovery["action"] == "start":
        yield _change("Started the members that an interrupted run had stopped.")
    if recovery["action"] == "recover" or restoration.is_resumed(run):
        context = FOREIGN if run.desired["is_foreign"] else PLAYBOOK
        yield from map(_next_step, follow_up_steps(len(run.hosts), recovery["lost_members"], run.lost_hosts, context))
    if recovery["action"] != "recover" or not run.restored:
        return
    snapshot = run.snapshot["snapshot"]
    source = "database and any usable WAL entries" if recovery["database_only"] else "database and WAL"
    yield _change(
        f"The cluster {run.restored['cluster_id']} was recovered from the {source} of {recovery['survivor']}, "
        f"up to revision {snapshot['revision']}. The same data is saved in {snapshot['path']}."
    )
    yield from _remaining_data_notes(run, run.host_of)


def _restored_cluster_notes(run: Run) -> Notes:
    """Yields the summary's notes on the root password, the authentication and the quota of a restored cluster."""
    has_new_password = run.restored and run.restored["root_password_replaced"]
    if has_new_password and any(action == "restore" for action, _name in applied_changes(run)):
        yield _change(
            "Root has the password in etcd_cluster_root_password. Unmanaged users have those of the snapshot."
        )
    yield from map(_next_step, restoration.authentication_steps(run))
    if run.restored and run.plan["restore"] and quota.exceeded_text(run):
        yield _next_step(quota.exceeded_text(run))


def _removal_notes(run: Run) -> Notes:
    """Yields the summary's notes on a member's removal, and on what the user must still clean up."""
    name = run.options["member"]
    is_removed = run.removal["changed"]
    if is_removed and not run.check_mode:
        yield _change(f"Removed {name}.")
        yield _new_endpoints_note(run)
    if name in run.host_of:
        yield from _removed_data_notes(run, name)
    if not run.check_mode:
        removed = [name] if is_removed else []
        yield from _secret_notes(run, removed)
    yield from (_leave_group_note(run, name, host) for host in former_hosts.hosts_in_group(run))


def _leave_group_note(run: Run, name: str, host: str) -> tuple[str, str]:
    """Returns the next step that tells the user to take a removed member's host out of the inventory."""
    start = "After a real run, remove" if run.check_mode else f"{name} is no longer a member. Remove"
    is_reachable = host in run.reachable
    desired = run.of(host).desired if is_reachable else run.desired
    if desired["is_foreign"]:
        text = (
            f"{start} {host} from the inventory, from the tool that manages the cluster, and from the endpoints of "
            "its clients."
        )
        if desired["manifest"] and name in run.host_of and not run.check_mode:
            text += f" Its manifest is now {parked_path(desired['manifest'])}, and any copies are hidden too."
        return _next_step(text)
    if not is_reachable:
        outcome = "fails while it is unreachable"
    elif run.options["wipe_stale_data"]:
        outcome = "adds it again"
    else:
        outcome = "is refused because of its stale data"
    return _next_step(f"{start} the host {host} from the group {run.options['group']}, or the next deploy {outcome}.")


def _rotation_notes(run: Run) -> Notes:
    """Yields the next step after a CA rotation that has paused, or that has only finished an earlier rotation."""
    if not run.options["rotate_ca"]:
        return
    if run.ca["stage"] == TRUSTED:
        yield _next_step(
            f"Both the old and the new CAs are trusted, and the old CAs sign. Copy {run.desired['pki']}/ca.crt "
            "from a member to every client that is not in etcd_cluster_clients, and reload those clients. Then run "
            "the playbook again with etcd_cluster_keep_old_ca instead of etcd_cluster_pause_rotation."
        )
    elif run.ca["stage"] == SIGNING:
        pauses = [f"etcd_cluster_{name}" for name in ("keep_old_ca", "pause_rotation") if run.options.get(name)]
        yield _next_step(
            "Both the old and the new CAs are trusted, and the new CAs sign. Issue every client that is not in "
            f"etcd_cluster_clients a certificate from {run.options['ca_dir']}/new-signing/ca.crt, then run the "
            f"playbook again without {' and '.join(pauses)}."
        )
    elif not is_unreported_change(run, run.ca_created):
        yield _next_step(
            "This run finished an earlier rotation and created no new CAs. Run it again to replace the current CAs."
        )


def _tls_migration_notes(run: Run) -> Notes:
    """Yields the next step after a migration to TLS, if the members still accept http from clients."""
    old_client_urls = []
    for member in run.before_migration["members"]:
        old_client_urls += member["client_urls"]
    if any(url.startswith("http:") for url in old_client_urls):
        yield _next_step(
            "Peer traffic now uses TLS. Clients can use both https and http at the same addresses. When all clients "
            "use https, run quorum.etcd.deploy to disable http."
        )


def _version_change_notes(run: Run) -> Notes:
    target = run.desired["version"]
    configured = run.options.get("version")
    if configured and target and configured != target:
        yield _next_step(f"Set etcd_cluster_version to {target}, so that new hosts get the same version.")


def _adoption_notes(run: Run) -> Notes:
    if run.expired and run.expired["is_due"]:
        yield _change("Renewed the previous tool's expired certificates in their own files.")
        yield from map(_next_step, run.expired["notes"])
    yield _next_step(
        "The role now manages this cluster. Do not let the previous tool change etcd on these hosts again."
    )
    if run.desired["host_certificates"]:
        yield _next_step("The members keep their certificates, which the role does not renew. See docs/guides/tls.md.")


def _uninstall_notes(run: Run) -> Notes:
    yield from map(_change, uninstall_summary.removal_lines(run))
    has_data = any(host.uninstalled and host.observed["host"]["data_dir"]["state"] == "data" for host in run.everywhere)
    if has_data and not run.options["wipe_stale_data"]:
        yield _next_step(
            "quorum.etcd.deploy starts the cluster again from its data. To delete the data, run this playbook again "
            "with -e etcd_cluster_wipe_stale_data=true."
        )


_BY_OPERATION = {
    **dict.fromkeys((DEPLOY, PLAN, REPLACE), _deploy_notes),
    **dict.fromkeys((UPGRADE, DOWNGRADE), _version_change_notes),
    ADOPT: _adoption_notes,
    BACKUP: _backup_notes,
    MIGRATE_TLS: _tls_migration_notes,
    RECOVER: _recovery_notes,
    REMOVE: _removal_notes,
    RESTORE: _restore_notes,
    RESTORE_KEYS: _key_restore_notes,
    ROTATE_CERTIFICATES: _rotation_notes,
    UNINSTALL: _uninstall_notes,
}


def preview_notes(run: Run) -> list[str]:
    """Returns the next steps for the summary of a run that applies nothing, as in check mode."""
    notes_of = _BY_OPERATION.get(run.operation)
    if notes_of is _deploy_notes:
        return list(version_difference(run))
    if notes_of is _key_restore_notes:
        return list(key_restore.planned_notes(run))
    if notes_of is _removal_notes:
        return [text for _kind, text in _removal_notes(run)]
    return []


def summary_notes(run: Run) -> Notes:
    """Yields the playbook's notes for its summary, each as a pair of CHANGE or NEXT_STEP and a text."""
    if run.operation in _BY_OPERATION:
        yield from _BY_OPERATION[run.operation](run)
    if run.operation.restores:
        yield from _restored_cluster_notes(run)
    if run.operation.restores or run.operation.removes_cluster:
        yield from map(_change, disposal.warnings(run, disposal.decided_disposal(run)))
    if run.excluded and run.plan["deferred"] and not run.operation.selects_members:
        yield _next_step(
            f"The change is pending on {', '.join(run.plan['deferred'])}. Run the playbook without --limit."
        )
    if is_unreported_change(run, run.maybe_backup_run) and not run.desired["backup"]["src"]:
        yield _change(f"This run has backed up the cluster to {run.backup_run['snapshot']['path']}.")
    if is_unreported_change(run, run.maybe_backup_run) and run.backup_run.get("removed"):
        yield _change(f"Deleted the backups beyond the retention: {', '.join(run.backup_run['removed'])}.")
    if not run.operation.removes_cluster:
        yield from _upkeep_notes(run)


def _upkeep_notes(run: Run) -> Notes:
    """Yields next steps for missing etcdctl scripts, another tool's expiring certificates, and the managed clients."""
    without_script = [host.host for host in run.everywhere if host.desired["manages_host"] and not script_path(host)]
    if without_script and applied_changes(run):
        yield _next_step(
            f"{', '.join(without_script)} has no etcdctl script: /usr/local/bin is not writable, or its name is taken."
        )
    if run.desired["host_certificates"]:
        expiring: list[ExpiringCertificate] = []
        for observed in run.reachable.values():
            expiring += expiring_on(observed)
        yield from map(_next_step, expiry_lines(expiring, "Renew it with the tool that maintains it."))
    if has_clients(run):
        yield from map(_next_step, client_notes(run).splitlines())
