# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Whether a playbook would accept the observed state: its preflight, and the question to its planner."""

from __future__ import annotations

import typing as t

from ...diagnosis.observation import Observation
from ...diagnosis.offers import Objection, Offer, objection_in
from ...diagnosis.stored_data import other_directory
from ...output.report import refusal_result
from ...records.discovery import Data
from ...refusals import refusal as codes
from ...refusals.advice import FOREIGN, worded
from ...refusals.refusal import Refusal, combined
from ..data.rebuild import usable_data
from ..identity.identity import variable_problems
from ..install.addresses import check_own_address
from ..run.cluster_checks import mixed_group
from ..run.host_prerequisites import overridden_settings
from ..run.operations import OPERATIONS
from ..run.state import Run, label


def preflight_objection(run: Run, seen: Observation, offer: Offer) -> Objection | None:
    """The refusals that no repair of a member ends."""
    exempt = next(one.exempt for one in OPERATIONS.values() if one.playbook == offer.playbook)
    accepted = run.options.get("accept", ())
    refusals = [
        refusal for guard, refusal in variable_problems(run) if not (guard & exempt or refusal.is_accepted(accepted))
    ]
    if offer.playbook in ("deploy", "replace", "restart"):
        refusals += mixed_group(run)
        # The planner finds these too, but only if the inventory lets it query the cluster.
        moved = (one for host in seen.hosts for one in other_directory(host))
        refusals += (Refusal(one.code, one.message.rstrip("."), one.next_step) for one in moved)
    if offer.playbook in ("deploy", "replace") and seen.context != FOREIGN:
        refusals += (refusal for one in run.everywhere for refusal in overridden_settings(one))
        refusals += (refusal for one in run.everywhere for refusal in check_own_address(one) if not offer.is_prepared)
    return objection_in(worded(refusal_result(combined(refusals)), seen.context)) if refusals else None


def question(run: Run, seen: Observation, offer: Offer) -> tuple[str, Data] | None:
    """The module and its options. None if the offer cannot be verified."""
    if offer.is_prepared:
        return None
    variables = dict(offer.variables)
    asked = {"accept": [one for one in variables.get("accept", "").split(",") if one], "wait_timeout": 0}
    name = variables.get("member", "")
    if offer.playbook == "remove":
        return "etcd_member", {**asked, "state": "absent", "member_id" if name.startswith("0x") else "name": name}
    # Under a CORRUPT alarm, the refusal is the purpose of the run.
    if offer.playbook == "maintain":
        return None if seen.is_corrupt else ("etcd_alarm", {**asked, "state": "absent", "compact": True})
    if seen.unseen:
        return None
    restarted = [variables["members"]] if "members" in variables else list(run.host_of)
    hosts = [
        {
            **found["host"],
            "data_dir": usable_data(run, found["host"]),
            "outdated": ["requested"] if offer.playbook == "restart" and found["host"]["name"] in restarted else [],
        }
        for found in seen.results
    ]
    wipes = variables.get("wipe_stale_data") == "true"
    return "etcd_cluster_plan", {**asked, "hosts": hosts, "rebuild": name or None, "wipe_stale_data": wipes}


def objection(seen: Observation, offer: Offer, answer: t.Mapping[str, t.Any]) -> Objection | None:
    found = objection_in(answer)
    if found and found.code == codes.NO_QUORUM and seen.has_quorum:
        urls = ",".join(url for member in seen.cluster["members"] for url in member["client_urls"])
        step = f"Revert the client URLs in the inventory, or set etcd_cluster_endpoints to those in use: {urls}"
        return found._replace(next_step=step)
    # `restart` refuses a plan with other moves. On another tool's cluster, it also starts stopped members.
    moves = answer.get("sequence" if seen.context == FOREIGN else "plan", ()) if offer.playbook == "restart" else ()
    names = ", ".join(sorted({label(move["member"]) for move in moves if move["action"] != "restart"}))
    if names:
        step = "Make the member list and the inventory group match first."
        return Objection(codes.INVENTORY_DIFFERS, f"the plan would change the membership of {names}", step)
    return found
