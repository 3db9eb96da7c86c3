# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot_restore: restores a member's data directory from a snapshot."""

from __future__ import annotations

import functools
import os
import time
import typing as t

from .._client.auth.password_file import root_login
from .._core.backup import leases, restore_password
from .._core.backup.origin import Origin, replaced_by_snapshot
from .._core.backup.restore_checks import (
    check_revision_bump,
    check_revision_rises,
    check_snapshot_version,
    check_unique_addresses,
)
from .._core.backup.snapshots import Snapshot
from .._core.deploy.authentication import check_new_root_password
from .._core.records.snapshots import LoggedMember, Restored
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._core.state.model import hex_id
from .._core.state.versions import EXAMPLE_VERSION, minor_of
from .._formats.bbolt.database_content import DatabaseContent, read_content
from .._formats.bbolt.leases import Lease, read_leases
from .._formats.raft.bootstrap_files import BUMP, InitialMember, restored_cluster
from .._operations.archive.known_states import require_latest
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings
from .._operations.backup.verification import path_error, read_copy, read_snapshot, with_name
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import inspect_data_dir
from .._operations.data.database_file import open_database, read_database_file
from .._operations.restore.paths import nearest_existing, require_replaceable, resolve_layout
from .._operations.restore.restore import RestoreRequest, RestoreResult, restore, stage
from .._operations.restore.root_password import match_root_password, new_hash, read_root_hash
from .._operations.restore.writer import NewMember
from .identity_options import peer_urls_of
from .results import Outcome

REVISIONS_AHEAD = BUMP
# etcd's metrics show the index as a floating-point number, which must stay exact.
_MAX_RAFT_INDEX = 2**52
_UNVERIFIED_PASSWORD_WARNING = (
    "The root password was not verified, because libcrypt on this host does not support bcrypt."
)


class GivenOrigin(t.TypedDict, total=False):
    """The fields of the new cluster's Origin that the caller knows better than the snapshot."""

    name: str | None
    restored_from: str | None
    replaces: dict[str, int] | None


class RestoredMember(Outcome, Restored):
    rehearsed: bool
    # The number of keys whose leases are revoked.
    revoked_keys: int


class _Goal(t.NamedTuple):
    """The member to restore and its new cluster. `members` maps names to peer URLs."""

    name: str
    members: t.Mapping[str, tuple[str, ...]]
    token: str
    release: str
    bump_revision: int
    min_revision: int
    min_raft_index: int
    min_lease_ttl: int | None
    origin: GivenOrigin


class _Passwords(t.NamedTuple):
    """What the caller says about root's password."""

    given: str
    file: str
    previous: str
    may_reset: bool

    def wanted(self) -> str:
        """Returns the given password, or else the one in the file; empty without either."""
        if self.given or not self.file:
            return self.given
        return root_login(self.file)["password"]


class _Plan(t.NamedTuple):
    """The member to write. `password_match` says which of the caller's passwords the snapshot has."""

    member: NewMember
    password_match: str
    revoked_keys: int


def restore_member(
    *,
    snapshot: str,
    data_dir: str,
    name: str,
    initial_cluster: t.Mapping[str, t.Sequence[str]],
    state: str = "restored",
    wal_dir: str = "",
    verified_sha256: str = "",
    max_size: int | None = None,
    skip_hash_check: bool = False,
    rehearse_with: str = "",
    initial_cluster_token: str = "etcd-cluster",
    release: str = "",
    bump_revision: int = REVISIONS_AHEAD,
    min_revision: int = 0,
    min_raft_index: int = 0,
    min_lease_ttl: int | None = None,
    origin: GivenOrigin | None = None,
    accept: t.Sequence[str] = (),
    root_password: str = "",
    root_password_file: str = "",
    previous_root_password: str = "",
    reset_root_password: bool = False,
    replace: bool = False,
    check_mode: bool = False,
) -> RestoredMember:
    """Restores or stages one member's data directory from a snapshot. Raises Refused, EtcdError."""
    members = {member: peer_urls_of(urls) for member, urls in initial_cluster.items()}
    goal = _Goal(
        name,
        members,
        initial_cluster_token,
        release,
        bump_revision,
        min_revision,
        min_raft_index,
        min_lease_ttl,
        origin or {},
    )
    _require_valid(goal)
    passwords = _Passwords(root_password, root_password_file, previous_root_password, reset_root_password)
    read = functools.partial(read_copy, sha256=verified_sha256.lower()) if verified_sha256 else read_snapshot
    try:
        layout = resolve_layout(data_dir, wal_dir)
        require_replaceable(layout, snapshot)
        scratch_dir = None if check_mode else nearest_existing(layout.data_dir)
        with open_snapshot(snapshot, scratch_dir, max_size, skip_hash_check, read) as opened:
            plan = _plan_member(snapshot, opened, goal, passwords)
            request = RestoreRequest(plan.member, layout, replace, rehearse_with)
            is_restored = request.is_restored_in(inspect_data_dir(layout.data_dir, layout.wal_dir))
            if not is_restored:
                _require_safe(request, passwords)
            if not (is_restored or codes.LATER_WRITES_EXIST in accept):
                require_latest(os.path.abspath(snapshot), opened, layout.data_dir)
            operation = stage if state == "staged" else restore
            restored = operation(request, check_mode)
            if restored.was_in_place and _has_another_password(layout.database, plan.member):
                raise Refused(restore_password.restored_with_other_password(layout.data_dir))
            return _result(plan, restored)
    except OSError as error:
        raise path_error(data_dir, error) from error


