# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a deployment plan as text, within 80 columns if names and URLs allow."""

from __future__ import annotations

import typing as t

from ..deploy.deployment import BOOTSTRAP, TAKE_SNAPSHOT, WIPE, Deployment
from ..deploy.move import DOWNGRADE, RESTART, RESTORE, START, Move
from ..refusals.check_table import checks_text
from ..refusals.quorum import describe_disconnected
from ..rollout.upgrade import UPGRADE
from ..state.hosts import Host
from ..state.model import Cluster, hex_id
from ..state.quorum import Quorum
from ..state.steps import ADD_LEARNER, ADD_VOTER, ENABLE_DOWNGRADE, MOVE_LEADER, PROMOTE, REMOVE, UPDATE_PEER_URLS
from .report import cluster_text

_SIGNS_AND_TEXTS: t.Mapping[str, tuple[str, str]] = {
    ADD_LEARNER: ("+", "add as a learner"),
    ADD_VOTER: ("+", "add"),
    BOOTSTRAP: ("+", "bootstrap"),
    RESTORE: ("+", "restore"),
    START: ("+", "start etcd"),
    PROMOTE: ("+", "promote to a voter"),
    MOVE_LEADER: ("~", "move leadership to it"),
    UPDATE_PEER_URLS: ("~", "update its peer URLs"),
    RESTART: ("~", "restart etcd"),
    TAKE_SNAPSHOT: ("~", "restart, to take a snapshot"),
    UPGRADE: ("~", "upgrade"),
    ENABLE_DOWNGRADE: ("~", "enable the downgrade"),
    DOWNGRADE: ("~", "downgrade"),
    REMOVE: ("-", "remove"),
    WIPE: ("-", "WIPE its stale data"),
}
_REASON_LABELS = {"QUORUM_ETCD_UNIT": "unit", "QUORUM_ETCD_TRUST": "CAs"}
_UNSET = "(not set)"
_MAX_NAMED_SETTINGS = 2


class DueCertificate(t.NamedTuple):
    """A certificate file that is due for renewal on the host `name`."""

    name: str
    file: str
    reason: str


def plan_text(
    cluster: Cluster | None, hosts: t.Sequence[Host], deployment: Deployment, due: t.Sequence[DueCertificate] = ()
) -> str:
    """Returns a plan as text: the current cluster, the moves, certificate renewals, checks and the expected result."""
    lines = _current_state_lines(cluster, hosts)
    for member in deployment.unlisted:
        lines.append(f"Not in the group, left unchanged: {member.label} ({' '.join(member.peer_urls)})")
    if deployment.moves or not due:
        lines += ["", *_move_lines(cluster, deployment, hosts)]
    lines += _change_lines(deployment, hosts)
    lines += _certificate_lines(due)
    if deployment.findings:
        lines += ["", checks_text(deployment.findings)]
    lines += ["", _expected_result(cluster, deployment, hosts)]
    return "\n".join(lines) + "\n"


def _current_state_lines(cluster: Cluster | None, hosts: t.Sequence[Host]) -> list[str]:
    """Returns the lines that describe the members or, if `cluster` is None, the data on the hosts."""
    if cluster is not None:
        return [
            f"The etcd cluster {hex_id(cluster.cluster_id)}:",
            *(f"    {line}" for line in cluster_text(cluster).splitlines()),
        ]
    with_data = [host for host in hosts if not host.data_dir.is_vacant]
    if not with_data:
        return ["No member responds, and no host has etcd data."]
    names = ", ".join(host.name for host in with_data)
    running = ", ".join(host.name for host in with_data if host.is_running)
    state = f"etcd runs on {running}, but cannot be queried" if running else "No member responds"
    return [f"{state}. Hosts with data of cluster {hex_id(with_data[0].data_dir.cluster_id)}: {names}"]


def _move_lines(cluster: Cluster | None, deployment: Deployment, hosts: t.Sequence[Host]) -> list[str]:
    """Returns a heading, and one aligned line for each planned move."""
    if not deployment.moves:
        return ["The plan has no moves."]
    reasons = {host.name: _restart_reasons(host) for host in hosts}
    width = max(len(_member_label(move)) for move in deployment.moves)
    count = len(deployment.moves)
    heading = "The plan has one move:" if count == 1 else f"The plan has {count} moves:"
    lines = [heading]
    for move in deployment.moves:
        sign, _text = _SIGNS_AND_TEXTS[move.action]
        action = _action_text(cluster, deployment, move)
        detail = _move_detail(move, reasons.get(move.name, ""))
        lines.append(f"    {sign} {_member_label(move):<{width}}  {action:<20}  {detail}".rstrip())
    return lines


