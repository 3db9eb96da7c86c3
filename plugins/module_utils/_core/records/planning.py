# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts, as the functions that plan a deployment or a recovery take them."""

from __future__ import annotations

import typing as t

from .hosts import HostData


class PlannedHost(HostData, total=False):
    """A host that should be a member. `outdated` has the reasons to restart it."""

    # What else changes on the host when its member is stopped or started, as lines of the plan.
    notes: list[str]


class RecoveryHost(t.TypedDict):
    """A reachable host of a cluster that has lost quorum."""

    name: str
    peer_urls: t.Sequence[str]
    running: bool
    # The state of the data directory, as in DataDirData.
    state: str
    # The `directory` of etcd_data_dir_info.
    directory: t.Mapping[str, t.Any]
