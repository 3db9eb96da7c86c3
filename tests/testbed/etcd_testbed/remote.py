# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An external cluster, accessed only through its client URLs, for use with a writer."""

from __future__ import annotations

import functools
import os
import ssl
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from .gateway import Gateway, GatewayError

SECONDS = 5.0
SECONDS_TO_LOG_IN = 2.0
"""Timeout of a login. Short, because a login hangs without a quorum, and all writers wait for it."""


@dataclass(frozen=True)
class RemoteMember:
    """A started voter, at the client URL that it advertises."""

    name: str
    client_url: str
    gateway: Gateway

    def not_ready_because(self) -> str | None:
        """Returns ``None`` if the member serves linearizable reads, or else the error."""
        try:
            self.gateway.range("\0", timeout=SECONDS)
        except (OSError, GatewayError) as problem:
            return f"{type(problem).__name__}: {problem}"
        return None


class RemoteCluster:
    """A cluster that is accessed only through its client URLs.

    ``connection`` holds the modules' options: endpoints, ca_cert, client_cert, client_key, username, password.
    """

    def __init__(self, connection: Mapping[str, Any]) -> None:
        self.endpoints: list[str] = list(connection["endpoints"])
        # client_cert and client_key must be given together.
        self._files = tuple(
            str(connection[name]) for name in ("ca_cert", "client_cert", "client_key") if name in connection
        )
        self._login = (
            Login(lambda: self._authenticate(str(connection["username"]), str(connection["password"]))).token
            if "username" in connection
            else lambda _refused: None
        )

    def gateway_of(self, url: str, keeps_alive: bool = False) -> Gateway:
        return Gateway(url, tls=self._tls, login=self._login, keeps_alive=keeps_alive)

    def member_list(self) -> list[dict[str, Any]]:
        problem: Exception = ConnectionError("no endpoint was given")
        for url in self.endpoints:
            gateway = self.gateway_of(url)
            try:
                # Do a quorum read first, because the member list is not linearizable before 3.5.
                gateway.range("\0", timeout=SECONDS)
                return gateway.member_list(timeout=SECONDS)
            except (OSError, GatewayError) as failed:
                problem = failed
        raise problem

    @property
    def live(self) -> list[RemoteMember]:
        """The started voting members that respond."""
        records = [record for record in self.member_list() if record["name"] and not record["isLearner"]]
        members = [
            RemoteMember(record["name"], record["clientURLs"][0], self.gateway_of(record["clientURLs"][0]))
            for record in records
        ]
        return [member for member in members if member.not_ready_because() is None]

    def _authenticate(self, name: str, password: str) -> str:
        problem: Exception = ConnectionError("no endpoint was given")
        for url in self.endpoints:
            try:
                return Gateway(url, tls=self._tls).authenticate(name, password, timeout=SECONDS_TO_LOG_IN)
            except (OSError, GatewayError) as failed:
                problem = failed
        raise problem

    def _tls(self) -> ssl.SSLContext | None:
        """Returns a context for the current certificate files, which may have been renewed."""
        return _tls_context(self._files, tuple(os.stat(file).st_mtime_ns for file in self._files))


@functools.lru_cache
def _tls_context(files: tuple[str, ...], _mtimes: tuple[int, ...]) -> ssl.SSLContext | None:
    """Returns a context for a CA file and an optional client certificate and key. ``_mtimes`` is only a cache key."""
    if not files:
        return None
    ca_cert, *client_files = files
    context = ssl.create_default_context(cafile=ca_cert)
    if client_files:
        context.load_cert_chain(*client_files)
    return context


class Login:
    """Shares one token among all writers, because a password check costs etcd 0.1 s of CPU time."""

    def __init__(self, authenticate: Callable[[], str]) -> None:
        self._authenticate = authenticate
        self._token: str | None = None
        self._lock = threading.Lock()

    def token(self, refused: str | None) -> str:
        """Returns the token, and renews it first if it is the rejected one."""
        with self._lock:
            if self._token is None or self._token == refused:
                self._token = self._authenticate()
            return self._token
