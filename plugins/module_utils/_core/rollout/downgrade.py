# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions and wait conditions for a rolling downgrade by one minor version.

Once a downgrade is enabled, the leader lowers the cluster version and each member then lowers its storage version. Only
then can an older binary start. The leader completes the downgrade when every member runs the older version. It takes
neither step while any member's version is unknown, so a member that is down, even a learner, blocks the downgrade
indefinitely. See etcd.io/docs/v3.7/downgrades/downgrade_3_7, and 3.7.3 server/etcdserver/version/monitor.go and
version.go.

A downgrade within a minor version need not be enabled, because the storage version is the same.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ..deploy.storage_version import is_storage_downgraded, minor_of, statuses_newer_than
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import Cluster, Status
from ..state.quorum import quorum_of
from ..state.versions import Minor, format_minor
from .downgrade_checks import CANCEL_ADVICE, DowngradeChecks, first_refusal, label_with_version, minor_of_member

_TARGET = re.compile(r"(\d+)\.(\d+)(\.\d+)?")


# Targets


def parse_target(target: str) -> Minor | None:
    """Parses a target such as `3.6` or `3.6.16`; None if it is invalid."""
    match = _TARGET.fullmatch(target)
    return (int(match[1]), int(match[2])) if match else None


def invalid_target(target: str) -> Refusal:
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"{target!r} is not an etcd version",
        advise("Set {} to a version number, for example {}.", terms.DOWNGRADE_TARGET, versions.EXAMPLE_VERSION),
    )


# Preconditions and wait conditions


def check_preconditions(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Returns the first reason why a downgrade to `minor` cannot start or continue, or None."""
    checks = DowngradeChecks(cluster, minor, format_minor(minor))
    return check_changeable(cluster) or first_refusal((*checks.version_checks(), *checks.member_checks()))


def check_storage_upgraded(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Refuses to enable a downgrade while a member's storage version differs from the version that it runs.

    After an upgrade or a cancellation, etcd rejects every target for the seconds it takes to raise its versions.
    """
    newer = statuses_newer_than(cluster, minor)
    behind = [status for status in newer if minor_of(status.storage_version) != minor_of(status.version)]
    if not behind:
        return None
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the downgrade to {format_minor(minor)} cannot be enabled yet: {_describe_storage(cluster, behind)}",
        "etcd raises the storage version a few seconds after the last member is upgraded. If it does not, check the "
        "leader's log.",
        before=quorum_of(cluster),
    )


def check_storage_downgraded(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Refuses to continue an enabled downgrade until the older binary can read every member's data."""
    if is_storage_downgraded(cluster, minor):
        return None
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the downgrade to {format_minor(minor)} is enabled, but not every member is ready for it: "
        f"{_describe_storage(cluster, statuses_newer_than(cluster, minor))}",
        "Check the logs of the leader and these members. Then run this again to keep waiting, or "
        + CANCEL_ADVICE
        + ".",
        before=quorum_of(cluster),
    )


def cancelled_by_another(cluster: Cluster, minor: Minor) -> Refusal:
    """Returns the refusal for a downgrade that another client has canceled since this run enabled it."""
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"this run enabled the downgrade to {format_minor(minor)}, but another client has cancelled it",
        "Find out why it was cancelled, then run this again.",
        before=quorum_of(cluster),
        final=True,
    )


def cancellation_failed(cluster: Cluster) -> Refusal:
    """Returns the refusal for a downgrade that is still in progress after etcd acknowledged its cancellation."""
    reporters = [_label(cluster, status) for status in cluster.statuses if status.downgrade_target]
    source = f" (reported by {', '.join(reporters)})" if reporters else ""
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the downgrade is still in progress{source} after the request to cancel it",
        "etcd reports success even if the cancellation fails. Check the leader's log, then run this again.",
        before=quorum_of(cluster),
    )


