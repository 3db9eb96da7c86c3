# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that each playbook that a diagnosis suggests (an offer) would accept the cluster's present state."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...archive.health import Verdicts, has_archive, series_version
from ...backup.point_in_time import END
from ...backup.restore_plan import Source, check_snapshot
from ...diagnosis.diagnose import Diagnosis, diagnose
from ...diagnosis.manual import bring_back
from ...diagnosis.members import STOPPED
from ...diagnosis.observation import Observation, Result
from ...diagnosis.offers import Objection, Offer, objection_in, offer_in, offers_in
from ...diagnosis.stored_data import wrong_directory_findings
from ...output.report import refusal_result
from ...records.discovery import Data
from ...records.planning import PlannedHost, RecoveryHost
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import FOREIGN, Advice, advise, in_order, next_step_in, remedies_of
from ...refusals.refusal import Refusal, combine_refusals
from ...refusals.remedy import Remedy
from ...service.jobs import ARCHIVE
from ...state.finding import Finding
from ..data.rebuild import usable_data
from ..existing.ownership import check_operation
from ..identity.identity import name_problems, variable_problems
from ..install.addresses import check_own_address
from ..run.cluster_checks import check_mixed_group
from ..run.group import connection, query_host
from ..run.host_prerequisites import check_foreign_files, check_overridden_settings
from ..run.operations import OPERATIONS
from ..run.requests import recovery_host
from ..run.state import Run, label
from .repetition import repeats_run

# The refusals that rule out `recover`. Its others ask for the operator's confirmation, and print the variables for it.
_AGAINST_RECOVERY = (codes.QUORUM_ALIVE, codes.QUORUM_CAN_RETURN, codes.NO_SURVIVOR, codes.LATER_WRITES_EXIST)
_RECOVERY = Offer("recover")


class _Request(t.TypedDict):
    accept: list[str]


class ClusterRequest(_Request):
    """The arguments of `plan_deployment`, apart from the connection."""

    hosts: list[PlannedHost]
    rebuild: str
    wipe_stale_data: bool
    wait_timeout: float


class RemovalRequest(_Request):
    """The arguments of `ensure_member`, apart from the connection."""

    state: str
    name: str
    member_id: str | None
    wait_timeout: float


class DisarmingRequest(_Request):
    """The arguments of `disarm_alarms`, apart from the connection."""

    compact: bool
    wait_timeout: float


class RecoveryRequest(_Request):
    """The arguments of `plan_recovery`, apart from the connection."""

    hosts: list[RecoveryHost]
    known_states: list[Data]
    cluster_name: str


class Planners(t.NamedTuple):
    """The callbacks with which a suggested playbook is tested. Each runs in check mode, and returns even a failure.

    `read_data` describes a host's data directory, and adds the known `states` in that host's files.
    """

    plan_cluster: t.Callable[[ClusterRequest], Result]
    plan_removal: t.Callable[[RemovalRequest], Result]
    plan_disarming: t.Callable[[DisarmingRequest], Result]
    plan_recovery: t.Callable[[RecoveryRequest], Result]
    read_data: t.Callable[[str], Result]


def verified_diagnosis(run: Run, observation: Observation, planners: Planners) -> Diagnosis:
    """Returns a diagnosis whose advice takes into account which of the suggested playbooks would refuse to run."""
    answers: dict[Offer, Objection | None] = {}
    diagnosis = diagnose(observation)
    # A refusal can lead to other suggestions, so this repeats until all of them are checked.
    while True:
        offers: list[Offer] = []
        for finding in diagnosis.findings:
            offers += offers_in(finding.next_step, observation.context, finding.code)
        unchecked = [offer for offer in dict.fromkeys(offers) if offer not in answers]
        new_answers = {offer: objection_to(run, observation, offer, planners) for offer in unchecked}
        if not any(new_answers.values()):
            is_compared = _RECOVERY in answers or _RECOVERY in new_answers
            return diagnosis if is_compared else _with_reverted_members(run, observation, diagnosis, planners)
        answers.update(new_answers)
        objections = {offer: objection for offer, objection in answers.items() if objection}
        diagnosis = diagnose(replace(observation, objections=objections))


def _with_reverted_members(run: Run, observation: Observation, diagnosis: Diagnosis, planners: Planners) -> Diagnosis:
    """Puts a restore before the advice to start a stopped cluster, if other files have writes that its members lack."""
    if observation.cluster.get("has_quorum") or not any(finding.code == STOPPED for finding in diagnosis.findings):
        return diagnosis
    objection = _objection_to_recovery(run, observation, _RECOVERY, planners)
    if not (objection and objection.instead):
        return diagnosis
    restore = terms.playbook("restore", **dict(objection.instead.variables))
    finding = Finding(
        objection.code,
        f"The members would resume without writes that were saved: {objection.message}.",
        advise("To keep them, restore the latest saved state ({}) instead of starting the members.", restore)
        + objection.caveat,
    )
    return diagnosis._replace(findings=(finding, *diagnosis.findings))


