# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages of `rotate_certificates`. The CA directory shows the stage, so an interrupted rotation resumes."""

from __future__ import annotations

import typing as t

from ...tls.ca_state import SETTLED, SIGNING, TAKING_OVER, TRUSTED
from ..clients.clients import client_updates, has_clients, trusts_old_ca, unreachable_clients
from ..report.changes import applied_changes
from ..run.state import Run
from .signing import keyless_state


def _only_clients_remain(run: Run) -> bool:
    """Returns whether an earlier CA rotation was interrupted after the members had finished it, but not the clients."""
    members_are_done = run.ca["stage"] == SETTLED and run.certificate_plan["has_arrived"]
    # The clients also lack a CA that this run has extended.
    has_changed_trust = any(action == "trust" for action, _name in applied_changes(run))
    if not (run.options["rotate_ca"] and members_are_done and trusts_old_ca(run)):
        return False
    return not has_changed_trust and not keyless_state(run)


class Stages(t.NamedTuple):
    """A flag for each stage of a certificate rotation, which is true if this run performs the stage.

    The stages run in the order of the fields. Members and clients complete each one before the next begins.
    """

    create_ca: bool = False
    roll_out: bool = False
    switch_ca: bool = False
    renew: bool = False
    replace_ca: bool = False


def rotation_stages(run: Run) -> Stages:
    """Returns which stages of a certificate or CA rotation this run performs, given how far earlier runs have come."""
    options = run.options
    # A rotation whose keys are lost begins again.
    stage = SETTLED if keyless_state(run) else run.ca["stage"]
    if run.check_mode:
        return Stages()
    if not options["rotate_ca"]:
        # Given certificates may come with new CAs. These, like an extended private CA, need a rolling restart.
        restarts = bool(run.desired["given_certificates"] or run.plan["plan"])
        return Stages(roll_out=restarts, renew=not restarts)
    if stage == TAKING_OVER:
        return Stages(replace_ca=True)
    begins = stage == SETTLED and run.certificate_plan["has_arrived"] and not _only_clients_remain(run)
    switches = (begins or stage == TRUSTED) and not options["pause_rotation"]
    drops_old = (switches or stage == SIGNING) and not (options["keep_old_ca"] or options["pause_rotation"])
    return Stages(create_ca=begins, roll_out=True, switch_ca=switches, renew=switches, replace_ca=drops_old)


def replacement_text(run: Run) -> str:
    """Returns the text that lists the unusable certificates, which are replaced before the cluster can be queried."""
    plan = run.certificate_plan
    lines = ["Unusable certificates are replaced first:"]
    for name in plan["unusable"]:
        line = f"    ~ {name}  replace the certificates"
        if name in plan["restart_together"]:
            line += ", and restart together with the others"
        lines.append(line)
    return "\n".join(lines)


def rotation_text(run: Run) -> str:
    """Returns a description of what a certificate rotation would change, or an empty string for no change."""
    plan = run.certificate_plan
    if _only_clients_remain(run):
        return "The clients would finish an earlier rotation. No new CAs would be created."
    lines = []
    if keyless_state(run):
        ca_dir = run.options["ca_dir"]
        lines.append(f"The lost CAs would be read from the hosts, and replaced with new ones in {ca_dir}.")
    lines.append(plan["cut_off"] + plan["text"])
    if has_clients(run) and (plan["text"] or client_updates(run)):
        lines.append("The clients would follow each stage, one host at a time.")
    if run.options["rotate_ca"] and unreachable_clients(run):
        lines.append(f"The rotation would stop before it locks out {', '.join(unreachable_clients(run))}.")
    return "\n".join(filter(None, lines))
