# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans recovery from permanent quorum loss: selects the survivor and assesses the possible data loss.

A write is acknowledged once a quorum has logged it, so it is in the log of every member that could win an election. The
survivor is selected by the election rule: the highest last term, then the longest log (raft 5.4.1). The commit index is
less reliable, because etcd persists it later.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..identity.clusters import Evidence, identify
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..refusals.refusal import Refusal, run_checks
from ..state.data_directory import DataDirectory
from ..state.model import Cluster, Member, hex_id
from ..state.quorum import Quorum, is_healthy, quorum_of

# Recovery actions.
NOTHING = "nothing"
START = "start"
RECOVER = "recover"

_START_EACH = Advice("systemctl start", "quorum.etcd.status prints the commands, and then that for the other members")


class SurvivingData(t.NamedTuple):
    """The data on a reachable host, by member name. `is_vacant` means that it never had data or has lost it."""

    name: str
    is_running: bool = False
    is_vacant: bool = True
    directory: DataDirectory = DataDirectory()

    @property
    def position(self) -> tuple[int, int]:
        """The last term and index, in the order in which raft compares logs."""
        replay = self.directory.replay
        if replay and replay.is_complete:
            return replay.last_term, replay.last_index
        return self.directory.last_term or 0, self.directory.last_index or 0

    @property
    def has_data(self) -> bool:
        """Whether a new cluster can be made from its data."""
        found = self.directory
        return bool(found.cluster_id and found.member_id and found.members_at_last_index and found.is_recoverable)

    @property
    def can_start(self) -> bool:
        return self.has_data and not self.directory.damaged

    @property
    def has_database_only(self) -> bool:
        """Whether it has a readable database, but its WAL cannot be replayed to the end."""
        return not self.is_vacant and has_database_only(self.directory)

    @property
    def is_untouched(self) -> bool:
        """Whether its data was restored from a snapshot and never used. The first leader has term 2."""
        return self.can_start and self.position[0] == 1


class Consent(t.NamedTuple):
    """The user's choices: the survivor, the accepted refusal codes, and whether a damaged WAL may be discarded."""

    survivor: str = ""
    accept: frozenset[str] = frozenset()
    database_only: bool = False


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
        """If every member that can start did. Running members count even if their hosts are unreachable."""
        down = [one for one in self.unstartable if not (cluster and cluster.is_running(one.member_id))]
        return Quorum(len(self.loss.voters), len(self.loss.voters) - len(down))

    @property
    def unstartable(self) -> list[Member]:
        """The voting members whose data is unavailable, or can be used only on a copy."""
        startable = {host.directory.member_id for host in self.candidates if host.can_start}
        return [voter for voter in self.loss.voters if voter.member_id not in startable]


class Recovery(t.NamedTuple):
    """The recovery action and the host whose data it uses."""

    action: str
    survivor: SurvivingData | None = None
    warnings: tuple[str, ...] = ()


def recover(cluster: Cluster | None, hosts: t.Sequence[SurvivingData], consent: Consent) -> Recovery | Refusal:
    """Plans how to regain quorum. `cluster` is None if no member responds."""
    if cluster is not None and cluster.has_quorum:
        return _with_quorum(cluster, hosts, consent)
    found = assess(hosts, consent.survivor)
    if isinstance(found, Refusal):
        return found
    named = next((host for host in found.candidates if host.name == consent.survivor), None)
    chosen = named or found.best
    can_return = None if codes.QUORUM_CAN_RETURN in consent.accept else _check_quorum_lost(cluster, found)
    if chosen.has_database_only and not (named and consent.database_only):
        return can_return or _damaged_wal(next(host for host in hosts if host.name == chosen.name), found)
    if named is None:
        return can_return or _unconfirmed(found)
    if named.is_untouched and len(found.candidates) == len(hosts) and not found.unstartable:
        return Recovery(START, named)
    # No host has used the restored data yet, so the named host is not behind.
    if found.best.is_untouched:
        return Recovery(RECOVER, named)
    warnings = run_checks(
        (lambda: _check_quorum_lost(cluster, found), lambda: _check_up_to_date(named, found.best)), consent.accept
    )
    return warnings if isinstance(warnings, Refusal) else Recovery(RECOVER, named, warnings)


