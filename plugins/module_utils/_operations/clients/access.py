# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from etcd as a client does: from its host, and with its certificate and password."""

from __future__ import annotations

import contextlib
import typing as t

from ..._client import errors
from ..._client.endpoint import Connection, Endpoint
from ..._client.errors import EtcdError
from ..._client.open_endpoint import open_endpoint
from ..._core.config.client_config import CA_FILE, CERTIFICATE_FILE, KEY_FILE
from ..._formats.bounded import read_bytes
from ..._formats.pki.x509 import read_certificate


def access_problem(directory: str, urls: t.Sequence[str], login: str, prefixes: t.Sequence[str], timeout: float) -> str:
    """Returns why no URL lets a client read its key prefixes; empty if one does.

    `directory` has the client's TLS files. `login` is USER:PASSWORD or empty.
    """
    problem = ""
    for url in urls:
        connection = _client_connection(url, directory, login, timeout)
        try:
            with contextlib.closing(open_endpoint(url, connection)) as endpoint:
                _read(endpoint, connection, prefixes)
            return ""
        except EtcdError as error:
            problem = problem or error.message
    return problem


def _read(endpoint: Endpoint, connection: Connection, prefixes: t.Sequence[str]) -> None:
    """Reads the prefixes. A client without any has unknown permissions, and only needs a user. Raises EtcdError."""
    try:
        for prefix in prefixes or [""]:
            endpoint.count_keys(prefix.encode("utf-8") or b"\0")
    except EtcdError as error:
        if prefixes or error.code != errors.PERMISSION_DENIED:
            raise
        # etcd denies a certificate without a user in the same way, but shows every user its own record.
        if connection.client_cert and not connection.username:
            endpoint.user_roles(read_certificate(read_bytes(connection.client_cert)).common_name)


def _client_connection(url: str, directory: str, login: str, timeout: float) -> Connection:
    """Returns the settings to connect to a URL as USER:PASSWORD and, for HTTPS, with the TLS files in `directory`."""
    user, _colon, password = login.partition(":")
    if not url.startswith("https:"):
        return Connection((url,), username=user or None, password=password, request_timeout=timeout)
    return Connection(
        (url,),
        ca_cert=f"{directory}/{CA_FILE}",
        client_cert=f"{directory}/{CERTIFICATE_FILE}",
        client_key=f"{directory}/{KEY_FILE}",
        username=user or None,
        password=password,
        request_timeout=timeout,
    )
