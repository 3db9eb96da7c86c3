# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects a timeline's faults, one at a time, while its commands run."""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Callable, Sequence

from etcd_testbed import Cluster, Member

from .timeline import Action, Fault, Role

ACTIONS: dict[Action, tuple[Callable[[Member], None], Callable[[Member], None]]] = {
    "kill": (Member.kill, Member.restart),
    "pause": (Member.pause, Member.resume),
    "cut off": (Member.cut_off, Member.heal),
}
"""The functions that start and end each kind of fault."""


def inject_faults(cluster: Cluster, faults: Sequence[Fault], stopping: threading.Event) -> Counter[str]:
    """Injects faults until `stopping` is set, and returns the count of each kind. Every fault is undone by then.

    Raises MemberExited or NotInTime if a member does not recover.
    """
    counts: Counter[str] = Counter()
    for fault in faults:
        if stopping.wait(fault.after):
            break
        begin, end = ACTIONS[fault.action]
        member = _member_with_role(cluster, fault.role)
        begin(member)
        counts[str(fault)] += 1
        stopping.wait(fault.seconds)
        end(member)
    return counts


def _member_with_role(cluster: Cluster, role: Role) -> Member:
    """Returns an original member with this role, or a follower if a member that a driver added is the leader."""
    statuses = cluster.statuses()
    leading = [name for name, status in statuses.items() if status["leader"] == status["member_id"] != 0]
    following = [member for member in cluster.members if member.name not in leading]
    return cluster[leading[0]] if leading and role == "leader" else following[0]
