# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small clusters with alarms, learners, stopped members and downgrades, and what a module observes of them."""

from __future__ import annotations

import functools
import hashlib
import typing as t
from dataclasses import replace
from itertools import combinations_with_replacement, product

from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import PRESENT, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import model
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import CORRUPT, NOSPACE, Alarm

from .. import etcd, situations
from ..etcd import Member, State

NEWEST = etcd.release_of("3.6.12")
# It adds no member while a voting member is down.
OLDER = etcd.release_of("3.5.29")
_KINDS = tuple(product((True, False), (State.RUNNING, State.BEHIND, State.DOWN, State.UNSTARTED)))
_QUOTA = 2 << 30


class Site(t.NamedTuple):
    """A cluster. The databases of `full_ids` are filled with history, and those of `wrong_ids` have wrong data."""

    cluster: etcd.Cluster
    alarms: frozenset[Alarm] = frozenset()
    full_ids: frozenset[int] = frozenset()
    wrong_ids: frozenset[int] = frozenset()
    is_downgrading: bool = False

    def __str__(self) -> str:
        members = [
            f"m{member.member_id} {member.state.value} {'voter' if member.is_voter else 'learner'}"
            + " full" * (member.member_id in self.full_ids)
            + " wrong" * (member.member_id in self.wrong_ids)
            for member in self.cluster.members
        ]
        alarms = [f"{alarm.kind} on m{alarm.member_id}" for alarm in sorted(self.alarms)]
        return ", ".join([*members, *alarms, self.cluster.release.version + " downgrading" * self.is_downgrading])

    def with_running(self, *states: State) -> Site:
        """Returns the site after the members in these states have started or caught up."""
        members = tuple(
            member._replace(state=State.RUNNING) if member.state in states else member
            for member in self.cluster.members
        )
        return self._replace(cluster=etcd.led(self.cluster._replace(members=members)))


def sites(size: int) -> t.Iterator[Site]:
    """Yields the clusters of so many members. The first is a running voting member, and leads if there is quorum."""
    for kinds in combinations_with_replacement(_KINDS, size - 1):
        others = (Member(number, state, is_voter) for number, (is_voter, state) in enumerate(kinds, 2))
        cluster = etcd.led(etcd.Cluster((Member(1, State.RUNNING, True), *others), 1, NEWEST, is_strict=True))
        if not situations.can_be(cluster.members):
            continue
        yield Site(cluster._replace(release=OLDER))
        for site in _with_damage(cluster):
            yield site
            if not site.wrong_ids:
                yield site._replace(is_downgrading=True)


def _with_damage(cluster: etcd.Cluster) -> t.Iterator[Site]:
    """Yields the cluster intact, nearly full, and with the alarms of each kind of running member."""
    everyone = frozenset(member.member_id for member in cluster.members)
    running = [member for member in cluster.members if member.state is State.RUNNING]
    # The leader, a follower and a learner.
    typical = {(member.member_id == 1, member.is_voter): member for member in running}.values()
    voter_ids = [member.member_id for member in typical if member.is_voter]
    yield Site(cluster)
    yield Site(cluster, full_ids=everyone)
    for alarmed in dict.fromkeys((tuple(running), *((member,) for member in typical))):
        yield Site(cluster, frozenset(Alarm(member.member_id, NOSPACE) for member in alarmed), everyone)
    # A leader with wrong data raises the alarm for the others.
    for alarmed_id, wrong_ids in product(voter_ids, ((), *((member_id,) for member_id in voter_ids))):
        yield Site(cluster, frozenset((Alarm(alarmed_id, CORRUPT),)), wrong_ids=frozenset(wrong_ids))
    yield Site(cluster, frozenset((Alarm(1, CORRUPT), Alarm(1, NOSPACE))), everyone)


@functools.lru_cache(maxsize=1024)
def observed(site: Site) -> model.Cluster:
    """Returns the cluster as a module sees it. All voting members count as founders, so their data is independent."""
    cluster = situations.observed(situations.Situation(site.cluster, Goal(PRESENT, Identity())))
    voter_ids = b"".join(voter.member_id.to_bytes(8, "big") for voter in cluster.voters)
    cluster_id = int.from_bytes(hashlib.sha1(voter_ids, usedforsecurity=False).digest()[:8], "big")
    statuses = tuple(
        replace(
            status,
            cluster_id=cluster_id,
            db_size=_QUOTA if status.member_id in site.full_ids else 1,
            db_size_in_use=1,
            db_size_quota=_QUOTA,
            storage_version="3.5.0" if site.is_downgrading else "3.6.0",
            downgrade_target="3.5.0" if site.is_downgrading else "",
        )
        for status in cluster.statuses
    )
    return replace(cluster, cluster_id=cluster_id, statuses=statuses, alarms=tuple(sorted(site.alarms)))
