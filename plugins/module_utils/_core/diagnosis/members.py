# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out why a member is down, or keeps going down, from the evidence on its own host."""

from __future__ import annotations

import shlex
import typing as t

from ..health.consistency import DIFFERS
from ..refusals import terms
from ..refusals.advice import Advice, Content, advise, either, in_order
from ..refusals.refusal import WOULD_NOT_START
from ..refusals.remedy import WAIT, Command
from ..service.etcd_log import LOCKED
from ..state.finding import FAILURE, Finding, finding_of
from ..state.hosts import ABSENT, DATA, EMPTY, UNREADABLE
from ..state.peer_urls import addresses
from . import binaries, exits, repairs, stored_data
from .copies import Disagreement, find_disagreement
from .disks import disk_findings
from .listeners import UNIX_SOCKET_ONLY, listener_findings
from .observation import MemberHost, Observation
from .roster import Roster

STOPPED = "member_stopped"
UNSTARTED = "member_unstarted"
_LOST = ("data_lost", "data_damaged", "data_outdated")
_CRASH_LIMIT = 3
# Each client listener accepts that many connections fewer than the limit (etcd server/embed/etcd.go).
_RESERVED_FILES = 150


def member_findings(observation: Observation) -> tuple[list[Finding], Roster]:
    """Returns the findings about each inspected member, and the hosts sorted by the repair that they need."""
    # All causes are found before any next step, because the repair of one member depends on the state of the others.
    causes = {host.host: next(_failure_causes(observation, host), None) for host in observation.hosts}
    difference = find_disagreement(observation)
    roster = _build_roster(observation, causes, difference)
    findings: list[Finding] = []
    with_wrong_data: list[str] = []
    if difference:
        with_wrong_data = difference.wrong
        findings += difference.findings(lambda _name: repairs.wrong_data_step(roster, with_wrong_data))
    for host in observation.hosts:
        cause = causes[host.host]
        if cause and host.name not in with_wrong_data:
            findings.append(cause._replace(member=host.name, next_step=_next_step(roster, host, cause)))
        findings += _lost_vote_findings(roster, host)
        findings += (finding for finding in disk_findings(host.name, host.observed) if finding != cause)
        if observation.responds(host) or not cause:
            findings += _crash_findings(roster, host)
    return findings, roster


def _build_roster(
    observation: Observation, causes: t.Mapping[str, Finding | None], difference: Disagreement | None
) -> Roster:
    """Sorts the hosts by the repair that each needs.

    `causes` has the main problem of each host. Its keys are inventory names, since two hosts may share a member name.
    """
    codes = {host: cause.code for host, cause in causes.items() if cause}
    if difference:
        codes.update({host.host: DIFFERS for host in observation.hosts if host.name in difference.wrong})

    def hosts_with(*wanted: str) -> list[MemberHost]:
        return [host for host in observation.hosts if codes.get(host.host, "") in wanted]

    without_cause = hosts_with("")
    stopped = hosts_with(STOPPED)
    lost = hosts_with(*_LOST, DIFFERS)
    removed = [host for host in hosts_with(exits.REMOVED.code) if _has_no_member(observation, host)]
    unjoined = [*hosts_with(UNSTARTED), *(host for host in without_cause if _has_no_member(observation, host))]
    classified = [*without_cause, *stopped, *lost, *removed, *unjoined]
    return Roster(
        observation,
        stopped=stopped,
        blocked=[host for host in observation.hosts if host not in classified],
        lost=lost,
        removed=removed,
        unjoined=unjoined,
        unidentified=[host for host in hosts_with(*stored_data.MOVED) if not observation.member_of(host)],
        moved=len(hosts_with("address_changed")),
        held=hosts_with(exits.CHECK_FAILED.code) if difference else [],
        is_disputed=bool(difference and not difference.wrong),
    )


def _has_no_member(observation: Observation, host: MemberHost) -> bool:
    """Returns whether the cluster is known to have no member on this host."""
    # Without quorum, the member list may be older than the host's data.
    is_certain = observation.has_quorum or (observation.members and host.data["state"] in (ABSENT, EMPTY))
    return bool(is_certain) and not observation.member_of(host)


def _lost_vote_findings(roster: Roster, host: MemberHost) -> t.Iterator[Finding]:
    """Yields the cluster's `vote_lost` finding for the host's member, if any, with a next step that fits the host."""
    member = roster.seen.member_of(host)
    for reported in roster.seen.cluster.get("findings", ()):
        if member and reported["code"] == "vote_lost" and reported["member"] == member["name"]:
            yield finding_of(reported)._replace(next_step=repairs.restore_vote_step(roster, host), member=host.name)


def _next_step(roster: Roster, host: MemberHost, cause: Finding) -> Advice:
    """Returns the whole next step for a member's problem: correcting its cause, then getting the member to run."""
    if cause.code == exits.UNUSABLE_BINARY.code and binaries.is_repaired_by_deploy(roster, host):
        return advise("Install it again, and start the member ({}).", binaries.DEPLOY)
    return in_order(cause.next_step, _repair_step(roster, host, cause))


