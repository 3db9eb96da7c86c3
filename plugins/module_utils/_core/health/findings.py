# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Classifies health check results as failures, which need action, or warnings.

Monitoring should alert only on problems that get worse without intervention. Unknown codes are failures.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..backup.backups import HostBackups, backup_problems
from ..diagnosis.finding import WARNINGS, Finding
from ..refusals import terms
from ..refusals.advice import FOREIGN, PLAYBOOK, Advice, Text, advise, wording
from ..state.steps import ADD_LEARNER, ADD_VOTER, REMOVE, UPDATE_PEER_URLS
from ..tls.expiry import Expiring, expiry_lines

# Differences from the inventory group, keyed by the action that fixes them. Concerns cover the other actions.
_NOT_A_MEMBER = advise(
    "is in the inventory group but is not a member. Add it ({}).", terms.managed("quorum.etcd.deploy")
)
_DIFFERENCES: t.Mapping[str, Text] = {
    ADD_LEARNER: _NOT_A_MEMBER,
    ADD_VOTER: _NOT_A_MEMBER,
    UPDATE_PEER_URLS: Advice(
        "has peer URLs that differ from the inventory. Run quorum.etcd.deploy.",
        foreign="has peer URLs that differ from its configuration. Correct that, or run etcdctl member update.",
    ),
    REMOVE: "is a member but is not in the inventory group.",
}
# Members without a host in the group may stay, unless etcd_cluster_remove_unlisted is set.
_ALLOWED = frozenset((REMOVE,))


@dataclass(frozen=True)
class HealthInputs:
    """The inputs of a health check.

    differences: (action, member label) pairs that would make the cluster match its inventory group.
    backups: the scheduled backups of each host.
    unreachable: the names of unreachable hosts.
    handshakes: TLS handshake errors.
    clients: problems of the cluster's clients.
    query_error: the error, if the cluster could not be queried.
    blocked: the reason why the cluster cannot be made to match its inventory group.
    """

    concerns: tuple[Finding, ...] = ()
    differences: tuple[tuple[str, str], ...] = ()
    expiring: tuple[Expiring, ...] = ()
    backups: tuple[HostBackups, ...] = ()
    unreachable: tuple[str, ...] = ()
    handshakes: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    query_error: str = ""
    blocked: str = ""
    is_foreign: bool = False


@dataclass(frozen=True)
class Findings:
    failures: tuple[str, ...]
    warnings: tuple[str, ...]


def findings_of(inputs: HealthInputs) -> Findings:
    """All distinct messages, most severe first."""
    context = FOREIGN if inputs.is_foreign else PLAYBOOK
    query_error = [f"The cluster cannot be queried: {inputs.query_error}"] if inputs.query_error else []
    hosts = [f"The host {name} cannot be reached." for name in inputs.unreachable]
    member_failures = [
        *query_error,
        *(one.text(context) for one in inputs.concerns if one.code not in WARNINGS),
        *hosts,
        *(text for action, text in _differences(inputs) if action not in _ALLOWED),
    ]
    if inputs.blocked and not member_failures:
        # Otherwise the member problems already explain the difference.
        member_failures = [f"The cluster and its inventory group differ: {inputs.blocked}."]
    failures = [*member_failures, *inputs.handshakes, *expiry_lines(inputs.expiring), *backup_problems(inputs.backups)]
    failures += inputs.clients
    warnings = [
        *(one.text(context) for one in inputs.concerns if one.code in WARNINGS),
        *(text for action, text in _differences(inputs) if action in _ALLOWED),
    ]
    return Findings(tuple(dict.fromkeys(failures)), tuple(dict.fromkeys(warnings)))


def _differences(inputs: HealthInputs) -> t.Iterator[tuple[str, str]]:
    for action, name in inputs.differences:
        # The member on an unreachable host only appears to be missing from the group.
        if action in _DIFFERENCES and not (action == REMOVE and inputs.unreachable):
            yield action, f"{name} " + wording(_DIFFERENCES[action], FOREIGN if inputs.is_foreign else PLAYBOOK)
