# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Whether a cluster has lost its quorum for good, whose data a new one is made from, and what may be missing in them.

A write is acknowledged once a quorum has it in its logs. So it is in every log that an election could have won: that
with the last entry of the highest term, and among these the longest (raft 5.4.1). That rule also picks the survivor.
What a log calls committed says less, since etcd writes that down later.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal, judge
from ..state.data_directory import DataDirectory
from ..state.model import Cluster, Member, hex_id
from ..state.quorum import Quorum, is_healthy, quorum_of

# What is to be done.
NOTHING = "nothing"
START = "start"
RECOVER = "recover"

OPTION = "etcd_cluster_recover_from"
DATABASE_OPTION = "etcd_cluster_recover_database_only"


class Remains(t.NamedTuple):
    """A host that could be reached, by the name of its member, and what is left on its disk. One that `is_vacant` never
    had data, or has lost them.
    """

    name: str
    is_running: bool = False
    is_vacant: bool = True
    directory: DataDirectory = DataDirectory()

    @property
    def position(self) -> tuple[int, int]:
        """How far its log goes, as raft compares logs."""
        return self.directory.last_term or 0, self.directory.last_index or 0

    @property
    def has_data(self) -> bool:
        """Whether a new cluster can be made from its data."""
        found = self.directory
        return bool(found.cluster_id and found.member_id and found.members_at_last_index and not found.damaged)

    @property
    def has_database_only(self) -> bool:
        """Whether its log is damaged or missing, while its database can be read."""
        return not self.is_vacant and has_database_only(self.directory)

    @property
    def is_untouched(self) -> bool:
        """Whether its data were restored from a snapshot, and no cluster has gone on with them yet. Then its log has
        one entry for each member, and no more.
        """
        return self.has_data and self.position == (1, len(self.directory.members_at_last_index or ()))


class Consent(t.NamedTuple):
    """The member that the user names as the survivor, the refusal codes that are accepted, and whether the survivor's
    database may be used without its log if that is damaged.
    """

    survivor: str = ""
    accept: frozenset[str] = frozenset()
    database_only: bool = False


class Loss(t.NamedTuple):
    """What the logs that can be read say of acknowledged writes. `voters` are those of the lost cluster, `unread` those
    whose logs nobody can read.
    """

    voters: tuple[Member, ...]
    unread: tuple[Member, ...]

    @property
    def quorum(self) -> Quorum:
        """As if all whose logs can be read were healthy."""
        return Quorum(len(self.voters), len(self.voters) - len(self.unread))

    @property
    def is_possible(self) -> bool:
        """Whether the others may have acknowledged a write among themselves."""
        return len(self.unread) >= self.quorum.size


class Assessment(t.NamedTuple):
    """What can be had of a lost cluster: the hosts with its data, the one of them that has all that the others have,
    and what may be missing there too.
    """

    candidates: tuple[Remains, ...]
    best: Remains
    loss: Loss


class Recovery(t.NamedTuple):
    """What is to be done, and from whose data."""

    action: str
    survivor: Remains | None = None
    warnings: tuple[str, ...] = ()


def recover(cluster: Cluster | None, hosts: t.Sequence[Remains], consent: Consent) -> Recovery | Refusal:
    """What brings back a quorum; `cluster` is what answers, and None if nothing does."""
    if cluster is not None and cluster.has_quorum:
        return _with_quorum(cluster, hosts, consent)
    found = assess(hosts, consent.survivor)
    if isinstance(found, Refusal):
        return found
    named = next((host for host in found.candidates if host.name == consent.survivor), None)
    chosen = named or found.best
    if chosen.has_database_only and not (named and consent.database_only):
        return _can_return(cluster, found) or _damaged_log(chosen, found)
    if named is None:
        return _can_return(cluster, found) or _unconfirmed(found)
    if named.is_untouched and len(found.candidates) == len(hosts) and not found.loss.unread:
        return Recovery(START, named)
    # Then no host has gone on with the restored data, and the named one lacks nothing.
    if found.best.is_untouched:
        return Recovery(RECOVER, named)
    warnings = judge((lambda: _can_return(cluster, found), lambda: _behind(named, found.best)), consent.accept)
    return warnings if isinstance(warnings, Refusal) else Recovery(RECOVER, named, warnings)


