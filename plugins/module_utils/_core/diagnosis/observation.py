# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of the diagnosis: what the cluster and its hosts have reported."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field
from functools import cached_property

from ..backup.backups import HostBackups, WalSpan
from ..discovery.origins import Distribution
from ..records.discovery import InstanceData
from ..records.evidence import EvidenceData, KnownMember
from ..records.hosts import DataDirData, HostData, Observed
from ..refusals.advice import PLAYBOOK, Text
from ..state.finding import Finding
from ..state.model import CORRUPT, REJECTIONS
from .offers import Objection, Objections, offers_in

Result = t.Mapping[str, t.Any]


class MemberHost(t.NamedTuple):
    """A reachable host that is configured as a member. A plain process has neither `unit` nor `manifest`."""

    name: str
    host: str
    observed: Observed
    evidence: EvidenceData
    data: DataDirData
    unit: str
    manifest: str
    distribution: Distribution | None
    # Whether the playbooks would start this member.
    is_operable: bool
    # etcd_cluster_certificates, and empty on another tool's cluster.
    certificates: str
    # Empty unless another tool has installed the member.
    instance: InstanceData
    # The IP address of its default route, if known.
    address: str
    # The files that the process writes to, but that are no longer at their paths.
    detached: t.Sequence[str]
    # etcd_cluster_install_from, by the path at which the role installs etcd. Empty on another tool's cluster.
    binary_sources: t.Mapping[str, str]

    @property
    def is_running(self) -> bool:
        return self.observed["host"]["running"]


class Uninspected(t.NamedTuple):
    name: str
    error: str


class Copy(t.NamedTuple):
    """A member's database. `was_copied`: it has come from a leader, or None if that is unknown."""

    digests: t.Mapping[int, str]
    damage: str = ""
    was_copied: bool | None = None


@dataclass(frozen=True)
class Observation:
    # The result of etcd_cluster_info, even if it failed.
    cluster: Result
    # The results of etcd_host_info, and those of them with evidence about a member.
    results: t.Sequence[Result] = ()
    hosts: t.Sequence[MemberHost] = ()
    # The inspected hosts that have neither data nor the configuration of a member.
    blank_hosts: t.Mapping[str, HostData] = field(default_factory=dict)
    # Member names by host.
    unreachable: t.Mapping[str, str] = field(default_factory=dict)
    # The hosts that were reached, but could not be inspected.
    failed: t.Mapping[str, Uninspected] = field(default_factory=dict)
    # The hosts of the group that are outside the play or its limit.
    skipped: t.Sequence[str] = ()
    # By member name, if the databases were compared.
    copies: t.Mapping[str, Copy] = field(default_factory=dict)
    # The offered playbooks that their planners refuse.
    objections: Objections = field(default_factory=dict)
    # The results of etcd_served_certificate.
    handshakes: t.Sequence[Result] = ()
    backups: t.Sequence[HostBackups] = ()
    # The findings of the identification, and those about clients and differences from the inventory.
    identity: t.Sequence[Finding] = ()
    others: t.Sequence[Finding] = ()
    context: str = PLAYBOOK
    # The hosts have listed the certificates that expire within this time.
    renew_before_days: float = 0
    # A run has failed in the middle of a change, which it continues when it is repeated.
    is_resumable: bool = False

    @property
    def has_quorum(self) -> bool:
        return bool(self.cluster.get("has_quorum"))

    @property
    def is_rejected(self) -> bool:
        """Whether a member has rejected the query, so that it is unknown which members work."""
        return (self.cluster.get("error") or {}).get("code") in REJECTIONS

    @property
    def is_corrupt(self) -> bool:
        """Whether the CORRUPT alarm is active."""
        return any(CORRUPT in one.get("alarms", ()) for one in self.cluster.get("members", ()))

    @property
    def unseen(self) -> list[str]:
        """The hosts of the group about which nothing is known."""
        return [*self.unreachable, *self.failed, *self.skipped]

    @property
    def wals(self) -> list[WalSpan]:
        spans = ((one, one.evidence["wal_span"]) for one in self.hosts)
        return [WalSpan(one.name, one.data["cluster_id"], *span) for one, span in spans if span]

    @cached_property
    def members(self) -> list[KnownMember]:
        """The cluster's member list, or else that of the newest data. Any host may know of a promotion."""
        if self.cluster.get("members"):
            return list(self.cluster["members"])
        hosts = sorted(self.hosts, key=lambda one: -(one.observed["history"]["revision"] or 0))
        lists = [one.evidence["members"] for one in hosts if one.evidence["members"]]
        voters = {one["id"] for some in lists for one in some if not one["is_learner"]}
        return [{**one, "is_learner": one["id"] not in voters} for some in lists[:1] for one in some]

    @property
    def voters(self) -> int:
        return sum(not one.get("is_learner") for one in self.members) or len(self.hosts) + len(self.unseen)

    def member_of(self, host: MemberHost) -> KnownMember | None:
        return self.member_on(host.observed["host"])

    def member_on(self, host: HostData) -> KnownMember | None:
        """Finds the member by the ID in the host's data, which a new address or name does not change."""
        member_id = host["data_dir"]["member_id"]
        if member_id:
            return next((member for member in self.members if member["id"] == member_id), None)
        for member in self.members:
            if member["name"] == host["name"] or member["peer_urls"] == host["peer_urls"]:
                return member
        return None

    def objection_to(self, step: Text, code: str = "") -> Objection | None:
        """Returns the refusal of a playbook in the next step of the finding `code`, if there is one."""
        offers = offers_in(step, self.context, code)
        return next((self.objections[offer] for offer in offers if offer in self.objections), None)

    def peer_urls_of(self, host: MemberHost) -> list[str]:
        """Where the other members expect it, whatever the inventory says."""
        return (self.member_of(host) or host.observed["host"])["peer_urls"]

    def is_healthy(self, host: MemberHost) -> bool:
        return bool(dict(self.member_of(host) or {}).get("healthy"))

    def responds(self, host: MemberHost) -> bool:
        return bool(dict(self.member_of(host) or {}).get("reachable"))
