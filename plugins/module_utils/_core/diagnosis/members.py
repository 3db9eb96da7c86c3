# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a member is down, or keeps going down, by the evidence of its own host."""

from __future__ import annotations

import shlex
import typing as t

from ..health.consistency import DIFFERS
from ..refusals import terms
from ..refusals.advice import Advice, Content, advise, either, in_order
from ..refusals.remedy import WAIT, Command
from ..service.etcd_log import LOCKED
from ..state.finding import FAILURE, Finding, finding_of
from ..state.hosts import ABSENT, DATA, EMPTY, UNREADABLE
from ..state.peer_urls import addresses
from . import binaries, exits, repairs, stored_data
from .copies import Disagreement, disagreement
from .disks import disk_findings
from .observation import MemberHost, Observation
from .roster import Roster

STOPPED = "member_stopped"
UNSTARTED = "member_unstarted"
_LOST = ("data_lost", "data_damaged", "data_outdated")
_CRASH_LIMIT = 3
# Each client listener accepts that many connections fewer than the limit (etcd server/embed/etcd.go).
_RESERVED_FILES = 150


def member_findings(seen: Observation) -> tuple[list[Finding], Roster]:
    """Finds all causes before any next step, because the repair of one member depends on the state of the others."""
    causes = {host.host: next(_causes(seen, host), None) for host in seen.hosts}
    differing = disagreement(seen)
    wrong = differing.wrong if differing else []
    roster = _roster(seen, causes, differing)
    found = list(differing.findings(lambda _name: repairs.resolve(roster, wrong))) if differing else []
    for host in seen.hosts:
        cause = causes[host.host]
        if cause and host.name not in wrong:
            found.append(cause._replace(member=host.name, next_step=_next_step(roster, host, cause)))
        found += _lost_vote(roster, host)
        found += (finding for finding in disk_findings(host.name, host.observed) if finding != cause)
        if seen.responds(host) or not cause:
            found += _crashes(roster, host)
    return found, roster


def _roster(seen: Observation, causes: t.Mapping[str, Finding | None], differing: Disagreement | None) -> Roster:
    """Sorts the hosts by their causes, which are keyed by inventory name, since two hosts may share a member name."""
    codes = {host: cause.code for host, cause in causes.items() if cause}
    if differing:
        codes.update({host.host: DIFFERS for host in seen.hosts if host.name in differing.wrong})

    def hosts_with(*wanted: str) -> list[MemberHost]:
        return [host for host in seen.hosts if codes.get(host.host, "") in wanted]

    stopped = hosts_with(STOPPED)
    lost = hosts_with(*_LOST, DIFFERS)
    removed = [host for host in hosts_with(exits.REMOVED.code) if _is_no_member(seen, host)]
    unjoined = [*hosts_with(UNSTARTED), *(host for host in hosts_with("") if _is_no_member(seen, host))]
    sorted_hosts = [*hosts_with(""), *stopped, *lost, *removed, *unjoined]
    return Roster(
        seen,
        stopped=stopped,
        blocked=[host for host in seen.hosts if host not in sorted_hosts],
        lost=lost,
        removed=removed,
        unjoined=unjoined,
        unidentified=[host for host in hosts_with(*stored_data.MOVED) if not seen.member_of(host)],
        moved=len(hosts_with("address_changed")),
        held=hosts_with(exits.CHECK_FAILED.code) if differing else [],
        is_disputed=bool(differing and not differing.wrong),
    )


def _is_no_member(seen: Observation, host: MemberHost) -> bool:
    """Without quorum, the member list may be older than the host's data."""
    is_certain = seen.has_quorum or (seen.members and host.data["state"] in (ABSENT, EMPTY))
    return bool(is_certain) and not seen.member_of(host)


def _lost_vote(roster: Roster, host: MemberHost) -> t.Iterator[Finding]:
    """The cluster's own finding, with the command that fits this host."""
    member = roster.seen.member_of(host)
    for reported in roster.seen.cluster.get("findings", ()):
        if member and reported["code"] == "vote_lost" and reported["member"] == member["name"]:
            yield finding_of(reported)._replace(next_step=repairs.restore_vote(roster, host), member=host.name)


