# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pre-upgrade checks of each member's version, files and health.

Each check runs on all members together for the decision, and on each member separately for the check table.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..member.rolling import gate
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.check_table import BLOCKING, FIXABLE, CheckResult
from ..refusals.refusal import CODES, Refusal
from ..state import versions
from ..state.hosts import RaftFiles
from ..state.model import Member
from ..state.versions import UpgradeRequirements, Version
from .upgrade_request import UpgradeRequest

CheckFunction = t.Callable[[UpgradeRequest, t.Sequence[Member]], t.Optional[Refusal]]


@dataclass(frozen=True)
class MemberCheck:
    """A pre-upgrade check of members, and its name in the table of check results.

    In `name`, `{minor}` stands for the target minor version, and `{below}` for the previous one. With `applies_if`, the
    check applies only to members that change minor version, and only if that predicate holds.
    """

    run: CheckFunction
    name: str
    applies_if: t.Callable[[UpgradeRequirements], object] | None = None

    def applies_to(self, request: UpgradeRequest, members: t.Sequence[Member]) -> bool:
        if self.applies_if is None:
            return True
        return bool(self.applies_if(request.requirements) and request.members_changing_minor(members))


def check_version_step(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade with which a member would skip a minor version."""
    too_far = [member for member in members if _is_too_far(request.version_of(member), request.target)]
    if not too_far:
        return None
    oldest = min(filter(None, map(request.version_of, too_far)))
    return request.refuse(
        codes.VERSION_UNSUPPORTED,
        f"{request.describe_members(too_far)} would skip a minor version, which etcd does not support",
        f"Upgrade every member to the newest {oldest[0]}.{oldest[1] + 1} first.",
    )


def _is_too_far(version: Version | None, target: Version) -> bool:
    """Returns whether `target` is in neither the same minor version nor the next. False if `version` is unknown."""
    if version is None:
        return False
    major, minor, _patch = version
    return target[:2] not in ((major, minor), (major, minor + 1))


def check_authentication_disabled(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade from 3.4 to 3.5 while authentication is enabled."""
    upgrading = request.members_changing_minor(members)
    if not upgrading or not request.cluster.authenticated:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot upgrade {request.describe_members(upgrading)} to {request.release} while authentication is enabled: "
        "etcd 3.5 writes authentication entries that 3.4 members cannot read",
        "Disable authentication (etcdctl auth disable), upgrade without credentials, and enable it again.",
    )


