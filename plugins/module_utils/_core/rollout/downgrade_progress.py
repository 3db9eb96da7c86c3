# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of a downgrade, as reported by the members."""

from __future__ import annotations

import typing as t

from ..deploy.storage_version import FIRST_DOWNGRADABLE, is_downgrading_to, minor_of

if t.TYPE_CHECKING:
    from ..state.model import Cluster
    from ..state.versions import Minor


def has_downgrade_target(cluster: Cluster, minor: Minor | None = None) -> bool:
    """Returns whether a member (3.6 or newer) reports a downgrade in progress: to `minor`, if that is given."""
    downgrading = [status for status in cluster.statuses if status.downgrade_target]
    if minor is None:
        return bool(downgrading)
    return any(is_downgrading_to(status, minor) for status in downgrading)


def reports_downgrade_status(cluster: Cluster) -> bool:
    """Returns whether any member reports its downgrade status. Members before 3.6 do not."""
    return any(minor_of(status.version) >= FIRST_DOWNGRADABLE for status in cluster.statuses)


def lowest_minor(cluster: Cluster) -> Minor:
    """Returns the oldest minor version among the responding members, of which there is always at least one."""
    return min(minor_of(status.version) for status in cluster.statuses)
