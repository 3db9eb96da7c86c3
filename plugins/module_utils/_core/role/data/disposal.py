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

from ...diagnosis.observation import Copy
from ...records.disposal import Disposal, StoredData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...state.hosts import DATA
from ...state.sizes import size_text
from ..run.pending import has_quorum
from ..run.state import Run
from . import uninstall
from .rebuild import usable_data

REPLICA, BACKED_UP, WAIVED, SET_ASIDE, REPLACED = "replica", "backed_up", "waived", "set_aside", "replaced"
UNREADABLE, DIFFERENT, UNVERIFIED = "unreadable", "different", "unverified"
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

Found = t.Mapping[str, StoredData]


class Live(t.NamedTuple):
    """A cluster with quorum. It is queried after the hosts are read, so that no replica is ahead of it."""

    cluster_id: str
    member_ids: frozenset[str]
    revision: int


def affected_hosts(run: Run) -> list[str]:
    """The hosts whose data the operation discards."""
    wiping = [one for one in run.everywhere if one.options.get("wipe_stale_data")]
    if run.operation.removes_cluster:
        return [one.host for one in wiping if uninstall.is_concerned(one)]
    if run.operation.removes_member:
        return [one.host for one in wiping if one.member_name == run.options["member"]]
    return [run.host_of[move["member"]["name"]] for move in run.plan["plan"] if move["action"] in ("wipe", "restore")]


def decide(run: Run, found: Found, live: Live | None, time: str, new_cluster_id: str = "") -> Disposal:
    """`new_cluster_id` is that of a restore, whose data an interrupted run may have moved into place."""
    old = {host: data for host, data in found.items() if data["directories"] and data["cluster_id"] != new_cluster_id}
    fates = {host: _fate(run, data, old, live) for host, data in old.items()}
    if run.operation.removes_cluster:
        source = _backup_host(run, {host: old[host] for host in old if fates[host] == BACKED_UP})
        takes_backup = bool(source) or uninstall.takes_backup(run)
    else:
        source, takes_backup = "", bool(_promises_backup(run) and live and live.cluster_id != new_cluster_id)
    return {
        "found": dict(found),
        "fates": fates,
        "suffix": _WIPE_INFIX + time,
        "takes_backup": takes_backup,
        "backup_host": source,
        "revisions": [live.revision] if live else [],
    }


def _promises_backup(run: Run) -> bool:
    """`recover` needs none, because it saves the survivor's data."""
    return run.operation.backs_up_first and run.options["backup_before_change"]


def _fate(run: Run, data: StoredData, old: Found, live: Live | None) -> str:
    if run.operation.restores:
        return REPLACED
    is_replica = live is not None and _is_replica(data, live)
    if not run.operation.removes_cluster:
        return REPLICA if is_replica else SET_ASIDE
    is_one_cluster = len({one["cluster_id"] for one in old.values()} - {None}) <= 1
    if not (is_replica if live else is_one_cluster):
        return SET_ASIDE
    if not run.options["backup_before_change"]:
        return WAIVED
    # Without quorum, the member that sends the snapshot may lack writes that a stopped one has.
    is_complete = _is_stopping(run) and data["cluster_id"] and data["revision"]
    return BACKED_UP if live or is_complete or _is_wiping(run) else SET_ASIDE


def remaining_hosts(run: Run, discarded: t.Container[str], live: Live) -> list[str]:
    """The hosts with the copies that stay in the cluster."""
    stored = ((host, usable_data(run, found["host"])) for host, found in run.reachable.items() if host not in discarded)
    return [host for host, data in stored if data["state"] == DATA and data["member_id"] in live.member_ids]


def replica_fate(own: Copy, remaining: t.Iterable[Copy]) -> str:
    """All digests are at the last revision of `own`."""
    if not own.digests:
        return UNREADABLE if own.damage else UNVERIFIED
    are_equal = [one.digests == own.digests for one in remaining if one.digests]
    return UNVERIFIED if not are_equal else REPLICA if all(are_equal) else DIFFERENT


def _is_replica(data: StoredData, live: Live) -> bool:
    """A cluster that was created again at the same addresses has the same IDs, so the revision is compared too."""
    if (data["revision"] or 0) > live.revision:
        return False
    if data["cluster_id"]:
        return data["cluster_id"] == live.cluster_id
    return not live.member_ids.isdisjoint(data["member_ids"])


def _is_stopping(run: Run) -> bool:
    """Whether an earlier `uninstall` has stopped the cluster, apart from members that can no longer accept writes."""
    return not (run.status.get("has_quorum") or any(map(uninstall.has_unsaved_data, run.everywhere)))