def assess(hosts: t.Sequence[Remains], survivor: str = "") -> Assessment | Refusal:
    """What is left of the cluster whose data the named host has, or all hosts that have any."""
    # Intact logs come first, so that they win a tie.
    with_data = [host for host in hosts if host.has_data]
    with_data += [_by_database(host, hosts) for host in hosts if host.has_database_only]
    named = next((host for host in with_data if host.name == survivor), None)
    if not with_data or (survivor and named is None):
        return _no_survivor(survivor, with_data)
    clusters = {host.directory.cluster_id or 0 for host in with_data}
    if named is None and len(clusters) > 1:
        return _several_clusters(clusters, with_data)
    cluster_id = (named or with_data[0]).directory.cluster_id
    of_cluster = [host for host in with_data if host.directory.cluster_id == cluster_id]
    # Its list of members is the newest, so whoever is not in it was removed.
    best = max(of_cluster, key=lambda host: host.position)
    ids = {member.member_id for member in best.directory.members_at_last_index or ()}
    candidates = tuple(host for host in of_cluster if host.directory.member_id in ids or host is named)
    intact = [host for host in candidates if host.has_data]
    return Assessment(candidates, best, _loss(max(intact, key=lambda host: host.position, default=best), intact))


def has_database_only(found: DataDirectory) -> bool:
    """Whether the log is damaged or missing, while the database of a member can be read."""
    return bool(found.damaged and found.database_readable and found.stored_members)


def _by_database(host: Remains, hosts: t.Sequence[Remains]) -> Remains:
    """The host with the identity, position and members that its database has, in place of those of its log."""
    found = host.directory
    members = found.stored_members or ()
    if found.storage_version is None:
        # Before 3.6, the database may still list a promoted member as a learner.
        members = tuple(replace(member, is_learner=False) for member in members)
    ids = {member.member_id for member in members}
    peers = [one.directory for one in hosts if one.directory.member_id in ids]
    # 3.4 stores no term in the database. With the highest known term, the index decides.
    highest_term = max(one.directory.last_term or 0 for one in hosts)
    return host._replace(
        directory=replace(
            found,
            cluster_id=found.cluster_id or next((peer.cluster_id for peer in peers), None),
            member_id=found.member_id or next((one.member_id for one in members if one.name == host.name), None),
            last_term=found.database_term or highest_term,
            last_index=found.consistent_index,
            members=members,
            members_at_last_index=members,
        )
    )


def _loss(best: Remains, candidates: t.Sequence[Remains]) -> Loss:
    """Whether the last change of members was committed may be open: then by those with which more can be missing."""
    read = {host.directory.member_id for host in candidates}
    losses = []
    for members in (best.directory.members, best.directory.members_at_last_index):
        voters = tuple(member for member in members or () if member.is_voter)
        losses.append(Loss(voters, tuple(voter for voter in voters if voter.member_id not in read)))
    return max(losses, key=lambda loss: loss.is_possible)


def _with_quorum(cluster: Cluster, hosts: t.Sequence[Remains], consent: Consent) -> Recovery | Refusal:
    """Nothing is lost. Of a recovery that was interrupted the last members are yet to be started."""
    own = [cluster.member(host.directory.member_id or 0) for host in hosts]
    if all(member and is_healthy(cluster, member) for member in own):
        return Recovery(NOTHING)
    if consent.survivor and all(own):
        return Recovery(START)
    return Refusal(
        codes.QUORUM_ALIVE,
        f"the cluster {hex_id(cluster.cluster_id)} has a quorum, so there is nothing to recover",
        "Run quorum.etcd.deploy, which starts stopped members and adds missing ones.",
        before=quorum_of(cluster),
    )


def _no_survivor(survivor: str, with_data: t.Sequence[Remains]) -> Refusal:
    whose = f"{survivor} is no host of the group that" if survivor else "no host of the group"
    return Refusal(
        codes.NO_SURVIVOR,
        f"{whose} can be reached and has data of a member that can be read",
        f"Name one of these: {', '.join(host.name for host in with_data)}."
        if with_data
        else "Restore a snapshot (quorum.etcd.restore).",
    )


