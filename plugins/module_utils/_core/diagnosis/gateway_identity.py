# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members whose HTTP gateway lends the common name of its own certificate to clients that have not logged in.

The gateway forwards each request over gRPC, with the member's certificate. An affected etcd recognizes such a request
only by the client's Accept header, and otherwise takes the certificate's common name as the user.
"""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..state import versions
from ..state.advisories import GATEWAY_LENDS_NAME
from ..state.features import gateway_certificate
from ..state.finding import Finding
from .observation import MemberHost, Observation

_BYPASSED = "authentication_bypassed"
_CAUSE = "The HTTP gateway of {} treats a client that has not logged in as the common name of the member's certificate."
_EFFECTS = {
    _BYPASSED: "That name is a user, whose permissions the client gets.",
    codes.VERSION_BUG: "That name is no user, so the client gets no keys, but it can list members and create leases.",
}
_SET_FLAG = "set etcd's flag enable-grpc-gateway to false, and restart the members one at a time"
_TURN_OFF = Advice(
    _SET_FLAG,
    advise("add enable-grpc-gateway: false to etcd_cluster_settings, and run {}", terms.playbook("deploy")),
    _SET_FLAG,
)
_NEXT_STEP = in_order(
    advise("Unless a client such as Patroni needs the gateway, {}.", _TURN_OFF),
    advise(
        "Otherwise install server certificates without a common name. Then run {}, because the gateway keeps its "
        "connection.",
        terms.playbook("restart"),
    ),
)


class _LentName(t.NamedTuple):
    host: MemberHost
    path: str
    name: str

    @property
    def code(self) -> str:
        """The code of the finding, which is a failure unless the name is known to be no user."""
        users = self.host.evidence["users"]
        return _BYPASSED if users is None or self.name in users else codes.VERSION_BUG


def gateway_findings(observation: Observation) -> t.Iterator[Finding]:
    """Yields a failure for the gateways that lend the name of a user, and a warning for those that lend another."""
    lent_names = [lent for host in observation.hosts for lent in _lent_names(observation, host)]
    for code, effect in _EFFECTS.items():
        affected = [lent for lent in lent_names if lent.code == code]
        if affected:
            members = [lent.host.name for lent in affected]
            yield Finding(
                code,
                f"{_CAUSE.format(', '.join(members))} {effect}",
                _NEXT_STEP,
                member=members[0] if len(members) == 1 else "",
                evidence=tuple(f"{path} on {host.host} has the common name {name}" for host, path, name in affected),
            )


def _lent_names(observation: Observation, host: MemberHost) -> t.Iterator[_LentName]:
    """Yields the name that the gateway of the host's member lends, if any."""
    evidence = host.evidence
    member: t.Mapping[str, t.Any] = observation.member_of(host) or {}
    version = versions.parse(member.get("version") or "")
    if not (evidence.get("authentication") and version and GATEWAY_LENDS_NAME.affects(version)):
        return
    # The evidence lacks the settings in another tool's configuration file.
    path = gateway_certificate(host.instance["settings"]) if host.instance else evidence.get("gateway_certificate")
    for file in evidence["certificates"]:
        if file["path"] == path and file["common_name"]:
            yield _LentName(host, file["path"], file["common_name"])
