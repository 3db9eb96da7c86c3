# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for every operation that discards data.

A replica of a cluster that has quorum is deleted if it is unreadable, or equal to the copies that remain. Any other
data may be the only good copy, so it is backed up or set aside first. The one exception is the cluster that the user
has named to `uninstall`, with both a wipe and no backup. No operation deletes data that was set aside.
"""

from __future__ import annotations

import typing as t

from ...backup.v2_keys import combined, left_out_text, v2_keys_left_out
from ...diagnosis.observation import Copy
from ...records.disposal import Disposal, StoredData
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...state.hosts import DATA
from ...state.model import V2Keys
from ...state.sizes import size_text
from ..run.group import serves_v2
from ..run.pending import has_quorum
from ..run.state import Run
from . import uninstall
from .rebuild import usable_data

# The fates of a host's data: what happens to it, and why. `_OUTCOMES` describes each.
REPLICA = "replica"
BACKED_UP = "backed_up"
WAIVED = "waived"
SET_ASIDE = "set_aside"
REPLACED = "replaced"
UNREADABLE = "unreadable"
DIFFERENT = "different"
UNVERIFIED = "unverified"
_KEPT = (SET_ASIDE, DIFFERENT, UNVERIFIED)
_WIPE_INFIX = "-before-wipe-"
_OUTCOMES = {
    REPLICA: "deleted; the cluster has quorum and keeps this data",
    UNREADABLE: "deleted; the database is unreadable, and the cluster has quorum",
    DIFFERENT: f"DIFFERS FROM THE DATA OF ANOTHER MEMBER; kept as *{_WIPE_INFIX}<time>",
    UNVERIFIED: f"cannot be compared with the other members' data; kept as *{_WIPE_INFIX}<time>",
    BACKED_UP: "deleted after the backup",
    WAIVED: "DELETED WITHOUT A BACKUP; etcd_cluster_backup_before_change is false",
    SET_ASIDE: f"may be the only copy; kept as *{_WIPE_INFIX}<time>",
    REPLACED: "replaced; kept as *-before-restore-<time>",
}
NOTHING: Disposal = {"found": {}, "fates": {}, "suffix": "", "takes_backup": False, "backup_host": "", "revisions": []}

# The result of member_data, by inventory hostname.
DataByHost = t.Mapping[str, StoredData]


class LiveCluster(t.NamedTuple):
    """A cluster with quorum. It is queried after the hosts are read, so that no replica is ahead of it."""

    cluster_id: str
    member_ids: frozenset[str]
    revision: int


def affected_hosts(run: Run) -> list[str]:
    """Returns the hosts whose data the operation discards."""
    wiping = [host_run for host_run in run.everywhere if host_run.options.get("wipe_stale_data")]
    if run.operation.removes_cluster:
        return [host_run.host for host_run in wiping if uninstall.applies_to_host(host_run)]
    if run.operation.removes_member:
        return [host_run.host for host_run in wiping if host_run.member_name == run.options["member"]]
    return [run.host_of[move["member"]["name"]] for move in run.plan["plan"] if move["action"] in ("wipe", "restore")]


def decide_disposal(
    run: Run, found: DataByHost, live: LiveCluster | None, time: str, new_cluster_id: str = ""
) -> Disposal:
    """Decides whether the data found on each host is deleted or kept, and whether a backup is taken first.

    `live` is None without a cluster that has quorum. `time` goes into the names of the directories that are kept.
    `new_cluster_id` is the ID of the cluster that a restore creates.
    """
    # An interrupted restore may already have moved the new cluster's data into place.
    old_data = {
        host: data for host, data in found.items() if data["directories"] and data["cluster_id"] != new_cluster_id
    }
    fates = {host: _fate(run, data, old_data, live) for host, data in old_data.items()}
    if run.operation.removes_cluster:
        backup_host = _backup_host(run, {host: data for host, data in old_data.items() if fates[host] == BACKED_UP})
        takes_backup = bool(backup_host) or uninstall.takes_backup(run)
    else:
        backup_host = ""
        takes_backup = bool(_promises_backup(run) and live and live.cluster_id != new_cluster_id)
    return {
        "found": dict(found),
        "fates": fates,
        "suffix": _WIPE_INFIX + time,
        "takes_backup": takes_backup,
        "backup_host": backup_host,
        "revisions": [live.revision] if live else [],
    }


def _promises_backup(run: Run) -> bool:
    """Returns whether the operation and etcd_cluster_backup_before_change call for a backup before data is lost."""
    # `recover` needs no backup, because it saves the survivor's data.
    return run.operation.backs_up_first and run.options["backup_before_change"]


def _fate(run: Run, data: StoredData, all_discarded: DataByHost, live: LiveCluster | None) -> str:
    """Returns whether one host's data is deleted or kept, as a constant such as REPLICA or SET_ASIDE.

    `all_discarded` has the data of every host that loses its data. `live` is None without a cluster that has quorum.
    """
    if run.operation.restores:
        return REPLACED
    if run.operation.removes_cluster:
        return _fate_on_uninstall(run, data, all_discarded, live)
    if live is not None and _is_replica(data, live):
        return REPLICA
    return SET_ASIDE


def _fate_on_uninstall(run: Run, data: StoredData, all_discarded: DataByHost, live: LiveCluster | None) -> str:
    """Returns what `uninstall` does with a host's data.

    SET_ASIDE keeps it under another name, BACKED_UP deletes it after a backup, and WAIVED deletes it without one.
    """
    if live:
        belongs_to_cluster = _is_replica(data, live)
    else:
        cluster_ids = {stored["cluster_id"] for stored in all_discarded.values()} - {None}
        belongs_to_cluster = len(cluster_ids) <= 1
    if not belongs_to_cluster:
        return SET_ASIDE
    if not run.options["backup_before_change"]:
        return WAIVED
    can_back_up_from_disk = _uninstall_has_stopped_cluster(run) and data["cluster_id"] and data["revision"]
    if live or can_back_up_from_disk or _uninstall_has_begun_wipe(run):
        return BACKED_UP
    # Without quorum, the member that sends the snapshot may lack writes that a stopped one has.
    return SET_ASIDE


def remaining_hosts(run: Run, discarded: t.Container[str], live: LiveCluster) -> list[str]:
    """Returns the hosts that have the data of a current member, except the `discarded` hosts."""
    hosts = []
    for host, observed in run.reachable.items():
        if host in discarded:
            continue
        data_dir = usable_data(run, observed["host"])
        if data_dir["state"] == DATA and data_dir["member_id"] in live.member_ids:
            hosts.append(host)
    return hosts


def replica_fate(discarded: Copy, remaining: t.Iterable[Copy]) -> str:
    """Compares a replica that is to be discarded with the remaining ones, and returns REPLICA if they are equal.

    Otherwise returns DIFFERENT, UNREADABLE or UNVERIFIED. All digests must be at the last revision of `discarded`.
    """
    if not discarded.digests:
        if discarded.damage:
            return UNREADABLE
        return UNVERIFIED
    comparable = [copy for copy in remaining if copy.digests]
    if not comparable:
        return UNVERIFIED
    if all(copy.digests == discarded.digests for copy in comparable):
        return REPLICA
    return DIFFERENT


def _is_replica(data: StoredData, live: LiveCluster) -> bool:
    """Returns whether a host's data belongs to the running cluster, and is not ahead of it."""
    # A cluster that was created again at the same addresses has the same IDs, so the revision is compared too.
    if (data["revision"] or 0) > live.revision:
        return False
    if data["cluster_id"]:
        return data["cluster_id"] == live.cluster_id
    return not live.member_ids.isdisjoint(data["member_ids"])


