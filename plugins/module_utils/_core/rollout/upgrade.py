# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans a rolling upgrade from the versions that the members report.

Members that already run the target are skipped, so a rerun completes an interrupted upgrade.

etcd's rules apply (https://etcd.io/docs/v3.6/upgrades/): upgrade within a minor version or to the next one, never
backwards, and only while all members are healthy.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..deploy import upgrade_checks
from ..deploy.deployment import TAKE_SNAPSHOT, Deployment, Verdict
from ..deploy.move import Move
from ..deploy.upgrade_request import UpgradeRequest
from ..member import pending_changes
from ..member.plan_warnings import promotion_warnings, untested_warnings
from ..member.rolling import gate
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.check_table import CheckResult
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Check, Refusal, run_checks
from ..state import versions
from ..state.hosts import Host
from ..state.model import Cluster, Member
from ..state.steps import Step
from . import rolling

# A host action, in addition to those in `deployment`.
UPGRADE = "upgrade"

_VERSION = re.compile(r"\d+\.\d+\.\d+")


def upgrade(
    cluster: Cluster | None,
    hosts: t.Sequence[Host],
    release: str,
    accept: t.Container[str] = (),
    takes_snapshots: bool = False,
) -> Verdict:
    """Plans an upgrade to `release`, such as 3.5.16, with one move per outdated member and the leader last.

    `accept` holds refusal codes to override: `version_bug`, and `would_lose_quorum` for a two-member cluster. With
    `takes_snapshots`, members whose WAL the new version cannot replay take a snapshot first.
    """
    target = versions.parse(release) if _VERSION.fullmatch(release) else None
    if target is None:
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"{release!r} is not an etcd version",
            advise("Set {} to a full version number, for example 3.5.30.", terms.UPGRADE_TARGET),
        )
    if cluster is None:
        return Refusal(
            codes.NO_QUORUM,
            f"cannot upgrade to {release}: no member responds, so the current version is unknown",
            "Start the members first (quorum.etcd.deploy).",
        )
    return _Upgrade(UpgradeRequest(cluster, hosts, release, target, takes_snapshots)).plan(accept)


