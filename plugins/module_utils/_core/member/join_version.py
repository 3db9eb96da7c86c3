# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a new member's etcd version can join the cluster. Each returns None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import Cluster
from ..state.steps import Step


def version_compatible(cluster: Cluster, step: Step, release: str) -> Refusal | None:
    """Refuses a release that has neither the cluster's minor version nor the next one.

    etcd checks this only when the new member starts (3.6.16 server/etcdserver/cluster_util.go isCompatibleWithCluster).
    A member that is too old exits and stays in the member list.
    """
    if not release:
        return None
    joiner_minor = versions.minor_of(release)
    cluster_minor = versions.oldest_minor(cluster.versions)
    if joiner_minor is None or cluster_minor is None:
        problem = f"{release!r} is not an etcd version" if joiner_minor is None else "no member reports its version"
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"cannot {step}: {problem}",
            advise("Set {} to the version as etcd --version prints it.", Advice("release", "etcd_cluster_version")),
        )
    if cluster_minor <= joiner_minor <= (cluster_minor[0], cluster_minor[1] + 1):
        return None
    minor_text = versions.format_minor(cluster_minor)
    relation = "older than" if joiner_minor < cluster_minor else "more than one minor version above"
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot {step}: its etcd {release} is {relation} {minor_text}, the cluster version",
        f"Install etcd {minor_text} on its host first.",
    )


def no_critical_bug(cluster: Cluster, step: Step, release: str) -> Refusal | None:
    """Refuses a version with a critical bug, unless the cluster already runs it."""
    if not release or release in cluster.versions:
        return None
    bugs = [rule.summary for rule in versions.CRITICAL_BUGS if versions.affected(rule, (release,))]
    if not bugs:
        return None
    return Refusal(
        codes.VERSION_BUG,
        f"cannot {step}: on etcd {release} {'; '.join(bugs)}",
        "On the new host, install the version that the other members run.",
    )


def log_compatible(cluster: Cluster, step: Step, release: str, is_log_clean: bool | None) -> Refusal | None:
    """Refuses if the new member would panic on log entries written by 3.5, as 3.7 does, and 3.6 for some entries.

    It receives all entries after the sender's latest snapshot (3.6.16 server/etcdserver/server.go compactRaftLog).
    """
    cluster_minor = versions.oldest_minor(cluster.versions)
    joiner_minor = versions.minor_of(release)
    if cluster_minor is None or joiner_minor is None or is_log_clean:
        return None
    unreadable = versions.upgrade_requirements(joiner_minor).unreadable
    if joiner_minor <= cluster_minor or not unreadable:
        return None
    minor_text = versions.format_minor(cluster_minor)
    message = f"cannot {step}: its etcd {release} panics on {unreadable}"
    next_step = f"Install etcd {minor_text} on its host first, and upgrade it together with the others."
    if is_log_clean is None:
        return Refusal(
            codes.RAFT_FILES_UNREAD,
            f"{message}, and it is unknown whether the {minor_text} members would send it any",
            advise(
                "{} If the cluster was created with {}, use {}.",
                next_step,
                minor_text,
                terms.accept(codes.RAFT_FILES_UNREAD),
            ),
        )
    return Refusal(codes.V2_REQUESTS_IN_LOG, f"{message}, which the {minor_text} members would send it", next_step)