def _require_valid(goal: _Goal) -> None:
    """Raises Refused unless the cluster has the member, its addresses are unique, and any release is a version."""
    if goal.name not in goal.members:
        raise Refused(_not_a_member(goal.name, goal.members))
    if goal.release and minor_of(goal.release) is None:
        message = f"{goal.release!r} is not an etcd version"
        raise Refused(
            Refusal(codes.VERSION_UNSUPPORTED, message, f"Set release to a version such as {EXAMPLE_VERSION}.")
        )
    refusal = check_unique_addresses(goal.members)
    if refusal:
        raise Refused(refusal)


def _require_safe(request: RestoreRequest, passwords: _Passwords) -> None:
    """Raises Refused if the member would get a password that bcrypt has cut, or a lower revision than it had."""
    member = request.member
    refusal = check_new_root_password(passwords.wanted()) if member.root_hash else None
    replaced = read_database_file(request.layout.database) if request.may_replace else None
    if replaced and not refusal:
        refusal = check_revision_rises(member.snapshot.revision or 0, member.revision, replaced.revision, BUMP)
    if refusal:
        raise Refused(refusal)


def _plan_member(path: str, snapshot: Snapshot, goal: _Goal, passwords: _Passwords) -> _Plan:
    """Checks the snapshot from the file at `path`, and returns the member to make of it. Raises Refused, OSError."""
    refusal = check_snapshot_version(path, snapshot.storage_version or snapshot.cluster_version, goal.release)
    revision_increase = max(goal.bump_revision, goal.min_revision - (snapshot.revision or 0))
    refusal = refusal or check_revision_bump(snapshot.revision or 0, revision_increase)
    if refusal:
        raise Refused(refusal)
    cluster = restored_cluster(goal.members, goal.token, snapshot.sha256, goal.bump_revision)
    password = passwords.wanted()
    snapshot_root_hash = read_root_hash(snapshot.path)
    password_match = match_root_password(snapshot_root_hash, password, passwords.previous)
    root_hash = _new_root_hash(passwords, password_match, snapshot_root_hash, cluster.cluster_id)
    with open_database(snapshot.path) as (read_at, _size, _in_use):
        content = read_content(read_at)
        revoked, proposed = _revocations(path, snapshot, read_leases(read_at), goal.min_lease_ttl)
    member = NewMember(
        snapshot,
        goal.name,
        cluster._replace(min_index=min(goal.min_raft_index, _MAX_RAFT_INDEX)),
        revision_increase,
        root_hash=root_hash,
        origin=_origin(goal, snapshot, content, revoked)._replace(cluster_id=hex_id(cluster.cluster_id)),
        revoked_leases=tuple(lease.lease_id for lease in revoked),
        proposed_leases=tuple(lease.lease_id for lease in proposed),
    )
    return _Plan(member, password_match, sum(lease.key_count for lease in (*revoked, *proposed)))