def check_minimum_version(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade to the next minor version from a patch version with a bug that affects the upgrade."""
    too_old = [member for member in request.members_changing_minor(members) if _known_bugs_of(request, member)]
    if not too_old:
        return None
    reasons = "; ".join(
        rule.summary
        for rule in request.requirements.rules
        if any(rule in _known_bugs_of(request, member) for member in too_old)
    )
    return Refusal(
        codes.VERSION_BUG,
        f"cannot upgrade {request.describe_members(too_old)} to {request.release}: on these versions {reasons}",
        f"Upgrade every member to {request.requirements.first} first, and then to {request.release}.",
    )


def _known_bugs_of(request: UpgradeRequest, member: Member) -> tuple[versions.VersionRule, ...]:
    """Returns the bugs in the member's version that affect this upgrade; empty if the version is unknown."""
    version = request.version_of(member)
    return tuple(rule for rule in request.requirements.rules if version is not None and rule.affects(version))


def check_version_known(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    unknown = [member for member in members if request.version_of(member) is None]
    if not unknown:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot determine the etcd version of {request.describe_members(unknown)}",
        "Check which service listens on the client URLs.",
    )


def check_health(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    return gate.all_healthy(request.cluster, tuple(members))


def check_storage_version(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade until each member's storage version is the minor version before the target.

    etcd sets it seconds after the last member runs that version. It follows the cluster version (etcd 3.6.16
    server/etcdserver/version/monitor.go UpdateStorageVersionIfNeeded), so this checks both.
    """
    reported = ((member, _storage_version(request, member)) for member in members)
    lagging = [
        f"{member.label} ({storage or 'not reported'})"
        for member, storage in reported
        if versions.minor_of(storage) != request.previous_minor
    ]
    if not lagging:
        return None
    wanted = versions.format_minor(request.previous_minor)
    return request.refuse(
        codes.CLUSTER_UNSETTLED,
        f"the storage version of {', '.join(sorted(lagging))} is not {wanted} yet",
        f"Wait a few seconds after every member runs {wanted}. If it does not change, check the leader's log.",
        passing=True,
    )


def _storage_version(request: UpgradeRequest, member: Member) -> str:
    status = request.cluster.status_of(member.member_id)
    return status.storage_version if status else ""


def check_v2_keys(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade if a member has keys in the v2 store, or if its raft files could not be read."""
    upgrading = request.members_changing_minor(members)
    with_keys = []
    for member in upgrading:
        keys = request.raft_files_of(member).v2_keys
        if keys:
            with_keys.append(f"{member.label} ({', '.join(keys)})")
    if not with_keys:
        return _check_files_read(request, upgrading)
    return request.refuse(
        codes.V2_KEYS,
        f"it does not start with keys in the v2 store, which exist on {'; '.join(sorted(with_keys))}",
        "While every member runs 3.5, set enable-v2: true and delete the keys (ETCDCTL_API=2 etcdctl rm "
        "--recursive). Then restart each member without enable-v2 and with snapshot-count: 1, write a few keys, and "
        "revert snapshot-count.",
    )._replace(binding=True)


def last_unreadable_index(requirements: UpgradeRequirements, files: RaftFiles) -> int:
    """Returns the index of the last WAL entry after the newest snapshot that makes the new version panic, or 0."""
    if requirements.v2_requests_panic:
        return files.last_v2_request_index
    if requirements.v2_keys_panic:
        return files.last_v2_read_index
    return 0


def blocks_upgrade(requirements: UpgradeRequirements, files: RaftFiles) -> bool:
    """Returns whether a member's raft files would prevent the new etcd version from starting."""
    return bool(last_unreadable_index(requirements, files) or (requirements.v2_keys_panic and files.v2_keys))


def _replayed_change_index(request: UpgradeRequest, files: RaftFiles) -> int:
    """Returns the index of the last membership change that the database has not recorded as applied.

    0 if there is none, or if there is no other member that a replay could mark as removed.
    """
    is_stored = files.stored_index >= files.last_change_index
    if is_stored or len(request.cluster.members) == 1:
        return 0
    return files.last_change_index


def check_membership_stored(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade after which etcd would replay a membership change, and mark current members as removed.

    This affects only clusters with almost no writes since the change, so unreadable files do not block the upgrade.
    """
    affected = [
        member
        for member in request.members_changing_minor(members)
        if _replayed_change_index(request, request.raft_files_of(member))
    ]
    if not affected:
        return None
    return request.refuse(
        codes.MEMBERS_NOT_STORED,
        f"nothing was written on {request.describe_members(affected)} since the last membership change, so the new "
        "version would replay the changes and mark current members as removed",
        advise("Use {}, or write any key.", terms.setting("take_snapshots", "true")),
    )


def check_removed_marks(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses if a database marks a current member as removed, because the new version would reject that member."""
    removed_ids: set[int] = set()
    for member in request.members_changing_minor(members):
        removed_ids.update(request.raft_files_of(member).removed)
    marked = [member for member in request.cluster.members if member.member_id in removed_ids]
    if not marked:
        return None
    names = ", ".join(sorted(member.label for member in marked))
    replaced = sorted(_members_to_replace(request, marked), key=lambda member: member.label)
    return request.refuse(
        codes.MEMBER_MARKED_REMOVED,
        f"it would reject {names}, which a database marks as removed",
        advise(
            "Replace {} first, one at a time ({}), so that no database marks a current member.",
            ", ".join(member.label for member in replaced),
            terms.rebuild(replaced[0].name),
        ),
    )


def _members_to_replace(request: UpgradeRequest, marked: t.Sequence[Member]) -> t.Sequence[Member]:
    """Returns the members to replace so that no database marks a current member as removed.

    `marked` are the current members that have such a mark.
    """
    current_ids = {member.member_id for member in request.cluster.members}
    marking = [
        member for member in request.cluster.members if current_ids.intersection(request.raft_files_of(member).removed)
    ]
    if len(marking) == 1:
        return marking
    # If several databases have marks, a replaced member could copy them from another. Replacing the marked members
    # gives them new IDs instead.
    return marked


def check_wal_replay(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Requires that the new version can read every WAL entry after each member's newest snapshot."""
    upgrading = request.members_changing_minor(members)
    affected = []
    for member in upgrading:
        files = request.raft_files_of(member)
        index = last_unreadable_index(request.requirements, files)
        if index:
            affected.append(f"{member.label} (entry {index}, snapshot {files.snapshot_index or 'none'})")
    unread_refusal = _check_files_read(request, upgrading)
    # Snapshots fix the affected members, which must not hide files that were not read.
    if not affected or (unread_refusal and request.takes_snapshots):
        return unread_refusal
    names = ", ".join(sorted(affected))
    return request.refuse(
        codes.V2_REQUESTS_IN_LOG,
        f"it panics on {request.requirements.unreadable}, and would find one after the newest snapshot of {names}",
        advise(
            "Use {}, or restart each of these members once with snapshot-count: 1 and write any key.",
            terms.setting("take_snapshots", "true"),
        ),
    )


def _check_files_read(request: UpgradeRequest, members: t.Iterable[Member]) -> Refusal | None:
    """Refuses an upgrade if the raft snapshots and WAL of a member were not read."""
    read_errors = {member.label: request.raft_files_of(member).reason for member in members}
    unread_members = "; ".join(f"{label} ({reason})" for label, reason in sorted(read_errors.items()) if reason)
    if not unread_members:
        return None
    return request.refuse(
        codes.RAFT_FILES_UNREAD,
        f"cannot verify that it can start with the snapshot and WAL files of {unread_members}",
        advise(
            "Rebuild a member whose files are damaged ({}). To upgrade unchecked, use {}.",
            terms.rebuild(terms.NAME),
            terms.accept(codes.RAFT_FILES_UNREAD),
        ),
    )


STEPWISE = MemberCheck(check_version_step, "goes up by at most one minor release")
WITHOUT_AUTHENTICATION = MemberCheck(
    check_authentication_disabled, "authentication is off", lambda requirements: requirements.without_authentication
)
NEW_ENOUGH = MemberCheck(check_minimum_version, "new enough for {minor}", lambda requirements: requirements.rules)
KNOWN_VERSION = MemberCheck(check_version_known, "tells its release")
HEALTHY = MemberCheck(check_health, "is a healthy voter")
STORAGE_VERSION = MemberCheck(
    check_storage_version, "storage version is {below}", lambda requirements: requirements.needs_storage_version
)
NO_V2_KEYS = MemberCheck(check_v2_keys, "has no keys of version 2", lambda requirements: requirements.v2_keys_panic)
REPLAYABLE = MemberCheck(check_wal_replay, "{minor} can read its log", lambda requirements: requirements.unreadable)
STORED_MEMBERS = MemberCheck(
    check_membership_stored, "its database knows its members", lambda requirements: requirements.replays_changes
)
NONE_MARKED_REMOVED = MemberCheck(
    check_removed_marks, "marks no living member as removed", lambda requirements: requirements.reads_removed
)
CHECKS = (
    STEPWISE,
    WITHOUT_AUTHENTICATION,
    NEW_ENOUGH,
    KNOWN_VERSION,
    HEALTHY,
    STORAGE_VERSION,
    STORED_MEMBERS,
    NONE_MARKED_REMOVED,
    NO_V2_KEYS,
    REPLAYABLE,
)
_FIXED_BY_SNAPSHOTS = (codes.V2_REQUESTS_IN_LOG, codes.MEMBERS_NOT_STORED)


def run_check(request: UpgradeRequest, check: MemberCheck, members: t.Sequence[Member]) -> Refusal | None:
    """Runs a check if it applies to these members. Ignores problems that the upgrade fixes itself."""
    if not check.applies_to(request, members):
        return None
    refusal = check.run(request, members)
    if refusal and _is_fixed_by_snapshots(request, refusal):
        return None
    return refusal


def _is_fixed_by_snapshots(request: UpgradeRequest, refusal: Refusal) -> bool:
    return request.takes_snapshots and refusal.code in _FIXED_BY_SNAPSHOTS


def member_check_results(
    request: UpgradeRequest, members: t.Sequence[Member], accept: t.Container[str]
) -> tuple[CheckResult, ...]:
    """Returns the result of every applicable pre-upgrade check, in member order."""
    results: list[CheckResult] = []
    for member in members:
        checks = [check for check in CHECKS if check.applies_to(request, (member,))]
        results.extend(_check_result(request, check, member, accept) for check in checks)
    return tuple(results)


def _check_result(request: UpgradeRequest, check: MemberCheck, member: Member, accept: t.Container[str]) -> CheckResult:
    """Runs one check on one member, and returns its row for the table of check results."""
    name = check.name.format(
        minor=versions.format_minor(request.minor), below=versions.format_minor(request.previous_minor)
    )
    refusal = check.run(request, (member,))
    if refusal and _is_fixed_by_snapshots(request, refusal):
        return CheckResult(member.label, name, FIXABLE, refusal.code)
    return check_result_of(member.label, name, refusal, accept)


def check_result_of(host: str, name: str, refusal: Refusal | None, accept: t.Container[str]) -> CheckResult:
    """Returns the result of the check `name`, which passes if there is no refusal or if `accept` overrides it."""
    if refusal is None or (refusal.code in accept and CODES[refusal.code].acceptable and not refusal.binding):
        return CheckResult(host, name)
    return CheckResult(host, name, BLOCKING, refusal.code)


@dataclass(frozen=True)
class RequiredSnapshot:
    """A raft snapshot that must include `entry`, and the snapshot-count that triggers it in one restart.

    etcd takes a snapshot once more than `snapshot_count` entries were applied since the last one (3.5.34
    server/etcdserver/server.go triggerSnapshot, 3.6.16 shouldSnapshotToDisk), and each start adds at least one entry
    (publishV3). The distance from `entry` to the end of the log therefore guarantees a snapshot after the entry,
    without needless snapshots under load.
    """

    member: Member
    entry: int
    snapshot_count: int


def required_snapshots(request: UpgradeRequest, members: t.Sequence[Member]) -> tuple[RequiredSnapshot, ...]:
    """Returns the raft snapshots that members must take so that the new version replays no unsafe WAL entry.

    Without `request.takes_snapshots`, the checks refuse an upgrade that needs any.
    """
    snapshots = []
    for member in request.members_changing_minor(members):
        files = request.raft_files_of(member)
        index = _last_unsafe_index(request, files)
        if index:
            snapshots.append(RequiredSnapshot(member, index, snapshot_count=max(1, files.last_index - index)))
    return tuple(snapshots)


def _last_unsafe_index(request: UpgradeRequest, files: RaftFiles) -> int:
    """Returns the index of the last WAL entry that the new version must not replay; 0 if there is none."""
    if request.requirements.replays_changes:
        return _replayed_change_index(request, files)
    return last_unreadable_index(request.requirements, files)
