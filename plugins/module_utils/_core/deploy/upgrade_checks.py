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
from ..refusals.advice import Advice, Text, advise
from ..refusals.check_table import BLOCKING, FIXABLE, CheckResult
from ..refusals.refusal import CODES, Refusal
from ..state import versions
from ..state.hosts import Host, RaftFiles
from ..state.model import Cluster, Member
from ..state.versions import Minor, UpgradeRequirements, Version


@dataclass(frozen=True)
class UpgradeRequest:
    """A requested upgrade. With `takes_snapshots`, snapshots first cover WAL entries that the target cannot replay."""

    cluster: Cluster
    hosts: t.Sequence[Host]
    release: str
    target: Version
    takes_snapshots: bool = False

    @property
    def minor(self) -> Minor:
        return self.target[:2]

    @property
    def below(self) -> Minor:
        return self.target[0], self.target[1] - 1

    @property
    def crossing(self) -> UpgradeRequirements:
        return versions.upgrade_requirements(self.minor)

    def version_text(self, member: Member) -> str:
        """The version string that the member reported; empty if it did not respond."""
        status = self.cluster.status_of(member.member_id)
        return status.version if status else ""

    def version_of(self, member: Member) -> Version | None:
        return versions.parse(self.version_text(member))

    def runs_target(self, member: Member) -> bool:
        return versions.same_release(self.version_text(member), self.release)

    def changing_minor(self, members: t.Iterable[Member]) -> tuple[Member, ...]:
        """The members whose minor version changes."""
        return tuple(member for member in members if (self.version_of(member) or self.target)[:2] != self.minor)

    def host_of(self, member: Member) -> Host | None:
        return next((host for host in self.hosts if host.data_dir.member_id == member.member_id), None)

    def raft_files_of(self, member: Member) -> RaftFiles:
        """The raft files read from the member's host. `reason` is set if they were not read."""
        host = self.host_of(member)
        return host.raft_files if host and host.raft_files else RaftFiles(reason="they were not read")

    def listed(self, members: t.Iterable[Member]) -> str:
        return ", ".join(sorted(self._describe(member) for member in members))

    def _describe(self, member: Member) -> str:
        return f"{member.label} ({self.version_text(member)})" if self.version_text(member) else member.label

    def refused(self, code: str, why: str, next_step: Text, passing: bool = False) -> Refusal:
        return Refusal(code, f"cannot upgrade to {self.release}: {why}", next_step, passing=passing)


CheckFunction = t.Callable[[UpgradeRequest, t.Sequence[Member]], t.Optional[Refusal]]


@dataclass(frozen=True)
class MemberCheck:
    """A member check and its name in the check table, where `{minor}` is the target minor version.

    With `applies_if`, the check applies only to members that change minor version, and only if that predicate holds.
    """

    run: CheckFunction
    name: str
    applies_if: t.Callable[[UpgradeRequirements], object] | None = None

    def applies_to(self, request: UpgradeRequest, members: t.Sequence[Member]) -> bool:
        if self.applies_if is None:
            return True
        return bool(self.applies_if(request.crossing) and request.changing_minor(members))