@dataclass(frozen=True)
class _Upgrade:
    """The planner of a rolling upgrade."""

    request: UpgradeRequest

    def plan(self, accept: t.Container[str]) -> Verdict:
        """Returns the upgrade's actions and warnings, or the first refusal that `accept` does not override."""
        request = self.request
        refusal = check_changeable(request.cluster) or self._check_direction()
        if refusal:
            return refusal
        pending = self._pending_members()
        if not pending:
            return Deployment(release=request.release)
        findings = self._findings(pending, accept)
        warnings = run_checks(self._checks(pending, accept), accept)
        if isinstance(warnings, Refusal):
            return warnings._replace(findings=findings)
        snapshots = upgrade_checks.required_snapshots(request, pending)
        return Deployment(
            moves=(
                *(_move(TAKE_SNAPSHOT, snapshot.member) for snapshot in snapshots),
                *(_move(UPGRADE, member) for member in pending),
            ),
            release=request.release,
            warnings=(*warnings, *promotion_warnings((request.release,)), *self._version_advice(pending)),
            snapshots=snapshots,
            findings=findings,
        )

    def _pending_members(self) -> tuple[Member, ...]:
        """Returns the members that do not report the target version, the leader last."""
        cluster = self.request.cluster
        return rolling.leader_last(
            cluster, (member for member in cluster.members if not self.request.runs_target(member))
        )

    def _checks(self, pending: tuple[Member, ...], accept: t.Container[str]) -> tuple[Check, ...]:
        """Returns the checks to run before the `pending` members are upgraded, in order.

        Permanent problems come first. File checks come last, after the hosts have been matched to the members.
        """
        cluster = self.request.cluster
        request = self.request
        step = Step(UPGRADE, pending[0].member_id, pending[0].name)
        return (
            lambda: pending_changes.no_downgrade(cluster, step),
            lambda: upgrade_checks.run_check(request, upgrade_checks.STEPWISE, pending),
            lambda: upgrade_checks.run_check(request, upgrade_checks.WITHOUT_AUTHENTICATION, pending),
            lambda: upgrade_checks.run_check(request, upgrade_checks.NEW_ENOUGH, pending),
            self._check_known_bugs,
            *pending_changes.pending_join_checks(cluster, step),
            lambda: rolling.check_each_may_stop(cluster, pending),
            lambda: gate.all_healthy(cluster, cluster.members),
            lambda: upgrade_checks.run_check(request, upgrade_checks.KNOWN_VERSION, pending),
            lambda: self._check_hosts(pending, accept),
            lambda: upgrade_checks.run_check(request, upgrade_checks.STORED_MEMBERS, pending),
            lambda: upgrade_checks.run_check(request, upgrade_checks.NONE_MARKED_REMOVED, pending),
            lambda: upgrade_checks.run_check(request, upgrade_checks.NO_V2_KEYS, pending),
            # Applies to all members if any of them changes minor version.
            lambda: upgrade_checks.run_check(request, upgrade_checks.STORAGE_VERSION, cluster.members),
            lambda: upgrade_checks.run_check(request, upgrade_checks.REPLAYABLE, pending),
        )

    def _findings(self, pending: tuple[Member, ...], accept: t.Container[str]) -> tuple[CheckResult, ...]:
        """Returns the rows of the pre-upgrade report: each check's result for the cluster and each pending member."""
        cluster = self.request.cluster
        request = self.request
        step = Step(UPGRADE, pending[0].member_id, pending[0].name)
        cluster_checks: tuple[tuple[str, Check], ...] = (
            ("no downgrade is on", lambda: pending_changes.no_downgrade(cluster, step)),
            (f"{request.release} is a sound release", self._check_known_bugs),
            ("no member is joining", lambda: self._check_joins(step, accept)),
            ("its members are those of the group", lambda: self._check_hosts(pending, accept)),
        )
        return (
            *(upgrade_checks.check_result_of("", title, check(), accept) for title, check in cluster_checks),
            *upgrade_checks.member_check_results(request, pending, accept),
        )

    def _check_joins(self, step: Step, accept: t.Container[str]) -> Refusal | None:
        """Refuses while a member is joining the cluster, unless `accept` overrides that refusal."""
        verdict = run_checks(pending_changes.pending_join_checks(self.request.cluster, step), accept)
        return verdict if isinstance(verdict, Refusal) else None

    def _check_hosts(self, pending: tuple[Member, ...], accept: t.Container[str]) -> Refusal | None:
        request = self.request
        attempt = f"upgrade to {request.release}"
        return rolling.check_hosts_match_members(request.cluster, request.hosts, pending, attempt, accept)

    # Versions

    def _check_direction(self) -> Refusal | None:
        """Refuses the upgrade if a member is known to run a newer release than the target."""
        request = self.request
        newer = [
            member
            for member in request.cluster.members
            if (request.version_of(member) or request.target) > request.target
        ]
        if not newer:
            return None
        return request.refuse(
            codes.VERSION_UNSUPPORTED,
            f"{request.describe_members(newer)} would be downgraded",
            advise(
                "Set {} to a version at least as new as every member's, or downgrade ({}). See "
                "docs/guides/downgrade.md.",
                terms.UPGRADE_TARGET,
                terms.downgrade(),
            ),
        )

    def _check_known_bugs(self) -> Refusal | None:
        """Refuses a target release that has a known critical bug."""
        request = self.request
        bugs = [bug for bug in versions.CRITICAL_BUGS if bug.affects(request.target)]
        if not bugs:
            return None
        fixed_patch = max(bug.fixed[request.minor] or 0 for bug in bugs)
        return request.refuse(
            codes.VERSION_BUG,
            f"on this version {'; '.join(bug.summary for bug in bugs)}",
            f"Upgrade to {versions.format_minor(request.minor)}.{fixed_patch} or newer.",
        )

    def _version_advice(self, pending: tuple[Member, ...]) -> tuple[str, ...]:
        return (*self._current_version_advice(pending), *self._target_version_advice())

    def _current_version_advice(self, pending: tuple[Member, ...]) -> tuple[str, ...]:
        """Returns a warning if members run an older patch release than etcd advises before this minor upgrade."""
        request = self.request
        advised_version = versions.parse(request.requirements.first)
        too_old = [
            member
            for member in request.members_changing_minor(pending)
            if advised_version and (request.version_of(member) or advised_version) < advised_version
        ]
        if not too_old:
            return ()
        members = request.describe_members(too_old)
        return (f"etcd advises upgrading to {request.requirements.first} before {request.release}: {members}.",)

    def _target_version_advice(self) -> tuple[str, ...]:
        """Returns warnings if the target is older than the recommended patch release, or is untested."""
        request = self.request
        warnings = []
        recommended = versions.RECOMMENDED_VERSIONS.get(request.minor)
        if recommended and request.target < (versions.parse(recommended.release) or request.target):
            warnings.append(f"Prefer {recommended.release} or newer to {request.release}: {recommended.reason}.")
        return (*warnings, *untested_warnings((request.release,)))


def _move(action: str, member: Member) -> Move:
    return Move(action, member.member_id, member.name, member.peer_urls)
