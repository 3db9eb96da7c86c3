# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assesses the data that is left of a cluster without quorum: whose is the newest, and which writes may be lost.

A write is acknowledged once a quorum has logged it, so it is in the log of every member that could win an election. The
survivor is selected by the election rule: the highest last term, then the longest log (raft 5.4.1). The commit index is
less reliable, because etcd persists it later.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..identity.clusters import Evidence, identify_clusters
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal
from ..state.data_directory import DataDirectory
from ..state.model import Cluster, Member, hex_id
from ..state.peer_urls import addresses
from ..state.quorum import Quorum

# The Raft term of freshly restored data. The first leader has term 2.
_RESTORED_TERM = 1


class SurvivingData(t.NamedTuple):
    """The data on a reachable host. `name` is its member's name; `is_vacant` means that the host has no data.

    A vacant host either never had data or has lost it. `peer_urls` are those that the host has in the inventory.
    """

    name: str
    is_running: bool = False
    is_vacant: bool = True
    directory: DataDirectory = DataDirectory()
    peer_urls: tuple[str, ...] = ()

    @property
    def position(self) -> tuple[int, int]:
        """The last term and index, in the order in which raft compares logs."""
        replay = self.directory.replay
        if replay and replay.is_complete:
            return replay.last_term, replay.last_index
        return self.directory.last_term or 0, self.directory.last_index or 0

    @property
    def has_data(self) -> bool:
        """Whether a new cluster can be made from the host's data."""
        directory = self.directory
        return bool(
            directory.cluster_id
            and directory.member_id
            and directory.members_at_last_index
            and directory.is_recoverable
        )

    @property
    def can_start(self) -> bool:
        return self.has_data and not (self.directory.damaged or self.directory.is_removed)

    @property
    def has_database_only(self) -> bool:
        """Whether the host has a readable database, but its WAL cannot be replayed to the end."""
        return not self.is_vacant and has_database_only(self.directory)

    @property
    def is_untouched(self) -> bool:
        """Whether the host's data was restored from a snapshot and never used."""
        last_term, _last_index = self.position
        return self.can_start and last_term == _RESTORED_TERM


class Loss(t.NamedTuple):
    """The possible loss of acknowledged writes. `unread` are the voting members whose logs are unavailable."""

    voters: tuple[Member, ...]
    unread: tuple[Member, ...]

    @property
    def quorum(self) -> Quorum:
        """The quorum if every member with a readable log were healthy."""
        return Quorum(len(self.voters), len(self.voters) - len(self.unread))

    @property
    def is_possible(self) -> bool:
        """Whether the unavailable members alone could have acknowledged a write."""
        return len(self.unread) >= self.quorum.size


class Assessment(t.NamedTuple):
    """The hosts with a lost cluster's data, the most up-to-date one, and the possible data loss."""

    candidates: tuple[SurvivingData, ...]
    best: SurvivingData
    loss: Loss

    def possible_quorum(self, cluster: Cluster | None = None) -> Quorum:
        """Returns the quorum that the cluster would have if every member that can start were started."""
        # Running members count even if their hosts are unreachable.
        down = [voter for voter in self.unstartable if not (cluster and cluster.is_running(voter.member_id))]
        return Quorum(len(self.loss.voters), len(self.loss.voters) - len(down))

    @property
    def unstartable(self) -> list[Member]:
        """The voting members whose data is unavailable, or can be used only on a copy."""
        startable = {host.directory.member_id for host in self.candidates if host.can_start}
        return [voter for voter in self.loss.voters if voter.member_id not in startable]


def find_host(hosts: t.Sequence[SurvivingData], name: str) -> SurvivingData | None:
    return next((host for host in hosts if host.name == name), None)


