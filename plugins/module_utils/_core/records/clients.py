# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An entry of etcd_cluster_clients, and the result of client_files."""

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


class ProcessData(t.TypedDict):
    """A running process of a client application, with the etcd endpoints that it uses."""

    pid: int
    program: str
    unit: str
    type: str
    endpoints: list[str]
    has_own_endpoints: bool
    connected: list[str]
    has_old_ca: bool


class ClientState(t.TypedDict, total=False):
    """The state of a client application's files and processes on one host, as client_files returns it.

    A failed result has only `msg` and perhaps `unreachable`. The results for later clients then have only
    `skipped`.
    """

    skipped: bool
    unreachable: bool
    msg: str
    installed: bool
    changed_paths: list[str]
    interrupted: bool
    due: str
    can_wait: bool
    loses_trust: bool
    tls_problem: str
    access_problem: str
    endpoints: list[str]
    processes: list[ProcessData]
