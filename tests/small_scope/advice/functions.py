# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that query the cluster: their real rules and results, with a state in place of the network."""

from __future__ import annotations

from functools import partial, wraps
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recovery import Consent, recover
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import member_status_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import Planners
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    cluster_plan,
    etcd_cluster_info,
    recovery_plan,
)
from ansible_collections.quorum.etcd.plugins.module_utils._functions.failures import failure_result
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.deployment import Decision
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from . import reports


def _as_in_role(function):
    """Makes a function return its failure, and word its advice for the context."""

    @wraps(function)
    def call(state, context, request):
        try:
            result = function(state, context, request)
        except (Refused, EtcdError) as cause:
            # reports.query caches its errors, whose tracebacks would grow.
            result = failure_result(cause.with_traceback(None))
        texts = {key: result[key] for key in ("refusal", "error", "findings") if key in result}
        return {**result, **render_advice(texts, context, keeps_remedies=True)}

    return call


def planners(state, context):
    def read_data(host):
        return {"directory": reports.data_directory(state, reports.number_of(host)), "states": []}

    return Planners(
        plan_cluster=partial(plan_deployment, state, context),
        plan_removal=partial(ensure_member, state, context),
        plan_disarming=_plan_disarming,
        plan_recovery=partial(plan_recovery, state, context),
        read_data=read_data,
    )


@_as_in_role
def describe_cluster(state, context, request):
    cluster = _required_cluster(state)
    wanted = tuple((host["name"], tuple(host["peer_urls"])) for host in request["desired_members"])
    moves, refusal = etcd_cluster_info._plan_membership(cluster, wanted)
    return {
        "plan": moves,
        "refusal": refusal,
        "has_quorum": cluster.has_quorum,
        "members": [member_status_data(cluster, member) for member in cluster.members],
        "concerns": [],
        "findings": [finding.module_data(context) for finding in find_concerns(cluster)],
    }


@_as_in_role
def plan_deployment(state, _context, request):
    def decide(planner, *_arguments):
        cluster = _cluster_if_any(state)
        return Decision(cluster, _accepted(planner(cluster)))

    with mock.patch.object(cluster_plan, "_decide", decide):
        return cluster_plan.plan_deployment(connection={}, **request)


@_as_in_role
def ensure_member(state, _context, request):
    member_ids = (int(request["member_id"], 16),) if request.get("member_id") else ()
    goal = Goal(request["state"], Identity(request.get("name", ""), member_ids=member_ids))
    return {"changed": bool(_accepted(plan(_required_cluster(state), goal)).steps)}


@_as_in_role
def plan_recovery(state, _context, request):
    hosts = list(map(recovery_plan._parse_host, request["hosts"]))
    consent = Consent(request.get("survivor", ""), frozenset(request["accept"]), request.get("database_only", False))
    return {"action": _accepted(recover(_cluster_if_any(state), hosts, consent)).action}


def _plan_disarming(_request):
    raise AssertionError("no state has an alarm")


def _required_cluster(state):
    found = reports.query(state)
    if isinstance(found, EtcdError):
        raise found
    return found


def _cluster_if_any(state):
    found = reports.query(state)
    return None if isinstance(found, EtcdError) else found


def _accepted(verdict):
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    return verdict
