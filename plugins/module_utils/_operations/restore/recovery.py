# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes the surviving members and plans a recovery."""

from __future__ import annotations

import time
import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.queries import query_each
from ..._core.backup.later_writes.state import KnownState
from ..._core.backup.recovery import RECOVER, Consent, Recovery, recover
from ..._core.backup.survivors import SurvivingData
from ..._core.output.recovery_text import follow_up_text, recovery_text
from ..._core.refusals import refusal as codes
from ..._core.refusals.advice import PLAYBOOK
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster
from ..._core.state.quorum import Quorum
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..cluster.waiting import ELECTION_WAIT_SECONDS, Clock

_PAUSE_SECONDS = 0.5
# These mean that no member responds. Any other error may hide a running cluster.
_NO_RESPONSE = (errors.CONNECTION_REFUSED, errors.TIMEOUT)
# The next step of these refusals is a recovery.
_BEFORE_RECOVERY = (codes.RECOVERY_UNCONFIRMED, codes.SURVIVOR_BEHIND, codes.DATA_DAMAGED)


def observe_and_plan_recovery(
    pool: EndpointPool,
    hosts: t.Sequence[SurvivingData],
    unreachable: t.Sequence[str],
    consent: Consent,
    clock: Clock = time,
    known: t.Sequence[KnownState] = (),
    context: str = PLAYBOOK,
) -> tuple[Recovery, str]:
    """Returns the recovery plan and its report. Raises Refused, EtcdError, InvalidEndpoint."""
    verdict = recover(_observe_after_election(pool, clock), hosts, consent, known)
    text = recovery_text(hosts, unreachable, consent.survivor)
    leads_to_recovery = verdict.code in _BEFORE_RECOVERY if isinstance(verdict, Refusal) else verdict.action == RECOVER
    if leads_to_recovery:
        text += follow_up_text(hosts, unreachable, consent.survivor, context)
    if not isinstance(verdict, Refusal):
        return verdict, text
    if verdict.code == codes.QUORUM_ALIVE:
        raise Refused(verdict, text="")
    raise Refused(verdict, text=text)


def _observe_after_election(pool: EndpointPool, clock: Clock) -> Cluster | None:
    """Observes the cluster, allowing time for an election to complete."""
    deadline = clock.monotonic() + ELECTION_WAIT_SECONDS
    while True:
        cluster = _try_observe(pool)
        if cluster is None or cluster.has_quorum or not _can_elect(cluster) or clock.monotonic() > deadline:
            return cluster
        clock.sleep(_PAUSE_SECONDS)


def _can_elect(cluster: Cluster) -> bool:
    """Returns whether enough voting members respond to elect a leader."""
    responding = sum(1 for voter in cluster.voters if cluster.status_of(voter.member_id))
    return Quorum(len(cluster.voters), responding).holds


def _try_observe(pool: EndpointPool) -> Cluster | None:
    """Observes the cluster. Returns None if no voting member responds, or if the login fails for lack of quorum."""
    try:
        return observe(pool)
    except Refused as refused:
        # Login is impossible without quorum.
        if refused.refusal.code != codes.NO_QUORUM:
            raise
    except EtcdError as error:
        if error.code not in _NO_RESPONSE and not _only_learners_remain(pool):
            raise
    return None


def _only_learners_remain(pool: EndpointPool) -> bool:
    """Returns whether only leaderless learners respond, which can neither form nor reach a quorum.

    A voting member that returns an error, such as a failed TLS handshake, counts as running.
    """
    endpoints = [pool.at(url) for url in pool.known_urls]
    responses = query_each(endpoints, lambda endpoint: endpoint.status(), pool.connection.request_timeout)
    statuses = [response.value for response in responses if response.value is not None]
    others_down = all(response.error is None or response.error.code in _NO_RESPONSE for response in responses)
    return others_down and bool(statuses) and all(status.is_learner and not status.leader_id for status in statuses)
