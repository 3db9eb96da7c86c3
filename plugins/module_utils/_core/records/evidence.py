# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The field `evidence` of an inspection, from which failures are diagnosed.

Times in text form are in UTC, and sort by date.
"""

from __future__ import annotations

import typing as t

from .cluster import MemberIdentity


class EvidenceRequest(t.TypedDict):
    """The logs, URLs and certificates to examine."""

    # The systemd unit and the static pod whose logs are read. Each may be empty.
    unit: str
    manifest: str
    log_files: list[str]
    # The peer URLs on which the member is to listen, and those of the other members, to which the host connects.
    listen_urls: list[str]
    probe_urls: list[str]
    # The paths `certificate`, `key` and `ca_cert` for these connections, and the seconds to wait for them.
    probe_files: t.Mapping[str, object]
    timeout: float
    # The path of each certificate's key, if it has one.
    certificates: dict[str, str | None]
    # A file beside which the client certificates of other tools are read too, or empty.
    clients_beside: str
    # Whether to read the WAL's span even if the member is running.
    wal_span: bool


class Crash(t.TypedDict):
    time: str
    reason: str


class Port(t.TypedDict):
    """The result of a connection to a peer URL. `unreachable` and `tls_error` are empty if it works."""

    url: str
    unreachable: str
    tls_error: str


class CertificateFile(t.TypedDict):
    path: str
    ca: bool
    common_name: str
    # Both are None if the file has no certificate.
    not_before: str | None
    not_after: str | None
    # `not_after` in seconds since the epoch, or 0.
    expires_at: float
    problem: str


class KnownMember(MemberIdentity):
    is_learner: bool


class OpenFiles(t.TypedDict):
    count: int
    limit: int


class BinaryFault(t.TypedDict):
    """The reason why a unit's program cannot be executed.

    `kind` is from state/binary_faults.py. `detail` is the size, architecture, interpreter, mode or mount point.
    """

    path: str
    kind: str
    detail: str


class EvidenceData(t.TypedDict):
    """The facts about a member's process, log, data, ports and certificates from which failures are diagnosed."""

    pid: int
    frozen: bool
    listening: bool
    open_files: OpenFiles | None
    exit_reason: str
    # Whether the data files have changed since that exit.
    data_is_newer: bool
    # The last entry of the WAL, if it was read.
    last_index: int | None
    # The WAL has every entry after the first index, up to the second. None if it was not read.
    wal_span: list[int] | None
    complaints: list[str]
    crashes: list[Crash]
    damage: list[str]
    inaccessible: list[str]
    binary_fault: BinaryFault | None
    user: str
    members: list[KnownMember]
    # Whether the database has authentication enabled, and the features that the settings enable. None if unknown.
    authentication: bool | None
    features: list[str] | None
    # The names of the users in the database. None if unknown.
    users: list[str] | None
    # The path of the certificate from which etcd can take the user of a gateway request, or empty.
    gateway_certificate: str
    # What the process advertises, or else its settings file. Empty if unknown.
    peer_urls: list[str]
    client_urls: list[str]
    missing_addresses: list[str]
    # The error for each host name in the members' URLs that does not resolve.
    unresolved: dict[str, str]
    ports: list[Port]
    certificates: list[CertificateFile]
    # The host's clock at the start and at the end of the inspection.
    began: float
    ended: float
    now: str
