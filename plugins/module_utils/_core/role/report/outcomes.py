# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each entry point adds to its summary: its own changes, and the next steps."""

from __future__ import annotations

import typing as t

from ...discovery.pods import parked_path
from ...tls.ca_state import SIGNING, TRUSTED
from ...tls.expiry import expiring_on, expiry_lines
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
from .changes import applied, is_new

CHANGE, NEXT_STEP = "changes", "next_steps"
Notes = t.Iterator[t.Tuple[str, str]]


def _change(text: str) -> tuple[str, str]:
    return CHANGE, text


def _next(text: str) -> tuple[str, str]:
    return NEXT_STEP, text


def _new_endpoints(run: Run) -> tuple[str, str]:
    others = " that are not in etcd_cluster_clients" if run.options.get("clients") else ""
    return _next(f"Update the clients{others} to the new endpoints.")


def _deploy(run: Run) -> Notes:
    added = {name for action, name in applied(run) if action == "promote"}
    yield from _remaining_data(run, [name for name in run.host_of if name in added])
    if rebuilds_foreign(run):
        yield from _disabled_units(run, added)
    elif any(action in ("promote", "remove") for action, _name in applied(run)) and not _only_rebuilds(run):
        yield _new_endpoints(run)
    gone = [name for action, name in applied(run) if action == "remove" and name not in run.host_of]
    yield from _secrets(run, gone)
    yield from map(_next, version_difference(run))


def _secrets(run: Run, removed: t.Sequence[str]) -> Notes:
    """What has become of the secrets on the hosts of these members."""
    retired = run.retired if run.operation.removes_member or run.operation.replaces_member else None
    if retired and retired["deleted"]:
        yield _change(f"Deleted the role's secrets and timers on {retired['host']}.")
    if retired and retired["remaining"]:
        paths = ", ".join(retired["remaining"])
        yield _next(f"These files remain on {retired['host']}, because something else may use them: {paths}.")
    is_cleaned = retired and retired["host"]
    if removed and not is_cleaned and (run.desired["manages_tls"] or any(map(has_jobs, run.everywhere))):
        yield _next(
            f"The role's secrets and timers remain on the host of {', '.join(removed)}. If that still exists, run "
            "quorum.etcd.remove for the member while its host is in the group and reachable."
        )


def _only_rebuilds(run: Run) -> bool:
    """Whether the new members have the addresses of the removed ones."""
    moves = run.plan["plan"]
    ids = {move["member"]["id"] for move in moves if move["action"] == "remove"}
    removed = {url for member in run.plan["members"] if member["id"] in ids for url in member["client_urls"]}
    added = {move["member"]["name"] for move in moves if move["action"] == "promote"}
    urls = {url for one in run.everywhere if one.member_name in added for url in one.options["client_urls"]}
    return bool(removed) and removed == urls


def _disabled_units(run: Run, names: t.Container[str]) -> Notes:
    for name, one in ((name, run.of_member(name)) for name in run.host_of):
        if name in names and not one.observed["service"]["enabled"]:
            yield _next(f"{name} does not start at boot. Run systemctl enable {one.options['service']} on {one.host}.")


def _remaining_data(run: Run, names: t.Iterable[str]) -> Notes:
    """Lists, in one note, the copies that this run or an earlier restore has set aside on these members' hosts."""
    hosts_by_paths: dict[str, list[str]] = {}
    for host in (run.host_of[name] for name in names):
        restored = run.of(host).restored
        wiped = () if run.check_mode else disposal.kept_paths(disposal.planned(run), host)
        paths = sorted({*run.reachable[host]["set_aside"], *(restored["kept"] if restored else ()), *wiped})
        if paths:
            hosts_by_paths.setdefault(", ".join(paths), []).append(host)
    if hosts_by_paths:
        places = "; ".join(f"on {', '.join(hosts)} in {paths}" for paths, hosts in hosts_by_paths.items())
        yield _next(f"Earlier data remains {places}. Delete it when it is no longer needed.")


def _removed_data(run: Run, name: str) -> Notes:
    """What `remove` has deleted on the member's host, and what it has left there."""
    own = run.of_member(name)
    host, options, observed, wiped = own.host, own.options, own.observed, own.wiped
    is_kept = bool(disposal.kept_paths(disposal.planned(run), host))
    if wiped and wiped["deleted"]:
        yield _change(
            f"{'Set aside' if is_kept else 'Deleted'} the data of {name}: {', '.join(wiped['deleted'])} on {host}."
        )
    paths = data_location(options["desired"])
    has_data = observed["host"]["data_dir"]["state"] not in ("absent", "empty")
    if has_data and not options["wipe_stale_data"]:
        yield _next(f"The data of {name} remains on {host} in {paths}. To delete it, set etcd_cluster_wipe_stale_data.")
    elif has_data and run.check_mode:
        yield _next(f"A real run {'sets aside' if is_kept else 'deletes'} the data of {name}: {paths} on {host}.")
    yield from _remaining_data(run, [name])
    if observed["backups"]:
        yield _next(f"The scheduled backups of {name} remain on {host} in {options['backup_host_dir']}.")


