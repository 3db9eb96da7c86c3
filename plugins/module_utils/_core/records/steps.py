# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the role's own steps, and the items of its loops."""

from __future__ import annotations

import typing as t

from .certificates import CertificatePlanData
from .clients import ClientState
from .cluster import OutcomeData, PlanData, QuorumData, RaftSnapshot, StatusData
from .discovery import Bundle, Data
from .disposal import Disposal
from .options import Variables


class Scheduled(OutcomeData):
    """The scheduled jobs, such as backups, whose timers a task has installed or removed."""

    jobs: list[str]
    # For an installation, the change to each job.
    changes: dict[str, str]


class GroupCertificates(CertificatePlanData, total=False):
    """The plan for the certificates of all hosts, with details on returning hosts and missing CA keys."""

    # The hosts that are planned as if they had no certificates, by member name. Each has the code, message and next
    # step of the refusal that applies if it is still a member.
    former: dict[str, list[str]]
    # The fields of `KeylessState`, if the hosts trust CAs with which the run cannot sign.
    keyless: Data


class DifferenceData(t.TypedDict):
    """One difference between the inventory and the actual state."""

    kind: str
    # The job, client or flag that it concerns, if any.
    subject: str
    # A line of the plan.
    change: str


class Comparison(t.TypedDict):
    """The differences between the inventory and the actual state."""

    differences: list[DifferenceData]
    # Why the differences may be incomplete.
    unknown: str
    # What must be done before a playbook can remove them, and the codes that it needs accepted.
    obstacle: str
    consents: list[str]


class Firewall(t.TypedDict):
    # The ports that were not yet open.
    ports: list[str]


class _Protections(t.TypedDict, total=False):
    # The state to write to the host's encryption marker. Empty if none is due.
    encryption: str
    # The directives that the member's unit loses.
    dropped_hardening: list[str]


class Checked(_Protections):
    """The result of a host's preflight check: pending preparations, due certificates and other differences."""

    preparations: list[str]
    certificates: GroupCertificates
    differences: list[DifferenceData]


class Conditions(t.TypedDict):
    """The flags that decide which of the role's tasks run after planning. They are the same on all hosts."""

    has_work: bool
    has_quorum: bool
    has_moves: bool
    has_due_certificates: bool
    plans_clients: bool
    needs_review: bool
    needs_certificates: bool
    needs_version: bool
    needs_staging: bool
    needs_completion: bool


class Planned(PlanData, Conditions):
    """The plan for the cluster, with the flags for later tasks and the fate of any data that it discards."""

    is_checked: bool
    disposal: Disposal
    # A restore revokes the leases with a lower TTL. It depends on the time, so it is computed once for all hosts.
    min_lease_ttl: int


class _Verified(t.TypedDict, total=False):
    # Only on the query host, after a deployment with moves.
    status: StatusData


class HistoryData(_Verified):
    """The changes that this run has applied, and the task results that its summaries have already reported."""

    # Pairs of an action and a member.
    applied: list[list[str]]
    # The digests of the results that a summary has covered.
    reported: dict[str, bool]


class _Details(t.TypedDict, total=False):
    """The fields that only some kinds of planned actions have."""

    # Only `update_clients` has this.
    endpoints: list[str]
    # Only the moves of the plan's sequence have the rest.
    id: str
    peer_urls: list[str]
    has_new_peer_urls: bool
    is_restarted: bool
    snapshot: RaftSnapshot


class Turn(_Details):
    """One planned action, as an item of the role's task loop.

    `name` and `host` are the member and its inventory host. Both are empty unless the action concerns a single
    member.
    """

    action: str
    file: str
    name: str
    host: str
    label: str


class Download(t.TypedDict):
    path: str
    checksum: str
    # The arguments of release_archive.
    release: Data


class Downloads(t.TypedDict):
    archives: list[Download]


class Wiped(t.TypedDict):
    deleted: list[str]


class Retired(t.TypedDict):
    """The cleanup of the secrets and timers on a removed member's host. `host` is empty if it could not be cleaned."""

    host: str
    deleted: list[str]
    remaining: list[str]


class Uninstalled(OutcomeData):
    packages: list[str]
    wiped: list[str]
    remaining: list[str]


class Saved(t.TypedDict):
    """The inventory files to which `adopt` has saved the cluster's variables."""

    files: list[str]


class Migration(StatusData):  # pylint: disable=duplicate-bases  # pylint counts TypedDict for each base
    """The cluster before a TLS migration, and each host's address and URLs in the inventory."""

    final_options: dict[str, Variables]


class CaImport(Bundle):
    """A CA of an adopted cluster, to be imported into the role's CA directory.

    `host` and `key` locate a key that the CA directory does not have yet.
    """

    name: str
    host: str
    key: str


class CaKeyData(t.TypedDict, total=False):
    name: str
    content: str


class CaKeys(t.TypedDict):
    results: list[CaKeyData]


class ClientStates(OutcomeData):
    results: list[ClientState]


class SummaryData(t.TypedDict, total=False):
    """The summary that a playbook shows at its end. A preview has only `next_steps`."""

    name: str
    playbook: str
    changes: list[str]
    quorum: QuorumData | None
    unhealthy: list[str]
    endpoints: list[str]
    etcdctl: list[str]
    back_up: list[str]
    # Only `uninstall` has these two, also in a preview.
    remains: list[str]
    affected: list[str]
    next_steps: list[str]
