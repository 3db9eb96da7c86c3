# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The steps of `deploy`, which plans first and takes the lease only if it has work.

Discovery has read the last holder of each host's lease. If that is still the last holder when this run takes the lease,
no other run has changed anything in between, and the first plan is valid.
"""

from __future__ import annotations

from .clients import client_accounts, client_phase, has_clients
from .context import Context, Data
from .files import files_are_current
from .pending import backup_schedule, pending, phases, preparation


def is_undisturbed(context: Context) -> bool:
    """Whether no other run is in progress, and none has left a change unfinished."""
    options = context.results("options")
    return not any(
        options[host]["last_run"]["held"] or observed["files"][options[host]["desired"]["change_record"]]
        for host, observed in context.reachable.items()
    )


def host_work(context: Context) -> Data:
    """What this host needs before the plan, and whether it differs from the inventory apart from the plan."""
    is_behind = phases(context)["install"] or pending(context)["enable_unit"] or backup_schedule(context)
    return {
        "prepare": any(preparation(context).values()) or context.options["manage_firewall"],
        "change": bool(is_behind)
        or context.observed["service"]["dependents_recorded"]
        or not files_are_current(context),
    }


def can_plan_first(context: Context) -> bool:
    """A host whose check was skipped has no value."""
    certificates = context["certificate_plan"]
    is_prepared = all("value" in one and not one["value"]["prepare"] for one in context.results("checked").values())
    return is_prepared and not (certificates.get("unusable") or certificates.get("cut_off"))


def deployment_steps(context: Context) -> list[str]:
    """The task files to run after the first plan."""
    has_work = "plan" not in context.plan or context.plan["changed"] or has_clients(context)
    if has_work or any(one["value"]["change"] for one in context.results("checked").values()):
        return ["deploy/change"]
    steps = {"tls/verify": _verifies_tls(context), "deploy/authentication": context["root_password"]}
    return [step for step, is_needed in steps.items() if is_needed]


def plan_is_current(context: Context) -> bool:
    options = context.results("options")
    return "plan" in context.plan and (
        context.check_mode
        or all(
            lease.get("previous_run") == options[host]["last_run"]["run_id"]
            for host, lease in context.results("lease").items()
        )
    )


def _verifies_tls(context: Context) -> bool:
    return bool(context.options["tls"]) and not context.check_mode


def final_steps(context: Context) -> list[str]:
    """The task files that verify a deployment and complete it, in order."""
    if context.check_mode:
        return []
    authenticates = context["root_password"] and context.desired["manages_authentication"]
    steps = (
        ("deploy/verify_members", context.plan.get("plan")),
        ("tls/verify", _verifies_tls(context)),
        ("clients/accounts", client_accounts(context)),
        ("clients/update", client_phase(context) == "before"),
        ("deploy/enable_authentication", authenticates),
        ("clients/update", client_phase(context) == "after"),
    )
    return [step for step, is_needed in steps if is_needed]
