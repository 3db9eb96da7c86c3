# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""What is to be done to make the hosts of a group be one etcd cluster: from what was found on them and what answers.

A cluster is made anew only where no host has data and nothing answers. Where hosts have data and nothing answers, they
are started and asked again. Where a cluster answers, `convergence.moves` says the way, after every host's data were
held against it. Nothing here believes a flag or a variable about whether a cluster exists.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ..member.plan_warnings import untested_warnings
from ..refusals import refusal as codes
from ..refusals.check_table import IN_THE_WAY, PASSES, Finding
from ..refusals.preconditions import can_be_changed
from ..refusals.refusal import Refusal, judge
from ..state import versions
from ..state.hosts import DATA, NEW, Consents, Host
from ..state.model import Cluster, Member, Silence
from ..state.peer_urls import addresses, are_loopback
from ..state.projection import project
from ..state.quorum import Quorum, most_caught_up, quorum_of
from ..state.steps import ADD_LEARNER, MOVE_LEADER, UPDATE_PEER_URLS, Step
from .convergence import DesiredMember, moves
from .host_checks import (
    data_lost,
    foreign_data,
    interrupted_restore,
    is_stale,
    moved,
    names,
    namesakes,
    stale_data,
    twins,
    two_clusters,
    unjudged,
)
from .move import RESTORE, START, Move
from .restarts import due_restarts, unlisted, with_finding
from .storage_version import program_older_than_data, program_skips, program_too_old, upgraded_while_stopped
from .upgrade_checks import DueSnapshot, is_in_the_way

# What the hosts do, besides START.
BOOTSTRAP = "bootstrap"
WIPE = "wipe"
TAKE_SNAPSHOT = "take_snapshot"


@dataclass(frozen=True)
class Deployment:
    """The moves that are to be made, in order. `starts` are the members that have their data and only need to be
    started, all at once and first.

    Not `is_complete` where the rest shows only once they answer. `unlisted` are members that no host stands for and
    that stay. `release` is what every member runs in the end, where that is what was asked for. `snapshots` are those
    that members take before, `findings` what was checked of the hosts.
    """

    moves: tuple[Move, ...] = ()
    starts: tuple[str, ...] = ()
    unlisted: tuple[Member, ...] = ()
    is_complete: bool = True
    release: str = ""
    warnings: tuple[str, ...] = ()
    snapshots: tuple[DueSnapshot, ...] = ()
    findings: tuple[Finding, ...] = ()

    @property
    def sequence(self) -> tuple[Move, ...]:
        """The moves that are made one after the other, once all hosts were started that bootstrap, are restored, or
        have `starts`.

        Without those that are part of another: etcd_member adds a member before its first start, and moves leadership
        before a removal.
        """
        return tuple(
            move
            for move in self.moves
            if move.action not in (BOOTSTRAP, RESTORE, ADD_LEARNER, MOVE_LEADER)
            and not (move.action == START and move.name in self.starts)
        )


Verdict = t.Union[Deployment, Refusal]


def deploy(cluster: Cluster | None, hosts: t.Sequence[Host], consents: Consents) -> Verdict:
    """What makes these hosts the members of the cluster; `cluster` is None where every one of their endpoints refused
    the connection.
    """
    refusal = (
        namesakes(hosts)
        or twins(hosts)
        or moved(hosts, consents)
        or interrupted_restore(cluster, hosts)
        or data_lost(cluster, hosts, consents)
    )
    if refusal:
        return refusal
    if cluster is None:
        return _found_or_resumed(hosts)
    return _converged(_as_if_lost(cluster, consents.rebuild), hosts, consents)


def serve_both(cluster: Cluster | None, hosts: t.Sequence[Host], consents: Consents) -> Verdict:
    """As `deploy`, where the members are to serve http and https at the same addresses for a while."""
    warnings = judge((lambda: _may_serve_tls_alone(cluster),), consents.accept)
    if isinstance(warnings, Refusal):
        return warnings
    found = deploy(cluster, hosts, consents)
    return found if isinstance(found, Refusal) else replace(found, warnings=(*warnings, *found.warnings))