def _backup(run: Run) -> Notes:
    if run.options["rehearse_from"]:
        yield _change(f"{run.backup_run['snapshot']['path']} is intact.")
    if run.backup_run["rehearsed"]:
        yield _change("The restore rehearsal succeeded.")


def _restore(run: Run) -> Notes:
    restored = run.restored
    if restored and run.plan["restore"]:
        host, replay = run.source["host"], run.source["replay"]
        source = run.options["restore_from"] + (f" on {host}" if host else "")
        source += f" and the WAL up to entry {replay['last_index']}" if replay else ""
        yield _change(
            f"The cluster {restored['cluster_id']} was restored from {source}, which ends at revision "
            f"{restored['snapshot_revision']}."
        )
        if replay:
            directory = run.of(replay["host"]).options["backup_host_dir"]
            yield _change(f"The replayed snapshot is saved in {directory} on {replay['host']}.")
        if disposal.planned(run)["takes_backup"] and not is_new(run, run.maybe_backup_run):
            yield _change(disposal.missing_backup(run, disposal.planned(run), "the backup has failed"))
        yield from _remaining_data(run, run.host_of)
    else:
        yield _next(
            "The cluster was already restored from this snapshot and is unchanged. To restore it again and lose all "
            "later writes, set etcd_cluster_restore_again to a new value."
        )


def _restore_keys(run: Run) -> Notes:
    yield from map(_change, key_restore.changes(run))
    yield from map(_next, key_restore.planned_notes(run))
    yield from map(_next, key_restore.written_notes(run))


def _recover(run: Run) -> Notes:
    recovery = run.recovery
    if recovery["action"] == "start":
        yield _change("Started the members that an interrupted run had stopped.")
    if recovery["action"] != "recover" or not run.restored:
        return
    snapshot = run.snapshot["snapshot"]
    source = "database and any usable WAL entries" if recovery["database_only"] else "database and WAL"
    yield _change(
        f"The cluster {run.restored['cluster_id']} was recovered from the {source} of {recovery['survivor']}, "
        f"up to revision {snapshot['revision']}. The same data is saved in {snapshot['path']}."
    )
    yield from _remaining_data(run, run.host_of)
    if run.lost_hosts:
        hosts = ", ".join(run.lost_hosts)
        yield _next(f"Prevent etcd from starting on {hosts}: it may have the old cluster's data.")


def _restored_access(run: Run) -> Notes:
    if run.restored and run.restored["root_password_replaced"] and any(one == "restore" for one, _name in applied(run)):
        yield _change(
            "Root has the password in etcd_cluster_root_password. Unmanaged users have those of the snapshot."
        )
    yield from map(_next, restoration.authentication_steps(run))
    if run.restored and run.plan["restore"] and quota.exceeded_text(run):
        yield _next(quota.exceeded_text(run))


def _remove(run: Run) -> Notes:
    name, is_removed = run.options["member"], run.removal["changed"]
    meant = run.of(name).member_name if name in run.options_of else name
    if meant != name and not is_removed:
        yield _next(f"Nothing was removed: {name} is an inventory hostname. Did you mean the member {meant}?")
    if is_removed and not run.check_mode:
        yield _change(f"Removed {name}.")
        yield _new_endpoints(run)
    if name in run.host_of:
        yield from _removed_data(run, name)
    if not run.check_mode:
        removed = [name] if is_removed else []
        yield from _secrets(run, removed)
    yield from (_leave_group(run, name, host) for host in former_hosts.hosts_in_group(run))


def _leave_group(run: Run, name: str, host: str) -> tuple[str, str]:
    start = "After a real run, remove" if run.check_mode else f"{name} is no longer a member. Remove"
    is_reachable = host in run.reachable
    desired = run.of(host).desired if is_reachable else run.desired
    if desired["is_foreign"]:
        is_parked = desired["manifest"] and name in run.host_of and not run.check_mode
        pod = f" Its manifest is now {parked_path(desired['manifest'])}." if is_parked else ""
        return _next(
            f"{start} {host} from the inventory, from the tool that manages the cluster, and from the endpoints of "
            f"its clients.{pod}"
        )
    outcome = "adds it again" if run.options["wipe_stale_data"] else "is refused because of its stale data"
    return _next(
        f"{start} the host {host} from the group {run.options['group']}, or the next deploy "
        f"{outcome if is_reachable else 'fails while it is unreachable'}."
    )


