# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the CAs, the certificate plan, and newly issued certificates."""

from __future__ import annotations

import typing as t

from .discovery import Data
from .hosts import HostData


class CaAccess(t.TypedDict, total=False):
    """The octal modes of a new CA directory and a new key, and the ID of their group if the CAs are shared with one."""

    directory: str
    key: str
    group: str | None


class Ca(t.TypedDict):
    """The state of the CAs: `ca` for servers and clients, and `peer-ca`. The user's own have no keys or signers.

    The files of a CA are named by their path in the CA directory, without the extension.
    """

    # Whether both CAs exist.
    exists: bool
    # The stage of a CA rotation.
    stage: str
    # By CA: the PEM bundle that members must trust, and the name and the text of the certificate that signs.
    bundles: dict[str, str]
    signers: dict[str, str]
    signing: dict[str, str]
    # How each key file is protected: plain, passphrase, vault or unreadable.
    keys: dict[str, str]
    # A digest that changes whenever members must restart to trust the bundles.
    trust_mark: str
    # What prevents issuing certificates, and what would prevent creating CAs.
    problems: list[str]
    creation_problems: list[str]
    # The CAs that can sign.
    usable: list[str]
    # This user's directories and keys that all users can access.
    exposed: list[str]
    access: CaAccess
    # Input for the plan of the certificates: the PEM text of each file, and that of each former directory.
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


class _RequiredInRequest(t.TypedDict):
    # The organizational unit in the subject.
    unit: str
    # serverAuth, clientAuth or both.
    usages: list[str]
    # The paths of the CA's files.
    ca_cert: str
    ca_key: str


class CertificateRequest(_RequiredInRequest, total=False):
    """The contents and the signing CA of a certificate to issue."""

    # etcd treats that of a client as its user name.
    common_name: str
    # Host names and IP addresses.
    names: list[str]
    # ECDSA, which is the default, or RSA.
    key_type: str


class Issued(t.TypedDict):
    """The new certificates and private keys in PEM format, in the order of their requests."""

    certificates: list[str]
    private_keys: list[str]