def _may_serve_tls_alone(cluster: Cluster | None) -> Refusal | None:
    rule = versions.MAY_SERVE_TLS_ALONE
    old = versions.affected(rule, cluster.versions) if cluster else ()
    if cluster is None or not old:
        return None
    return Refusal(
        codes.VERSION_BUG,
        f"cannot let the members serve http and https: on etcd {', '.join(old)} {rule.summary}",
        f"Upgrade to {rule.fixed_releases} or newer first (quorum.etcd.upgrade).",
        before=quorum_of(cluster),
    )


# Nothing answers


def _found_or_resumed(hosts: t.Sequence[Host]) -> Verdict:
    if all(host.data_dir.is_vacant for host in hosts):
        return _bootstrapped(hosts)
    return two_clusters(hosts) or _resumed(hosts)


def _bootstrapped(hosts: t.Sequence[Host]) -> Verdict:
    for host in hosts:
        if host.is_running and host.first_start is None:
            return stale_data(
                f"the etcd service of {host.name} runs, but with another data directory than the configured one",
                False,
            )
    return Deployment(tuple(Move(BOOTSTRAP, 0, host.name, host.peer_urls) for host in hosts))


def _resumed(hosts: t.Sequence[Host]) -> Verdict:
    startable = _startable(hosts)
    idle = [host for host in startable if not host.is_running]
    if idle:
        found = _started_first(idle)
        return found if isinstance(found, Refusal) else replace(found, warnings=upgraded_while_stopped(hosts))
    return unjudged(hosts) or Refusal(
        codes.NO_QUORUM,
        f"no member answers, although etcd runs on every host that has data ({names(startable)})",
        "Look at the members' logs. If the members listen at addresses that are not in the inventory, name them in "
        "etcd_cluster_endpoints. If members are lost for good, recover the cluster (quorum.etcd.recover).",
        before=Quorum(len(hosts), 0),
    )


def _started_first(idle: t.Sequence[Host]) -> Verdict:
    """These are started, and the rest shows when they answer."""
    refused = next(
        filter(None, (with_finding(host, program_older_than_data(host) or program_skips(host)) for host in idle)), None
    )
    starts = tuple(Move(START, host.data_dir.member_id, host.name, host.peer_urls) for host in idle)
    return refused or Deployment(starts, tuple(host.name for host in idle), is_complete=False)


def _startable(hosts: t.Sequence[Host]) -> list[Host]:
    """The hosts to start where nothing answers: those with data. Where these never got ready, those as well that were
    told to begin with them.

    A bootstrap that was interrupted goes on so. Each host still has what it was told when none had data, and etcd
    itself makes the same cluster of it: the ids come from the addresses and the token alone.
    """
    with_data = [host for host in hosts if host.data_dir.state == DATA]
    tasks = {host.first_start for host in with_data}
    task = next(iter(tasks), None)
    if len(tasks) != 1 or task is None or task.state != NEW:
        return with_data
    return [host for host in hosts if host in with_data or host.first_start == task]


# A cluster answers


def _converged(cluster: Cluster, hosts: t.Sequence[Host], consents: Consents) -> Verdict:
    first = None if cluster.has_quorum else _quorum_first(cluster, hosts)
    if first:
        return first
    wipes: list[Host] = []
    for host in hosts:
        refusal = foreign_data(cluster, host, consents)
        if refusal:
            return refusal
        if is_stale(cluster, host) or _is_to_be_rebuilt(cluster, host, consents):
            wipes.append(host)
    is_log_clean = _is_log_clean(cluster, hosts)
    desired = tuple(
        DesiredMember(
            host.name,
            host.peer_urls,
            has_data=host.data_dir.state == DATA and host not in wipes,
            release=host.release,
            is_log_clean=is_log_clean,
            accept=consents.accept & _ACCEPTED_OF_JOINERS,
        )
        for host in hosts
    )
    way = moves(cluster, desired, consents.remove_unlisted)
    found = _findings(way, hosts)
    blocked = next((move.refusal for move in way if move.refusal is not None), None)
    if blocked is not None:
        return _if_moved(cluster, hosts, blocked)._replace(findings=found)
    restarts = _not_startable(cluster, hosts, way) or due_restarts(cluster, hosts, way, consents)
    if isinstance(restarts, Refusal):
        return restarts._replace(findings=(*found, *restarts.findings))
    rest, rolled = _in_turn(cluster, way, restarts)
    return Deployment(
        moves=(*_with_wipes(rest, wipes), *rolled),
        starts=tuple(move.name for move in way if move.action == START and _has_started(cluster, move)),
        unlisted=() if consents.remove_unlisted else unlisted(cluster, hosts),
        warnings=untested_warnings((*cluster.versions, *(host.release for host in hosts))),
        findings=found,
    )


