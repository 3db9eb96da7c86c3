# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of etcd_ca_info and member_certificates, and the certificate plan."""

from __future__ import annotations

import typing as t

from .discovery import Data
from .hosts import HostData


class Ca(t.TypedDict):
    """The state of the private CAs, as etcd_ca_info returns it. The dictionaries are keyed by the name of the CA."""

    exists: bool
    stage: str
    bundles: dict[str, str]
    signers: dict[str, str]
    signing: dict[str, str]
    keys: dict[str, str]
    trust_mark: str
    problems: list[str]
    creation_problems: list[str]
    usable: list[str]
    exposed: list[str]
    access: dict[str, str]
    # Input for the plan of the certificates.
    certificates: Data
    elsewhere: Data


class HostCertificatesData(t.TypedDict):
    """Whether one member gets new CA bundles or new certificates."""

    name: str
    installs_ca: bool
    renews: bool
    due: bool


class CertificatePlanData(t.TypedDict):
    """The certificates and CA bundles to replace on all members."""

    hosts: list[HostCertificatesData]
    renews: list[str]
    # The members that serve TLS, and so get their new certificates one at a time.
    rolling: list[str]
    unusable: list[str]
    expired_cas: list[str]
    restart_together: list[str]
    ca_causes: list[str]
    # A description of the files to replace before the cluster can be queried. Empty if a quorum is reachable.
    cut_off: str
    due: list[Data]
    # Whether every host has completed the current stage of a CA rotation.
    has_arrived: bool
    switches_ca: bool
    text: str
    planned_hosts: list[HostData]


class Issued(t.TypedDict):
    """The new certificates and private keys that member_certificates returns."""

    certificates: list[str]
    private_keys: list[str]
