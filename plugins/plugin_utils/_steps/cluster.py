# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments and calls that the steps share to query the cluster or wait for it."""

from __future__ import annotations

import typing as t

from ...module_utils._core.records.connection import ConnectionOptions
from ...module_utils._functions import etcd_cluster_info
from .._call import Call
from .._step import Step


class Waiting(t.TypedDict):
    connection: ConnectionOptions
    accept: list[str]
    wait_timeout: float


def waiting(step: Step, *also_accepted: str) -> Waiting:
    """Returns the connection from the step's host, with the user's `wait_timeout` and accepted refusal codes."""
    options = step.run.options
    accept = [*options["accept"], *also_accepted]
    return {"connection": step.connection, "accept": accept, "wait_timeout": options["wait_timeout"]}


def status_call(
    connection: ConnectionOptions,
    desired_members: list[t.Any] | None = None,
    hashes: bool = False,
    count_keys: bool = False,
) -> Call[etcd_cluster_info.ClusterInfo]:
    """Returns the call that describes the cluster. It leaves expiring certificates to the inspection of the hosts."""
    return Call(
        etcd_cluster_info.describe_cluster,
        connection=connection,
        expires_within_days=0,
        desired_members=desired_members,
        hash=hashes,
        count_keys=count_keys,
    )