def _uninstall_has_stopped_cluster(run: Run) -> bool:
    """Returns whether an earlier `uninstall` has stopped the cluster, apart from members that cannot accept writes."""
    return not (run.status.get("has_quorum") or any(map(uninstall.has_unsaved_data, run.everywhere)))


def _uninstall_has_begun_wipe(run: Run) -> bool:
    """Returns whether an interrupted `uninstall` has begun to delete the data, which it does after saving all of it."""
    has_marker = any(host_run.observed["files"][host_run.desired["wiped_file"]] for host_run in run.everywhere)
    return has_marker and _uninstall_has_stopped_cluster(run)


def _backup_host(run: Run, candidates: DataByHost) -> str:
    """Returns the host with the newest data if `uninstall` must back up a data directory, or else an empty string.

    That is needed if an earlier `uninstall` has stopped the cluster: it may have taken no backup, or one before the
    last writes.
    """
    if not _uninstall_has_stopped_cluster(run) or _uninstall_has_begun_wipe(run):
        return ""
    return max(candidates, key=lambda host: candidates[host]["revision"] or 0, default="")


def decided_disposal(run: Run) -> Disposal:
    """Returns what the run has decided about the data that it discards, or NOTHING if it has made no decision."""
    if run.operation.removes_member or run.operation.removes_cluster:
        return run.disposal or NOTHING
    if run.maybe_plan:
        return run.plan.get("disposal", NOTHING)
    return NOTHING


