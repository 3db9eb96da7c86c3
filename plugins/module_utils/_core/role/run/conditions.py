# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the conditions of later tasks from a plan."""

from __future__ import annotations

import typing as t

from ...records.steps import Conditions
from ..clients.clients import has_clients
from ..clients.root_password import is_reset_requested
from ..install import jobs
from .group import lacks_binaries
from .pending import certificates_are_due, has_quorum, installation, needs_staging
from .state import Run


def can_plan_first(run: Run) -> bool:
    """Returns whether `deploy` can plan before it takes the lease that keeps other playbook runs off the hosts."""
    if is_reset_requested(run):
        return False
    certificates = run.certificate_plan
    return not (run.checked["preparations"] or run.excluded or certificates["unusable"] or certificates["cut_off"])


def is_first_plan_current(run: Run, previous_runs: t.Mapping[str, str]) -> bool:
    """Returns whether the plan made before taking the lease still holds, because no other run came in between.

    `previous_runs` has, by host, the ID of the run from which this run has taken over the lease.
    """
    # Discovery has read the last holder of each lease before the plan.
    last_runs = {
        host: options["last_run"] and options["last_run"]["run_id"] for host, options in run.options_of.items()
    }
    return run.maybe_plan is not None and (run.check_mode or previous_runs == last_runs)


def ensures_authentication(run: Run) -> bool:
    """Returns whether the run ensures that authentication is enabled, with the inventory's root password."""
    return bool(run.desired["manages_authentication"] and run.root_password)


def has_unverified_login(run: Run) -> bool:
    """Returns whether the scheduled jobs could be configured with a root password that etcd rejects.

    The run's own queries may have used the previous password, or none: older versions respond to anybody. A restore
    verifies the password in the data that it stages, but a repeated restore stages no data.
    """
    if ensures_authentication(run) or (run.operation.restores and run.plan["restore"]):
        return False
    return bool(run.root_password or (not run.desired["is_foreign"] and jobs.installed_jobs(run)))


def checks_host_certificates(run: Run) -> bool:
    """Returns whether certificates that another tool maintains must be verified before the planned changes.

    Those files may have changed since the member started.
    """
    return bool(run.plan["plan"]) and any(host.desired["host_certificates"] for host in run.everywhere)


def conditions(run: Run) -> Conditions:
    """Returns the conditions that select which tasks run after the plan."""
    plan = run.plan
    installations = [installation(host) for host in run.everywhere]
    # Whether a new member can join, or read a snapshot, depends on the version that is installed.
    needs_version = lacks_binaries(run) and not run.check_mode and (plan["cluster_id"] or run.operation.uses_survivor)
    plans_clients = has_clients(run) and (run.operation.plans_clients or run.whole_rotation)
    has_schedule = any(map(jobs.has_jobs, run.everywhere))
    has_features = ensures_authentication(run) or has_clients(run)
    return {
        "has_work": bool(plan["changed"] or any(host.checked["differences"] for host in run.everywhere)),
        "has_quorum": has_quorum(plan),
        "has_moves": bool(plan["plan"]) and not run.check_mode,
        "has_due_certificates": certificates_are_due(run),
        "plans_clients": plans_clients,
        "needs_review": plans_clients or checks_host_certificates(run),
        "needs_certificates": any(due.protect_ca or due.create_ca or due.issue_certificates for due in installations),
        "needs_version": bool(needs_version),
        "needs_staging": any(map(needs_staging, run.everywhere)),
        "needs_completion": bool(has_schedule or (has_features and not run.check_mode)),
    }