def _rotate_certificates(run: Run) -> Notes:
    if not run.options["rotate_ca"]:
        return
    if run.ca["stage"] == TRUSTED:
        yield _next(
            f"Both the old and the new CAs are trusted, and the old CAs sign. Copy {run.desired['pki']}/ca.crt "
            "from a member to every client that is not in etcd_cluster_clients, and reload those clients. Then run "
            "the playbook again with etcd_cluster_keep_old_ca instead of etcd_cluster_pause_rotation."
        )
    elif run.ca["stage"] == SIGNING:
        pauses = [f"etcd_cluster_{name}" for name in ("keep_old_ca", "pause_rotation") if run.options.get(name)]
        yield _next(
            "Both the old and the new CAs are trusted, and the new CAs sign. Issue every client that is not in "
            f"etcd_cluster_clients a certificate from {run.options['ca_dir']}/new-signing/ca.crt, then run the "
            f"playbook again without {' and '.join(pauses)}."
        )
    elif not is_new(run, run.ca_created):
        yield _next(
            "This run finished an earlier rotation and created no new CAs. Run it again to replace the current CAs."
        )


def _migrate_tls(run: Run) -> Notes:
    if any(url.startswith("http:") for one in run.before_migration["members"] for url in one["client_urls"]):
        yield _next(
            "Peer traffic now uses TLS. Clients can use both https and http at the same addresses. When all clients "
            "use https, run quorum.etcd.deploy to disable http."
        )


def _version_change(run: Run) -> Notes:
    target, configured = run.desired["version"], run.options.get("version")
    if configured and target and configured != target:
        yield _next(f"Set etcd_cluster_version to {target}, so that new hosts get the same version.")


def _adopt(run: Run) -> Notes:
    if run.expired and run.expired["is_due"]:
        yield _change("Renewed the previous tool's expired certificates in their own files.")
        yield from map(_next, run.expired["notes"])
    yield _next("The role now manages this cluster. Do not let the previous tool change etcd on these hosts again.")
    if run.desired["host_certificates"]:
        yield _next("The members keep their certificates, which the role does not renew. See docs/guides/tls.md.")


def _uninstall(run: Run) -> Notes:
    yield from map(_change, uninstall_summary.removed(run))
    has_data = any(one.uninstalled and one.observed["host"]["data_dir"]["state"] == "data" for one in run.everywhere)
    if has_data and not run.options["wipe_stale_data"]:
        yield _next(
            "quorum.etcd.deploy starts the cluster again from its data. To delete the data, run this playbook again "
            "with -e etcd_cluster_wipe_stale_data=true."
        )


_BY_OPERATION = {
    **dict.fromkeys((DEPLOY, PLAN, REPLACE), _deploy),
    **dict.fromkeys((UPGRADE, DOWNGRADE), _version_change),
    ADOPT: _adopt,
    BACKUP: _backup,
    MIGRATE_TLS: _migrate_tls,
    RECOVER: _recover,
    REMOVE: _remove,
    RESTORE: _restore,
    RESTORE_KEYS: _restore_keys,
    ROTATE_CERTIFICATES: _rotate_certificates,
    UNINSTALL: _uninstall,
}


def preview_notes(run: Run) -> list[str]:
    """The next steps that hold even if nothing was applied."""
    rule = _BY_OPERATION.get(run.operation)
    if rule is _deploy:
        return list(version_difference(run))
    if rule is _restore_keys:
        return list(key_restore.planned_notes(run))
    return [text for _kind, text in _remove(run)] if rule is _remove else []


def notes(run: Run) -> Notes:
    yield from _BY_OPERATION.get(run.operation, lambda _run: ())(run)
    if run.operation.restores:
        yield from _restored_access(run)
    if run.operation.restores or run.operation.removes_cluster:
        yield from map(_change, disposal.warnings(run, disposal.planned(run)))
    if run.excluded and run.plan["deferred"] and not run.operation.selects_members:
        yield _next(f"The change is pending on {', '.join(run.plan['deferred'])}. Run the playbook without --limit.")
    if is_new(run, run.maybe_backup_run) and not run.desired["backup"]["src"]:
        yield _change(f"This run has backed up the cluster to {run.backup_run['snapshot']['path']}.")
    if is_new(run, run.maybe_backup_run) and run.backup_run.get("removed"):
        yield _change(f"Deleted the backups beyond the retention: {', '.join(run.backup_run['removed'])}.")
    if run.operation.removes_cluster:
        return
    without = [one.host for one in run.everywhere if one.desired["manages_host"] and not script_path(one)]
    if without and applied(run):
        yield _next(
            f"{', '.join(without)} has no etcdctl script: /usr/local/bin is not writable, or its name is taken."
        )
    if run.desired["host_certificates"]:
        expiring = (one for found in run.reachable.values() for one in expiring_on(found))
        yield from map(_next, expiry_lines(expiring, "Renew it with the tool that maintains it."))
    if has_clients(run):
        yield from map(_next, client_notes(run).splitlines())