def _quorum_first(cluster: Cluster, hosts: t.Sequence[Host]) -> Verdict | None:
    """Without a quorum the member list may be an old one: a host whose member is not in it may have joined since, and
    have the newest data of all. So nobody's data are judged yet. Those that are in the list are started first, then it.
    """
    ours = [host for host in hosts if host.data_dir.state == DATA and host.data_dir.cluster_id == cluster.cluster_id]
    listed = [host for host in ours if cluster.member(host.data_dir.member_id)]
    if len(listed) == len(ours) and not unjudged(hosts):
        return None
    # Where enough of the listed ones answer, they only have to elect a leader.
    answering = sum(1 for voter in cluster.voters if cluster.status_of(voter.member_id))
    others = () if Quorum(len(cluster.voters), answering).holds else ours
    idle = [host for host in listed if not host.is_running] or [host for host in others if not host.is_running]
    return _started_first(idle) if idle else can_be_changed(cluster)


# What may be accepted of a joiner's release. Other codes are accepted where the change is made.
_ACCEPTED_OF_JOINERS = frozenset((codes.VERSION_BUG, codes.RAFT_FILES_UNREAD))


def _is_log_clean(cluster: Cluster, hosts: t.Sequence[Host]) -> bool | None:
    """Whether no member has anything that the next minor release cannot read; None where it is not known."""
    present = versions.oldest_minor(cluster.versions)
    crossing = versions.crossing_to((present[0], present[1] + 1)) if present else versions.Crossing()
    by_member = {host.data_dir.member_id: host.raft_files for host in hosts}
    found = [by_member.get(member.member_id) for member in cluster.members]
    if any(files is not None and is_in_the_way(crossing, files) for files in found):
        return False
    return None if any(files is None or files.reason for files in found) else True


def _findings(way: t.Sequence[Move], hosts: t.Sequence[Host]) -> tuple[Finding, ...]:
    """Of each host that joins: whether the release of its program lets it."""
    releases = {host.name: host.release for host in hosts}
    return tuple(
        Finding(move.name, f"joins with etcd {releases[move.name]}", *_outcome_of(move))
        for move in way
        if move.action == ADD_LEARNER and releases.get(move.name)
    )


def _outcome_of(move: Move) -> tuple[str, str]:
    return (IN_THE_WAY, move.refusal.code) if move.refusal else (PASSES, "")


def _as_if_lost(cluster: Cluster, name: str) -> Cluster:
    """The cluster as if the voter of that name had given up leadership and did not answer any more, so that it is
    replaced like one that is dead.
    """
    lost = {voter.member_id for voter in cluster.voters if name and voter.name == name}
    if cluster.leader_id in lost:
        heir = most_caught_up(cluster, tuple(voter for voter in cluster.voters if voter.member_id not in lost))
        cluster = project(cluster, Step(MOVE_LEADER, heir.member_id)) if heir else cluster
    return replace(
        cluster,
        statuses=tuple(status for status in cluster.statuses if status.member_id not in lost),
        silences=(*cluster.silences, *(Silence(number, "", "is to be replaced") for number in sorted(lost))),
    )


def _is_to_be_rebuilt(cluster: Cluster, host: Host, consents: Consents) -> bool:
    member = cluster.member(host.data_dir.member_id)
    return host.name == consents.rebuild and member is not None and member.is_voter


