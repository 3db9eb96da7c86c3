# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarises the member versions and the cluster version."""

from __future__ import annotations

import typing as t

from .model import Cluster
from .versions import format_minor, minor_of, parse


class VersionsData(t.TypedDict):
    cluster_version: str | None
    # The number of responding members that run each version.
    versions: dict[str, int]
    downgrade: dict[str, bool | str | None]


def version_counts(cluster: Cluster) -> tuple[tuple[str, int], ...]:
    """Returns (version, member count) pairs for the responding members, oldest version first."""
    versions = cluster.versions
    oldest_first = sorted(set(versions), key=lambda version: (parse(version) or (0, 0, 0), version))
    return tuple((version, versions.count(version)) for version in oldest_first)


def versions_data(cluster: Cluster) -> VersionsData:
    """Returns the version and downgrade fields of a module result."""
    return {
        "cluster_version": cluster.cluster_version or None,
        "versions": dict(version_counts(cluster)),
        "downgrade": {"enabled": bool(cluster.downgrade_target), "target_version": cluster.downgrade_target or None},
    }


def describe_skew(cluster: Cluster) -> str:
    """Describes a mixed-version cluster; empty if all members run the same version.

    Example: `2 of 3 members run 3.7.3, 1 runs 3.6.16, the cluster version is 3.6`
    """
    counts = version_counts(cluster)
    if len(counts) < 2:
        return ""
    newest, count = counts[-1]
    parts = [f"{count} of {len(cluster.members)} members {_run_or_runs(count)} {newest}"]
    parts += [f"{count} {_run_or_runs(count)} {version}" for version, count in reversed(counts[:-1])]
    if cluster.cluster_version:
        parts.append(f"the cluster version is {minor_text(cluster.cluster_version)}")
    return ", ".join(parts)


def _run_or_runs(count: int) -> str:
    return "runs" if count == 1 else "run"


def minor_text(version: str) -> str:
    """Returns the minor version, such as `3.6` for `3.6.16`. Text that is not a version is returned unchanged."""
    minor = minor_of(version)
    return format_minor(minor) if minor else version
