# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses changes to certificates, client URLs and excluded hosts in a run with --limit."""

from __future__ import annotations

import typing as t

from ...refusals.refusal import INVALID_VARIABLE, Refusal
from ...rollout.limit import needs_all_hosts
from ..clients.endpoints import url_transition
from .pending import has_unfinished_change
from .state import Run


def check_hosts(run: Run) -> t.Iterator[Refusal]:
    """Refuses --limit if an excluded host is selected or has an interrupted change, or if certificates are due."""
    for excluded in map(run.of, run.excluded):
        if has_unfinished_change(excluded):
            yield needs_all_hosts(f"a change was interrupted on {excluded.host}, and must be finished first")
        if run.operation.selects_members and excluded.member_name in run.options["members"]:
            message = f"etcd_cluster_members names {excluded.member_name}, but --limit excludes its host"
            yield Refusal(INVALID_VARIABLE, message, "Use either etcd_cluster_members or --limit.")
    # The plan refuses a new host.
    members = [host["name"] for host in run.hosts if host["data_dir"]["state"] == "data"]
    due = [host["name"] for host in run.certificate_plan["hosts"] if host["due"] and host["name"] in members]
    if run.excluded and run.desired["manages_certificates"] and due:
        yield needs_all_hosts(f"the certificates of {', '.join(due)} change, and every member must accept them")


def check_client_urls(run: Run) -> t.Iterator[Refusal]:
    """Refuses --limit if the members' client URLs change."""
    if not run.excluded or run.operation.selects_members:
        return
    urls_change = any("advertise-client-urls" in host.observed["host"]["changes"] for host in run.everywhere)
    if urls_change or url_transition(run).closing:
        yield needs_all_hosts("the client URLs change, which the clients and the other hosts use")
