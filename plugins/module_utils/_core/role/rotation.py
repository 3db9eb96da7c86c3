# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The steps of `rotate_certificates`. The CA directory shows the stage, so an interrupted rotation resumes."""

from __future__ import annotations

from ..tls.certificates import SETTLED, SIGNING, TAKING_OVER, TRUSTED
from .clients import client_updates, has_clients, trusts_old_ca, unreachable_clients
from .context import Context


def _only_clients_remain(context: Context) -> bool:
    """Whether an earlier rotation was interrupted after the members had finished it."""
    is_settled = context["ca"]["stage"] == SETTLED and context["certificate_plan"]["has_arrived"]
    return bool(context.options["rotate_ca"] and is_settled and trusts_old_ca(context))


def rotation_steps(context: Context) -> list[str]:
    """The files of tasks/rotation to run. Members and clients complete each stage before the next one begins."""
    if context.check_mode:
        return []
    options, clients = context.options, ["update_clients"] if has_clients(context) else []
    roll_out = ["roll_out", *clients]
    if not options["rotate_ca"]:
        # Given certificates may come with new CAs. These, like an extended private CA, need a rolling restart.
        return roll_out if context.desired["given_certificates"] or context.plan["plan"] else ["renew", *clients]
    take_over = ["replace_ca", *roll_out]
    drop_old = [] if options["keep_old_ca"] or options["pause_rotation"] else take_over
    switch = [] if options["pause_rotation"] else ["switch_ca", "renew", *clients, *drop_old]
    begins = context["certificate_plan"]["has_arrived"] and not _only_clients_remain(context)
    return {
        SETTLED: ["create_ca", *roll_out, *switch] if begins else roll_out,
        TRUSTED: [*roll_out, *switch],
        SIGNING: [*roll_out, *drop_old],
        TAKING_OVER: take_over,
    }[context["ca"]["stage"]]


def rotation_text(context: Context) -> str:
    """What a rotation would change; empty for nothing."""
    plan = context["certificate_plan"]
    if _only_clients_remain(context):
        return "The clients would finish an earlier rotation. No new CAs would be created."
    lines = [plan["cut_off"] + plan["text"]]
    if has_clients(context) and (plan["text"] or client_updates(context)):
        lines.append("The clients would follow each stage, one host at a time.")
    if context.options["rotate_ca"] and unreachable_clients(context):
        lines.append(f"The rotation would stop before it locks out {', '.join(unreachable_clients(context))}.")
    return "\n".join(filter(None, lines))
