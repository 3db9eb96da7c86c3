# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pre-downgrade checks of the members' versions and availability."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..deploy.move import DOWNGRADE
from ..deploy.storage_version import FIRST_DOWNGRADABLE, is_downgrading_to
from ..member.pending_changes import no_unstarted_voter
from ..member.rolling.gate import readiness_remedy
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise, in_order
from ..refusals.quorum import endpoints_remedy, snapshot_remedy
from ..refusals.refusal import Check, Refusal
from ..state import versions
from ..state.model import Cluster, Member
from ..state.quorum import quorum_of, unhealthy_reason
from ..state.steps import Step
from ..state.versions import Minor, Version, format_minor
from .downgrade_progress import has_downgrade_target

CANCEL_ADVICE = advise("cancel it ({})", terms.CANCEL_DOWNGRADE)


@dataclass(frozen=True)
class DowngradeChecks:
    """The checks for a downgrade to `minor`. `release` is the target as shown in messages."""

    cluster: Cluster
    minor: Minor
    release: str

    def version_checks(self) -> tuple[Check, ...]:
        """Returns the checks of the target version, whose results do not change by waiting."""
        return (self._check_direction, self._check_supported, self._check_version_step, self._check_other_downgrade)

    def member_checks(self) -> tuple[Check, ...]:
        """Returns the checks that every member is a started, healthy voter with a known version."""
        return (self._check_no_learner, self._check_voters_started, self._check_health, self._check_versions_known)

    def _check_direction(self) -> Refusal | None:
        """Refuses the downgrade if a member runs an older minor version than the target."""
        older = [member for member in self.cluster.members if self._minor_of(member) < self.minor]
        if not older:
            return None
        return would_upgrade(self.cluster, older, self.release)

    def _check_supported(self) -> Refusal | None:
        """Refuses to downgrade members whose etcd version is too old to support downgrades."""
        too_old = [member for member in self._newer_members() if self._minor_of(member) < FIRST_DOWNGRADABLE]
        if not too_old:
            return None
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"cannot downgrade {self._labels_with_versions(too_old)} to {self.release}: etcd supports downgrades "
            f"only from {format_minor(FIRST_DOWNGRADABLE)} or newer",
            "If a member still runs the older version, reinstall that binary on the others manually (see "
            "docs/guides/upgrade.md). Otherwise restore the snapshot from before the upgrade.",
        )

    def _check_version_step(self) -> Refusal | None:
        """Refuses a downgrade by more than one minor version."""
        newer = {member: self._minor_of(member) for member in self._newer_members()}
        too_new = [member for member, minor in newer.items() if minor != (self.minor[0], self.minor[1] + 1)]
        if not too_new:
            return None
        highest = max(newer.values())
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"cannot downgrade to {self.release}: {self._labels_with_versions(too_new)} would skip a minor version, "
            "which etcd does not support",
            f"Downgrade every member to the newest {highest[0]}.{highest[1] - 1} first.",
        )

    def _check_other_downgrade(self) -> Refusal | None:
        """Refuses while a downgrade to another version is in progress."""
        conflicting = [
            status
            for status in self.cluster.statuses
            if status.downgrade_target and not is_downgrading_to(status, self.minor)
        ]
        if not conflicting:
            return None
        return Refusal(
            codes.DOWNGRADE_IN_PROGRESS,
            f"cannot downgrade to {self.release}: a downgrade to {conflicting[0].downgrade_target} is in progress",
            advise("Complete that downgrade ({}), or {}.", terms.COMPLETE_DOWNGRADE, CANCEL_ADVICE),
            before=quorum_of(self.cluster),
        )

    def _check_no_learner(self) -> Refusal | None:
        if not self.cluster.learners:
            return None
        learner = self.cluster.learners[0]
        return Refusal(
            codes.ANOTHER_LEARNER,
            f"cannot downgrade to {self.release}: {learner.label} is a learner, and etcd completes a downgrade only "
            "when every member, including learners, runs the older version",
            in_order(terms.or_removal(terms.join_completion(self.cluster, learner), learner), self._cancel_advice()),
            before=quorum_of(self.cluster),
        )

    def _check_voters_started(self) -> Refusal | None:
        return no_unstarted_voter(self.cluster, Step(DOWNGRADE, name="the cluster"))

    def _check_health(self) -> Refusal | None:
        """Refuses the downgrade while any member is unhealthy."""
        health = [(member, unhealthy_reason(self.cluster, member)) for member in self.cluster.members]
        unhealthy = [member for member, reason in health if reason]
        if not unhealthy:
            return None
        reasons = "; ".join(f"{member.label} {reason}" for member, reason in health if reason)
        quorum = quorum_of(self.cluster)
        # A refusal with this code is retried, because a member that has just started needs time to become healthy.
        return Refusal(
            codes.CLUSTER_UNSETTLED,
            f"cannot downgrade to {self.release}: {reasons}; {quorum.healthy} of {quorum.voters} voting members are "
            f"healthy, and etcd needs all {quorum.voters} to lower the storage version and complete the downgrade",
            self._health_advice(unhealthy),
            before=quorum,
        )

    def _health_advice(self, unhealthy: t.Sequence[Member]) -> Text:
        """Returns the next step for a downgrade that unhealthy members block."""
        members = self.cluster.members
        specific_remedy = snapshot_remedy(self.cluster, members) or endpoints_remedy(self.cluster, members)
        if specific_remedy:
            return specific_remedy
        return in_order(readiness_remedy(self.cluster, unhealthy), "Then run this again.", self._cancel_advice())

    def _check_versions_known(self) -> Refusal | None:
        unknown = [member for member in self.cluster.members if version_of(self.cluster, member) is None]
        if not unknown:
            return None
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"cannot determine the etcd version of {self._labels_with_versions(unknown)}",
            "Check which service listens on the client URLs.",
        )

    def _cancel_advice(self) -> Text:
        """Returns a sentence that offers to cancel the downgrade; empty if none is in progress."""
        if not has_downgrade_target(self.cluster):
            return ""
        return advise("The downgrade is in progress, so you can also {}.", CANCEL_ADVICE)

    def _minor_of(self, member: Member) -> Minor:
        """Returns the minor version that a member runs, or the downgrade's target if that is unknown."""
        return minor_of_member(self.cluster, member, self.minor)

    def _newer_members(self) -> list[Member]:
        return [member for member in self.cluster.members if self._minor_of(member) > self.minor]

    def _labels_with_versions(self, members: t.Sequence[Member]) -> str:
        return ", ".join(sorted(label_with_version(self.cluster, member) for member in members))