def assess_survivors(
    hosts: t.Sequence[SurvivingData], survivor: str = "", cluster_name: str = ""
) -> Assessment | Refusal:
    """Finds the host with the newest data of a cluster without quorum, and the writes that a recovery may lose.

    The cluster is that of `survivor` or, if no survivor is named, the only one that has data on the hosts.
    """
    # A member that can start comes first, so that it wins a tie.
    with_data = sorted((host for host in hosts if host.has_data), key=lambda host: not host.can_start)
    with_data += [_with_usable_data(host, hosts) for host in hosts if host.has_database_only]
    named = find_host(with_data, survivor)
    if not with_data or (survivor and named is None):
        return _no_survivor(survivor, with_data, any(host.directory.last_index for host in hosts), cluster_name)
    clusters = identify_clusters(map(_cluster_evidence, with_data))
    if named is None and clusters.others:
        return clusters.refusal("Choose the host whose data to keep: " + terms.setting("survivor", "NAME"))
    cluster_id = (named or with_data[0]).directory.cluster_id
    same_cluster = [host for host in with_data if host.directory.cluster_id == cluster_id]
    # This host has the newest member list, so members that are missing from it were removed. It may be one of them.
    best = max(same_cluster, key=lambda host: host.position)
    member_ids = {member.member_id for member in best.directory.members_at_last_index or ()}
    candidates = tuple(host for host in same_cluster if host.directory.member_id in member_ids or host in (named, best))
    intact = [host for host in candidates if host.has_data]
    best_intact = max(intact, key=lambda host: host.position, default=best)
    return Assessment(candidates, best, _possible_loss(best_intact, intact))


def lost_members(hosts: t.Sequence[SurvivingData], survivor: str = "") -> list[Member] | None:
    """Returns the members whose data and address no reachable host has, or None if the old member list is gone."""
    assessment = assess_survivors(hosts, survivor)
    if isinstance(assessment, Refusal) or assessment.best.is_untouched:
        return None
    directory = assessment.best.directory
    members = {member.member_id: member for member in (*(directory.members or ()), *directory.newest_members)}
    reachable_ids = {host.directory.member_id for host in hosts}
    reachable_addresses = addresses([url for host in hosts for url in host.peer_urls])
    return [
        member
        for member in members.values()
        if member.member_id not in reachable_ids and reachable_addresses.isdisjoint(addresses(member.peer_urls))
    ]


def has_database_only(directory: DataDirectory) -> bool:
    """Returns whether a data directory has a usable database, but a WAL that cannot be replayed to the end."""
    # The database that etcd creates in place of a missing one has no members, and does not count.
    has_database = directory.database_readable and directory.stored_members
    has_replay_start = directory.replay and directory.replay.start_index
    return bool((has_database or has_replay_start) and directory.newest_members and not directory.is_recoverable)


def _with_usable_data(host: SurvivingData, hosts: t.Sequence[SurvivingData]) -> SurvivingData:
    """Returns a copy of a host with a damaged WAL, with the IDs, log position and members of its usable data."""
    directory = host.directory
    members = directory.newest_members
    if directory.storage_version is None and members != directory.members_at_last_index:
        # Before 3.6, the database may still list a promoted member as a learner.
        members = tuple(replace(member, is_learner=False) for member in members)
    member_ids = {member.member_id for member in members}
    peer_cluster_ids = (peer.directory.cluster_id for peer in hosts if peer.directory.member_id in member_ids)
    ids_with_host_name = (member.member_id for member in members if member.name == host.name)

    last_term = directory.database_term or 0
    last_index = directory.consistent_index
    if directory.replay:
        last_term = directory.replay.last_term
        last_index = directory.replay.last_index
    # 3.4 stores no term in the database, or keeps that of a restore. With the highest known term, the index decides.
    if last_term <= _RESTORED_TERM:
        last_term = max(peer.directory.last_term or 0 for peer in hosts)
    return host._replace(
        directory=replace(
            directory,
            cluster_id=directory.cluster_id or next(peer_cluster_ids, None),
            member_id=directory.member_id or next(ids_with_host_name, None),
            last_term=last_term,
            last_index=last_index,
            members=members,
            members_at_last_index=members,
        )
    )