def objection_to(run: Run, observation: Observation, offer: Offer, planners: Planners) -> Objection | None:
    """Returns why a suggested playbook would refuse to run. None if it would not, or if that cannot be verified."""
    if observation.refusal and repeats_run(run, offer):
        return observation.refusal
    refusals = _preflight_refusals(run, observation, offer)
    if not refusals and {("restore_from", "FILE"), ("restore_until", END)} <= set(offer.variables):
        verdicts = archive_verdicts(run, observation, on_new_hosts=False)
        # One archive that may work is enough.
        if all(verdicts.get(result["host"]["name"]) for result in observation.results if has_archive(result)):
            refusals = list(filter(None, verdicts.values()))[:1]
    if refusals:
        return objection_in(refusal_result(combine_refusals(refusals)), observation.context)
    # The plan of a restore needs the snapshot, which the operator selects.
    if offer.is_prepared or offer.playbook == "restore":
        return None
    if offer.playbook == "recover":
        return _objection_to_recovery(run, observation, offer, planners)
    answer = _plan_offer(run, observation, offer, planners)
    return None if answer is None else _objection_in_plan(observation, offer, answer)


def archive_verdicts(run: Run, observation: Observation, on_new_hosts: bool) -> Verdicts:
    """Returns why `restore` with this inventory would refuse each WAL archive of the cluster, or None for no reason.

    With `on_new_hosts`, it must also work after the hosts are lost, with the etcd that the inventory installs.
    """
    results = list(filter(has_archive, observation.results))
    if not results:
        return {}
    preflight = _preflight_refusals(run, observation, Offer("restore", is_prepared=True))
    wanted = [host.options.get("version") for host in run.everywhere if on_new_hosts or not host.observed["version"]]
    releases = [result["version"] for result in observation.results] + wanted
    has_password = {"password", "root_password_file"} & set(connection(run, query_host(run)))
    can_log_in = bool(has_password) or codes.ROOT_PASSWORD_UNKNOWN in run.options.get("accept", ())
    verdicts = {}
    for result in results:
        status = result["jobs"][ARCHIVE]
        newest = (result["backups"] or {}).get("newest") or {}
        source = Source("the archive's backup", 0, series_version(status, newest), bool(newest.get("authentication")))
        refusal = preflight[0] if preflight else check_snapshot(filter(None, releases), source, can_log_in)
        # A stopped host may have missed a restore.
        is_current = observation.cluster.get("cluster_id") in (None, status.get("cluster_id"))
        if is_current and (refusal or source.release):
            verdicts[result["host"]["name"]] = refusal
    return verdicts


def _preflight_refusals(run: Run, observation: Observation, offer: Offer) -> list[Refusal]:
    """Returns the refusals that a suggested playbook would raise before it plans, even with all members repaired."""
    operation = next(operation for operation in OPERATIONS.values() if operation.playbook == offer.playbook)
    accepted = run.options.get("accept", ())
    refusals = [
        refusal
        for guard, refusal in variable_problems(run)
        if not (guard & operation.exempt or refusal.is_accepted(accepted))
    ]
    if operation.deploys or operation.starts_members:
        refusals += check_mixed_group(run)
        # The planner finds these too, but only if the inventory lets it query the cluster.
        refusals += _moved_directory_refusals(observation)
        if observation.unreachable and not (operation.uses_survivor or offer.is_prepared):
            step = Advice(bring_back(observation.unreachable))
            refusals.append(Refusal(codes.HOST_UNREACHABLE, "it needs every host of the group", step))
    if operation.restores_file:
        refusals += [problem.refusal for problem in name_problems(run)]
        for host in run.everywhere:
            if host.desired["is_foreign"]:
                refusals += filter(None, [check_operation(host.options["instance"], operation)])
                refusals += check_foreign_files(host, restores=True)
    if offer.playbook in ("deploy", "replace") and observation.context != FOREIGN:
        for host in run.everywhere:
            refusals += check_overridden_settings(host)
        if not offer.is_prepared:
            for host in run.everywhere:
                refusals += check_own_address(host)
    return refusals


def _moved_directory_refusals(observation: Observation) -> t.Iterator[Refusal]:
    """Yields a refusal for each member whose data is in another directory than the inventory says."""
    for host in observation.hosts:
        for finding in wrong_directory_findings(host):
            yield Refusal(finding.code, finding.message.rstrip("."), finding.next_step)