def check_complete(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Returns a refusal until every member runs `minor` and reports the downgrade as complete."""
    return _check_all_downgraded(cluster, minor) or _check_target_cleared(cluster, minor)


def _check_all_downgraded(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Returns a refusal until every member is known to run `minor`."""
    not_downgraded = [member for member in cluster.members if minor_of_member(cluster, member) != minor]
    if not not_downgraded:
        return None
    names = ", ".join(label_with_version(cluster, member) for member in not_downgraded)
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the downgrade to {format_minor(minor)} is not complete: {names} does not run {format_minor(minor)}",
        advise("Downgrade every member ({}), or {}.", terms.COMPLETE_DOWNGRADE, CANCEL_ADVICE),
        before=quorum_of(cluster),
    )


def _check_target_cleared(cluster: Cluster, minor: Minor) -> Refusal | None:
    """Returns a refusal while a member reports a downgrade target, or a storage version other than `minor`."""
    pending = [
        status
        for status in cluster.statuses
        if status.downgrade_target or minor_of(status.storage_version or format_minor(minor)) != minor
    ]
    if not pending:
        return None
    return awaiting_completion(cluster, minor, _describe_storage(cluster, pending))


def awaiting_completion(cluster: Cluster, minor: Minor, why: str) -> Refusal:
    """Returns the refusal for a downgrade that the leader has not completed, although every member runs `minor`."""
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"every member runs {format_minor(minor)}, but etcd has not completed the downgrade yet: {why}",
        "The leader completes it a few seconds after the last member is downgraded. If it does not, check the "
        "leader's log.",
        before=quorum_of(cluster),
    )


def refused_by_etcd(cluster: Cluster, minor: Minor, server_error: str) -> Refusal:
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot downgrade to {format_minor(minor)}: etcd responded with '{server_error}'",
        advise(
            "Set {} to a release of the minor version just below the cluster version (etcdcluster at /version).",
            terms.DOWNGRADE_TARGET,
        ),
        before=quorum_of(cluster),
    )


def _describe_storage(cluster: Cluster, statuses: t.Sequence[Status]) -> str:
    """Returns these members' etcd versions, storage versions and downgrade targets, as part of a message."""
    descriptions = []
    for status in statuses:
        storage_version = status.storage_version or "unknown"
        description = f"{_label(cluster, status)} runs {status.version} with storage version {storage_version}"
        if status.downgrade_target:
            description += f" and downgrade target {status.downgrade_target}"
        descriptions.append(description)
    return ", ".join(descriptions)


def _label(cluster: Cluster, status: Status) -> str:
    member = cluster.member(status.member_id)
    return member.label if member else f"{status.member_id:x}"


# Projections for check mode


def predict_enabled(cluster: Cluster, minor: Minor) -> Cluster:
    """Returns the predicted cluster state once a downgrade to `minor` is enabled and the storage is lowered."""
    version = f"{format_minor(minor)}.0"
    newer = statuses_newer_than(cluster, minor)
    statuses = []
    for status in cluster.statuses:
        if status in newer:
            statuses.append(replace(status, storage_version=version, downgrade_target=version))
        else:
            statuses.append(status)
    return replace(cluster, statuses=tuple(statuses))


def predict_cancelled(cluster: Cluster) -> Cluster:
    """Returns the predicted cluster state once its downgrade is canceled."""
    return replace(cluster, statuses=tuple(replace(status, downgrade_target="") for status in cluster.statuses))


def outcome_text(cluster: Cluster) -> str:
    """Describes the members' versions after a downgrade was canceled, with the next steps if they differ."""
    lines = diff_text(cluster)
    minors = sorted({minor_of(status.version) for status in cluster.statuses})
    if len(minors) < 2:
        return lines
    newest = max(cluster.versions, key=lambda version: versions.parse(version) or (0, 0, 0))
    return (
        f"{lines}Members run {' and '.join(map(format_minor, minors))}. Either upgrade them all to {newest} "
        "(quorum.etcd.upgrade), or downgrade them all (quorum.etcd.downgrade).\n"
    )


def diff_text(cluster: Cluster) -> str:
    """Returns the etcd versions, storage versions and downgrade target, for diffs."""
    lines = [
        f"{_label(cluster, status)}: etcd {status.version}, storage version {status.storage_version or '-'}"
        for status in cluster.statuses
    ]
    return "\n".join([*sorted(lines), f"downgrade: {cluster.downgrade_target or 'off'}", ""])
