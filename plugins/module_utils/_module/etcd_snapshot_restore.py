# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""etcd_snapshot_restore: restores a member's data directory from a snapshot."""

from __future__ import annotations

import typing as t

from .._core.backup.restore_checks import check_revision_bump, check_snapshot_version, check_unique_addresses
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._core.state.model import hex_id
from .._core.state.versions import minor_of
from .._formats.raft.bootstrap_files import BUMP, InitialMember, NewCluster, restored_cluster
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings
from .._operations.backup.verification import path_error
from .._operations.cluster.exceptions import Refused
from .._operations.restore.paths import nearest_existing, require_replaceable, resolve_layout
from .._operations.restore.restore import RestoreRequest, RestoreResult, restore, stage
from .._operations.restore.writer import NewMember
from .identity_options import peer_urls_of
from .results import Result

REVISIONS_AHEAD = BUMP


def restore_member(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Creates the data directory of one member. Raises Refused."""
    initial_cluster = {name: peer_urls_of(urls) for name, urls in params["initial_cluster"].items()}
    if params["name"] not in initial_cluster:
        raise Refused(_not_a_member(params["name"], initial_cluster))
    if params["release"] and minor_of(params["release"]) is None:
        message = f"{params['release']!r} is not an etcd version"
        raise Refused(Refusal(codes.VERSION_UNSUPPORTED, message, "Set release to a version such as 3.6.16."))
    refusal = check_unique_addresses(initial_cluster)
    if refusal:
        raise Refused(refusal)
    try:
        return _restore(params, initial_cluster, check_mode)
    except OSError as error:
        raise path_error(params["data_dir"], error) from error


def _restore(params: t.Mapping[str, t.Any], members: t.Mapping[str, tuple[str, ...]], check_mode: bool) -> Result:
    path, bump = params["snapshot"], params["bump_revision"]
    layout = resolve_layout(params["data_dir"], params["wal_dir"] or "")
    require_replaceable(layout, path)
    scratch = None if check_mode else nearest_existing(layout.data_dir)
    with open_snapshot(path, scratch, params.get("max_size"), bool(params.get("skip_hash_check"))) as snapshot:
        refusal = check_snapshot_version(path, snapshot.storage_version or snapshot.cluster_version, params["release"])
        increase = max(bump, params.get("min_revision", 0) - (snapshot.revision or 0))
        refusal = refusal or check_revision_bump(snapshot.revision or 0, increase)
        if refusal:
            raise Refused(refusal)
        cluster = restored_cluster(members, params["initial_cluster_token"], snapshot.sha256, bump)
        member = NewMember(snapshot, params["name"], cluster, increase)
        wanted = RestoreRequest(member, layout, params["replace"], params.get("rehearse_with"))
        make = stage if params["state"] == "staged" else restore
        return _result(member, make(wanted, check_mode))


def _not_a_member(name: str, initial_cluster: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"the member {name} is not in initial_cluster, which has {', '.join(sorted(initial_cluster))}",
        "Add it there, or correct the name.",
    )


def _result(wanted: NewMember, restored: RestoreResult) -> Result:
    before, cluster = restored.before, wanted.cluster
    after = f"member {wanted.name} of the cluster {hex_id(cluster.cluster_id)}\n"
    held = f"data of the cluster {hex_id(before.cluster_id)}\n" if before.cluster_id else "no data\n"
    return {
        "changed": restored.changed,
        "was_in_place": restored.was_in_place,
        "rehearsed": restored.rehearsed,
        "cluster_id": hex_id(cluster.cluster_id),
        "member": _member(cluster.member(wanted.name)),
        "members": _members(cluster),
        "revision": wanted.revision,
        "snapshot_revision": wanted.snapshot.revision,
        "authentication": wanted.snapshot.authentication,
        "kept": list(restored.kept),
        "diff": {"before": held if restored.changed else after, "after": after},
        "warnings": record_warnings(wanted.snapshot),
    }


def _members(cluster: NewCluster) -> list[Result]:
    return [_member(member) for member in sorted(cluster.members, key=lambda member: member.name)]


def _member(member: InitialMember) -> Result:
    return {"id": hex_id(member.member_id), "name": member.name, "peer_urls": list(member.peer_urls)}
