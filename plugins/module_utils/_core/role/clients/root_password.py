# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a run may reset the root password, and what it advises if etcd rejects the password."""

from __future__ import annotations

import typing as t

from ...output.failed_result import with_next_step
from ...records.discovery import Data
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, wording
from ...refusals.refusal import Refusal
from ...rollout.limit import needs_all_hosts
from ..identity.host_history import identification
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
    """A code that was left in an inventory would let an outdated checkout bring back its password."""
    return codes.ROOT_PASSWORD_LOST in run.options["accept"] and run.options["accept_is_extra"]


def is_reset_requested(run: Run) -> bool:
    is_accepted = run.operation.reconciles and codes.ROOT_PASSWORD_LOST in run.options["accept"]
    return bool(is_accepted and run.root_password and identification(run).current)


def reset_command(run: Run, playbook: str = "deploy") -> str:
    """An extra variable replaces the inventory's codes, so the command repeats them."""
    accept = unique([*run.options.get("accept", ()), codes.ROOT_PASSWORD_LOST])
    return wording(terms.playbook(playbook, accept=",".join(accept)), PLAYBOOK)


def check_reset(run: Run) -> t.Iterator[Refusal]:
    if not run.desired["private_ca"]:
        yield _refusal("the cluster does not use the role's private CA", f"Instead, {_MANUALLY}.")
    elif not run.ca["exists"] or run.ca["problems"]:
        step = " ".join([*run.ca["problems"], f"Run this on a controller that has the CA keys, or {_MANUALLY}."])
        yield _refusal(f"{run.options['ca_dir']} has no usable CA key", step)
    elif not is_reset_confirmed(run):
        yield _refusal(
            f"{codes.ROOT_PASSWORD_LOST} counts only in an extra variable, because an inventory may be outdated",
            f"Remove it from the inventory, and make sure that nobody has changed the password on purpose. Then run "
            f"{reset_command(run)}.",
        )
    elif run.excluded:
        yield needs_all_timers()


def _refusal(reason: str, step: str) -> Refusal:
    message = f"etcd rejects the root password, and this run cannot reset it: {reason}"
    return Refusal(codes.ROOT_PASSWORD_LOST, message, step, binding=True)


def needs_all_timers() -> Refusal:
    return needs_all_hosts("the timers of all hosts need the new root password")


def reset_request(run: Run) -> Data:
    """The options of root_password_reset. A proxy in etcd_cluster_endpoints would not pass the certificate on."""
    issued, cluster = run.root_certificate, identification(run).current
    return {
        "endpoints": [url for host in run.hosts for url in host["client_urls"] if url.startswith("https:")],
        "identity": issued["certificates"][0] + issued["private_keys"][0],
        "cluster_id": cluster.cluster_id if cluster else "",
        "root_password": run.root_password,
        "request_timeout": run.options["request_timeout"],
        "wait_timeout": run.options["wait_timeout"],
    }


def login_step(run: Run) -> str:
    """The ways to a working password that this cluster has."""
    log_in = wording(terms.LOG_IN, PLAYBOOK)
    if any(map(is_foreign, run.options_of.values())):
        return f"{log_in} To change it, use etcdctl user passwd root. If it is lost, {_MANUALLY}."
    reset = f"set a new one and run {reset_command(run)}" if run.desired["private_ca"] else _MANUALLY
    return (
        f"{log_in} To change the password, also set etcd_cluster_previous_root_password to the old one, and "
        f"deploy. If the password is lost, {reset}."
    )


def with_login_step(run: Run, result: t.Mapping[str, t.Any]) -> Data:
    """Replaces the next step of a module, which does not know the cluster's CA. In a restore, that could mislead."""
    error = result.get("error")
    if not isinstance(error, dict) or error["code"] not in PASSWORD_ERRORS or run.operation.restores:
        return dict(result)
    return with_next_step(result, with_backup_waiver(run, login_step(run)), PLAYBOOK)


def with_backup_waiver(run: Run, step: Text) -> Text:
    """Adds the alternative for an operation that needs to log in only for its backup."""
    if not (run.operation.backs_up_first and run.options["backup_before_change"]):
        return step
    return step + " To continue without another backup, use -e etcd_cluster_backup_before_change=false."
