# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules' connection options, cluster query and error messages, for the inventory plugin etcd_members."""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from .._client.errors import EtcdError
from .._client.net.addresses import InvalidEndpoint
from .._core.refusals.advice import MODULE, wording
from .._functions.etcd_cluster_info import describe_cluster
from .._functions.failures import failure_result
from .._functions.results import Result
from .._operations.cluster.exceptions import Refused
from .arguments import CONNECTION, CONNECTION_TOGETHER, connection_options, range_problem

# Concerns that leave it open which cluster is meant. Two clusters with the same ID are reported as a split brain.
_FAILURE_CODES = ("cluster_id_mismatch", "split_brain")
# Concerns that make the member list unreliable or its names unstable. Member health is reported in host variables.
_WARNING_CODES = ("removed_member_answers", "no_quorum", "duplicate_name", "slow_disk")


class InventoryError(Exception):
    """The error for invalid inventory options, or a cluster that cannot be queried. The message is for the user."""


def validate_connection(options: t.Mapping[str, t.Any]) -> Result:
    """Validates the connection options as a module does, with environment fallbacks. Raises InventoryError."""
    parameters = {name: value for name, value in options.items() if value is not None}
    validation = ArgumentSpecValidator(CONNECTION, required_together=CONNECTION_TOGETHER).validate(parameters)
    problem = "; ".join(validation.error_messages) or range_problem(validation.validated_parameters)
    if problem:
        raise InventoryError(problem)
    return validation.validated_parameters


def describe_members(options: Result) -> Result:
    """Returns the result of etcd_cluster_info for a single cluster. Raises InventoryError with cause and next step."""
    try:
        cluster = dict(describe_cluster(connection=connection_options(options), expires_within_days=0))
    except (EtcdError, InvalidEndpoint, Refused) as cause:
        raise InventoryError(wording(failure_result(cause)["msg"], MODULE)) from None
    problems = ambiguities(cluster)
    if problems:
        raise InventoryError(" ".join(problems))
    return cluster


def ambiguities(cluster: Result) -> list[str]:
    """Returns the reasons why the endpoints do not identify one cluster."""
    concerns = [concern for concern in cluster["concerns"] if concern["code"] in _FAILURE_CODES]
    return [f"Refused ({concern['code']}): {concern['message']}" for concern in concerns]


def inventory_warnings(cluster: Result) -> list[str]:
    """Returns the reasons why the member list or the member names may be wrong."""
    return [concern["message"] for concern in cluster["concerns"] if concern["code"] in _WARNING_CODES]
