# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for resetting etcd's root password, and the advice for a password that etcd rejects."""

from __future__ import annotations

import typing as t

from ...output.failed_result import with_next_step
from ...records.discovery import Data
from ...records.requests import ResetRequest
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, wording
from ...refusals.refusal import Refusal
from ...rollout.limit import needs_all_hosts
from ..identity.host_history import identify_group
from ..run.state import Run, is_foreign, unique

# The errors that the right password would solve.
PASSWORD_ERRORS = ("auth_failed", "auth_required")
CERTIFICATE_MINUTES = 10
RESET_PLAN = (
    "~ reset the root password with a short-lived certificate, and update the timers\n"
    "Other changes need a login, and are planned after the reset.\n"
)
_MANUALLY = 'follow "Resetting it without the private CA" in docs/guides/authentication.md'


def is_reset_confirmed(run: Run) -> bool:
    """Returns whether the user has accepted a reset of the root password in an extra variable."""
    # A consent that was left in an inventory would let an outdated checkout bring back its password.
    return codes.ROOT_PASSWORD_LOST in run.options["accept"] and run.options["accept_is_extra"]


def is_reset_requested(run: Run) -> bool:
    """Returns whether the user asks a deployment to reset the root password of an existing cluster."""
    is_accepted = run.operation.reconciles and codes.ROOT_PASSWORD_LOST in run.options["accept"]
    return bool(is_accepted and run.root_password and identify_group(run).current)


def reset_command(run: Run) -> str:
    """Returns the playbook command that resets the root password, for use in advice."""
    # An extra variable replaces the inventory's etcd_cluster_accept, so the command repeats its codes.
    accept = unique([*run.options.get("accept", ()), codes.ROOT_PASSWORD_LOST])
    return wording(terms.playbook("deploy", accept=",".join(accept)), PLAYBOOK)


def check_reset(run: Run) -> t.Iterator[Refusal]:
    """Refuses to reset the root password without the private CA's key, the user's confirmation or all hosts."""
    if not run.desired["private_ca"]:
        yield _reset_refusal("the cluster does not use the role's private CA", f"Instead, {_MANUALLY}.")
    elif not run.ca["exists"] or run.ca["problems"]:
        step = " ".join([*run.ca["problems"], f"Run this on a controller that has the CA keys, or {_MANUALLY}."])
        yield _reset_refusal(f"{run.options['ca_dir']} has no usable CA key", step)
    elif not is_reset_confirmed(run):
        yield _reset_refusal(
            f"{codes.ROOT_PASSWORD_LOST} counts only in an extra variable, because an inventory may be outdated",
            f"Remove it from the inventory, and make sure that nobody has changed the password on purpose. Then run "
            f"{reset_command(run)}.",
        )
    elif run.excluded:
        yield limited_password_change_refusal()


def _reset_refusal(reason: str, step: str) -> Refusal:
    message = f"etcd rejects the root password, and this run cannot reset it: {reason}"
    return Refusal(codes.ROOT_PASSWORD_LOST, message, step, binding=True)


def limited_password_change_refusal() -> Refusal:
    """Returns the refusal to change the root password while --limit excludes hosts, whose timers also need it."""
    return needs_all_hosts("the timers of all hosts need the new root password")


def reset_request(run: Run) -> ResetRequest:
    """Returns the arguments of the reset, which logs in with a short-lived certificate."""
    issued = run.root_certificate
    cluster = identify_group(run).current
    # These are the members' own URLs, because a proxy in etcd_cluster_endpoints would not pass the certificate on.
    endpoints = []
    for host in run.hosts:
        endpoints += [url for url in host["client_urls"] if url.startswith("https:")]
    return {
        "endpoints": endpoints,
        "identity": issued["certificates"][0] + issued["private_keys"][0],
        "cluster_id": cluster.cluster_id if cluster else "",
        "root_password": run.root_password,
        "request_timeout": run.options["request_timeout"],
        "wait_timeout": run.options["wait_timeout"],
    }


def login_step(run: Run) -> str:
    """Returns advice on how to provide, change or reset the root password of this cluster."""
    log_in = wording(terms.LOG_IN, PLAYBOOK)
    if any(map(is_foreign, run.options_of.values())):
        return f"{log_in} To change it, use etcdctl user passwd root. If it is lost, {_MANUALLY}."
    reset = f"set a new one and run {reset_command(run)}" if run.desired["private_ca"] else _MANUALLY
    return (
        f"{log_in} To change the password, also set etcd_cluster_previous_root_password to the old one, and "
        f"deploy. If the password is lost, {reset}."
    )


def with_login_step(run: Run, result: t.Mapping[str, t.Any]) -> Data:
    """Returns a copy of a function's result, in which a password error has the advice that fits this cluster.

    The function does not know whether the cluster's CA allows a password reset. A restore keeps the original advice,
    because advice on changing the password could mislead there.
    """
    error = result.get("error")
    if not isinstance(error, dict) or error["code"] not in PASSWORD_ERRORS or run.operation.restores:
        return dict(result)
    return with_next_step(result, with_backup_waiver(run, login_step(run)), PLAYBOOK)


def with_backup_waiver(run: Run, step: Text) -> Text:
    """Returns the advice `step`, plus how to skip the backup if the operation needs to log in only for that backup."""
    if not (run.operation.backs_up_first and run.options["backup_before_change"]):
        return step
    return step + " To continue without another backup, use -e etcd_cluster_backup_before_change=false."
