# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An entry of etcd_cluster_clients, and the state of that client on a host."""

from __future__ import annotations

import typing as t


class ClientData(t.TypedDict):
    """A parsed entry of etcd_cluster_clients: an application that connects to etcd."""

    name: str
    type: str
    hosts: list[str]
    dest: str
    owner: str
    prefixes: list[str]
    has_password: bool
    reload_command: list[str]
    health_command: list[str]
    manifest: str


class TargetData(ClientData):
    """One client application on one of its hosts."""

    host: str
    label: str


class Update(TargetData):
    """A pending update of a client application's files on one host."""

    # The index of its new certificate among the issued ones.
    issued: int | None
    interrupted: bool
    force: bool


class CertificateRequirements(t.TypedDict, total=False):
    """The requirements for a client's installed certificate."""

    # The PEM certificate of the CA that must have signed it. With this, a due certificate is a change in check mode.
    ca: str
    # Without this key, any is accepted.
    common_name: str
    renew_before_days: float
    # The client URLs with which a TLS handshake must succeed.
    accepted_by: list[str]


class ProcessSearch(t.TypedDict):
    """How to find a client's running processes. With this, the host also records when the endpoints and CAs change."""

    type: str
    # The members' client URLs, in addition to those in the installed files.
    endpoints: list[str]
    # How long to watch the host's connections to the members.
    seconds: float


class AccessTest(t.TypedDict):
    """The key prefixes that a client must be able to read at one of the endpoints, with its installed certificate."""

    endpoints: list[str]
    prefixes: list[str]
    # USER:PASSWORD, or empty.
    login: str


class ProcessData(t.TypedDict):
    """A running process of a client application, with the etcd endpoints that it uses."""

    pid: int
    program: str
    unit: str
    type: str
    # Those that it started with. Empty if they are unknown.
    endpoints: list[str]
    # Whether its arguments or its environment name endpoints.
    has_own_endpoints: bool
    # The members to which it kept a connection.
    connected: list[str]
    # Whether it started before the CAs were installed.
    has_old_ca: bool


class ClientState(t.TypedDict, total=False):
    """The state of a client application's files and processes on one host, before any change.

    A failed result has only `msg` and perhaps `unreachable`. The results for later clients then have only
    `skipped`.
    """

    skipped: bool
    unreachable: bool
    msg: t.Any
    # Whether client.env exists.
    installed: bool
    changed_paths: list[str]
    # Whether an earlier run has left a reload unfinished.
    interrupted: bool
    # Why the client needs a new certificate, and whether that is only because it expires soon.
    due: str
    can_wait: bool
    # Whether the installed CA bundle verifies the certificate, and the new bundle does not.
    loses_trust: bool
    tls_problem: str
    access_problem: str
    endpoints: list[str]
    processes: list[ProcessData]
