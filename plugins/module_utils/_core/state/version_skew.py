# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarises the member versions and the cluster version."""

from __future__ import annotations

import typing as t

from .model import Cluster
from .versions import format_minor, minor_of, parse


def version_counts(cluster: Cluster) -> tuple[tuple[str, int], ...]:
    """(version, member count) pairs for the responding members, oldest first."""
    found = cluster.versions
    return tuple((one, found.count(one)) for one in sorted(set(found), key=lambda one: (parse(one) or (0, 0, 0), one)))


def versions_data(cluster: Cluster) -> dict[str, t.Any]:
    """The version and downgrade fields of a module result."""
    return {
        "cluster_version": cluster.cluster_version or None,
        "versions": dict(version_counts(cluster)),
        "downgrade": {"enabled": bool(cluster.downgrade_target), "target_version": cluster.downgrade_target or None},
    }


def describe_skew(cluster: Cluster) -> str:
    """Describes a mixed-version cluster; empty if all members run the same version.

    Example: `2 of 3 members run 3.7.3, 1 runs 3.6.16, the cluster version is 3.6`
    """
    found = version_counts(cluster)
    if len(found) < 2:
        return ""
    newest, count = found[-1]
    parts = [f"{count} of {len(cluster.members)} members {_run(count)} {newest}"]
    parts += [f"{count} {_run(count)} {version}" for version, count in reversed(found[:-1])]
    parts += [f"the cluster version is {minor_text(cluster.cluster_version)}"] if cluster.cluster_version else []
    return ", ".join(parts)


def _run(count: int) -> str:
    return "runs" if count == 1 else "run"


def minor_text(version: str) -> str:
    """`3.6` for `3.6.16`. Text that is not a version is returned unchanged."""
    minor = minor_of(version)
    return format_minor(minor) if minor else version
