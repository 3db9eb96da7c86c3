# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of functions, as the role's rules build them. mypy compares each with the signature at its call."""

from __future__ import annotations

import typing as t

from .clients import CertificateRequirements, ProcessSearch
from .discovery import Data, SupervisorData
from .evidence import EvidenceRequest
from .hosts import InspectedJob, RequiredCertificate


class DataPaths(t.TypedDict):
    data_dir: str
    wal_dir: str


class MemberPaths(DataPaths):
    name: str
    peer_urls: list[str]


class InspectedJobs(t.TypedDict):
    backup_timer: str
    backup_dir: str
    jobs: list[InspectedJob]


class ConfigurationFiles(t.TypedDict, total=False):
    member_files: list[str]
    settings_file: str
    first_start_file: str


class Inspection(MemberPaths, InspectedJobs, ConfigurationFiles, total=False):
    """The arguments of `host_info.describe_host`."""

    client_urls: list[str]
    service: str
    supervisor: SupervisorData | None
    program: str
    system_user: str
    system_group: str
    packages: list[str]
    unfinished_file: str
    history_file: str
    replaced_settings: t.Mapping[str, str]
    settings: Data
    environment: t.Mapping[str, str]
    files: list[str]
    directories: list[str]
    read: list[str]
    certificates: list[RequiredCertificate]
    trust_files: list[str]
    expiry_files: list[str]
    expires_within_days: float
    raft_files: bool
    evidence: EvidenceRequest


class Removal(t.TypedDict, total=False):
    """The arguments of `host_cleanup.clean_up`."""

    units: list[str]
    paths: list[str]
    if_empty: list[str]
    kept: list[str]


class ClientRequest(t.TypedDict):
    """The arguments of `client_files.deliver` that describe a client."""

    dest: str
    owner: str
    reload_command: list[str]
    manifest: str
    files: dict[str, str]
    secrets: dict[str, str]
    live_files: list[str]
    flags: t.Mapping[str, str]
    certificate: CertificateRequirements | None
    processes: ProcessSearch


class ResetRequest(t.TypedDict):
    """The arguments of `root_password_reset.reset`, apart from the CA."""

    endpoints: list[str]
    identity: str
    cluster_id: str
    root_password: str
    request_timeout: float
    wait_timeout: float


class Release(t.TypedDict):
    """The arguments of `release_archive.download`."""

    version: str
    architecture: str
    mirror: str
    checksum: str
    dest: str
