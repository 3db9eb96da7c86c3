# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Version parsing, and the known bugs and upgrade requirements of each etcd version."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

Version = t.Tuple[int, int, int]


Minor = t.Tuple[int, int]

# Upstream pre-releases. Any other suffix marks a vendor build: 3.5.21+vendor, 3.5.9-eks.
_PRE_RELEASE = re.compile(r"v?\d+\.\d+\.\d+-(alpha|beta|rc|pre)\b")


def parse(text: str) -> Version | None:
    """Parses `3.5.30`, `3.5.30+git` or `v3.6.0-rc.1`; None if the text is not a version."""
    match = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?", text)
    if not match:
        return None
    return int(match[1]), int(match[2]), int(match[3] or 0)


def minor_of(text: str) -> Minor | None:
    version = parse(text)
    return version[:2] if version else None


def is_pre_release(text: str) -> bool:
    return _PRE_RELEASE.match(text) is not None


def is_same_release(text: str, release: str) -> bool:
    """Returns whether two versions match, ignoring a suffix as in `3.5.21+vendor`. A pre-release must be equal."""
    if is_pre_release(text) or is_pre_release(release):
        return text == release
    version = parse(text)
    return version is not None and version == parse(release)


def base_version(text: str) -> str:
    """Returns a version without its suffix: `3.5.21` for `3.5.21+vendor`. Other text is returned unchanged."""
    version = parse(text)
    return ".".join(map(str, version)) if version else text


def format_minor(minor: Minor) -> str:
    return f"{minor[0]}.{minor[1]}"


@dataclass(frozen=True)
class VersionRule:
    """A bug or limitation, and the etcd versions that have it.

    `fixed` maps a minor version to its first fixed patch, or to None if it was never fixed. Minor versions below the
    listed ones are affected; those above are not. `since` is the first affected version. `introduced` maps a minor
    version to its first affected patch, for a bug that was backported.
    """

    summary: str
    fixed: t.Mapping[tuple[int, int], int | None]
    since: Version = (0, 0, 0)
    introduced: t.Mapping[tuple[int, int], int] = field(default_factory=dict)

    def affects(self, version: Version) -> bool:
        minor = version[:2]
        if version < self.since or version[2] < self.introduced.get(minor, 0):
            return False
        if minor in self.fixed:
            patch = self.fixed[minor]
            return patch is None or version[2] < patch
        return minor < min(self.fixed)

    @property
    def fixed_versions(self) -> str:
        """The first releases that have the fix, as text for a message: `3.5.30 and 3.6.11`."""
        return " and ".join(
            f"{minor[0]}.{minor[1]}.{patch}" for minor, patch in sorted(self.fixed.items()) if patch is not None
        )


# etcd 3.4 CHANGELOG: learners were added in 3.4.0; an older server ignores `isLearner` and adds a voter.
LEARNERS_UNSUPPORTED = VersionRule("learners are not supported and a voting member would be added instead", {(3, 4): 0})

# server/etcdserver/server.go mayAddMember: isConnectedFullySince, later isConnectedToQuorumAfterAddingNewMemberSince
# (PR 21641, 21667, 21669).
ADD_NEEDS_EVERY_VOTER = VersionRule(
    "no member can be added while any voting member is down", {(3, 4): None, (3, 5): 30, (3, 6): 11}
)

# etcd issue 21694 (PR 21736, 21737): MemberUpdate of a learner stores it as a voter, while raft keeps the learner.
UPDATE_TURNS_LEARNER_INTO_VOTER = VersionRule(
    "updating a learner records it as a voting member, after which it cannot be promoted",
    {(3, 4): None, (3, 5): 31, (3, 6): 12},
)

# 3.6.18 server/etcdserver/api/membership/cluster.go UpdateRaftAttributes: a replayed update copies the member to the
# v2 store from the database, where it is a voter. The replayed promotion is then rejected. 3.5's entries count too.
UPDATE_REPLAY_UNDOES_PROMOTION = VersionRule(
    "a learner that is updated and then promoted loses its vote at a restart, but stays listed as a voting member",
    {(3, 6): None},
    since=(3, 6, 0),
)