def _if_moved(cluster: Cluster, hosts: t.Sequence[Host], refusal: Refusal) -> Refusal:
    """Says of a quorum that was lost why it was, where hosts have other addresses than their members are known at."""
    known = [(cluster.member(host.data_dir.member_id), host) for host in hosts]
    here = [(member, host) for member, host in known if member and member.is_voter]
    away = [(member, host) for member, host in here if not _is_at_home(member, host)]
    # Of a cluster that has lost more, the addresses are not the cause.
    if refusal.code != codes.NO_QUORUM or not away or not Quorum(len(cluster.voters), len(here)).holds:
        return refusal
    member, host = away[0]
    return refusal._replace(
        next_step=f"The members look for {host.name} at {', '.join(member.peer_urls)}, and it is at "
        f"{', '.join(host.peer_urls)}. Give the hosts their old addresses back for a while, beside the new ones, and "
        "name the old client URLs in etcd_cluster_endpoints: then this run moves the members. If that is not possible, "
        "recover the cluster (quorum.etcd.recover)."
    )


def _is_at_home(member: Member, host: Host) -> bool:
    return addresses(member.peer_urls) == addresses(host.peer_urls)


def _has_started(cluster: Cluster, move: Move) -> bool:
    member = cluster.member(move.member_id)
    return member is not None and member.is_started


def _not_startable(cluster: Cluster, hosts: t.Sequence[Host], way: t.Sequence[Move]) -> Refusal | None:
    """Of the hosts to be started with their data, the first whose program does not fit these."""
    starting = {move.name for move in way if move.action == START}
    due = (host for host in hosts if host.name in starting and not host.is_running and host.data_dir.state == DATA)
    return next(
        filter(
            None,
            (
                with_finding(host, program_too_old(cluster, host) or program_skips(host, cluster.statuses))
                for host in due
            ),
        ),
        None,
    )


def _in_turn(cluster: Cluster, way: t.Sequence[Move], restarts: t.Sequence[Move]) -> tuple[list[Move], list[Move]]:
    """What comes before the restarts, and the restarts, each followed by the change of the member's peer URLs if there
    is one.

    A member listens at a new address only once it was restarted. Until its record follows it is heard by the others
    over the streams that it opens to them itself (server/etcdserver/api/rafthttp/peer.go), but two such members are not
    heard by each other: so one after the other. Where another move needs the old address, or a newcomer could not find
    the member at it, both come right before it.
    """
    by_member = {move.member_id: move for move in restarts}
    updates = {move.member_id: move for move in way if move.action == UPDATE_PEER_URLS and move.member_id in by_member}
    early = {
        number
        for number, move in updates.items()
        if _is_followed(cluster.member(number), way) or _becomes_reachable(cluster.member(number), move)
    }
    rest = [
        one
        for move in way
        if updates.get(move.member_id) is not move or move.member_id in early
        for one in ((by_member[move.member_id], move) if updates.get(move.member_id) is move else (move,))
    ]
    late = [move for move in restarts if move.member_id not in early]
    return rest, [one for move in late for one in (move, updates.get(move.member_id)) if one is not None]


def _is_followed(member: Member | None, way: t.Sequence[Move]) -> bool:
    """Whether another member is to have an address that this one has now."""
    held = addresses(member.peer_urls) if member else frozenset()
    return any(held & addresses(move.peer_urls) for move in way if member and move.member_id != member.member_id)


def _becomes_reachable(member: Member | None, update: Move) -> bool:
    return member is not None and are_loopback(member.peer_urls) and not are_loopback(update.peer_urls)


def _with_wipes(way: t.Sequence[Move], wipes: t.Sequence[Host]) -> t.Iterator[Move]:
    """Each wipe right before the first move that needs the empty directory."""
    due = {host.name: host for host in wipes}
    for move in way:
        if move.action in (ADD_LEARNER, START) and move.name in due:
            host = due.pop(move.name)
            yield Move(WIPE, 0, host.name, host.peer_urls)
        yield move