def _repair_step(roster: Roster, host: MemberHost, cause: Finding) -> Content:
    """Returns the step that gets a member to run once `cause` is corrected. Empty if no further step applies."""
    observation = roster.seen
    if host in roster.lost:
        return repairs.rebuild_step(roster, host)
    if host in roster.unjoined:
        return repairs.join_step(roster, host.name, observation.member_of(host))
    if host in roster.removed:
        return repairs.readmit_step(roster, host)
    if host in roster.held:
        return Command("It starts once the difference between the members is resolved.", WAIT)
    if cause.code in (*stored_data.MOVED, exits.REMOVED.code, UNIX_SOCKET_ONLY):
        return ""
    if cause.code == "address_changed" and not cause.next_step:
        return repairs.new_address_step(roster, host, is_configured=_has_new_address(observation, host))
    is_alive = observation.responds(host) or host.evidence["frozen"] or _is_at_file_limit(host)
    if is_alive:
        return ""
    return repairs.start_step(roster, host, cause.code)


def _failure_causes(observation: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """Yields the reasons why the host's member does not work, the most fundamental first.

    Each next step only corrects the cause, and lacks the playbook that starts or rebuilds the member.
    """
    name = host.name
    if host.observed["service"]["masked"]:
        step = f"Run systemctl unmask {shlex.quote(host.unit)} on {host.host}."
        yield Finding(
            "unit_masked", f"The unit of {name} is masked, so it cannot start.", step, evidence=_service_state(host)
        )
    yield from stored_data.wrong_directory_findings(host)
    if _has_no_member(observation, host):
        if host.data["state"] == DATA:
            stored = f"its data is that of member {host.data['member_id']}, which the cluster does not list"
            yield Finding(exits.REMOVED.code, f"{name} was removed from the cluster.", evidence=(stored,))
        return
    yield from (finding for finding in disk_findings(name, host.observed) if finding.severity == FAILURE)
    yield from _data_findings(observation, host)
    yield from _address_findings(observation, host)
    yield from _file_limit_findings(host)
    if not (observation.responds(host) or host.is_running or host.evidence["exit_reason"]):
        # Otherwise the next step would be to start it as it is.
        harms = (finding for finding in observation.others if finding.code == WOULD_NOT_START)
        yield from (finding for finding in harms if finding.member == name)
    if not observation.responds(host):
        yield from _process_findings(host)
        yield from listener_findings(observation, host)


def _file_limit_findings(host: MemberHost) -> t.Iterator[Finding]:
    """Yields a finding if the member has too many open files to accept client connections."""
    files = host.evidence["open_files"]
    if not (files and _is_at_file_limit(host)):
        return
    message = (
        f"{host.name} has {files['count']} open files and a limit of {files['limit']}, so it accepts no more client "
        "connections."
    )
    apply = Advice(advise("run {}", terms.playbook("deploy")), foreign="restart the member")
    close = f"Close the idle connections (ss -tnp on {host.host})."
    remedies = either(close, advise("Raise LimitNOFILE {}, and {}.", exits.IN_UNIT, apply))
    yield Finding("limit_reached", message, remedies, evidence=(f"etcd reserves {_RESERVED_FILES} for its own use",))


def _process_findings(host: MemberHost) -> t.Iterator[Finding]:
    """Yields why a member does not respond: its process is suspended, waits for a lock, cannot start or has exited."""
    evidence = host.evidence
    if evidence["frozen"]:
        step = f"Resume it: run kill -CONT {evidence['pid']} on {host.host}."
        yield Finding("member_frozen", f"The process of {host.name} is suspended.", step, evidence=_service_state(host))
    complaints = evidence["complaints"]
    if complaints and LOCKED in complaints[-1]:
        step = f"Stop any other process that has it locked (lslocks on {host.host}). A large database opens slowly."
        yield Finding("data_in_use", f"{host.name} is waiting to open its database.", step, evidence=(complaints[-1],))
    if evidence["binary_fault"]:
        yield binaries.binary_finding(host, evidence["binary_fault"], evidence["exit_reason"], *_service_state(host))
    yield from _exit_findings(host)


def _is_at_file_limit(host: MemberHost) -> bool:
    files = host.evidence["open_files"]
    return bool(files and files["count"] >= files["limit"] - _RESERVED_FILES)


def _data_findings(observation: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """Yields findings if the member has no data yet, has lost its data, or has damaged data."""
    data = host.data
    copy = observation.copies.get(host.name)
    if stored_data.has_not_joined(observation, host):
        evidence = tuple(filter(None, (host.evidence["exit_reason"], *_service_state(host))))
        yield Finding(UNSTARTED, f"{host.name} has not joined the cluster, and has no data yet.", evidence=evidence)
    if stored_data.is_missing(observation, host):
        message = f"{host.name} has lost its data: {data['reason'] or data['path'] + ' is empty'}."
        step = "Check first whether its disk only needs to be mounted."
        yield Finding("data_lost", message, step, evidence=_service_state(host))
    if data["state"] == UNREADABLE:
        yield _cannot_run(host, exits.DAMAGED, str(data["reason"]))
    if copy and copy.damage:
        yield Finding(exits.DAMAGED.code, f"The database of {host.name} is damaged.", evidence=(copy.damage,))


def _address_findings(observation: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """Yields a finding if an unhealthy member's host has lost its address, or is configured with another one."""
    member = observation.member_of(host)
    if not member or host.data["state"] != DATA or observation.is_healthy(host):
        return
    missing = host.evidence["missing_addresses"]
    # The member's configuration comes first. Another address that only the inventory has is drift.
    urls = host.evidence["peer_urls"] or host.observed["host"]["peer_urls"]
    if missing:
        change = f"the host does not have {', '.join(missing)}"
    elif addresses(urls).isdisjoint(addresses(member["peer_urls"])):
        change = f"it is configured with {', '.join(urls)}"
    else:
        return
    stored = f"{host.host} has the data of member {member['id']}, whose peer URL is {', '.join(member['peer_urls'])}"
    yield Finding("address_changed", f"The address of {host.name} has changed.", evidence=(stored, change))


def _has_new_address(observation: Observation, host: MemberHost) -> bool:
    """Returns whether the host's peer address in the inventory differs from that in the member list."""
    return not addresses(host.observed["host"]["peer_urls"]) & addresses(observation.peer_urls_of(host))


def _exit_findings(host: MemberHost) -> t.Iterator[Finding]:
    """Yields the explanations for a member's exit that its log and files support, the most specific first."""
    evidence = host.evidence
    line = evidence["exit_reason"]
    reason = exits.classify_exit(line)
    if evidence["inaccessible"] and reason in (exits.WRONG_OWNERSHIP, exits.UNKNOWN):
        command = f"chown -R {shlex.quote(evidence['user'])} {shlex.join(evidence['inaccessible'])}"
        wrong_owner = exits.WRONG_OWNERSHIP._replace(remedy=f"Run {command} on {host.host}.")
        yield _cannot_run(host, wrong_owner, line, f"another user owns files in {', '.join(evidence['inaccessible'])}")
    if evidence["damage"]:
        yield _cannot_run(host, exits.DAMAGED, line, *evidence["damage"])
    if reason in exits.OF_DATA and not stored_data.exit_concerns_current_data(host, reason):
        message = f"{host.name} is stopped. Its last failure was with other data than it has now."
        if not host.is_running:
            yield Finding(STOPPED, message, evidence=(line, *_service_state(host)))
        return
    if reason is not exits.UNKNOWN:
        yield _cannot_run(host, reason, line)
    # The crashes are reported for a member that systemd keeps starting after a kill.
    if "=9/KILL" in line and evidence["crashes"] and host.observed["service"]["state"].startswith("activ"):
        return
    if line:
        yield _cannot_run(host, exits.UNKNOWN._replace(remedy=_read_log_step(host)), line)
    if not host.is_running:
        yield Finding(STOPPED, f"{host.name} is stopped, and no failure is logged.", evidence=_service_state(host))


def _cannot_run(host: MemberHost, reason: exits.Exit, *lines: str) -> Finding:
    """Returns the finding for a member that exits for this reason. The non-empty `lines` become its evidence."""
    evidence = (*filter(None, lines), *_service_state(host))
    return Finding(reason.code, f"{host.name} cannot run: {reason.summary}.", reason.remedy, evidence=evidence)


def _service_state(host: MemberHost) -> tuple[str, ...]:
    """Returns one line of evidence with the state of the member's unit, pod or process."""
    if host.unit:
        runner = f"the unit {host.unit}"
    elif host.manifest:
        runner = "the pod"
    else:
        runner = "the process"
    return (f"{runner} on {host.host} is {host.observed['service']['state']}",)


def _read_log_step(host: MemberHost) -> str:
    """Returns the next step that sends the operator to the member's log."""
    if host.unit:
        log = f"journalctl --unit {shlex.quote(host.unit)}"
    elif host.manifest:
        log = "/var/log/pods"
    else:
        log = "its log"
    return f"Find the cause in {log} on {host.host}, and correct it."


def _crash_findings(roster: Roster, host: MemberHost) -> t.Iterator[Finding]:
    """Yields a finding if the member has crashed or was killed within the last day."""
    crashes = host.evidence["crashes"]
    if not crashes:
        return
    count = f"{len(crashes)} times" if len(crashes) > 1 else "once"
    message = f"{host.name} has crashed or was killed {count} within a day"
    oom_kills = [crash for crash in crashes if exits.classify_exit(crash["reason"]) is exits.OUT_OF_MEMORY]
    if oom_kills:
        code = "out_of_memory"
        message += f": {exits.OUT_OF_MEMORY.summary}"
        remedy = exits.OUT_OF_MEMORY.remedy
    else:
        code = "member_crashing" if len(crashes) >= _CRASH_LIMIT else "member_restarted"
        remedy = _read_log_step(host)
    latest = (oom_kills or crashes)[-_CRASH_LIMIT:]
    evidence = tuple(f"{crash['time']}: {crash['reason']}" for crash in latest)
    yield Finding(code, f"{message}.", in_order(remedy, repairs.restart_step(roster, host)), host.name, evidence)