def _several_clusters(clusters: t.Collection[int], with_data: t.Sequence[Remains]) -> Refusal:
    held = "; ".join(
        f"{hex_id(one) if one else 'unknown'}: "
        + ", ".join(host.name for host in with_data if (host.directory.cluster_id or 0) == one)
        for one in sorted(clusters)
    )
    return Refusal(
        codes.CLUSTER_ID_MISMATCH,
        f"the hosts have data of {len(clusters)} different clusters ({held})",
        f"Name the host whose data are to be kept: -e {OPTION}=NAME",
    )


def _can_return(cluster: Cluster | None, found: Assessment) -> Refusal | None:
    """Members that answer count, also if their hosts cannot be reached."""
    answering = {status.member_id for status in cluster.statuses} if cluster else set()
    lost = [voter for voter in found.loss.unread if voter.member_id not in answering]
    quorum = Quorum(len(found.loss.voters), len(found.loss.voters) - len(lost))
    if not quorum.holds:
        return None
    stopped = [host.name for host in found.candidates if host.has_data and not host.is_running]
    return Refusal(
        codes.QUORUM_CAN_RETURN,
        f"{quorum.healthy} of {quorum.voters} voters still have their data, and {quorum.size} are a quorum, so the "
        "cluster can come back with all that it had",
        f"Start {', '.join(stopped)}: run quorum.etcd.deploy."
        if stopped
        else "Etcd runs on all of them. Their logs say why they do not reach each other.",
        before=quorum,
    )


def _unconfirmed(found: Assessment) -> Refusal:
    """Whether the others are lost for good only the user can know: they may go on behind a network that is down."""
    lost = ", ".join(voter.label for voter in found.loss.unread)
    return Refusal(
        codes.RECOVERY_UNCONFIRMED,
        f"there is no quorum without {lost}, whose data cannot be read; {found.best.name} has the most of what is left",
        f"Only if {lost} will never come back, make a new cluster: -e {OPTION}={found.best.name}",
        before=found.loss.quorum,
    )


def _behind(named: Remains, best: Remains) -> Refusal | None:
    if named.position == best.position:
        return None
    (term, index), (best_term, best_index) = named.position, best.position
    return Refusal(
        codes.SURVIVOR_BEHIND,
        f"the {_source(named)} of {named.name} ends with entry {index} of term {term}, and "
        f"{'that' if _source(named) == _source(best) else 'the ' + _source(best)} of {best.name} with entry "
        f"{best_index} of term {best_term}, so acknowledged writes would be lost",
        f"Recover from {best.name}: {_arguments(best)}",
    )


def _source(host: Remains) -> str:
    return "database" if host.has_database_only else "log"


def _arguments(host: Remains) -> str:
    return f"-e {OPTION}={host.name}" + (f" -e {DATABASE_OPTION}=true" if host.has_database_only else "")


def database_loss(found: DataDirectory) -> str:
    """What may be lost if the database is used without the log."""
    return (
        f"The database holds the writes up to revision {found.revision} (entry {found.consistent_index}). Later writes "
        "are lost without the log, even if they were acknowledged."
    )


def _damaged_log(host: Remains, found: Assessment) -> Refusal:
    best = found.best
    return Refusal(
        codes.DATA_DAMAGED,
        f"the write-ahead log of {host.name} cannot be used: {'; '.join(host.directory.damaged)}",
        f"Recover from {best.name}, whose log is intact: {_arguments(best)}"
        if best.has_data
        else f"{database_loss(host.directory)} If no other member will ever come back, recover from the database "
        f"alone: {_arguments(host)}",
        before=found.loss.quorum,
    )


def unusable_directory(data_dir: str, found: DataDirectory) -> Refusal:
    """As `data_damaged`, and offers the database alone where that can be read."""
    refusal = data_damaged(data_dir, found.damaged)
    if not has_database_only(found):
        return refusal
    offer = f"Use the data of another member, or set database_only to use the database alone. {database_loss(found)}"
    return Refusal(refusal.code, refusal.message, offer)


def data_damaged(data_dir: str, problems: t.Sequence[str]) -> Refusal:
    """Of a data directory that cannot be read to its end, or has no member in it."""
    why = "; ".join(problems) or "its log does not say who its member is"
    return Refusal(
        codes.DATA_DAMAGED, f"the data in {data_dir} cannot be read: {why}", "Use the data of another member."
    )