def _is_wiping(run: Run) -> bool:
    """Whether an interrupted `uninstall` has begun to delete the data, which it does after all of it is saved."""
    has_marker = any(one.observed["files"][one.desired["wiped_file"]] for one in run.everywhere)
    return has_marker and _is_stopping(run)


def _backup_host(run: Run, due: Found) -> str:
    """The earlier `uninstall` that has stopped the cluster may have taken no backup, or one before the last writes."""
    if not _is_stopping(run) or _is_wiping(run):
        return ""
    return max(due, key=lambda host: due[host]["revision"] or 0, default="")


def planned(run: Run) -> Disposal:
    if run.operation.removes_member or run.operation.removes_cluster:
        return run.disposal or NOTHING
    return run.plan.get("disposal", NOTHING) if run.maybe_plan else NOTHING


def may_continue(run: Run, is_saved: bool, code: str) -> bool:
    """After a failed backup. A restore keeps the old data, and is the remedy for a damaged cluster."""
    if not (run.operation.restores and run.operation.backs_up_first):
        return False
    # In a plan, members with an alarm do not count towards quorum.
    return is_saved or code in (codes.SNAPSHOT_DAMAGED, codes.NO_QUORUM) or not has_quorum(run.plan)


def v2_keys(run: Run, found: Found) -> str:
    """Describes the v2 keys in this data. Empty if there are none."""
    keys = sorted({key for data in found.values() for key in data["v2_keys"] or ()})
    if keys:
        return f"the v2 keys, such as {', '.join(keys)}"
    is_unknown = all(data["v2_keys"] is None for data in found.values())
    return "any v2 keys, which cannot be read" if is_unknown and any(_serves_v2(run.of(one)) for one in found) else ""


def _serves_v2(run: Run) -> bool:
    settings = {**run.desired["settings"], **run.options["instance"].get("settings", {})}
    return str(settings.get("enable-v2")).lower() in ("true", "t", "1")


def _lost_v2_keys(run: Run, disposal: Disposal) -> str:
    lost = (host for host, fate in disposal["fates"].items() if fate not in (REPLICA, UNREADABLE, *_KEPT))
    return v2_keys(run, {host: disposal["found"][host] for host in lost})


def check_consent(run: Run, disposal: Disposal) -> t.Iterator[Refusal]:
    keys = _lost_v2_keys(run, disposal)
    if keys and codes.V2_KEYS not in run.options["accept"]:
        yield Refusal(
            codes.V2_KEYS,
            f"snapshots contain only v3 data, so this would lose {keys}",
            advise(
                "Export those that you need from a running member (GET /v2/keys/?recursive=true), which needs no "
                "quorum. To continue without them, use {}.",
                terms.accept(codes.V2_KEYS),
            ),
        )


def missing_backup(run: Run, disposal: Disposal, cause: str) -> str:
    places = ", ".join(f"{run.of(host).options['data_dir']} on {host}" for host in disposal["fates"])
    kept = f" Its data is kept as member-before-restore-<time> in {places}." if places else ""
    return f"The current cluster is not backed up: {cause}.{kept}"


def warnings(run: Run, disposal: Disposal) -> t.Iterator[str]:
    if _promises_backup(run) and disposal["fates"] and not disposal["takes_backup"]:
        yield missing_backup(run, disposal, "it has no quorum, or cannot be queried")
    keys = _lost_v2_keys(run, disposal)
    if keys:
        yield f"This run loses {keys}. No snapshot contains them."


def plan_text(disposal: Disposal) -> str:
    lines = []
    for host, fate in disposal["fates"].items():
        data = disposal["found"][host]
        size = "no database" if data["size"] is None else size_text(data["size"])
        lines += [
            f"    - {host}: {' and '.join(data['directories'])}",
            f"      cluster {data['cluster_id'] or 'unknown'}, revision {data['revision'] or 'unknown'}, {size}",
            f"      {_OUTCOMES[fate]}",
        ]
    backup = ["The cluster is backed up first."] if disposal["takes_backup"] else []
    return "\n".join(["", "Data that is discarded:", *lines, *backup, ""]) if lines else ""


def kept_paths(disposal: Disposal, host: str) -> list[str]:
    """Where a wipe keeps the host's data. Empty if it does not."""
    is_kept = disposal["fates"].get(host) in _KEPT
    return [path + disposal["suffix"] for path in disposal["found"][host]["directories"]] if is_kept else []
