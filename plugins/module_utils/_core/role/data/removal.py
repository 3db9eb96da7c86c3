# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a running member is stopped before its removal.

A member that is removed while it runs fails the requests that it is serving. One that is stopped finishes them.
"""

from __future__ import annotations

import re
import typing as t

from ...records.cluster import MemberData, MemberIdentity
from ..run.state import Run, find_named


def can_stop_first(run: Run, members: t.Sequence[MemberData], leaving: MemberIdentity) -> bool:
    """With an odd number of voting members, all healthy, the stop costs no more fault tolerance than the removal."""
    voters = {member["id"]: member["healthy"] for member in members if not member["is_learner"]}
    # The removal must then go through another member that has a host in this run.
    with_host = {host["data_dir"]["member_id"]: host["name"] for host in run.hosts}
    is_own_host = leaving["id"] in voters and with_host.get(leaving["id"]) == leaving["name"]
    return is_own_host and len(voters.keys() & with_host) > 1 and len(voters) % 2 == 1 and all(voters.values())


class Leaving(t.TypedDict):
    name: str
    id: str
    is_healthy: bool
    stops_first: bool


def leaving_member(run: Run) -> Leaving:
    """The member that `remove` is about to remove. An ID selects one that has no name, or shares it with others."""
    given, members = run.options["member"], run.status.get("members", ())
    member = find_named(members, given)
    is_id = not member and bool(re.fullmatch("0x[0-9a-fA-F]{1,16}", given))
    return {
        "name": "" if is_id else given,
        "id": given if is_id else "",
        "is_healthy": member is not None and member["healthy"],
        "stops_first": member is not None and can_stop_first(run, members, member),
    }
