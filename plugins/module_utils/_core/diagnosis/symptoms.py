# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the cluster itself, and the causes on the hosts that explain them."""

from __future__ import annotations

import typing as t

from ..health.consistency import DIFFERS
from ..refusals import refusal as codes
from ..refusals.advice import Advice, Text, commands_of, in_order, next_step_in, remedies_of
from ..refusals.remedy import drop_remedies
from ..state.finding import Finding, Symptom, finding_of
from ..state.model import LOGIN_ERRORS
from . import manual
from .observation import Observation
from .offers import LATER, offer_in
from .outage import outage_step
from .roster import Roster, label_of

# The findings that say only that a member does not work.
_OF_MEMBER = (
    *("member_unhealthy", "member_unstarted", "vote_lost", "hash_failed"),
    *("removed_member_answers", "not_a_member", "peer_urls_differ"),
)
_OF_OUTAGE = ("no_quorum", "query_failed")
_OF_CLUSTER = (*_OF_OUTAGE, "too_few_healthy", "no_fault_tolerance")
# The findings that state the effect on the cluster, and so are reported even if their cause is known.
EFFECTS = (*_OF_CLUSTER, "alarm")
# The causes that affect connections, and so other members than their own.
BETWEEN_HOSTS = (
    *("peer_unreachable", "name_unresolved", "tls_error"),
    *("certificate_expired", "certificate_unusable", "tls_disabled"),
)
# The findings that compare the hosts with a member list, of which each part of a split cluster has its own.
_OF_SPLIT = (
    *_OF_MEMBER,
    *_OF_CLUSTER,
    *("peer_unreachable", "peer_url_unreachable", "address_changed", "member_removed", "member_unlisted", DIFFERS),
)
# The findings whose next steps change the membership, which is no repair.
_IMPROVEMENTS = ("learner_waiting", "even_size", "member_unlisted")
_UNEXPLAINED = "The other members are enough for a quorum. If they do not form one within a minute, read their logs."
_RUNNING = "Its process is running. Check its log, and the network to its client URL."
_ALL_RUNNING = "etcd is running on all inspected hosts. If they do not form a quorum within a minute, read their logs."


def reported_findings(observation: Observation) -> list[Finding]:
    """Returns the findings of etcd_cluster_info, or its failure."""
    cluster = observation.cluster
    if "concerns" in cluster:
        return list(map(finding_of, cluster.get("findings", cluster["concerns"])))
    reason = cluster.get("refusal") or cluster.get("error")
    if not reason:
        return [Finding("query_failed", f"The cluster cannot be queried: {cluster['msg']}")]
    code = reason["code"] if reason["code"] in ("no_quorum", *LOGIN_ERRORS) else "query_failed"
    message = f"The cluster cannot be queried: {reason['message']}."
    return [Finding(code, message, next_step_in(reason), evidence=tuple(_describe_running_members(observation)))]


def of_slow_login(observation: Observation) -> tuple[Symptom, ...]:
    """Returns the symptoms of a query that failed because no member issued a token in time.

    The refusal's code depends on how many members then passed their health check, which varies while a disk stalls.
    """
    refusal = observation.cluster.get("refusal") or {}
    if "members" in observation.cluster or refusal.get("code") not in (codes.NO_QUORUM, codes.CLUSTER_UNSETTLED):
        return ()
    return tuple(map(Symptom, _OF_OUTAGE))


def _describe_running_members(observation: Observation) -> t.Iterator[str]:
    """Yields a line of evidence for each running member: its state, and the last complaint in its log."""
    for host in observation.hosts:
        if host.is_running and not host.evidence["exit_reason"]:
            is_waiting = host.observed["service"]["state"] == "activating"
            state = "is loading its data or waiting for quorum" if is_waiting else "is running"
            yield ", and logs: ".join((f"{host.name} {state}", *host.evidence["complaints"][-1:]))


def with_split_as_cause(findings: t.Sequence[Finding], context: str) -> list[Finding]:
    """Returns the findings with any split brain first, as the cause of all findings that rely on the member list."""
    splits = [finding for finding in findings if finding.code == codes.SPLIT_BRAIN]
    if not splits:
        return list(findings)
    result = [split._replace(explains=tuple(map(Symptom, _OF_SPLIT))) for split in splits]
    for finding in findings:
        if finding in splits:
            continue
        if commands_of(finding.next_step, context):
            # No member is started or rebuilt before the split is resolved.
            result.append(finding._replace(next_step=LATER))
        else:
            result.append(finding)
    return result