def assess(hosts: t.Sequence[SurvivingData], survivor: str = "") -> Assessment | Refusal:
    """Assesses the survivor's cluster or, if no survivor is named, the only cluster that has data on the hosts."""
    # Intact data comes first, so that it wins a tie.
    with_data = sorted((host for host in hosts if host.has_data), key=lambda host: not host.can_start)
    with_data += [_from_database(host, hosts) for host in hosts if host.has_database_only]
    named = next((host for host in with_data if host.name == survivor), None)
    if not with_data or (survivor and named is None):
        return _no_survivor(survivor, with_data, any(host.directory.last_index for host in hosts))
    clusters = identify(map(_evidence, with_data))
    if named is None and clusters.others:
        return clusters.refusal("Choose the host whose data to keep: " + terms.setting("survivor", "NAME"))
    cluster_id = (named or with_data[0]).directory.cluster_id
    same_cluster = [host for host in with_data if host.directory.cluster_id == cluster_id]
    # This host has the newest member list, so members that are missing from it were removed.
    best = max(same_cluster, key=lambda host: host.position)
    ids = {member.member_id for member in best.directory.members_at_last_index or ()}
    candidates = tuple(host for host in same_cluster if host.directory.member_id in ids or host is named)
    intact = [host for host in candidates if host.has_data]
    return Assessment(candidates, best, _loss(max(intact, key=lambda host: host.position, default=best), intact))


def has_database_only(found: DataDirectory) -> bool:
    """The database that etcd creates in place of a missing one has no members, and does not count."""
    is_usable = (found.database_readable and found.stored_members) or (found.replay and found.replay.start_index)
    return bool(is_usable and found.newest_members and not found.is_recoverable)


def _from_database(host: SurvivingData, hosts: t.Sequence[SurvivingData]) -> SurvivingData:
    """Takes the host's identity, log position and member list from the part of its data that can be used."""
    found = host.directory
    members = found.newest_members
    if found.storage_version is None and members != found.members_at_last_index:
        # Before 3.6, the database may still list a promoted member as a learner.
        members = tuple(replace(member, is_learner=False) for member in members)
    ids = {member.member_id for member in members}
    peers = [one.directory for one in hosts if one.directory.member_id in ids]
    # 3.4 stores no term in the database, or keeps that of a restore. With the highest known term, the index decides.
    term = found.replay.last_term if found.replay else found.database_term or 0
    highest_term = max(one.directory.last_term or 0 for one in hosts)
    return host._replace(
        directory=replace(
            found,
            cluster_id=found.cluster_id or next((peer.cluster_id for peer in peers), None),
            member_id=found.member_id or next((one.member_id for one in members if one.name == host.name), None),
            last_term=term if term > 1 else highest_term,
            last_index=found.replay.last_index if found.replay else found.consistent_index,
            members=members,
            members_at_last_index=members,
        )
    )


def _loss(best: SurvivingData, candidates: t.Sequence[SurvivingData]) -> Loss:
    """The last membership change may be uncommitted, so this uses the worse of the two member lists."""
    read = {host.directory.member_id for host in candidates}
    losses = []
    for members in (best.directory.members, best.directory.members_at_last_index):
        voters = tuple(member for member in members or () if member.is_voter)
        losses.append(Loss(voters, tuple(voter for voter in voters if voter.member_id not in read)))
    return max(losses, key=lambda loss: loss.is_possible)


def _with_quorum(cluster: Cluster, hosts: t.Sequence[SurvivingData], consent: Consent) -> Recovery | Refusal:
    """No data is lost, but an interrupted recovery may have left members to start."""
    own = [cluster.member(host.directory.member_id or 0) for host in hosts]
    unhealthy = [host for host, member in zip(hosts, own) if not (member and is_healthy(cluster, member))]
    if not unhealthy:
        return Recovery(NOTHING)
    damaged = [host.name for host in unhealthy if host.directory.damaged and not host.is_vacant]
    if consent.survivor and all(own) and not damaged:
        return Recovery(START)
    return Refusal(
        codes.QUORUM_ALIVE,
        f"the cluster {hex_id(cluster.cluster_id)} has quorum, so there is nothing to recover",
        advise("The data of {} is damaged. Rebuild it from the others ({}).", damaged[0], terms.rebuild(damaged[0]))
        if len(damaged) == len(unhealthy) == 1
        else in_order(
            advise("Start the stopped members ({}).", terms.START),
            advise("Rebuild those that have lost their data ({}).", terms.rebuild(terms.NAME)),
        ),
        before=quorum_of(cluster),
    )


def _no_survivor(survivor: str, with_data: t.Sequence[SurvivingData], has_log: bool) -> Refusal:
    subject = f"{survivor} is not a" if survivor else "there is no"
    restore = advise("Restore a snapshot ({}).", terms.RESTORE)
    replay = Advice(
        "", " A WAL is readable: to keep the writes since the snapshot, add -e etcd_cluster_restore_until=end."
    )
    return Refusal(
        codes.NO_SURVIVOR,
        f"{subject} reachable host in the group with readable member data",
        advise(
            "Set {} to one of these members: {}.", terms.option("survivor"), ", ".join(host.name for host in with_data)
        )
        if with_data
        else restore + (replay if has_log else ""),
    )


def _evidence(host: SurvivingData) -> Evidence:
    found = host.directory
    cluster_id = hex_id(found.cluster_id) if found.cluster_id else "an unknown one"
    return Evidence(host.name, cluster_id, host.is_running, found.revision)


