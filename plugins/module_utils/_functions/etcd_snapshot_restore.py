# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot_restore: restores a member's data directory from a snapshot."""

from __future__ import annotations

import functools
import os
import typing as t

from .._client.auth.password_file import root_login
from .._core.backup import restore_password
from .._core.backup.leases import RESTORE_SECONDS
from .._core.backup.origin import Origin, replaced_by_snapshot
from .._core.backup.restore_checks import check_revision_bump, check_snapshot_version, check_unique_addresses
from .._core.backup.snapshots import Snapshot
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._core.state.model import hex_id
from .._core.state.versions import EXAMPLE_VERSION, minor_of
from .._formats.bbolt.database_content import DatabaseContent, read_content
from .._formats.bbolt.leases import Lease, read_leases
from .._formats.raft.bootstrap_files import BUMP, InitialMember, NewCluster, restored_cluster
from .._operations.archive.known_states import require_latest
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings
from .._operations.backup.verification import path_error, read_copy, read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import inspect_data_dir
from .._operations.data.database_file import open_database, read_database_file
from .._operations.restore.paths import nearest_existing, require_replaceable, resolve_layout
from .._operations.restore.restore import RestoreRequest, RestoreResult, restore, stage
from .._operations.restore.root_password import match_root_password, new_hash, read_root_hash
from .._operations.restore.writer import NewMember
from .identity_options import peer_urls_of
from .results import Result

REVISIONS_AHEAD = BUMP
MIN_LEASE_TTL = RESTORE_SECONDS
# etcd's metrics show the index as a floating-point number, which must stay exact.
_MAX_RAFT_INDEX = 2**52
_UNVERIFIED_PASSWORD_WARNING = (
    "The root password was not verified, because libcrypt on this host does not support bcrypt."
)