def _accepted_codes(offer: Offer) -> list[str]:
    """Returns the refusal codes that a suggested command passes in etcd_cluster_accept."""
    return [code for code in dict(offer.variables).get("accept", "").split(",") if code]


def _objection_to_recovery(run: Run, observation: Observation, offer: Offer, planners: Planners) -> Objection | None:
    """Returns why `recover` would refuse even with confirmation. None if it would not, or if that is unknown."""
    # Data that cannot be read is not known to be unusable.
    if observation.failed or observation.skipped:
        return None
    hosts = []
    states = []
    for result in observation.results:
        data = planners.read_data(run.host_of[result["host"]["name"]])
        if "directory" not in data:
            return None
        hosts.append(recovery_host(result["host"], data["directory"]))
        states += data["states"]
    answer = planners.plan_recovery(
        {"hosts": hosts, "known_states": states, "cluster_name": run.options["name"], "accept": _accepted_codes(offer)}
    )
    objection = objection_in(answer, observation.context)
    if not (objection and objection.code in _AGAINST_RECOVERY):
        return None
    return _with_alternatives(objection, remedies_of(next_step_in(answer["refusal"]), observation.context))


def _with_alternatives(objection: Objection, remedies: t.Iterable[Remedy]) -> Objection:
    """Adds the restore that a refused recovery has advised, and the recovery that gives up the later writes."""
    for remedy in remedies:
        advised = offer_in(remedy)
        variables = {name: value for command in remedy.commands for name, value in command.variables}
        if advised and "restore_until" in variables:
            objection = objection._replace(
                instead=advised, caveat=remedy.text.partition(f"{remedy.commands[0].text}.")[2]
            )
        elif {"accept", "recover_from"} <= variables.keys():
            recovery = terms.playbook("recover", **variables)
            loss = advise("To lose those writes, and only if the other members will never return, run {}.", recovery)
            objection = objection._replace(next_step=in_order(objection.next_step, loss), loss=loss)
    return objection


def _plan_offer(run: Run, observation: Observation, offer: Offer, planners: Planners) -> Result | None:
    """Returns the plan or the refusal for a suggested playbook's change, or None if it cannot be verified."""
    variables = dict(offer.variables)
    accept = _accepted_codes(offer)
    member = variables.get("member", "")
    if offer.playbook == "remove":
        name, member_id = ("", member) if member.startswith("0x") else (member, None)
        return planners.plan_removal(
            {"state": "absent", "name": name, "member_id": member_id, "accept": accept, "wait_timeout": 0}
        )
    if offer.playbook == "maintain":
        if observation.is_corrupt:
            # Under a CORRUPT alarm, the refusal is the purpose of the run.
            return None
        return planners.plan_disarming({"compact": True, "accept": accept, "wait_timeout": 0})
    if observation.unseen:
        return None
    restarted = [variables["members"]] if "members" in variables else list(run.host_of)
    hosts: list[PlannedHost] = []
    for result in observation.results:
        host: PlannedHost = result["host"]
        outdated = []
        if offer.playbook == "restart" and host["name"] in restarted:
            outdated = ["requested"]
        hosts.append({**host, "data_dir": usable_data(run, host), "outdated": outdated})
    wipes = variables.get("wipe_stale_data") == "true"
    return planners.plan_cluster(
        {"hosts": hosts, "rebuild": member, "wipe_stale_data": wipes, "accept": accept, "wait_timeout": 0}
    )


def _objection_in_plan(observation: Observation, offer: Offer, answer: t.Mapping[str, t.Any]) -> Objection | None:
    """Returns why a suggested playbook would refuse, given the `answer` of its planner, or None."""
    objection = objection_in(answer, observation.context)
    if objection and objection.code == codes.NO_QUORUM and observation.has_quorum:
        client_urls = []
        for member in observation.cluster["members"]:
            client_urls += member["client_urls"]
        urls = ",".join(client_urls)
        step = f"Revert the client URLs in the inventory, or set etcd_cluster_endpoints to those in use: {urls}"
        return objection._replace(next_step=step)
    if offer.playbook != "restart":
        return objection
    # `restart` refuses a plan with other moves. On another tool's cluster, it also starts stopped members.
    key = "sequence" if observation.context == FOREIGN else "plan"
    moves = answer.get(key, ())
    names = ", ".join(sorted({label(move["member"]) for move in moves if move["action"] != "restart"}))
    if names:
        step = "Make the member list and the inventory group match first."
        return Objection(codes.INVENTORY_DIFFERS, f"the plan would change the membership of {names}", step)
    return objection
