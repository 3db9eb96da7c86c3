# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Deciding about a recovery: who still answers is observed first."""

from __future__ import annotations

import time
import typing as t

from ..._client import errors
from ..._client.ask import ask_each
from ..._client.errors import EtcdError
from ..._core.backup.recovery import Consent, Recovery, Remains, recover
from ..._core.output.recovery_text import recovery_text
from ..._core.refusals import refusal as codes
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster
from ..._core.state.quorum import Quorum
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..cluster.waiting import SECONDS_FOR_AN_ELECTION, Clock

_PAUSE = 0.5
# Nobody answers. Any other error may hide a cluster that is alive.
_SILENCE = (errors.CONNECTION_REFUSED, errors.TIMEOUT)


def decide(
    pool: EndpointPool, hosts: t.Sequence[Remains], unreachable: t.Sequence[str], consent: Consent, clock: Clock = time
) -> tuple[Recovery, str]:
    """What is to be done, and what people see of it. Raises Refused, EtcdError, InvalidEndpoint."""
    verdict = recover(_settled(pool, clock), hosts, consent)
    text = recovery_text(hosts, unreachable, consent.survivor)
    if isinstance(verdict, Refusal):
        raise Refused(verdict, text="" if verdict.code == codes.QUORUM_ALIVE else text)
    return verdict, text


def _settled(pool: EndpointPool, clock: Clock) -> Cluster | None:
    """Who answers, once an election had time to end."""
    deadline = clock.monotonic() + SECONDS_FOR_AN_ELECTION
    while True:
        cluster = _answering(pool)
        if cluster is None or cluster.has_quorum or not _can_elect(cluster) or clock.monotonic() > deadline:
            return cluster
        clock.sleep(_PAUSE)


def _can_elect(cluster: Cluster) -> bool:
    """Whether enough voters answer for an election to end well."""
    answering = sum(1 for voter in cluster.voters if cluster.status_of(voter.member_id))
    return Quorum(len(cluster.voters), answering).holds


def _answering(pool: EndpointPool) -> Cluster | None:
    try:
        return observe(pool)
    except Refused as refused:
        # Without a quorum nobody can log in.
        if refused.refusal.code != codes.NO_QUORUM:
            raise
    except EtcdError as error:
        if error.code not in _SILENCE and not _is_left_to_learners(pool):
            raise
    return None


def _is_left_to_learners(pool: EndpointPool) -> bool:
    """Whether none but learners answer, and these see no leader: they cannot be a quorum, nor find one.

    A voter that refuses a handshake, say, is no silence: it runs.
    """
    endpoints = [pool.at(url) for url in pool.known]
    answers = ask_each(endpoints, lambda endpoint: endpoint.status(), pool.connection.request_timeout)
    found = [answer.value for answer in answers if answer.value is not None]
    is_silent = all(answer.error is None or answer.error.code in _SILENCE for answer in answers)
    return is_silent and bool(found) and all(status.is_learner and not status.leader_id for status in found)
