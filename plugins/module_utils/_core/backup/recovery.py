# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the recovery from a permanent loss of quorum, and refuses one that would lose writes needlessly."""

from __future__ import annotations

import math
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order
from ..refusals.refusal import Refusal, run_checks
from ..state.model import Cluster, hex_id, hex_id_or_none
from ..state.quorum import is_healthy, quorum_of
from .later_writes.history import has_same_puts, without_earlier_histories
from .later_writes.latest import find_latest
from .later_writes.refusal import later_writes_refusal
from .later_writes.rule import later_states
from .later_writes.state import DATABASE, WAL, KnownState, is_at_most, is_below
from .survivors import Assessment, SurvivingData, assess_survivors, describe_database_loss, find_host

# Recovery actions.
NOTHING = "nothing"
START = "start"
RECOVER = "recover"

_START_EACH = "quorum.etcd.status prints the commands, and then that for the other members"


class Consent(t.NamedTuple):
    """The user's choices for a recovery.

    survivor: the member whose data the new cluster starts from.
    accept: the refusal codes to override.
    database_only: whether a damaged WAL may be discarded.
    cluster_name: the name with which a restore is confirmed instead, if known.
    """

    survivor: str = ""
    accept: frozenset[str] = frozenset()
    database_only: bool = False
    cluster_name: str = ""


class Recovery(t.NamedTuple):
    """The recovery action and the host whose data it uses."""

    action: str
    survivor: SurvivingData | None = None
    warnings: tuple[str, ...] = ()


def recover(
    cluster: Cluster | None, hosts: t.Sequence[SurvivingData], consent: Consent, known: t.Sequence[KnownState] = ()
) -> Recovery | Refusal:
    """Plans how to regain quorum. `cluster` is None if no member responds. `known` are the states in other files."""
    if cluster is not None and cluster.has_quorum:
        return _plan_with_quorum(cluster, hosts, consent)
    assessment = assess_survivors(hosts, consent.survivor, consent.cluster_name)
    if isinstance(assessment, Refusal):
        return assessment
    named = find_host(assessment.candidates, consent.survivor)
    chosen = named or assessment.best
    quorum_refusal = None
    if codes.QUORUM_CAN_RETURN not in consent.accept:
        quorum_refusal = _check_quorum_lost(cluster, assessment)
    result = _state_of(_resuming_host(assessment, consent), known)
    written_at = max((state.time or 0 for state in _own_states(result.member_id, known)), default=0)
    # The assessment has compared the members' WALs, which serve here only to tell the histories apart.
    known = [state for state in without_earlier_histories(result, known) if state.kind != WAL]
    # The loss needs the same consents as any recovery, unless the members can be started instead.
    needs_consent = not quorum_refusal and not (named and (consent.database_only or named.has_data))
    confirmation = _confirmation(assessment, chosen) if needs_consent else ""
    is_reverted = _is_reverted(assessment, result, known)
    known += _unusable_states(assessment, hosts)
    doubtful_before = math.inf if is_reverted else written_at
    later_writes = _check_later_writes(result, known, consent, confirmation, doubtful_before)
    if later_writes and not later_writes.is_accepted(consent.accept):
        return later_writes if is_reverted else quorum_refusal or later_writes
    if chosen.has_database_only and not (named and consent.database_only):
        # The assessment has replaced the log position of `chosen` with that of its usable data.
        as_observed = next(host for host in hosts if host.name == chosen.name)
        return quorum_refusal or _damaged_wal(as_observed, assessment)
    if named is None:
        return quorum_refusal or _survivor_required(assessment)
    if named.is_untouched and len(assessment.candidates) == len(hosts) and not assessment.unstartable:
        return Recovery(START, named)
    # No host has used the restored data yet, so the named host is not behind.
    if assessment.best.is_untouched:
        return Recovery(RECOVER, named)
    checks = (
        lambda: _check_quorum_lost(cluster, assessment),
        lambda: _check_up_to_date(named, assessment.best),
        lambda: later_writes,
    )
    outcome = run_checks(checks, consent.accept)
    if isinstance(outcome, Refusal):
        return outcome
    return Recovery(RECOVER, named, warnings=outcome)