def _check_quorum_lost(cluster: Cluster | None, found: Assessment) -> Refusal | None:
    quorum = found.possible_quorum(cluster)
    if not quorum.holds:
        return None
    stopped = [host.name for host in found.candidates if host.can_start and not host.is_running]
    # A playbook would try to start the damaged members too.
    start = terms.START if all(host.can_start for host in found.candidates) else _START_EACH
    return Refusal(
        codes.QUORUM_CAN_RETURN,
        f"{quorum.healthy} of {quorum.voters} voting members still have their data, and quorum requires "
        f"{quorum.size}, so the cluster can resume without data loss",
        advise("Start {} ({}).", ", ".join(stopped), start)
        if stopped
        else "etcd is running on all of them. Check their logs to see why they cannot reach each other.",
        before=quorum,
    )


def _unconfirmed(found: Assessment) -> Refusal:
    """Only the user can know that the other members are lost: they may be running behind a network partition."""
    lost = ", ".join(voter.label for voter in found.loss.unread)
    cause, condition = f"there is no quorum without {lost}, whose data cannot be read", f"{lost} will never return"
    if found.possible_quorum().holds:
        cause, condition = "there is no quorum", "the members cannot regain it"
    elif len(found.unstartable) > len(found.loss.unread):
        cause = f"there is no quorum without {', '.join(one.label for one in found.unstartable)}, which cannot start"
    step = f"Only if {condition}, create" if lost or found.possible_quorum().holds else "Create"
    return Refusal(
        codes.RECOVERY_UNCONFIRMED,
        f"{cause}; {found.best.name} has the newest data left",
        f"{step} a new cluster with " + terms.setting("survivor", found.best.name),
        before=found.possible_quorum(),
    )


def _check_up_to_date(named: SurvivingData, best: SurvivingData) -> Refusal | None:
    if named.position == best.position:
        return None
    (term, index), (best_term, best_index) = named.position, best.position
    return Refusal(
        codes.SURVIVOR_BEHIND,
        f"the {_source(named)} of {named.name} ends with entry {index} of term {term}, and "
        f"{'that' if _source(named) == _source(best) else 'the ' + _source(best)} of {best.name} with entry "
        f"{best_index} of term {best_term}, so acknowledged writes would be lost",
        f"Recover from {best.name}: " + _arguments(best),
    )


def _source(host: SurvivingData) -> str:
    return "database" if host.has_database_only else "log"


def _arguments(host: SurvivingData) -> Advice:
    database = Advice(", ", " ") + terms.setting("database_only", "true") if host.has_database_only else ""
    return terms.setting("survivor", host.name) + database


def database_loss(found: DataDirectory) -> str:
    """Describes the data loss if the WAL cannot be replayed to its end."""
    replay = found.replay
    revision, start = (replay.revision, replay.start_index) if replay else (found.revision, found.consistent_index or 0)
    end, known = replay.last_index if replay else start, max(found.last_index or 0, found.known_commit or 0)
    text = f"The database holds the writes up to revision {revision} (entry {start})"
    text += f", and the WAL adds those up to entry {end}." if end > start else "."
    text += " Later writes are lost, even if they were acknowledged"
    text += f": at least the entries {end + 1} to {known}." if known > end else "; their number is unknown."
    return text + (f" The readable ones concern {replay.lost_keys} keys." if replay and replay.lost_keys else "")


def _damaged_wal(host: SurvivingData, found: Assessment) -> Refusal:
    best = found.best
    return Refusal(
        codes.DATA_DAMAGED,
        f"the WAL of {host.name} cannot be replayed to its end: {'; '.join(host.directory.damaged)}",
        f"Recover from {best.name}, whose WAL is intact: " + _arguments(best)
        if best.has_data
        else f"{database_loss(host.directory)} If no other member will ever return, accept this loss: "
        + _arguments(host),
        before=found.possible_quorum(),
    )


def unusable_directory(data_dir: str, found: DataDirectory) -> Refusal:
    """Like `data_damaged`, but suggests database_only if the database is readable."""
    refusal = data_damaged(data_dir, found.damaged)
    if not has_database_only(found):
        return refusal
    offer = advise(
        "Use the data of another member, or accept a loss ({}). {}",
        terms.setting("database_only", "true"),
        database_loss(found),
    )
    return Refusal(refusal.code, refusal.message, offer)


def data_damaged(data_dir: str, problems: t.Sequence[str]) -> Refusal:
    """The refusal for a data directory that is partly unreadable or identifies no member."""
    why = "; ".join(problems) or "its WAL does not identify a member"
    return Refusal(
        codes.DATA_DAMAGED, f"the data in {data_dir} cannot be read: {why}", "Use the data of another member."
    )
