# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot_restore: restores a member's data directory from a snapshot."""

from __future__ import annotations

import typing as t

from .._client.auth.password_file import root_login
from .._core.backup import restore_password
from .._core.backup.restore_checks import check_revision_bump, check_snapshot_version, check_unique_addresses
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._core.state.model import hex_id
from .._core.state.versions import EXAMPLE_VERSION, minor_of
from .._formats.raft.bootstrap_files import BUMP, InitialMember, NewCluster, restored_cluster
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings
from .._operations.backup.verification import path_error
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import is_locked
from .._operations.data.database_file import read_database_file
from .._operations.restore.paths import nearest_existing, require_replaceable, resolve_layout
from .._operations.restore.restore import RestoreRequest, RestoreResult, restore, stage
from .._operations.restore.root_password import find_match, new_hash, stored_hash
from .._operations.restore.writer import NewMember
from .identity_options import peer_urls_of
from .results import Result

REVISIONS_AHEAD = BUMP
# etcd's metrics show the index as a floating-point number, which must stay exact.
_MAX_RAFT_INDEX = 2**52
_UNVERIFIED = "The root password was not verified, because libcrypt on this host does not support bcrypt."


def restore_member(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Creates the data directory of one member. Raises Refused, EtcdError."""
    initial_cluster = {name: peer_urls_of(urls) for name, urls in params["initial_cluster"].items()}
    if params["name"] not in initial_cluster:
        raise Refused(_not_a_member(params["name"], initial_cluster))
    if params["release"] and minor_of(params["release"]) is None:
        message = f"{params['release']!r} is not an etcd version"
        raise Refused(
            Refusal(codes.VERSION_UNSUPPORTED, message, f"Set release to a version such as {EXAMPLE_VERSION}.")
        )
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
        password, stored = _password(params), stored_hash(snapshot.path)
        match = find_match(stored, password, params.get("previous_root_password") or "")
        member = NewMember(
            snapshot,
            params["name"],
            cluster._replace(min_index=min(params.get("min_raft_index", 0), _MAX_RAFT_INDEX)),
            increase,
            root_hash=new_hash(stored or b"", password, cluster.cluster_id) if _replaces(params, match) else None,
        )
        wanted = RestoreRequest(member, layout, params["replace"], params.get("rehearse_with"))
        restored = (stage if params["state"] == "staged" else restore)(wanted, check_mode)
        if restored.was_in_place and _has_another_password(layout.database, member, password):
            raise Refused(restore_password.restored_with_another(layout.data_dir))
        return _result(member, restored, match)


def _password(params: t.Mapping[str, t.Any]) -> str:
    path = params.get("root_password_file")
    return params.get("root_password") or (root_login(path)["password"] if path else "")


def _replaces(params: t.Mapping[str, t.Any], match: str) -> bool:
    may_reset = bool(params.get("reset_root_password"))
    if match == restore_password.UNVERIFIABLE and (may_reset or params.get("previous_root_password")):
        raise Refused(restore_password.cannot_hash())
    verdict = restore_password.replaces_password(match, may_reset)
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    return verdict


def _has_another_password(database: str, member: NewMember, password: str) -> bool:
    """Only until the member has applied an entry. After that, the password may have been changed through etcd."""
    content = read_database_file(database) if password and not is_locked(database) else None
    if content is None or content.problems or content.consistent_index != member.cluster.raft_index:
        return False
    return find_match(stored_hash(database), password) == restore_password.NEITHER


def _not_a_member(name: str, initial_cluster: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"the member {name} is not in initial_cluster, which has {', '.join(sorted(initial_cluster))}",
        "Add it there, or correct the name.",
    )


def _result(wanted: NewMember, restored: RestoreResult, match: str) -> Result:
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
        "root_password_replaced": bool(wanted.root_hash),
        "kept": list(restored.kept),
        "diff": {"before": held if restored.changed else after, "after": after},
        "warnings": [
            *record_warnings(wanted.snapshot),
            *([_UNVERIFIED] if match == restore_password.UNVERIFIABLE else []),
        ],
    }


def _members(cluster: NewCluster) -> list[Result]:
    return [_member(member) for member in sorted(cluster.members, key=lambda member: member.name)]


def _member(member: InitialMember) -> Result:
    return {"id": hex_id(member.member_id), "name": member.name, "peer_urls": list(member.peer_urls)}