def _plan_with_quorum(cluster: Cluster, hosts: t.Sequence[SurvivingData], consent: Consent) -> Recovery | Refusal:
    """Plans the recovery of a cluster that has quorum: no data is lost, so at most members are started."""
    members = [cluster.member(host.directory.member_id or 0) for host in hosts]
    unhealthy = [host for host, member in zip(hosts, members) if not (member and is_healthy(cluster, member))]
    if not unhealthy:
        return Recovery(NOTHING)
    damaged = [host.name for host in unhealthy if host.directory.damaged and not host.is_vacant]
    if consent.survivor and all(members) and not damaged:
        # An interrupted recovery may have left members to start.
        return Recovery(START)
    step: Text
    if len(damaged) == len(unhealthy) == 1:
        name = damaged[0]
        step = advise("The data of {} is damaged. Rebuild it from the others ({}).", name, terms.rebuild(name))
    else:
        # A playbook would try to start the damaged members too.
        start = advise("Start the stopped members ({}).", _START_EACH if damaged else terms.START)
        step = in_order(
            start if any(host.can_start for host in unhealthy) else "",
            advise("Rebuild those that have lost their data ({}).", terms.rebuild(terms.NAME)),
        )
    message = f"the cluster {hex_id(cluster.cluster_id)} has quorum, so there is nothing to recover"
    return Refusal(codes.QUORUM_ALIVE, message, step, before=quorum_of(cluster))


def _check_quorum_lost(cluster: Cluster | None, assessment: Assessment) -> Refusal | None:
    """Refuses a recovery if enough members still have their data to regain quorum."""
    quorum = assessment.possible_quorum(cluster)
    if not quorum.holds:
        return None
    stopped = [host.name for host in assessment.candidates if host.can_start and not host.is_running]
    step: Text = "etcd is running on all of them. Check their logs to see why they cannot reach each other."
    if stopped:
        # A playbook would try to start the damaged members too.
        start = terms.START if all(host.can_start for host in assessment.candidates) else _START_EACH
        step = advise("Start {} ({}).", ", ".join(stopped), start)
    return Refusal(
        codes.QUORUM_CAN_RETURN,
        f"{quorum.healthy} of {quorum.voters} voting members still have their data, and quorum requires "
        f"{quorum.size}, so the cluster can resume without data loss",
        step,
        before=quorum,
    )


def _check_later_writes(
    result: KnownState, known: t.Sequence[KnownState], consent: Consent, confirmation: Text, doubtful_before: float
) -> Refusal | None:
    """Refuses a recovery if a backup, an increment or an unusable member has writes that the result lacks.

    A state from before the Unix time `doubtful_before` may be of an earlier cluster, unless it has the result's puts.
    """
    # Unlike a log, a database has a revision, which shows whether a backup with a higher index has any more writes.
    databases = [state for state in known if state.kind == DATABASE and is_at_most(state.raft_index, result.raft_index)]
    later = later_states(result, known, databases, consent.cluster_name)
    if not later:
        return None
    accept = sorted(consent.accept)
    latest = find_latest(result, later, known)
    if latest:
        latest = latest._replace(accept=[*accept, *latest.accept], forget=consent.cluster_name)
    if latest and (latest.state.time or 0) < doubtful_before and not has_same_puts(latest.state, result):
        latest = latest._replace(is_other_history=True)
    return later_writes_refusal(later, latest, accept, "restore", confirmation)


def _confirmation(assessment: Assessment, chosen: SurvivingData) -> Text:
    """Returns the sentence that asks for the settings with which the user confirms a recovery from this host."""
    lost = ", ".join(voter.label for voter in assessment.loss.unread) or "the other members"
    return advise("Only if {} will never return, also add {}.", lost, _recovery_settings(chosen))


def _unusable_states(assessment: Assessment, hosts: t.Sequence[SurvivingData]) -> list[KnownState]:
    """Returns how far the unusable members had come, unless a majority of the logs proves that they had nothing more.

    By naming the survivor, the user gives up the members of which even that is unknown.
    """
    usable = {host.name for host in assessment.candidates}
    states = [_state_of(host, ()) for host in hosts if host.name not in usable and assessment.loss.is_possible]
    return [state for state in states if state.cluster_id and state.raft_index]


def _resuming_host(assessment: Assessment, consent: Consent) -> SurvivingData:
    """Returns the host with whose data the cluster goes on: one that can start if a quorum can, or else the best."""
    if consent.database_only or not assessment.possible_quorum().holds:
        return assessment.best
    return max((host for host in assessment.candidates if host.can_start), key=lambda host: host.position)