# etcd issue 19557: a promotion is not written to the v3 store, which breaks the later upgrade to 3.6.
PROMOTION_NOT_STORED = VersionRule(
    "a promotion is not stored in the v3 store, which breaks the later upgrade to 3.6", {(3, 5): 20}, since=(3, 5, 1)
)

# server/etcdserver/server.go PromoteMember: forwarding to the leader drops the credentials (fixed in 3.5.28, 3.6.6).
PROMOTE_NEEDS_LEADER_WITH_AUTH = VersionRule(
    "a promotion sent to a follower fails while authentication is enabled", {(3, 4): None, (3, 5): 28, (3, 6): 6}
)

# etcd issues 20793 and 19557: followers that received a snapshot keep a promoted member as a learner (fixed in 3.5.24).
PROMOTION_LOST_IN_SNAPSHOT = VersionRule(
    "members that received a snapshot lose a promotion, which breaks the later upgrade to 3.6",
    {(3, 5): 24},
    since=(3, 5, 0),
)

# etcd.io/blog, "upgrade from 3.5 to 3.6": the v3 store may still hold members that were removed; 3.6 restores them.
ZOMBIE_MEMBERS = VersionRule("removed members may reappear after the upgrade to 3.6", {(3, 5): 26}, since=(3, 5, 0))

# etcd.io/docs/v3.7/upgrades/upgrade_3_7: earlier patch releases may not be compatible with a rolling upgrade.
INCOMPATIBLE_WITH_3_7 = VersionRule(
    "members may be incompatible with 3.7 members during a rolling upgrade", {(3, 6): 11}, since=(3, 6, 0)
)

# etcd issue 13766 (upstream's postmortem v3.5-data-inconsistency).
INCONSISTENT_AFTER_CRASH = VersionRule(
    "the data of a member that crashed under load may differ from that of the others", {(3, 5): 3}, since=(3, 5, 0)
)

# etcd issue 14685.
REVISION_DIFFERS_AFTER_DEFRAG = VersionRule(
    "the revision of a member that crashed during a defragmentation may differ from that of the others",
    {(3, 5): 6},
    since=(3, 5, 0),
)

# etcd issues 14355 and 14571; upstream's minimum for production is 3.4.22 and 3.5.6.
AUTH_NOT_IN_SNAPSHOT = VersionRule(
    "the data of a member that gets a snapshot may differ from that of the others while authentication is on",
    {(3, 4): 22, (3, 5): 6},
    since=(3, 4, 0),
)

# etcd issues 21636 and 14382 (PR 14429): a request about alarms, which each rejected write causes, stores no index.
ALARMS_OUTRUN_DATABASE = VersionRule(
    "a member cannot start again if it takes a Raft snapshot after rejected writes or alarm queries",
    {(3, 5): 5},
    since=(3, 5, 3),
)

# etcd issue 20340: a member that replays the promotion of a learner panics on startup (fixed in 3.6.4).
PROMOTION_REPLAY_PANICS = VersionRule(
    "a member may panic when it starts and replays the promotion of a learner", {(3, 6): 4}, since=(3, 6, 0)
)

# The only release that is refused for its advisories. advisories.py has their full ranges.
SECURITY_ADVISORIES = VersionRule(
    "the security advisories GHSA-6vch-q96h-7gc3 and GHSA-xg4h-6gfc-h4m8 apply", {(3, 7): 1}, since=(3, 7, 0)
)

# etcd PR 20650, 20653 and 20659: a snapshot is sent while the database is defragmented.
SNAPSHOT_DEFRAG_RACE = VersionRule(
    "a member may be corrupted if it receives a snapshot while the sender is being defragmented",
    {(3, 4): 38, (3, 5): 23, (3, 6): 5},
    since=(3, 4, 0),
)