def with_symptoms(roster: Roster, cause: Finding, causes: t.Sequence[Finding]) -> Finding:
    """Returns `cause` with `explains` set to the findings that it explains, alone or with the other `causes`."""
    observation = roster.seen
    symptoms = []
    for label in _member_labels(roster, cause):
        symptoms += [Symptom(code, label) for code in _OF_MEMBER]
    is_between_hosts = cause.code in BETWEEN_HOSTS
    if is_between_hosts:
        symptoms.append(Symptom("peer_url_unreachable", cause.member))
    if cause.code == DIFFERS and observation.is_corrupt:
        symptoms.append(Symptom("alarm"))
    if is_between_hosts or _explains_lost_quorum(roster, cause, causes):
        working = [member for member in observation.members if member not in (*roster.missing, *roster.on_blank_hosts)]
        symptoms += [Symptom("member_unhealthy", label_of(member)) for member in working]
        symptoms += map(Symptom, _OF_CLUSTER)
    elif observation.has_quorum and observation.hosts:
        symptoms += map(Symptom, _OF_CLUSTER)
    itself = Symptom(cause.code, cause.member)
    return cause._replace(explains=tuple(symptom for symptom in symptoms if symptom != itself))


def _member_labels(roster: Roster, cause: Finding) -> list[str]:
    """Returns the names and IDs by which the cluster's findings may refer to the member that `cause` concerns."""
    hosts = [host for host in roster.seen.hosts if host.name == cause.member]
    members = [*roster.members_of(hosts), *roster.registered_for(hosts)]
    is_named = any(member["name"] == cause.member for member in roster.seen.members)
    if cause.code == "host_unreachable" and cause.member and not is_named:
        members += [member for member in roster.unclaimed if member in roster.missing]
    labels = [cause.member, *(member["id"] for member in members), *(member["name"] for member in members)]
    return [label for label in labels if label]


def _explains_lost_quorum(roster: Roster, cause: Finding, causes: t.Sequence[Finding]) -> bool:
    """Returns whether `cause`, together with the other causes, explains why the cluster has no quorum."""
    observation = roster.seen
    if observation.has_quorum or not (observation.hosts or observation.blank_hosts):
        return False
    if roster.is_outage:
        # An outage ends only with its own step, so the cause must include that step.
        outage_remedies = set(remedies_of(outage_step(roster), observation.context))
        return outage_remedies.issubset(remedies_of(cause.next_step, observation.context))
    # One failed member does not explain why two others have no quorum.
    failed_names = {finding.member for finding in causes}
    failed_hosts = [host for host in observation.hosts if host.name in failed_names]
    return not roster.quorum_without(failed_hosts).holds


def with_host_evidence(roster: Roster, symptom: Finding, has_causes: bool) -> Finding:
    """Returns a finding of the cluster with its next step, a guess until now, corrected by what the hosts show."""
    observation = roster.seen
    if symptom.code in _OF_OUTAGE and _is_known_outage(roster):
        return symptom._replace(next_step=outage_step(roster))
    if not observation.hosts:
        return symptom
    if symptom.code == "no_quorum" and not roster.is_incomplete:
        read_logs = _UNEXPLAINED if has_causes else _ALL_RUNNING
        return symptom._replace(next_step=read_logs)
    if symptom.code in _OF_OUTAGE:
        return symptom._replace(next_step=_query_step(roster, symptom.next_step))
    if symptom.code in _IMPROVEMENTS and has_causes:
        return symptom._replace(next_step=LATER)
    for host in observation.hosts:
        member = observation.member_of(host)
        if symptom.code == "member_unhealthy" and member and member["name"] == symptom.member:
            step = _without_playbooks(symptom.next_step, observation.context) or _RUNNING
            return symptom._replace(next_step=step, evidence=(*symptom.evidence, *host.evidence["complaints"][-1:]))
    return symptom


def _query_step(roster: Roster, guess: Text) -> Text:
    """Returns the next step for a cluster that cannot be queried, although it has enough members."""
    step = _without_playbooks(guess, roster.seen.context) or _ALL_RUNNING
    outside = [member for member in roster.running_elsewhere if member in roster.unclaimed]
    if outside and not roster.seen.is_rejected:
        return in_order(manual.add_hosts(roster, outside), step)
    return step


def _is_known_outage(roster: Roster) -> bool:
    """Returns whether the inspected hosts prove that too few members are left for a quorum."""
    observation = roster.seen
    # A host without a recognized member may still run one, unless nothing listens at its client URL.
    is_refused = (observation.cluster.get("error") or {}).get("code") == "connection_refused"
    are_blank = bool(observation.results) and len(observation.blank_hosts) == len(observation.results)
    return bool(observation.hosts or (are_blank and is_refused)) and roster.is_outage


def _without_playbooks(step: Text, context: str) -> Text:
    """Returns a next step without the remedies that run a repair playbook, or an empty string if none remain."""
    # A member that needs a start or a recovery has a finding of its own.
    remedies = drop_remedies(remedies_of(step, context), lambda remedy: offer_in(remedy) is not None)
    if remedies:
        return Advice(remedies)
    return ""