def _possible_loss(best: SurvivingData, intact: t.Sequence[SurvivingData]) -> Loss:
    """Returns the voting members according to the host `best`, and which of them have no intact log."""
    intact_ids = {host.directory.member_id for host in intact}
    losses = []
    # The last membership change may be uncommitted, so the worse of the two member lists counts.
    for members in (best.directory.members, best.directory.members_at_last_index):
        voters = tuple(member for member in members or () if member.is_voter)
        unread = tuple(voter for voter in voters if voter.member_id not in intact_ids)
        losses.append(Loss(voters, unread))
    return max(losses, key=lambda loss: loss.is_possible)


def _no_survivor(survivor: str, with_data: t.Sequence[SurvivingData], has_log: bool, cluster_name: str) -> Refusal:
    """Returns the refusal for a recovery when the named survivor, or every host, lacks readable data."""
    data = f"data of a member named {survivor}" if survivor else "member data"
    if with_data:
        names = ", ".join(host.name for host in with_data)
        step = advise("Set {} to one of these members: {}.", terms.option("survivor"), names)
    else:
        step = advise("Restore a snapshot ({}).", terms.replacing_restore(cluster_name))
        if has_log:
            step += " A WAL is readable: to keep the writes since the snapshot, add -e etcd_cluster_restore_until=end."
    return Refusal(codes.NO_SURVIVOR, f"no reachable host in the group has readable {data}", step)


def _cluster_evidence(host: SurvivingData) -> Evidence:
    """Returns what the host's data shows about the cluster that it belongs to."""
    directory = host.directory
    cluster_id = hex_id(directory.cluster_id) if directory.cluster_id else "an unknown one"
    return Evidence(host.name, cluster_id, host.is_running, directory.revision)


def describe_database_loss(directory: DataDirectory) -> str:
    """Describes the data loss if the WAL cannot be replayed to its end."""
    replay = directory.replay
    revision = directory.revision
    last_in_database = directory.consistent_index or 0
    last_usable = last_in_database
    if replay:
        revision = replay.revision
        last_in_database = replay.start_index
        last_usable = replay.last_index
    last_known = max(directory.last_index or 0, directory.known_commit or 0)

    text = f"The database holds the writes up to revision {revision} (entry {last_in_database})"
    if last_usable > last_in_database:
        text += f", and the WAL adds those up to entry {last_usable}"
    text += ". Later writes are lost, even if they were acknowledged"
    if last_known > last_usable:
        text += f": at least the entries {last_usable + 1} to {last_known}."
    else:
        text += "; their number is unknown."
    if replay and replay.lost_keys:
        text += f" The readable ones concern {replay.lost_keys} keys."
    return text


def describe_removal(name: str) -> str:
    """Describes what the data of the removed member `name` lacks."""
    return f"{name} was removed from the cluster. Its data has none of the writes since then."


def unusable_directory(data_dir: str, directory: DataDirectory) -> Refusal:
    """Returns the refusal for a damaged data directory. Suggests `database_only` if the database is readable."""
    refusal = data_damaged(data_dir, directory.damaged)
    if not has_database_only(directory):
        return refusal
    offer = advise(
        "Use the data of another member, or accept a loss ({}). {}",
        terms.setting("database_only", "true"),
        describe_database_loss(directory),
    )
    return Refusal(refusal.code, refusal.message, offer)


def data_damaged(data_dir: str, problems: t.Sequence[str]) -> Refusal:
    """Returns the refusal for a data directory that is partly unreadable or identifies no member."""
    why = "; ".join(problems) or "its WAL does not identify a member"
    return Refusal(
        codes.DATA_DAMAGED, f"the data in {data_dir} cannot be read: {why}", "Use the data of another member."
    )