def _next_step(roster: Roster, host: MemberHost, cause: Finding) -> Advice:
    if cause.code == exits.UNUSABLE_BINARY.code and binaries.is_repaired_by_deploy(roster, host):
        return advise("Install it again, and start the member ({}).", binaries.DEPLOY)
    return in_order(cause.next_step, _repair(roster, host, cause))


def _repair(roster: Roster, host: MemberHost, cause: Finding) -> Content:
    seen = roster.seen
    if host in roster.lost:
        return repairs.rebuild(roster, host)
    if host in roster.unjoined:
        return repairs.join(roster, host.name, seen.member_of(host))
    if host in roster.removed:
        return repairs.readmit(roster, host)
    if host in roster.held:
        return Command("It starts once the difference between the members is resolved.", WAIT)
    if cause.code in (*stored_data.MOVED, exits.REMOVED.code):
        return ""
    if cause.code == "address_changed" and not cause.next_step:
        return repairs.readdress(roster, host, is_configured=_has_new_address(seen, host))
    is_alive = seen.responds(host) or host.evidence["frozen"] or _is_at_file_limit(host)
    return "" if is_alive else repairs.start(roster, host, cause.code)


def _causes(seen: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """The most fundamental one first. Each next step lacks its playbook."""
    name, evidence = host.name, host.evidence
    if host.observed["service"]["masked"]:
        step = f"Run systemctl unmask {shlex.quote(host.unit)} on {host.host}."
        yield Finding("unit_masked", f"The unit of {name} is masked, so it cannot start.", step, evidence=_state(host))
    yield from stored_data.other_directory(host)
    if _is_no_member(seen, host):
        if host.data["state"] == DATA:
            stored = f"its data is that of member {host.data['member_id']}, which the cluster does not list"
            yield Finding(exits.REMOVED.code, f"{name} was removed from the cluster.", evidence=(stored,))
        return
    yield from (one for one in disk_findings(name, host.observed) if one.severity == FAILURE)
    yield from _missing_data(seen, host)
    yield from _changed_address(seen, host)
    if evidence["open_files"] and _is_at_file_limit(host):
        count, limit = evidence["open_files"]["count"], evidence["open_files"]["limit"]
        message = f"{name} has {count} open files and a limit of {limit}, so it accepts no more client connections."
        apply = Advice(advise("run {}", terms.playbook("deploy")), foreign="restart the member")
        close = f"Close the idle connections (ss -tnp on {host.host})."
        remedies = either(close, advise("Raise LimitNOFILE {}, and {}.", exits.IN_UNIT, apply))
        yield Finding(
            "limit_reached", message, remedies, evidence=(f"etcd reserves {_RESERVED_FILES} for its own use",)
        )
    if seen.responds(host):
        return
    if evidence["frozen"]:
        step = f"Resume it: run kill -CONT {evidence['pid']} on {host.host}."
        yield Finding("member_frozen", f"The process of {name} is suspended.", step, evidence=_state(host))
    for line in (line for line in evidence["complaints"][-1:] if LOCKED in line):
        step = f"Stop any other process that has it locked (lslocks on {host.host}). A large one may only need time."
        yield Finding("data_in_use", f"{name} is waiting to open its database.", step, evidence=(line,))
    if evidence["binary_fault"]:
        yield binaries.binary_finding(host, evidence["binary_fault"], evidence["exit_reason"], *_state(host))
    yield from _exit(host)


def _is_at_file_limit(host: MemberHost) -> bool:
    files = host.evidence["open_files"]
    return bool(files and files["count"] >= files["limit"] - _RESERVED_FILES)


def _missing_data(seen: Observation, host: MemberHost) -> t.Iterator[Finding]:
    data, copy = host.data, seen.copies.get(host.name)
    if stored_data.has_not_joined(seen, host):
        evidence = tuple(filter(None, (host.evidence["exit_reason"], *_state(host))))
        yield Finding(UNSTARTED, f"{host.name} has not joined the cluster, and has no data yet.", evidence=evidence)
    if stored_data.is_missing(seen, host):
        message = f"{host.name} has lost its data: {data['reason'] or data['path'] + ' is empty'}."
        step = "Check first whether its disk only needs to be mounted."
        yield Finding("data_lost", message, step, evidence=_state(host))
    if data["state"] == UNREADABLE:
        yield _cannot_run(host, exits.DAMAGED, str(data["reason"]))
    if copy and copy.damage:
        yield Finding(exits.DAMAGED.code, f"The database of {host.name} is damaged.", evidence=(copy.damage,))


def _changed_address(seen: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """By what the host has and what the member is configured with. Another address in the inventory is drift."""
    member, missing = seen.member_of(host), host.evidence["missing_addresses"]
    if not member or host.data["state"] != DATA or seen.is_healthy(host):
        return
    urls = host.evidence["peer_urls"] or host.observed["host"]["peer_urls"]
    if missing or not addresses(urls) & addresses(member["peer_urls"]):
        evidence = (
            f"{host.host} has the data of member {member['id']}, whose peer URL is {', '.join(member['peer_urls'])}",
            f"the host does not have {', '.join(missing)}" if missing else f"it is to use {', '.join(urls)}",
        )
        yield Finding("address_changed", f"The address of {host.name} has changed.", evidence=evidence)


def _has_new_address(seen: Observation, host: MemberHost) -> bool:
    """Whether the inventory has another address than the member list."""
    return not addresses(host.observed["host"]["peer_urls"]) & addresses(seen.peer_urls_of(host))


def _exit(host: MemberHost) -> t.Iterator[Finding]:
    evidence, line = host.evidence, host.evidence["exit_reason"]
    known = exits.exit_of(line)
    if evidence["inaccessible"] and known in (exits.WRONG_OWNERSHIP, exits.UNKNOWN):
        command = f"chown -R {shlex.quote(evidence['user'])} {shlex.join(evidence['inaccessible'])}"
        owned = exits.WRONG_OWNERSHIP._replace(remedy=f"Run {command} on {host.host}.")
        yield _cannot_run(host, owned, line, f"another user owns files in {', '.join(evidence['inaccessible'])}")
    if evidence["damage"]:
        yield _cannot_run(host, exits.DAMAGED, line, *evidence["damage"])
    if known in exits.OF_DATA and not stored_data.is_about_these_files(host, known):
        message = f"{host.name} is stopped. Its last failure was with other data than it has now."
        if not host.is_running:
            yield Finding(STOPPED, message, evidence=(line, *_state(host)))
        return
    if known is not exits.UNKNOWN:
        yield _cannot_run(host, known, line)
    # The crashes are reported for a member that systemd keeps starting after a kill.
    if "=9/KILL" in line and evidence["crashes"] and host.observed["service"]["state"].startswith("activ"):
        return
    if line:
        yield _cannot_run(host, exits.UNKNOWN._replace(remedy=_read_log(host)), line)
    if not host.is_running:
        yield Finding(STOPPED, f"{host.name} is stopped, and no failure is logged.", evidence=_state(host))


def _cannot_run(host: MemberHost, known: exits.Exit, *lines: str) -> Finding:
    evidence = (*filter(None, lines), *_state(host))
    return Finding(known.code, f"{host.name} cannot run: {known.summary}.", known.remedy, evidence=evidence)


def _state(host: MemberHost) -> tuple[str, ...]:
    runner = f"the unit {host.unit}" if host.unit else "the pod" if host.manifest else "the process"
    return (f"{runner} on {host.host} is {host.observed['service']['state']}",)


def _read_log(host: MemberHost) -> str:
    log = (
        f"journalctl --unit {shlex.quote(host.unit)}" if host.unit else "/var/log/pods" if host.manifest else "its log"
    )
    return f"Find the cause in {log} on {host.host}, and correct it."


def _crashes(roster: Roster, host: MemberHost) -> t.Iterator[Finding]:
    crashes = host.evidence["crashes"]
    if not crashes:
        return
    count = f"{len(crashes)} times" if len(crashes) > 1 else "once"
    kills = [one for one in crashes if exits.exit_of(one["reason"]) is exits.OUT_OF_MEMORY]
    evidence = tuple(f"{one['time']}: {one['reason']}" for one in (kills or crashes)[-_CRASH_LIMIT:])
    code = "out_of_memory" if kills else "member_crashing" if len(crashes) >= _CRASH_LIMIT else "member_restarted"
    message = f"{host.name} has crashed or was killed {count} within a day"
    message += f": {exits.OUT_OF_MEMORY.summary}." if kills else "."
    step = in_order(exits.OUT_OF_MEMORY.remedy if kills else _read_log(host), repairs.restart(roster, host))
    yield Finding(code, message, step, host.name, evidence)