def restore_member(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Validates the options, and restores one member's data directory from a snapshot. Raises Refused, EtcdError."""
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
        return _restore_data_dir(params, initial_cluster, check_mode)
    except OSError as error:
        raise path_error(params["data_dir"], error) from error


def _restore_data_dir(
    params: t.Mapping[str, t.Any], members: t.Mapping[str, tuple[str, ...]], check_mode: bool
) -> Result:
    """Checks the snapshot, and restores or stages the data directory. `members` maps names to peer URLs."""
    path = params["snapshot"]
    bump = params["bump_revision"]
    layout = resolve_layout(params["data_dir"], params["wal_dir"] or "")
    require_replaceable(layout, path)
    scratch_dir = None if check_mode else nearest_existing(layout.data_dir)
    limits = params.get("max_size"), bool(params.get("skip_hash_check"))
    sha256 = params.get("verified_sha256")
    read = functools.partial(read_copy, sha256=sha256.lower()) if sha256 else read_snapshot
    with open_snapshot(path, scratch_dir, *limits, read) as snapshot:
        refusal = check_snapshot_version(path, snapshot.storage_version or snapshot.cluster_version, params["release"])
        revision_increase = max(bump, params.get("min_revision", 0) - (snapshot.revision or 0))
        refusal = refusal or check_revision_bump(snapshot.revision or 0, revision_increase)
        if refusal:
            raise Refused(refusal)
        cluster = restored_cluster(members, params["initial_cluster_token"], snapshot.sha256, bump)
        password = _root_password(params)
        snapshot_root_hash = read_root_hash(snapshot.path)
        password_match = match_root_password(snapshot_root_hash, password, params.get("previous_root_password") or "")
        root_hash = _new_root_hash(params, password_match, snapshot_root_hash, cluster.cluster_id)
        with open_database(snapshot.path) as (read_at, _size, _in_use):
            content = read_content(read_at)
            revoked = [lease for lease in read_leases(read_at) if lease.ttl < params["min_lease_ttl"]]
        member = NewMember(
            snapshot,
            params["name"],
            cluster._replace(min_index=min(params.get("min_raft_index", 0), _MAX_RAFT_INDEX)),
            revision_increase,
            root_hash=root_hash,
            origin=_origin(params, snapshot, content, revoked)._replace(cluster_id=hex_id(cluster.cluster_id)),
            revoked_leases=tuple(lease.lease_id for lease in revoked),
        )
        request = RestoreRequest(member, layout, params["replace"], params.get("rehearse_with"))
        is_restored = request.is_restored_in(inspect_data_dir(layout.data_dir, layout.wal_dir))
        if not (is_restored or codes.LATER_WRITES_EXIST in params["accept"]):
            require_latest(os.path.abspath(path), snapshot, layout.data_dir)
        operation = stage if params["state"] == "staged" else restore
        restored = operation(request, check_mode)
        if restored.was_in_place and _has_another_password(layout.database, member):
            raise Refused(restore_password.restored_with_other_password(layout.data_dir))
        revoked_keys = sum(lease.key_count for lease in revoked)
        return {**_module_result(member, restored, password_match), "revoked_keys": revoked_keys}


def _origin(
    params: t.Mapping[str, t.Any], snapshot: Snapshot, content: DatabaseContent, revoked: list[Lease]
) -> Origin:
    """Returns the new cluster's origin, without its ID. The snapshot supplies what the option `origin` leaves out."""
    given = params["origin"] or {}
    restored_from = given.get("restored_from") or snapshot.cluster_id or ""
    member_ids = [hex_id(member.member_id) for member in content.members or ()]
    replaced = replaced_by_snapshot(restored_from, member_ids, content.consistent_index or 0, content.origin)
    return Origin(
        name=given.get("name") or params["initial_cluster_token"],
        restored_from=restored_from,
        replaces=given.get("replaces") or replaced,
        # The lowest value that revokes these leases, so that a later run can use the staged data.
        min_lease_ttl=max((lease.ttl + 1 for lease in revoked), default=0),
        revoking_revisions=sum(1 for lease in revoked if lease.key_count),
    )


def _root_password(params: t.Mapping[str, t.Any]) -> str:
    """Returns the option `root_password`, or else the password in `root_password_file`; empty without either."""
    password: str = params.get("root_password") or ""
    if not password and params.get("root_password_file"):
        return root_login(params["root_password_file"])["password"]
    return password


def _new_root_hash(
    params: t.Mapping[str, t.Any], password_match: str, stored: bytes | None, cluster_id: int
) -> bytes | None:
    """Returns the hash of root's new password, or None if it needs none. Raises Refused if it cannot or may not be set.

    `password_match` says which of the task's passwords has the `stored` hash of the snapshot.
    """
    may_reset = bool(params.get("reset_root_password"))
    if password_match == restore_password.UNVERIFIABLE and (may_reset or params.get("previous_root_password")):
        raise Refused(restore_password.cannot_hash())
    verdict = restore_password.replaces_password(password_match, may_reset)
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    if not verdict:
        return None
    hashed = new_hash(stored or b"", _root_password(params), cluster_id)
    if not hashed:
        raise Refused(restore_password.cannot_hash())
    return hashed


def _has_another_password(database: str, member: NewMember) -> bool:
    """Returns whether root's password differs from the member's in a restored database that has had no writes yet."""
    content = read_database_file(database)
    # Once the member has applied a later entry, the password may have been changed through etcd.
    initial_indexes = range(member.cluster.raft_index, member.cluster.raft_index + len(member.revoked_leases) + 1)
    if content is None or content.problems or (content.consistent_index or 0) not in initial_indexes:
        return False
    return read_root_hash(database) != member.restored_root_hash()


def _not_a_member(name: str, initial_cluster: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"the member {name} is not in initial_cluster, which has {', '.join(sorted(initial_cluster))}",
        "Add it there, or correct the name.",
    )


def _module_result(member: NewMember, restored: RestoreResult, password_match: str) -> Result:
    cluster = member.cluster
    after = f"member {member.name} of the cluster {hex_id(cluster.cluster_id)}\n"
    if not restored.changed:
        before = after
    elif restored.before.cluster_id:
        before = f"data of the cluster {hex_id(restored.before.cluster_id)}\n"
    else:
        before = "no data\n"
    warnings = list(record_warnings(member.snapshot))
    if password_match == restore_password.UNVERIFIABLE:
        warnings.append(_UNVERIFIED_PASSWORD_WARNING)
    return {
        "changed": restored.changed,
        "was_in_place": restored.was_in_place,
        "rehearsed": restored.rehearsed,
        "cluster_id": hex_id(cluster.cluster_id),
        "member": _member_data(cluster.member(member.name)),
        "members": _members_data(cluster),
        "revision": member.revision,
        "snapshot_revision": member.snapshot.revision,
        "authentication": member.snapshot.authentication,
        "root_password_replaced": bool(member.root_hash),
        "kept": list(restored.kept),
        "diff": {"before": before, "after": after},
        "warnings": warnings,
    }


def _members_data(cluster: NewCluster) -> list[Result]:
    return [_member_data(member) for member in sorted(cluster.members, key=lambda member: member.name)]


def _member_data(member: InitialMember) -> Result:
    return {"id": hex_id(member.member_id), "name": member.name, "peer_urls": list(member.peer_urls)}
