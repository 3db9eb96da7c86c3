# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The finding for a member whose binary cannot be executed, and its repair."""

from __future__ import annotations

import shlex

from ..records.evidence import BinaryFault
from ..refusals import terms
from ..refusals.advice import Advice
from ..state import binary_faults as faults
from ..state.finding import Finding
from .exits import UNUSABLE_BINARY
from .observation import MemberHost
from .roster import Roster

_REINSTALL = "Install the etcd version that it ran before at {path} on {host}, or copy that file from another member."
_REINSTALL_PACKAGE = (
    "Reinstall the package of {path} on {host} without changing its version: with apt-get install --reinstall "
    "PACKAGE=VERSION, or with dnf reinstall."
)
# What is wrong with the file, and the repair.
_FAULTS = {
    faults.MISSING: ("does not exist", _REINSTALL),
    faults.NO_PROGRAM: ("has {detail} bytes, and is not a program", _REINSTALL),
    faults.TRUNCATED: ("is truncated to {detail} bytes", _REINSTALL),
    faults.OTHER_MACHINE: ("is for another architecture than {detail}", _REINSTALL),
    faults.NO_INTERPRETER: (
        "needs the interpreter {detail}, which does not exist",
        "Install {detail} on {host}, or replace {path} with an official binary of the version that it ran before.",
    ),
    faults.NO_PERMISSION: ("has the mode {detail}", "Run chmod 755 {path} on {host}."),
    faults.NOEXEC: (
        "is on {detail}, which is mounted with noexec",
        "Run mount -o remount,exec {detail} on {host}, and remove noexec from its entry in /etc/fstab.",
    ),
    faults.DENIED: ("was not executed by systemd (status 203/EXEC)", UNUSABLE_BINARY.remedy),
}
DEPLOY = terms.playbook("deploy")


def binary_finding(host: MemberHost, fault: BinaryFault, *evidence: str) -> Finding:
    """Returns the finding for a binary that cannot be executed, with the manual repair as its next step."""
    problem, repair = _FAULTS[fault["kind"]]
    if _needs_reinstallation(fault) and _installation_source(host, fault) == "package":
        repair = _REINSTALL_PACKAGE
    step = str(repair).format(path=shlex.quote(fault["path"]), detail=shlex.quote(fault["detail"]), host=host.host)
    lines = (f"{fault['path']} {problem.format(**fault)}", *filter(None, evidence))
    return Finding(UNUSABLE_BINARY.code, f"{host.name} cannot run: {UNUSABLE_BINARY.summary}.", step, evidence=lines)


def is_repaired_by_deploy(roster: Roster, host: MemberHost) -> bool:
    """Returns whether the `deploy` playbook would reinstall the host's binary, and could then start all members."""
    observation = roster.seen
    has_other_work = observation.unseen or observation.blank_hosts or roster.lost or roster.removed or roster.unjoined
    if has_other_work or roster.missing or roster.joining or roster.renamed or roster.is_outage:
        return False
    is_refused = observation.objection_to(Advice(DEPLOY), UNUSABLE_BINARY.code)
    return host in roster.blocked and all(map(_deploy_reinstalls_binary, roster.blocked)) and not is_refused


def _deploy_reinstalls_binary(host: MemberHost) -> bool:
    """Returns whether the host has a missing or broken binary that the `deploy` playbook would install again."""
    fault = host.evidence["binary_fault"]
    # A package manager would find its package installed, and do nothing.
    return bool(fault and _needs_reinstallation(fault) and _installation_source(host, fault) == "archive")


def _needs_reinstallation(fault: BinaryFault) -> bool:
    return fault["kind"] in (faults.MISSING, faults.NO_PROGRAM, faults.TRUNCATED, faults.OTHER_MACHINE)


def _installation_source(host: MemberHost, fault: BinaryFault) -> str:
    """Returns etcd_cluster_install_from for the faulty binary, or an empty string if the role did not install it."""
    return host.binary_sources.get(fault["path"], "")