def _change_lines(deployment: Deployment, hosts: t.Sequence[Host]) -> list[str]:
    """Returns the lines that list the settings, and anything else on the hosts, that change when members start."""
    reconfigured = {
        move.name for move in deployment.moves if move.action in (START, RESTART, RESTORE, UPGRADE, DOWNGRADE)
    }
    started = reconfigured | {move.name for move in deployment.moves if move.action in (BOOTSTRAP, TAKE_SNAPSHOT)}
    changes = []
    notes = []
    for host in hosts:
        if host.name in reconfigured:
            changes += [(change, host.name) for change in host.changes]
        if host.name in started:
            notes += [(note, host.name) for note in host.notes]
    changes.sort(key=lambda pair: pair[0].flag)
    settings = [(f"~ {flag}: {old or _UNSET} -> {new or _UNSET}", name) for (flag, old, new), name in changes]
    return [*_section_lines("Settings that change:", settings, hosts), *_section_lines("On the hosts:", notes, hosts)]


def _section_lines(title: str, entries: t.Iterable[tuple[str, str]], hosts: t.Sequence[Host]) -> list[str]:
    """Returns a titled section for pairs of a text and a host name; empty if there are no entries.

    Hosts with the same text share a line, which names them unless it applies to all hosts.
    """
    names_by_text: dict[str, list[str]] = {}
    for text, name in entries:
        names_by_text.setdefault(text, []).append(name)
    if not names_by_text:
        return []
    lines = ["", title]
    for text, names in names_by_text.items():
        if len(names) >= len(hosts):
            lines.append(f"    {text}")
        else:
            lines.append(f"    {text}  ({', '.join(names)})")
    return lines


def _certificate_lines(due: t.Sequence[DueCertificate]) -> list[str]:
    """Returns the section of a plan that lists the certificates to renew; empty if there are none."""
    if not due:
        return []
    name_width = max(len(certificate.name) for certificate in due)
    file_width = max(len(certificate.file) for certificate in due)
    lines = [f"    ~ {name:<{name_width}}  {file:<{file_width}}  {reason}" for name, file, reason in due]
    return ["", "Certificates to renew, without a restart:", *lines]


def _member_label(move: Move) -> str:
    if move.action == ENABLE_DOWNGRADE:
        return "(all)"
    return move.name or "(no name)"


def _action_text(cluster: Cluster | None, deployment: Deployment, move: Move) -> str:
    """Returns a move's action in words, with the old and new version for an upgrade or a downgrade."""
    _sign, text = _SIGNS_AND_TEXTS[move.action]
    status = None
    if cluster and move.action in (UPGRADE, DOWNGRADE):
        status = cluster.status_of(move.member_id)
    if status:
        return f"{text} {status.version} -> {deployment.release}"
    return text


def _move_detail(move: Move, reasons: str) -> str:
    """Returns the last column of a move's line: the peer URLs, the reasons for a restart, or nothing."""
    if move.action in (ADD_LEARNER, ADD_VOTER, BOOTSTRAP, RESTORE, UPDATE_PEER_URLS) or not move.name:
        return " ".join(move.peer_urls)
    if move.action == RESTART:
        return reasons
    return ""


def _restart_reasons(host: Host) -> str:
    """Returns what is outdated on the host, such as `(ETCD_LOG_LEVEL, unit)`."""
    reasons = host.outdated
    non_settings = [name for name in reasons if not name.startswith("ETCD_")]
    setting_count = len(reasons) - len(non_settings)
    if host.changes and setting_count > _MAX_NAMED_SETTINGS:
        # The next section of the plan lists the settings.
        reasons = ("settings", *non_settings)
    labels = [_REASON_LABELS.get(name, name) for name in reasons]
    return f"({', '.join(labels)})"


def _expected_result(cluster: Cluster | None, deployment: Deployment, hosts: t.Sequence[Host]) -> str:
    """Returns the last line of a plan: the state of the cluster afterwards, or what the plan leaves open."""
    if not deployment.is_complete:
        return "Further moves are planned once the members respond."
    if deployment.deferred:
        return f"Outside the limit, left unchanged: {', '.join(deployment.deferred)}"
    if deployment.release and deployment.moves:
        return f"Afterwards: every member runs etcd {deployment.release}"
    if deployment.release:
        return f"Every member runs etcd {deployment.release}"
    voters = len(hosts) + sum(1 for member in deployment.unlisted if member.is_voter)
    quorum = Quorum(voters, voters)
    noun = "voter" if voters == 1 else "voters"
    tolerance = f"tolerates {quorum.fault_tolerance}{_connectivity_caveat(cluster, deployment)}"
    return f"Afterwards: {voters} {noun}, quorum {quorum.size}, {tolerance}"


def _connectivity_caveat(cluster: Cluster | None, deployment: Deployment) -> str:
    """Returns a caveat on the fault tolerance if members may still be disconnected after the plan; otherwise empty."""
    moved = {move.member_id for move in deployment.moves if move.action in (REMOVE, UPDATE_PEER_URLS)}
    if cluster is None or all(moved.intersection(pair) for pair in cluster.disconnected_pairs):
        return ""
    # A restart with other settings or certificates may repair a link, which the plan cannot predict.
    return f" only if all can reach each other. Now {'; '.join(describe_disconnected(cluster))}"
