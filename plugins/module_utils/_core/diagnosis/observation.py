# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of the diagnosis: what the cluster and its hosts have reported."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field
from functools import cached_property

from ..archive.health import Verdicts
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
    """A reachable host that is configured as a member. `name` is the member's name, and `host` its inventory name.

    etcd runs from the systemd `unit` or the static pod `manifest`. A plain process has neither.
    """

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
    # The discovered etcd installation. Empty unless another tool has installed the member.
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
    """The member name of a host whose inspection has failed, and the error. `refusal` is its known cause."""

    name: str
    error: str
    refusal: Objection | None = None


class Copy(t.NamedTuple):
    """A member's copy of the database, with its digests by revision.

    `was_copied` says whether the member has received it from a leader, and is None if that is unknown. `problem` says
    why there are no digests.
    """

    digests: t.Mapping[int, str]
    damage: str = ""
    was_copied: bool | None = None
    problem: str = ""


@dataclass(frozen=True)
class Observation:
    """Everything that the cluster and its hosts have reported, as the input of the diagnosis."""

    # The result of etcd_cluster_info, even if it failed.
    cluster: Result
    # The results of host_info, and those of them with evidence about a member.
    results: t.Sequence[Result] = ()
    hosts: t.Sequence[MemberHost] = ()
    # The inspected hosts that have neither data nor the configuration of a member.
    blank_hosts: t.Mapping[str, HostData] = field(default_factory=dict)
    # The member name of each host that Ansible cannot connect to.
    unreachable: t.Mapping[str, str] = field(default_factory=dict)
    # The hosts that were reached, but could not be inspected.
    failed: t.Mapping[str, Uninspected] = field(default_factory=dict)
    # The hosts of the group that are outside the play or its limit.
    skipped: t.Sequence[str] = ()
    # Each member's database by member name, if the databases were compared.
    copies: t.Mapping[str, Copy] = field(default_factory=dict)
    # Whether to compare them even without a sign of a difference.
    compares_data: bool = False
    # The refusal of each suggested playbook run that would fail.
    objections: Objections = field(default_factory=dict)
    # The results of served_certificate.
    handshakes: t.Sequence[Result] = ()
    backups: t.Sequence[HostBackups] = ()
    archives: Verdicts = field(default_factory=dict)
    # The findings about which cluster the hosts belong to.
    identity: t.Sequence[Finding] = ()
    # The findings about clients, and about differences from the inventory.
    others: t.Sequence[Finding] = ()
    context: str = PLAYBOOK
    # The name with which an advised restore is confirmed, if known.
    cluster_name: str = ""
    # The hosts have listed the certificates that expire within this time.
    renew_before_days: float = 0
    # A run has failed in the middle of a change, which it continues when it is repeated.
    is_resumable: bool = False
    # The refusal of the present run's plan.
    refusal: Objection | None = None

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
        return any(CORRUPT in member.get("alarms", ()) for member in self.cluster.get("members", ()))

    @property
    def unseen(self) -> list[str]:
        """The hosts of the group about which nothing is known."""
        return [*self.unreachable, *self.failed, *self.skipped]

    @property
    def wals(self) -> list[WalSpan]:
        """The range of Raft entries in each WAL that was read."""
        wals = []
        for host in self.hosts:
            span = host.evidence["wal_span"]
            if span:
                wals.append(WalSpan(host.name, host.data["cluster_id"], *span))
        return wals

    @cached_property
    def members(self) -> list[KnownMember]:
        """The member list that the cluster has returned, or else the list in the newest data on the hosts."""
        if self.cluster.get("members"):
            return list(self.cluster["members"])
        newest_first = sorted(self.hosts, key=lambda host: -(host.observed["history"]["revision"] or 0))
        stored_lists = [host.evidence["members"] for host in newest_first if host.evidence["members"]]
        if not stored_lists:
            return []
        # Any host may know of a promotion.
        voter_ids: set[str] = set()
        for members in stored_lists:
            voter_ids.update(member["id"] for member in members if not member["is_learner"])
        return [{**member, "is_learner": member["id"] not in voter_ids} for member in stored_lists[0]]

    @property
    def voters(self) -> int:
        """The number of voting members. Without a member list, every configured or uninspected host counts."""
        listed = sum(not member.get("is_learner") for member in self.members)
        return listed or len(self.hosts) + len(self.unseen)

    def member_of(self, host: MemberHost) -> KnownMember | None:
        """Returns the host's entry in the member list, or None if it has none."""
        return self.member_on(host.observed["host"])

    def member_on(self, host: HostData) -> KnownMember | None:
        """Returns the host's member, if any: by the ID in its data or, without an ID, by its name or peer URLs."""
        # A new address or name does not change the ID.
        member_id = host["data_dir"]["member_id"]
        if member_id:
            return next((member for member in self.members if member["id"] == member_id), None)
        for member in self.members:
            if member["name"] == host["name"] or member["peer_urls"] == host["peer_urls"]:
                return member
        return None

    def objection_to(self, step: Text, code: str = "") -> Objection | None:
        """Returns why a playbook that `step` suggests would refuse, or None. `code` is that of the step's finding."""
        offers = offers_in(step, self.context, code)
        return next((self.objections[offer] for offer in offers if offer in self.objections), None)

    def peer_urls_of(self, host: MemberHost) -> list[str]:
        """Returns the host's peer URLs from the member list. The inventory's count only if the host has no member."""
        return (self.member_of(host) or host.observed["host"])["peer_urls"]

    def is_healthy(self, host: MemberHost) -> bool:
        return bool(dict(self.member_of(host) or {}).get("healthy"))

    def responds(self, host: MemberHost) -> bool:
        return bool(dict(self.member_of(host) or {}).get("reachable"))
