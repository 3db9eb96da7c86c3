# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refuses a run that needs an unreachable host."""

from __future__ import annotations

from ...module_utils._core.records.cluster import MemberData
from ...module_utils._core.role.run import reachability
from ...module_utils._core.role.run.group import connection
from ...module_utils._core.role.run.state import unique
from .._action import Result
from .._scope import CONTROLLER, reads
from .._step import Call, Step


def require(step: Step) -> None:
    if reachability.connection_errors(step.run):
        step.refuse(reachability.host_unreachable(step.run, _members(step)))


@reads(CONTROLLER)
def require_any(step: Step, responding: list[str]) -> Result:
    step.require(reachability.all_unreachable(step.run, responding))
    return {}


def _members(step: Step) -> list[MemberData]:
    hosts = reachability.member_hosts(step.run)
    urls = unique(url for one in hosts for url in (*one.options["endpoints"], *one.options["client_urls"]))
    for one in hosts:
        args = {**connection(one, one.host), "endpoints": urls, "expires_within_days": 0}
        found = step.call(Call("etcd_cluster_info", args, required=False, host=one.host))
        if found.get("members"):
            return list(found["members"])
    return []