def check_version_step(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    far = [member for member in members if _is_too_far(request.version_of(member), request.target)]
    if not far:
        return None
    oldest = min(filter(None, map(request.version_of, far)))
    return request.refused(
        codes.VERSION_UNSUPPORTED,
        f"{request.listed(far)} would skip a minor version, which etcd does not support",
        f"Upgrade every member to the newest {oldest[0]}.{oldest[1] + 1} first.",
    )


def _is_too_far(version: Version | None, target: Version) -> bool:
    return version is not None and target[:2] not in (version[:2], (version[0], version[1] + 1))


def check_authentication_disabled(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    before = request.changing_minor(members)
    if not before or not request.cluster.authenticated:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot upgrade {request.listed(before)} to {request.release} while authentication is enabled: etcd 3.5 "
        "writes authentication entries that 3.4 members cannot read",
        "Disable authentication (etcdctl auth disable), upgrade without credentials, and enable it again.",
    )


def check_minimum_version(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    too_old = [member for member in request.changing_minor(members) if _rules_for(request, member)]
    if not too_old:
        return None
    reasons = "; ".join(
        rule.summary
        for rule in request.crossing.rules
        if any(rule in _rules_for(request, member) for member in too_old)
    )
    return Refusal(
        codes.VERSION_BUG,
        f"cannot upgrade {request.listed(too_old)} to {request.release}: on these versions {reasons}",
        f"Upgrade every member to {request.crossing.first} first, and then to {request.release}.",
    )


def _rules_for(request: UpgradeRequest, member: Member) -> tuple[versions.VersionRule, ...]:
    version = request.version_of(member)
    return tuple(rule for rule in request.crossing.rules if version is not None and rule.affects(version))


def check_version_known(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    unknown = [member for member in members if request.version_of(member) is None]
    if not unknown:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot determine the etcd version of {request.listed(unknown)}",
        "Check which service listens on the client URLs.",
    )


def check_health(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    return gate.all_healthy(request.cluster, tuple(members))


def check_storage_version(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Requires the storage version just below the target, which etcd sets seconds after the last member runs it.

    The storage version follows the cluster version (etcd 3.6.16 server/etcdserver/version/monitor.go
    UpdateStorageVersionIfNeeded), so this checks both.
    """
    reported = ((member, _storage_version(request, member)) for member in members)
    late = [
        f"{member.label} ({storage or 'not reported'})"
        for member, storage in reported
        if versions.minor_of(storage) != request.below
    ]
    if not late:
        return None
    wanted = versions.format_minor(request.below)
    return request.refused(
        codes.CLUSTER_UNSETTLED,
        f"the storage version of {', '.join(sorted(late))} is not {wanted} yet",
        f"Wait a few seconds after every member runs {wanted}. If it does not change, check the leader's log.",
        passing=True,
    )


def _storage_version(request: UpgradeRequest, member: Member) -> str:
    status = request.cluster.status_of(member.member_id)
    return status.storage_version if status else ""


def check_v2_keys(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    changing_minor = request.changing_minor(members)
    by_member = [(member, request.raft_files_of(member).v2_keys) for member in changing_minor]
    listed = "; ".join(sorted(f"{member.label} ({', '.join(keys)})" for member, keys in by_member if keys))
    unread = _check_files_read(request, changing_minor)
    # Snapshots fix the listed entries, which must not hide files that were not read.
    if not listed or (unread and request.takes_snapshots):
        return unread
    return request.refused(
        codes.V2_KEYS,
        f"it does not start with keys in the v2 store, which exist on {listed}",
        "While every member runs 3.5, set enable-v2: true and delete the keys (ETCDCTL_API=2 etcdctl rm "
        "--recursive). Then restart each member without enable-v2 and with snapshot-count: 1, write a few keys, and "
        "revert snapshot-count.",
    )._replace(binding=True)


def last_unreadable_index(crossing: UpgradeRequirements, files: RaftFiles) -> int:
    """The index of the last entry after the newest snapshot that makes the new version panic; 0 if there is none."""
    if crossing.v2_requests_panic:
        return files.last_v2_request_index
    return files.last_v2_read_index if crossing.v2_keys_panic else 0


def blocks_upgrade(crossing: UpgradeRequirements, files: RaftFiles) -> bool:
    """Whether these files would prevent the new version from starting."""
    return bool(last_unreadable_index(crossing, files) or (crossing.v2_keys_panic and files.v2_keys))


def _replayed_change_index(request: UpgradeRequest, files: RaftFiles) -> int:
    """The index of the last membership change that the database has not recorded as applied.

    0 if there is none, or if there is no other member that a replay could mark as removed.
    """
    is_stored = files.stored_index >= files.last_change_index
    return 0 if is_stored or len(request.cluster.members) == 1 else files.last_change_index


def check_membership_stored(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses an upgrade that would replay a membership change.

    This affects only clusters with almost no writes since the change, so unreadable files do not block the upgrade.
    """
    late = [
        member
        for member in request.changing_minor(members)
        if _replayed_change_index(request, request.raft_files_of(member))
    ]
    if not late:
        return None
    return request.refused(
        codes.MEMBERS_NOT_STORED,
        f"nothing was written on {request.listed(late)} since the last membership change, so the new version would "
        "replay the changes and mark current members as removed",
        advise("Use {}, or write any key.", terms.setting("take_snapshots", "true")),
    )


def check_removed_marks(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Refuses if a database marks a current member as removed, because the new version would reject that member."""
    marks = {number for member in request.changing_minor(members) for number in request.raft_files_of(member).removed}
    marked = [member for member in request.cluster.members if member.member_id in marks]
    if not marked:
        return None
    names = ", ".join(sorted(member.label for member in marked))
    replaced = sorted(_replacements_for(request, marked), key=lambda member: member.label)
    return request.refused(
        codes.MEMBER_MARKED_REMOVED,
        f"it would reject {names}, which a database marks as removed",
        advise(
            "Replace {} first, one at a time ({}), so that no database marks a current member.",
            ", ".join(member.label for member in replaced),
            terms.rebuild(replaced[0].name),
        ),
    )


def _replacements_for(request: UpgradeRequest, marked: t.Sequence[Member]) -> t.Sequence[Member]:
    """Returns the only member whose database has marks, or else the marked members, which then get new IDs.

    Of several members with marks, one that is replaced could copy them from another.
    """
    current_ids = {member.member_id for member in request.cluster.members}
    marking = [
        member for member in request.cluster.members if current_ids.intersection(request.raft_files_of(member).removed)
    ]
    return marking if len(marking) == 1 else marked


def check_wal_replay(request: UpgradeRequest, members: t.Sequence[Member]) -> Refusal | None:
    """Requires that the new version can read every WAL entry after each member's newest snapshot."""
    changing_minor = request.changing_minor(members)
    by_member = ((member, request.raft_files_of(member)) for member in changing_minor)
    indexes = ((member, last_unreadable_index(request.crossing, files), files) for member, files in by_member)
    listed = ", ".join(
        sorted(
            f"{member.label} (entry {index}, snapshot {files.snapshot_index or 'none'})"
            for member, index, files in indexes
            if index
        )
    )
    if not listed:
        return _check_files_read(request, changing_minor)
    return request.refused(
        codes.V2_REQUESTS_IN_LOG,
        f"it panics on {request.crossing.unreadable}, and would find one after the newest snapshot of {listed}",
        advise(
            "Use {}, or restart each of these members once with snapshot-count: 1 and write any key.",
            terms.setting("take_snapshots", "true"),
        ),
    )


def _check_files_read(request: UpgradeRequest, members: t.Iterable[Member]) -> Refusal | None:
    unread = {member.label: request.raft_files_of(member).reason for member in members}
    listed = "; ".join(f"{label} ({reason})" for label, reason in sorted(unread.items()) if reason)
    if not listed:
        return None
    return request.refused(
        codes.RAFT_FILES_UNREAD,
        f"cannot verify that it can start with the snapshot and WAL files of {listed}",
        Advice(
            "Run quorum.etcd.etcd_host_info as root with raft_files: true on each host.",
            advise(
                "Rebuild a member whose files are damaged ({}). To upgrade unchecked, use {}.",
                terms.rebuild(terms.NAME),
                terms.accept(codes.RAFT_FILES_UNREAD),
            ),
        ),
    )


STEPWISE = MemberCheck(check_version_step, "goes up by at most one minor release")
WITHOUT_AUTHENTICATION = MemberCheck(
    check_authentication_disabled, "authentication is off", lambda crossing: crossing.without_authentication
)
NEW_ENOUGH = MemberCheck(check_minimum_version, "new enough for {minor}", lambda crossing: crossing.rules)
KNOWN_VERSION = MemberCheck(check_version_known, "tells its release")
HEALTHY = MemberCheck(check_health, "is a healthy voter")
STORAGE_VERSION = MemberCheck(
    check_storage_version, "storage version is {below}", lambda crossing: crossing.needs_storage_version
)
NO_V2_KEYS = MemberCheck(check_v2_keys, "has no keys of version 2", lambda crossing: crossing.v2_keys_panic)
REPLAYABLE = MemberCheck(check_wal_replay, "{minor} can read its log", lambda crossing: crossing.unreadable)
STORED_MEMBERS = MemberCheck(
    check_membership_stored, "its database knows its members", lambda crossing: crossing.replays_changes
)
NONE_MARKED_REMOVED = MemberCheck(
    check_removed_marks, "marks no living member as removed", lambda crossing: crossing.reads_removed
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
    found = check.run(request, members) if check.applies_to(request, members) else None
    return None if found and _is_fixed_by_snapshots(request, found) else found


def _is_fixed_by_snapshots(request: UpgradeRequest, found: Refusal) -> bool:
    return request.takes_snapshots and found.code in _FIXED_BY_SNAPSHOTS


def findings(request: UpgradeRequest, members: t.Sequence[Member], accept: t.Container[str]) -> tuple[CheckResult, ...]:
    """The result of every applicable check, in member order."""
    return tuple(
        _finding(request, check, member, accept)
        for member in members
        for check in CHECKS
        if check.applies_to(request, (member,))
    )


def _finding(request: UpgradeRequest, check: MemberCheck, member: Member, accept: t.Container[str]) -> CheckResult:
    name = check.name.format(minor=versions.format_minor(request.minor), below=versions.format_minor(request.below))
    found = check.run(request, (member,))
    if found and _is_fixed_by_snapshots(request, found):
        return CheckResult(member.label, name, FIXABLE, found.code)
    return finding_of(member.label, name, found, accept)


def finding_of(host: str, name: str, found: Refusal | None, accept: t.Container[str]) -> CheckResult:
    if found is None or (found.code in accept and CODES[found.code].acceptable and not found.binding):
        return CheckResult(host, name)
    return CheckResult(host, name, BLOCKING, found.code)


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
    """The snapshots needed before the upgrade. Without `takes_snapshots`, the checks refuse such cases."""
    by_member = ((member, request.raft_files_of(member)) for member in request.changing_minor(members))
    indexes = ((member, _last_unsafe_index(request, files), files.last_index) for member, files in by_member)
    return tuple(RequiredSnapshot(member, index, max(1, last - index)) for member, index, last in indexes if index)


def _last_unsafe_index(request: UpgradeRequest, files: RaftFiles) -> int:
    """The last entry that the new version must not replay; 0 if there is none."""
    if request.crossing.replays_changes:
        return _replayed_change_index(request, files)
    return last_unreadable_index(request.crossing, files)
