# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a playbook would accept the observed state: its preflight, and the question to its planner."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...diagnosis.diagnose import Diagnosis, diagnose
from ...diagnosis.manual import bring_back
from ...diagnosis.observation import Observation, Result
from ...diagnosis.offers import Objection, Offer, objection_in, offers_in
from ...diagnosis.stored_data import other_directory
from ...output.report import refusal_result
from ...records.discovery import Data
from ...refusals import refusal as codes
from ...refusals.advice import FOREIGN, Advice
from ...refusals.refusal import Refusal, combined
from ..data.rebuild import usable_data
from ..identity.identity import variable_problems
from ..install.addresses import check_own_address
from ..run.cluster_checks import mixed_group
from ..run.host_prerequisites import overridden_settings
from ..run.operations import OPERATIONS
from ..run.requests import recovery_host
from ..run.state import Run, label

# Its other refusals ask for the operator's confirmation, and print the variables for it.
_AGAINST_RECOVERY = (codes.QUORUM_ALIVE, codes.QUORUM_CAN_RETURN, codes.NO_SURVIVOR)


class Planners(t.NamedTuple):
    """`ask` runs a module with these options in check mode. `read_data` runs etcd_data_dir_info on a host."""

    ask: t.Callable[[str, Data], Result]
    read_data: t.Callable[[str], Result]


def verified_diagnosis(run: Run, seen: Observation, planners: Planners) -> Diagnosis:
    """Diagnoses again until every offered playbook was checked, because a refusal can lead to other offers."""
    answers: dict[Offer, Objection | None] = {}
    diagnosis = diagnose(seen)
    while True:
        offered = [
            offer
            for finding in diagnosis.findings
            for offer in offers_in(finding.next_step, seen.context, finding.code)
        ]
        new = {
            offer: objection_to(run, seen, offer, planners) for offer in dict.fromkeys(offered) if offer not in answers
        }
        if not any(new.values()):
            return diagnosis
        answers.update(new)
        diagnosis = diagnose(replace(seen, objections={offer: found for offer, found in answers.items() if found}))


def objection_to(run: Run, seen: Observation, offer: Offer, planners: Planners) -> Objection | None:
    """Returns why the playbook would refuse. None if it accepts the state, or that cannot be verified."""
    refusals = _preflight(run, seen, offer)
    if refusals:
        return objection_in(refusal_result(combined(refusals)), seen.context)
    # The plan of a restore needs the snapshot, which the operator selects.
    if offer.is_prepared or offer.playbook == "restore":
        return None
    if offer.playbook == "recover":
        return _objection_to_recovery(run, seen, offer, planners)
    question = _question(run, seen, offer)
    return _objection(seen, offer, planners.ask(*question)) if question else None


def _preflight(run: Run, seen: Observation, offer: Offer) -> list[Refusal]:
    """Returns the refusals that no repair of a member ends."""
    operation = next(operation for operation in OPERATIONS.values() if operation.playbook == offer.playbook)
    accepted = run.options.get("accept", ())
    refusals = [
        refusal
        for guard, refusal in variable_problems(run)
        if not (guard & operation.exempt or refusal.is_accepted(accepted))
    ]
    if operation.deploys or operation.starts_members:
        refusals += mixed_group(run)
        # The planner finds these too, but only if the inventory lets it query the cluster.
        moved = (finding for host in seen.hosts for finding in other_directory(host))
        refusals += (Refusal(finding.code, finding.message.rstrip("."), finding.next_step) for finding in moved)
        if seen.unreachable and not (operation.uses_survivor or offer.is_prepared):
            step = Advice(bring_back(seen.unreachable))
            refusals.append(Refusal(codes.HOST_UNREACHABLE, "it needs every host of the group", step))
    if offer.playbook in ("deploy", "replace") and seen.context != FOREIGN:
        refusals += (refusal for host in run.everywhere for refusal in overridden_settings(host))
        if not offer.is_prepared:
            refusals += (refusal for host in run.everywhere for refusal in check_own_address(host))
    return refusals


def _accepted_codes(offer: Offer) -> list[str]:
    return [code for code in dict(offer.variables).get("accept", "").split(",") if code]


def _objection_to_recovery(run: Run, seen: Observation, offer: Offer, planners: Planners) -> Objection | None:
    """Data that cannot be read is not known to be unusable."""
    if seen.failed or seen.skipped:
        return None
    hosts = []
    for result in seen.results:
        data = planners.read_data(run.host_of[result["host"]["name"]])
        if "directory" not in data:
            return None
        hosts.append(recovery_host(result["host"], data["directory"]))
    answer = planners.ask("etcd_recovery_plan", {"hosts": hosts, "accept": _accepted_codes(offer)})
    found = objection_in(answer, seen.context)
    return found if found and found.code in _AGAINST_RECOVERY else None


def _question(run: Run, seen: Observation, offer: Offer) -> tuple[str, Data] | None:
    """The module and its options. None if the offer cannot be verified."""
    variables = dict(offer.variables)
    asked = {"accept": _accepted_codes(offer), "wait_timeout": 0}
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


def _objection(seen: Observation, offer: Offer, answer: t.Mapping[str, t.Any]) -> Objection | None:
    found = objection_in(answer, seen.context)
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
