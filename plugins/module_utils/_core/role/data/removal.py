# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for whether a running member is stopped before its removal.

A member that is removed while it runs fails the requests that it is serving. One that is stopped finishes them.
"""

from __future__ import annotations

import re
import typing as t

from ...records.cluster import MemberData, MemberIdentity
from ..run.state import Run, find_named


def can_stop_first(run: Run, members: t.Sequence[MemberData], leaving: MemberIdentity) -> bool:
    """Returns whether the `leaving` member can safely be stopped before it is removed from the cluster."""
    voter_health = {member["id"]: member["healthy"] for member in members if not member["is_learner"]}
    names_on_hosts = {host["data_dir"]["member_id"]: host["name"] for host in run.hosts}
    if leaving["id"] not in voter_health or names_on_hosts.get(leaving["id"]) != leaving["name"]:
        return False
    # The removal must then go through another member that has a host in this run.
    has_other_voter = len(voter_health.keys() & names_on_hosts) > 1
    # With an odd number of voting members, all healthy, the stop costs no more fault tolerance than the removal.
    return has_other_voter and len(voter_health) % 2 == 1 and all(voter_health.values())


class Leaving(t.TypedDict):
    """A member that is about to be removed. Either `name` or `id` selects it, and the other is empty."""

    name: str
    id: str
    is_healthy: bool
    stops_first: bool


def leaving_member(run: Run) -> Leaving:
    """Returns the member that etcd_cluster_member selects for removal, and whether to stop it first."""
    name_or_id = run.options["member"]
    members = run.status.get("members", ())
    member = find_named(members, name_or_id)
    # An ID selects a member that has no name, or shares it with others.
    if not member and re.fullmatch("0x[0-9a-fA-F]{1,16}", name_or_id):
        return {"name": "", "id": name_or_id, "is_healthy": False, "stops_first": False}
    return {
        "name": name_or_id,
        "id": "",
        "is_healthy": member is not None and member["healthy"],
        "stops_first": member is not None and can_stop_first(run, members, member),
    }