def _revocations(
    path: str, snapshot: Snapshot, stored: t.Iterable[Lease], given_ttl: int | None
) -> tuple[list[Lease], list[Lease]]:
    """Returns the leases that every host revokes, and those that depend on this host's clock and its file at `path`.

    The shortest come first, so the hosts' lists differ only in where they end. Raises OSError.
    """
    if given_ttl is not None:
        return sorted(lease for lease in stored if lease.ttl < given_ttl), []
    named = with_name(snapshot, path)
    times = leases.snapshot_times(named.taken_at, is_stale=named.is_stale, modified=os.path.getmtime(path))
    min_ttl = leases.min_lease_ttl(times, time.time(), snapshot.size)
    expired = sorted(lease for lease in stored if lease.ttl < min_ttl)
    common_count = sum(1 for lease in expired if lease.ttl < leases.RESTORE_SECONDS)
    return expired[:common_count], expired[common_count:]


def _origin(goal: _Goal, snapshot: Snapshot, content: DatabaseContent, revoked: list[Lease]) -> Origin:
    """Returns the new cluster's origin, without its ID. The snapshot supplies what the given origin leaves out."""
    given = goal.origin
    restored_from = given.get("restored_from") or snapshot.cluster_id or ""
    member_ids = [hex_id(member.member_id) for member in content.members or ()]
    replaced = replaced_by_snapshot(restored_from, member_ids, content.consistent_index or 0, content.origin)
    return Origin(
        name=given.get("name") or goal.token,
        restored_from=restored_from,
        replaces=given.get("replaces") or replaced,
        # The lowest value that revokes these leases, so that a later run can use the staged data.
        min_lease_ttl=max((lease.ttl + 1 for lease in revoked), default=0),
        revoking_revisions=sum(1 for lease in revoked if lease.key_count),
    )


def _new_root_hash(passwords: _Passwords, password_match: str, stored: bytes | None, cluster_id: int) -> bytes | None:
    """Returns the hash of root's new password, or None if it needs none. Raises Refused if it cannot or may not be set.

    `password_match` says which of the passwords has the `stored` hash of the snapshot.
    """
    if password_match == restore_password.UNVERIFIABLE and (passwords.may_reset or passwords.previous):
        raise Refused(restore_password.cannot_hash())
    verdict = restore_password.replaces_password(password_match, passwords.may_reset)
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    if not verdict:
        return None
    hashed = new_hash(stored or b"", passwords.wanted(), cluster_id)
    if not hashed:
        raise Refused(restore_password.cannot_hash())
    return hashed


def _has_another_password(database: str, member: NewMember) -> bool:
    """Returns whether root's password differs from the member's in a restored database that has had no writes yet."""
    # Once the member has applied a later entry, the password may have been changed through etcd.
    if member.unused_revision(database) is None:
        return False
    return read_root_hash(database) != member.restored_root_hash()


def _not_a_member(name: str, initial_cluster: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"the member {name} is not in initial_cluster, which has {', '.join(sorted(initial_cluster))}",
        "Add it there, or correct the name.",
    )


def _result(plan: _Plan, restored: RestoreResult) -> RestoredMember:
    member = plan.member
    cluster = member.cluster
    after = f"member {member.name} of the cluster {hex_id(cluster.cluster_id)}\n"
    if not restored.changed:
        before = after
    elif restored.before.cluster_id:
        before = f"data of the cluster {hex_id(restored.before.cluster_id)}\n"
    else:
        before = "no data\n"
    warnings = list(record_warnings(member.snapshot))
    if plan.password_match == restore_password.UNVERIFIABLE:
        warnings.append(_UNVERIFIED_PASSWORD_WARNING)
    return {
        "changed": restored.changed,
        "was_in_place": restored.was_in_place,
        "rehearsed": restored.rehearsed,
        "cluster_id": hex_id(cluster.cluster_id),
        "member": _member_data(cluster.member(member.name)),
        "members": [_member_data(peer) for peer in sorted(cluster.members, key=lambda peer: peer.name)],
        "revision": member.revision,
        "snapshot_revision": member.snapshot.revision,
        "authentication": member.snapshot.authentication,
        "root_password_replaced": bool(member.root_hash),
        "revoked_keys": plan.revoked_keys,
        "kept": list(restored.kept),
        "diff": {"before": before, "after": after},
        "warnings": warnings,
    }


def _member_data(member: InitialMember) -> LoggedMember:
    return {"id": hex_id(member.member_id), "name": member.name, "peer_urls": list(member.peer_urls)}