def first_refusal(checks: t.Iterable[Check]) -> Refusal | None:
    """Runs the checks in order until one refuses, and returns its refusal; None if all pass."""
    for check in checks:
        refusal = check()
        if refusal:
            return refusal
    return None


def would_upgrade(cluster: Cluster, members: t.Sequence[Member], release: str) -> Refusal:
    """Returns the refusal for a downgrade target that is newer than the version of these members."""
    names = ", ".join(sorted(label_with_version(cluster, member) for member in members))
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot downgrade to {release}: {names} would be upgraded",
        advise(
            "Set {} to the version of the oldest member, and upgrade afterwards ({}).",
            terms.DOWNGRADE_TARGET,
            terms.upgrade(),
        ),
    )


def version_of(cluster: Cluster, member: Member) -> Version | None:
    status = cluster.status_of(member.member_id)
    return versions.parse(status.version) if status else None


def runs_version(cluster: Cluster, member: Member, release: str) -> bool:
    status = cluster.status_of(member.member_id)
    return status is not None and versions.is_same_release(status.version, release)


def minor_of_member(cluster: Cluster, member: Member, unknown: Minor = (0, 0)) -> Minor:
    """Returns the major and minor version that a member runs, or `unknown` if it reports no valid version."""
    version = version_of(cluster, member)
    return version[:2] if version else unknown


def label_with_version(cluster: Cluster, member: Member) -> str:
    status = cluster.status_of(member.member_id)
    return f"{member.label} ({status.version})" if status else member.label
