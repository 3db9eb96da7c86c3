# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""etcd_snapshot_restore: the member to make from its parameters, and what was made as its return values."""

from __future__ import annotations

import typing as t

from .._formats.first_files import BUMP, FirstMember, NewCluster, restored_cluster
from .._membership import refusal as codes
from .._membership.model import hex_id
from .._membership.refusal import Refusal
from .._membership.restoration import too_new
from .._membership.versions import minor_of
from .._operations.exceptions import Refused
from .._operations.restore import Restoration, Restored, restore, separate_log, stage
from .._operations.saved_snapshot import read_snapshot
from .._operations.snapshot_records import record_warnings
from .identity_options import peer_urls_of
from .results import Result

REVISIONS_AHEAD = BUMP


def restore_member(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Makes the data directory of one member. Raises Refused."""
    initial_cluster = {name: peer_urls_of(urls) for name, urls in params["initial_cluster"].items()}
    if params["name"] not in initial_cluster:
        raise Refused(_not_a_member(params["name"], initial_cluster))
    if params["release"] and minor_of(params["release"]) is None:
        message = f"{params['release']!r} is not a release of etcd"
        raise Refused(Refusal(codes.VERSION_UNSUPPORTED, message, "Set release to a version such as 3.6.16."))
    snapshot, bump = read_snapshot(params["snapshot"]), params["bump_revision"]
    refusal = too_new(snapshot.path, snapshot.storage_version or snapshot.cluster_version, params["release"])
    if refusal:
        raise Refused(refusal)
    wanted = Restoration(
        snapshot,
        params["data_dir"],
        separate_log(params["data_dir"], params["wal_dir"]),
        params["name"],
        restored_cluster(initial_cluster, params["initial_cluster_token"], snapshot.sha256, bump),
        bump,
        params["replace"],
    )
    make = stage if params["state"] == "staged" else restore
    return _result(wanted, make(wanted, check_mode))


def _not_a_member(name: str, initial_cluster: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"the member {name} is not in initial_cluster, which has {', '.join(sorted(initial_cluster))}",
        "Add it there, or correct the name.",
    )


def _result(wanted: Restoration, restored: Restored) -> Result:
    before, cluster = restored.before, wanted.cluster
    after = f"member {wanted.name} of the cluster {hex_id(cluster.cluster_id)}\n"
    held = f"data of the cluster {hex_id(before.cluster_id)}\n" if before.cluster_id else "no data\n"
    return {
        "changed": restored.changed,
        "was_in_place": restored.was_in_place,
        "cluster_id": hex_id(cluster.cluster_id),
        "member": _member(cluster.member(wanted.name)),
        "members": _members(cluster),
        "revision": wanted.revision,
        "snapshot_revision": wanted.snapshot.revision,
        "authentication": wanted.snapshot.authentication,
        "kept": list(restored.kept),
        "diff": {"before": held if restored.changed else after, "after": after},
        "warnings": record_warnings(wanted.snapshot.path),
    }


def _members(cluster: NewCluster) -> list[Result]:
    return [_member(member) for member in sorted(cluster.members, key=lambda member: member.name)]


def _member(member: FirstMember) -> Result:
    return {"id": hex_id(member.member_id), "name": member.name, "peer_urls": list(member.peer_urls)}
