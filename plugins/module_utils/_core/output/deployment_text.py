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

_SIGNS: t.Mapping[str, tuple[str, str]] = {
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
_MARKS = {"QUORUM_ETCD_UNIT": "unit", "QUORUM_ETCD_TRUST": "CAs"}
_UNSET = "(not set)"


class DueCertificate(t.NamedTuple):
    """A certificate file that is due for renewal on the host `name`."""

    name: str
    file: str
    reason: str


def plan_text(
    cluster: Cluster | None, hosts: t.Sequence[Host], deployment: Deployment, due: t.Sequence[DueCertificate] = ()
) -> str:
    """The current cluster, the planned moves, certificate renewals, checks and the expected result."""
    lines = _current_state(cluster, hosts)
    lines += [
        f"Not in the group, left unchanged: {member.label} ({' '.join(member.peer_urls)})"
        for member in deployment.unlisted
    ]
    moves = [] if due and not deployment.moves else ["", *_moves(cluster, deployment, hosts)]
    lines += [
        *moves,
        *_settings(deployment, hosts),
        *_certificates(due),
        *_checks(deployment),
        "",
        *_expected_result(cluster, deployment, hosts),
    ]
    return "\n".join(lines) + "\n"


def _checks(deployment: Deployment) -> list[str]:
    return ["", checks_text(deployment.findings)] if deployment.findings else []


def _current_state(cluster: Cluster | None, hosts: t.Sequence[Host]) -> list[str]:
    if cluster is not None:
        return [
            f"The etcd cluster {hex_id(cluster.cluster_id)}:",
            *(f"    {line}" for line in cluster_text(cluster).splitlines()),
        ]
    found = [host for host in hosts if not host.data_dir.is_vacant]
    if not found:
        return ["No member responds, and no host has etcd data."]
    held = ", ".join(host.name for host in found)
    running = ", ".join(host.name for host in found if host.is_running)
    state = f"etcd runs on {running}, but cannot be queried" if running else "No member responds"
    return [f"{state}. Hosts with data of cluster {hex_id(found[0].data_dir.cluster_id)}: {held}"]


def _moves(cluster: Cluster | None, deployment: Deployment, hosts: t.Sequence[Host]) -> list[str]:
    if not deployment.moves:
        return ["The plan has no moves."]
    reasons = {host.name: _reasons(host) for host in hosts}
    width = max(len(_name(move)) for move in deployment.moves)
    count = len(deployment.moves)
    head = "The plan has one move:" if count == 1 else f"The plan has {count} moves:"
    lines = (
        f"    {_SIGNS[move.action][0]} {_name(move):<{width}}  {_action_text(cluster, deployment, move):<20}  "
        f"{_detail(move, reasons.get(move.name, ''))}"
        for move in deployment.moves
    )
    return [head, *(line.rstrip() for line in lines)]


def _settings(deployment: Deployment, hosts: t.Sequence[Host]) -> list[str]:
    """Everything that changes when a member starts. Hosts with the same change share a line."""
    started = {move.name for move in deployment.moves if move.action in (START, RESTART, RESTORE, UPGRADE, DOWNGRADE)}
    affected = [host for host in hosts if host.name in started]
    changes = sorted(((one, host.name) for host in affected for one in host.changes), key=lambda pair: pair[0].flag)
    settings = ((f"~ {one.flag}: {one.old or _UNSET} -> {one.new or _UNSET}", name) for one, name in changes)
    started |= {move.name for move in deployment.moves if move.action in (BOOTSTRAP, TAKE_SNAPSHOT)}
    notes = ((note, host.name) for host in hosts if host.name in started for note in host.notes)
    return [*_section("Settings that change:", settings, hosts), *_section("On the hosts:", notes, hosts)]


def _section(title: str, lines: t.Iterable[tuple[str, str]], hosts: t.Sequence[Host]) -> list[str]:
    """`lines` are pairs of a text and the name of a host."""
    names: dict[str, list[str]] = {}
    for text, name in lines:
        names.setdefault(text, []).append(name)
    shown = [
        f"    {text}" + ("" if len(some) >= len(hosts) else f"  ({', '.join(some)})") for text, some in names.items()
    ]
    return ["", title, *shown] if shown else []


def _certificates(due: t.Sequence[DueCertificate]) -> list[str]:
    if not due:
        return []
    name, file = max(len(one.name) for one in due), max(len(one.file) for one in due)
    lines = (f"    ~ {one.name:<{name}}  {one.file:<{file}}  {one.reason}" for one in due)
    return ["", "Certificates to renew, without a restart:", *lines]


def _name(move: Move) -> str:
    return "(all)" if move.action == ENABLE_DOWNGRADE else move.name or "(no name)"


def _action_text(cluster: Cluster | None, deployment: Deployment, move: Move) -> str:
    text = _SIGNS[move.action][1]
    status = cluster.status_of(move.member_id) if cluster and move.action in (UPGRADE, DOWNGRADE) else None
    return f"{text} {status.version} -> {deployment.release}" if status else text


def _detail(move: Move, reasons: str) -> str:
    if move.action in (ADD_LEARNER, ADD_VOTER, BOOTSTRAP, RESTORE, UPDATE_PEER_URLS) or not move.name:
        return " ".join(move.peer_urls)
    return reasons if move.action == RESTART else ""


def _reasons(host: Host) -> str:
    """Many settings are not named here, because the next section lists them."""
    others = [name for name in host.outdated if not name.startswith("ETCD_")]
    is_long = host.changes and len(host.outdated) - len(others) > 2
    return f"({', '.join(_MARKS.get(name, name) for name in (['settings', *others] if is_long else host.outdated))})"


def _expected_result(cluster: Cluster | None, deployment: Deployment, hosts: t.Sequence[Host]) -> list[str]:
    if not deployment.is_complete:
        return ["Further moves are planned once the members respond."]
    if deployment.deferred:
        return [f"Outside the limit, left unchanged: {', '.join(deployment.deferred)}"]
    if deployment.release:
        return [f"{'Afterwards: every' if deployment.moves else 'Every'} member runs etcd {deployment.release}"]
    voters = len(hosts) + sum(1 for member in deployment.unlisted if member.is_voter)
    quorum = Quorum(voters, voters)
    noun = "voter" if voters == 1 else "voters"
    tolerance = f"tolerates {quorum.fault_tolerance}{_unless_disconnected(cluster, deployment)}"
    return [f"Afterwards: {voters} {noun}, quorum {quorum.size}, {tolerance}"]


def _unless_disconnected(cluster: Cluster | None, deployment: Deployment) -> str:
    """A restart with other settings or certificates may repair a link, so the plan cannot predict it."""
    moved = {move.member_id for move in deployment.moves if move.action in (REMOVE, UPDATE_PEER_URLS)}
    if cluster is None or all(moved.intersection(pair) for pair in cluster.disconnected_pairs):
        return ""
    return f" only if all can reach each other. Now {'; '.join(describe_disconnected(cluster))}"
