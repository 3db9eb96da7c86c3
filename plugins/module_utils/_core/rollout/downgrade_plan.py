# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans a rolling downgrade."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..deploy.deployment import Deployment, Verdict
from ..deploy.move import DOWNGRADE, Move
from ..deploy.storage_version import is_storage_downgraded
from ..member.plan_warnings import promotion_warnings
from ..refusals import refusal as codes
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Check, Refusal, run_checks
from ..state import versions
from ..state.hosts import Host
from ..state.model import Cluster, Member
from ..state.steps import ENABLE_DOWNGRADE
from ..state.versions import Minor, Version, format_minor
from . import rolling
from .downgrade import invalid_target
from .downgrade_checks import DowngradeChecks, first_refusal, runs_version, version_of, would_upgrade

_VERSION = re.compile(r"\d+\.\d+\.\d+")
# The refusal codes that may be accepted in a downgrade.
_ACCEPTABLE = (codes.VERSION_BUG, codes.WOULD_LOSE_QUORUM)


def downgrade(cluster: Cluster | None, hosts: t.Sequence[Host], release: str, accept: t.Container[str] = ()) -> Verdict:
    """Plans a downgrade to `release`, such as 3.6.16: enable it if needed, then downgrade each member, the leader last.

    `accept` holds refusal codes to override: `version_bug`, and `would_lose_quorum` for a two-member cluster.
    """
    target = versions.parse(release) if _VERSION.fullmatch(release) else None
    if target is None:
        return invalid_target(release)
    if cluster is None:
        return Refusal(
            codes.NO_QUORUM,
            f"cannot downgrade to {release}: no member responds, so the current version is unknown",
            "Start the members first (quorum.etcd.deploy).",
        )
    return _Downgrade(cluster, hosts, release, target).plan(accept)


@dataclass(frozen=True)
class _Downgrade:
    """The planner of a rolling downgrade. `target` is the parsed form of `release`."""

    cluster: Cluster
    hosts: t.Sequence[Host]
    release: str
    target: Version

    @property
    def minor(self) -> Minor:
        return self.target[:2]

    def plan(self, accept: t.Container[str]) -> Verdict:
        """Returns the downgrade's actions and warnings, or the first refusal that `accept` does not override."""
        checks = DowngradeChecks(self.cluster, self.minor, self.release)
        pending = self._pending_members()
        refusal = check_changeable(self.cluster) or first_refusal((self._check_direction, *checks.version_checks()))
        if refusal:
            return refusal
        if not pending:
            return Deployment(release=self.release)
        accepted = [code for code in _ACCEPTABLE if code in accept]
        warnings = run_checks(
            (self._check_known_bugs, *checks.member_checks(), *self._host_checks(pending, accepted)), accepted
        )
        if isinstance(warnings, Refusal):
            return warnings
        member_moves = tuple(Move(DOWNGRADE, member.member_id, member.name, member.peer_urls) for member in pending)
        return Deployment(
            moves=(*self._enable_moves(), *member_moves),
            release=self.release,
            warnings=(*warnings, *promotion_warnings((self.release,)), *self._old_wal_warnings()),
        )

    def _pending_members(self) -> tuple[Member, ...]:
        """Returns the members that do not report the target version, the leader last."""
        pending = [member for member in self.cluster.members if not runs_version(self.cluster, member, self.release)]
        return rolling.leader_last(self.cluster, pending)

    def _enable_moves(self) -> tuple[Move, ...]:
        """Returns the action that enables the downgrade, or () if the storage version already fits the target."""
        if is_storage_downgraded(self.cluster, self.minor):
            return ()
        return (Move(ENABLE_DOWNGRADE),)

    def _check_direction(self) -> Refusal | None:
        """Refuses the downgrade if a member is known to run an older release than the target."""
        older = [
            member for member in self.cluster.members if (version_of(self.cluster, member) or self.target) < self.target
        ]
        if not older:
            return None
        return would_upgrade(self.cluster, older, self.release)

    def _check_known_bugs(self) -> Refusal | None:
        """Refuses a target release that has a known critical bug."""
        bugs = [bug for bug in versions.CRITICAL_BUGS if bug.affects(self.target)]
        if not bugs:
            return None
        fixed_patch = max(bug.fixed[self.minor] or 0 for bug in bugs)
        return Refusal(
            codes.VERSION_BUG,
            f"cannot downgrade to {self.release}: on this version {'; '.join(bug.summary for bug in bugs)}",
            f"Downgrade to {format_minor(self.minor)}.{fixed_patch} or newer.",
        )

    def _old_wal_warnings(self) -> tuple[str, ...]:
        """Returns a warning if obsolete WAL entries may keep the members from lowering their storage version."""
        if not self._enable_moves():
            return ()
        bug = versions.DOWNGRADE_SCANS_OLD_WAL
        affected_releases = versions.affected(bug, self.cluster.versions)
        if not affected_releases:
            return ()
        warning = f"On etcd {', '.join(affected_releases)} {bug.summary} (etcd PR 22201)"
        return (f"{warning}; if it does not, upgrade to {bug.fixed_versions} first.",)

    def _host_checks(self, pending: tuple[Member, ...], accept: t.Container[str]) -> tuple[Check, ...]:
        """Returns the checks that each pending member can be stopped, and that the hosts match the members."""
        return (
            lambda: rolling.check_each_may_stop(self.cluster, pending),
            lambda: rolling.check_hosts_match_members(
                self.cluster, self.hosts, pending, f"downgrade to {self.release}", accept
            ),
        )