# etcd PR 22171 and 22201, server/storage/wal/wal.go LatestSnapshotEntry.
DOWNGRADE_SCANS_OLD_WAL = VersionRule(
    "a member may scan an obsolete part of its WAL for 3.7 entries and fail to lower its storage version",
    {(3, 7): 2},
    since=(3, 7, 0),
)

# 3.5.7 server/embed/serve.go: the goroutine that serves plaintext requests may read the variable `gs` after it has been
# reassigned to the TLS server. Observed on 3.4.23.
MAY_REJECT_PLAINTEXT = VersionRule(
    "a member that serves http and https on the same address may reject all non-TLS clients",
    {(3, 4): None, (3, 5): 8},
)

# etcd issue 22340; 3.5.35 server/etcdserver/api/snap/db.go SaveDBFrom syncs the directory after the rename.
RECEIVED_SNAPSHOT_NOT_SYNCED = VersionRule(
    "a member that loses power just after it received a snapshot may fail to start",
    {(3, 4): None, (3, 5): 35, (3, 6): 15, (3, 7): 2},
)

# 3.6.18 server/storage/backend/backend.go defrag syncs the directory after the rename.
DEFRAG_NOT_SYNCED = VersionRule(
    "a power loss after a defragmentation may bring back the member's old database",
    {(3, 4): None, (3, 5): 37, (3, 6): 18, (3, 7): 5},
)

# etcd issue 22376, since PR 18274: server/storage/mvcc/key_index.go doCompact keeps the deletion instead of the put.
COMPACTION_LOSES_KEYS = VersionRule(
    "a compaction loses the keys that the transaction at its revision has deleted and put again",
    {(3, 4): None, (3, 5): None, (3, 6): None, (3, 7): None},
    since=(3, 4, 34),
    introduced={(3, 5): 16},
)

CRITICAL_BUGS = (
    INCONSISTENT_AFTER_CRASH,
    REVISION_DIFFERS_AFTER_DEFRAG,
    AUTH_NOT_IN_SNAPSHOT,
    ALARMS_OUTRUN_DATABASE,
    PROMOTION_REPLAY_PANICS,
    SECURITY_ADVISORIES,
)
"""The etcd bugs that rule out a target version. Their summaries are the `subject` of version_rule events."""


class Recommendation(t.NamedTuple):
    """The minimum recommended patch of a minor version, and the problem with earlier patches."""

    release: str
    reason: str


_DEFRAG_REASON = f"in earlier versions, {DEFRAG_NOT_SYNCED.summary}"

RECOMMENDED_VERSIONS: t.Mapping[Minor, Recommendation] = {
    (3, 5): Recommendation("3.5.37", _DEFRAG_REASON),
    (3, 6): Recommendation("3.6.18", _DEFRAG_REASON),
    (3, 7): Recommendation("3.7.5", _DEFRAG_REASON),
}
"""The releases that the collection is tested with. An upgrade to an earlier patch only causes a warning."""

EXAMPLE_VERSION = RECOMMENDED_VERSIONS[3, 6].release
"""The etcd version that messages use as an example of the format."""


@dataclass(frozen=True)
class UpgradeRequirements:
    """The requirements for upgrading to a minor version from the previous one.

    rules: bugs that the running version must not have.
    first: the version to upgrade to first if it has one of them.
    without_authentication: authentication must be disabled.
    v2_keys_panic: the new version does not start with v2 keys, or with v2 reads in its WAL.
    v2_requests_panic: the new version may fail to start on any v2 request in its WAL.
    needs_storage_version: every member's storage version must be the previous minor version.
    replays_changes: the new version replays membership changes that the database has not recorded as applied, and marks
        members that the replay has not yet added as removed.
    reads_removed: the new version rejects members that the database marks as removed.
    """

    rules: tuple[VersionRule, ...] = ()
    first: str = ""
    without_authentication: bool = False
    v2_keys_panic: bool = False
    v2_requests_panic: bool = False
    needs_storage_version: bool = False
    replays_changes: bool = False
    reads_removed: bool = False

    @property
    def unreadable(self) -> str:
        """A description of the WAL entries on which the new version panics; empty if there are none."""
        if self.v2_requests_panic:
            return "log entries in the 3.5 format"
        return "v2 API requests" if self.v2_keys_panic else ""