def may_continue_after_failed_backup(run: Run, is_saved: bool, code: str) -> bool:
    """Returns whether the run may continue after its backup has failed with the error `code`.

    `is_saved` is whether a snapshot was saved despite the failure.
    """
    # Only a restore may: it keeps the old data, and is the remedy for a damaged cluster.
    if not (run.operation.restores and run.operation.backs_up_first):
        return False
    # In a plan, members with an alarm do not count towards quorum.
    return is_saved or code in (codes.SNAPSHOT_DAMAGED, codes.NO_QUORUM) or not has_quorum(run.plan)


def v2_keys_text(run: Run, data_by_host: DataByHost) -> str:
    """Returns a phrase that names the v2 keys in the hosts' data, or an empty string if there are none."""
    members = [V2Keys(data["v2_keys"], serves_v2(run.of(host))) for host, data in data_by_host.items()]
    return left_out_text(combined(members))


def _lost_v2_keys_text(run: Run, disposal: Disposal) -> str:
    """Returns a phrase that names the v2 keys that are lost with the discarded data, or an empty string for none."""
    hosts = (host for host, fate in disposal["fates"].items() if fate not in (REPLICA, UNREADABLE, *_KEPT))
    return v2_keys_text(run, {host: disposal["found"][host] for host in hosts})


def check_v2_key_loss(run: Run, disposal: Disposal) -> t.Iterator[Refusal]:
    """Refuses to discard v2 keys, unless the user has accepted their loss."""
    keys = _lost_v2_keys_text(run, disposal)
    if keys and codes.V2_KEYS not in run.options["accept"]:
        yield v2_keys_left_out(f"snapshots contain only v3 data, so this would lose {keys}")


def check_v2_backup(run: Run, keys: str) -> t.Iterator[Refusal]:
    """Fails a run whose goal is a backup, if that lacks these v2 keys. A change after a backup has its own check."""
    if run.operation.only_backs_up and codes.V2_KEYS not in run.options["accept"]:
        yield v2_keys_left_out(f"the backup was saved, but contains only v3 data, and lacks {keys}")


def missing_backup_text(run: Run, disposal: Disposal, cause: str) -> str:
    """Returns the warning that a restore takes no backup first, with the places where the old data is kept."""
    places = ", ".join(f"{run.of(host).options['data_dir']} on {host}" for host in disposal["fates"])
    kept = ""
    if places:
        kept = f" Its data is kept as member-before-restore-<time> in {places}."
    return f"The current cluster is not backed up: {cause}.{kept}"


def warnings(run: Run, disposal: Disposal) -> t.Iterator[str]:
    """Yields a warning if data is discarded without the expected backup, and one if v2 keys are lost."""
    if _promises_backup(run) and disposal["fates"] and not disposal["takes_backup"]:
        yield missing_backup_text(run, disposal, "it has no quorum, or cannot be queried")
    keys = _lost_v2_keys_text(run, disposal)
    if keys:
        yield f"This run loses {keys}. No snapshot contains them."


def plan_text(disposal: Disposal) -> str:
    """Returns the plan's section on what happens to each host's discarded data, or an empty string if there is none."""
    if not disposal["fates"]:
        return ""
    lines = ["Data that is discarded:"]
    for host, fate in disposal["fates"].items():
        data = disposal["found"][host]
        size = "no database" if data["size"] is None else size_text(data["size"])
        lines += [
            f"    - {host}: {' and '.join(data['directories'])}",
            f"      cluster {data['cluster_id'] or 'unknown'}, revision {data['revision'] or 'unknown'}, {size}",
            f"      {_OUTCOMES[fate]}",
        ]
    if disposal["takes_backup"]:
        lines.append("The cluster is backed up first.")
    return "\n".join(["", *lines, ""])


def kept_paths(disposal: Disposal, host: str) -> list[str]:
    """Returns the paths to which a wipe moves the host's data, or an empty list if the wipe keeps nothing."""
    if disposal["fates"].get(host) not in _KEPT:
        return []
    return [path + disposal["suffix"] for path in disposal["found"][host]["directories"]]
