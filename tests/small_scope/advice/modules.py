# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules that query the cluster: their real rules and results, with a state in place of the network."""

from __future__ import annotations

from collections import defaultdict
from functools import partial

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recovery import Consent, recover
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import (
    member_status_data,
    refusal_result,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import Planners
from ansible_collections.quorum.etcd.plugins.module_utils._functions.failures import failure_result
from ansible_collections.quorum.etcd.plugins.module_utils._module import (
    etcd_cluster_info,
    etcd_cluster_plan,
    etcd_recovery_plan,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.deployment import Decision

from . import reports


def call(state, context, module, args):
    """Returns the result as the role gets it. An option that is not given is None."""
    found = reports.query(state)
    result = _MODULES[module](found, defaultdict(lambda: None, args), context)
    if isinstance(result, Refusal):
        result = refusal_result(result)
    if isinstance(result, EtcdError):
        result = failure_result(result)
    texts = {key: result[key] for key in ("refusal", "error", "findings") if key in result}
    return {**result, **render_advice(texts, context, keeps_remedies=True)}


def planners(state, context):
    def read_data(host):
        return {"directory": reports.data_directory(state, reports.number_of(host)), "states": []}

    return Planners(partial(call, state, context), read_data)


def _cluster_info(cluster, params, context):
    if isinstance(cluster, EtcdError):
        return cluster
    wanted = tuple((host["name"], tuple(host["peer_urls"])) for host in params["desired_members"])
    return {
        **etcd_cluster_info._plan_membership(cluster, wanted),
        "has_quorum": cluster.has_quorum,
        "members": [member_status_data(cluster, member) for member in cluster.members],
        "concerns": [],
        "findings": [finding.module_data(context) for finding in find_concerns(cluster)],
    }


def _cluster_plan(found, params, _context):
    hosts = tuple(map(etcd_cluster_plan.host_of, params["hosts"]))
    cluster = None if isinstance(found, EtcdError) or params["assume_stopped"] else found
    verdict = etcd_cluster_plan.planner_of(params, hosts)(cluster)
    if isinstance(verdict, Refusal):
        return verdict
    return etcd_cluster_plan.result_of(Decision(cluster, verdict), hosts, [])


def _member(cluster, params, _context):
    if isinstance(cluster, EtcdError):
        return cluster
    member_ids = (int(params["member_id"], 16),) if params["member_id"] else ()
    verdict = plan(cluster, Goal(params["state"], Identity(params["name"] or "", member_ids=member_ids)))
    return verdict if isinstance(verdict, Refusal) else {"changed": bool(verdict.steps)}


def _recovery_plan(found, params, _context):
    hosts = list(map(etcd_recovery_plan._parse_host, params["hosts"]))
    consent = Consent(params["survivor"] or "", frozenset(params["accept"]), bool(params["database_only"]))
    verdict = recover(None if isinstance(found, EtcdError) else found, hosts, consent)
    return verdict if isinstance(verdict, Refusal) else {"action": verdict.action}


_MODULES = {
    "etcd_cluster_info": _cluster_info,
    "etcd_cluster_plan": _cluster_plan,
    "etcd_member": _member,
    "etcd_recovery_plan": _recovery_plan,
}