UPGRADE_REQUIREMENTS: t.Mapping[Minor, UpgradeRequirements] = {
    # etcd.io/docs/v3.4/upgrades/upgrade_3_4
    (3, 4): UpgradeRequirements(),
    # etcd.io/docs/v3.5/upgrades/upgrade_3_5: 3.5 changed how authentication is written to the log (PR 11943).
    # 3.4.23 persists the consistent index only with the next key write (mvcc/kvstore_txn.go End), and
    # 3.5.34 server/etcdserver/api/membership/cluster.go logs "Removing zombie member from v3store".
    (3, 5): UpgradeRequirements(without_authentication=True, replays_changes=True),
    # etcd.io/docs/v3.6/upgrades/upgrade_3_6; 3.6.16 server/etcdserver/apply_v2.go: "detected disallowed v2 WAL", and
    # server/storage/util.go: "detected disallowed custom content in v2store".
    # 3.6 reads the members from the database (server/etcdserver/api/membership/cluster.go Recover).
    (3, 6): UpgradeRequirements(
        (PROMOTION_NOT_STORED, PROMOTION_LOST_IN_SNAPSHOT, ZOMBIE_MEMBERS),
        "3.5.32",
        v2_keys_panic=True,
        reads_removed=True,
    ),
    # etcd.io/docs/v3.7/upgrades/upgrade_3_7; PR 21263 removed apply_v2.go, so 3.7.3
    # server/etcdserver/apply/apply.go panics (MustUnmarshalMessage); 3.6.16 server/etcdserver/version/monitor.go
    # UpdateStorageVersionIfNeeded. 3.7.4 skips only the v2 requests with metadata, so the requirement stays.
    (3, 7): UpgradeRequirements((INCOMPATIBLE_WITH_3_7,), "3.6.11", v2_requests_panic=True, needs_storage_version=True),
}
"""The requirements for an upgrade, keyed by the target minor version."""

UNTESTED_REQUIREMENTS = UpgradeRequirements(needs_storage_version=True)
"""The assumed requirements for an upgrade to an untested, newer minor version: the storage version rule of 3.7."""

NEWEST_TESTED: Minor = max(UPGRADE_REQUIREMENTS)


def upgrade_requirements(minor: Minor) -> UpgradeRequirements:
    if minor > NEWEST_TESTED:
        return UNTESTED_REQUIREMENTS
    return UPGRADE_REQUIREMENTS.get(minor, UpgradeRequirements())


def oldest_minor(texts: t.Iterable[str]) -> Minor | None:
    """Returns the lowest minor version among these version strings, or None if none can be parsed."""
    return min((minor for minor in map(minor_of, texts) if minor is not None), default=None)


def untested(versions: t.Iterable[str]) -> tuple[str, ...]:
    """Returns the versions whose minor version is newer than any that this collection was tested with."""
    return tuple(text for version, text in _parse_and_sort(versions) if version[:2] > NEWEST_TESTED)


def affected(rule: VersionRule, versions: t.Iterable[str]) -> tuple[str, ...]:
    """Returns the distinct versions that have this bug or limitation, in their original spelling, oldest first."""
    return tuple(text for version, text in _parse_and_sort(versions) if rule.affects(version))


def _parse_and_sort(texts: t.Iterable[str]) -> list[tuple[Version, str]]:
    """Returns (parsed version, text) for each distinct text that is a version, oldest first."""
    versions = set()
    for text in texts:
        version = parse(text)
        if version is not None:
            versions.add((version, text))
    return sorted(versions)


def may_have_v2_keys(version: str | None) -> bool:
    """Returns whether an etcd version may store v2 keys: it is unknown, or before 3.6, which cannot start with them."""
    minor = minor_of(version or "")
    return minor is None or minor < (3, 6)