def _is_reverted(assessment: Assessment, result: KnownState, known: t.Iterable[KnownState]) -> bool:
    """Returns whether the logs of a majority end before a saved state, as after a return to a VM snapshot."""
    # A damaged increment has no term.
    is_behind = any(
        is_below(result.raft_index, state.raft_index) or is_below(result.term, state.term) for state in known
    )
    return is_behind and not assessment.loss.is_possible


def _own_states(member_id: str | None, known: t.Iterable[KnownState]) -> list[KnownState]:
    """Returns the states of a member's database and WAL."""
    return [state for state in known if state.kind in (DATABASE, WAL) and member_id and state.member_id == member_id]


def _state_of(host: SurvivingData, known: t.Iterable[KnownState]) -> KnownState:
    """Returns the state with which the host's log ends, or else its usable data. Its `known` states have its puts."""
    directory = host.directory
    term, index = host.position
    member_id = hex_id_or_none(directory.member_id)
    own = _own_states(member_id, known)
    return KnownState(
        kind=DATABASE if host.has_database_only else WAL,
        path="the data",
        cluster_id=hex_id_or_none(directory.cluster_id),
        member_ids=tuple(hex_id(member.member_id) for member in directory.newest_members),
        raft_index=index or None,
        term=term or None,
        member_id=member_id,
        put_digests=next((state.put_digests for state in own if state.put_digests), ()),
        host=host.name,
    )


def _survivor_required(assessment: Assessment) -> Refusal:
    """Returns the refusal that asks the user to confirm a recovery by naming the survivor.

    Only the user can know that the other members are lost: they may be running behind a network partition.
    """
    quorum = assessment.possible_quorum()
    lost = ", ".join(voter.label for voter in assessment.loss.unread)
    create = f"Only if {lost} will never return, create" if lost else "Create"
    if quorum.holds:
        cause = "there is no quorum"
        create = "Only if the members cannot regain it, create"
    elif len(assessment.unstartable) > len(assessment.loss.unread):
        unstartable = ", ".join(voter.label for voter in assessment.unstartable)
        cause = f"there is no quorum without {unstartable}, which cannot start"
    else:
        cause = f"there is no quorum without {lost}, whose data cannot be read"
    return Refusal(
        codes.RECOVERY_UNCONFIRMED,
        f"{cause}; {assessment.best.name} has the newest data left",
        f"{create} a new cluster with " + terms.setting("survivor", assessment.best.name),
        before=quorum,
    )


def _check_up_to_date(survivor: SurvivingData, best: SurvivingData) -> Refusal | None:
    """Refuses a survivor whose data ends before that of the most up-to-date host."""
    if survivor.position == best.position:
        return None
    term, index = survivor.position
    best_term, best_index = best.position
    source = _data_source(survivor)
    best_source = "that" if _data_source(best) == source else f"the {_data_source(best)}"
    return Refusal(
        codes.SURVIVOR_BEHIND,
        f"the {source} of {survivor.name} ends with entry {index} of term {term}, and {best_source} of {best.name} "
        f"with entry {best_index} of term {best_term}, so acknowledged writes would be lost",
        f"Recover from {best.name}: " + _recovery_settings(best),
    )


def _data_source(host: SurvivingData) -> str:
    """Names the part of the host's data that a recovery would use."""
    return "database" if host.has_database_only else "log"


def _recovery_settings(host: SurvivingData) -> Advice:
    """Returns the settings that the user must pass to recover from this host."""
    settings = terms.setting("survivor", host.name)
    if host.has_database_only:
        return settings + " " + terms.setting("database_only", "true")
    return settings


def _damaged_wal(host: SurvivingData, assessment: Assessment) -> Refusal:
    """Returns the refusal to recover from a host with a damaged WAL. Suggests a better host, or accepting the loss."""
    best = assessment.best
    if best.has_data:
        step = f"Recover from {best.name}, whose WAL is intact: " + _recovery_settings(best)
    else:
        loss = describe_database_loss(host.directory)
        step = f"{loss} If no other member will ever return, accept this loss: " + _recovery_settings(host)
    message = f"the WAL of {host.name} cannot be replayed to its end: {'; '.join(host.directory.damaged)}"
    return Refusal(codes.DATA_DAMAGED, message, step, before=assessment.possible_quorum())
