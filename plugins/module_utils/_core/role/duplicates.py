# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds hosts of the group that run as the same member. The cluster's endpoints may lead to only one of them."""

from __future__ import annotations

from ..health.concerns import split_concern
from ..records.cluster import Status
from ..refusals.advice import PLAYBOOK
from ..refusals.duplicates import check_hosts_distinct
from ..refusals.refusal import Refusal
from .state import Run


def duplicated_member(run: Run) -> Refusal | None:
    return check_hosts_distinct((host, result["host"]) for host, result in run.reachable.items())


def cluster_status(run: Run) -> Status:
    """The result of etcd_cluster_info, corrected by what the hosts show."""
    status, duplicated = run.status, duplicated_member(run)
    if duplicated is None or "concerns" not in status:
        return status
    found = split_concern(duplicated, PLAYBOOK)
    others = [one for one in status["concerns"] if one["code"] != found.code]
    return {**status, "healthy": False, "concerns": [{"code": found.code, "message": found.message}, *others]}
