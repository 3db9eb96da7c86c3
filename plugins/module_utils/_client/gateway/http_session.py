# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends GET requests to the HTTP endpoints on etcd's client port."""

from __future__ import annotations

import json
import time
import typing as t

from .. import errors
from ..net.addresses import parse_endpoint
from ..net.open_socket import open_connection
from ..net.tcp import TIMED_OUT, error_text
from ..rpcs import HTTP_ENDPOINTS
from ..transport import call_error
from .http1 import HttpConnection, NotHttp

if t.TYPE_CHECKING:
    from ..endpoint import Connection

# The metrics of a small cluster take 200 KB; all other responses are tiny.
_MAX_BODY_BYTES = 4 * 1024 * 1024
MAX_MESSAGE_LENGTH = 2000


class HttpSession:
    """A series of GET requests to one endpoint, over a persistent connection and with a shared deadline."""

    def __init__(self, url: str, connection: Connection, timeout: float) -> None:
        self._url = url
        self._address = parse_endpoint(url)
        self._connection = connection
        self._deadline = time.monotonic() + timeout
        self._http: HttpConnection | None = None

    def __enter__(self) -> HttpSession:
        return self

    def __exit__(self, *_reason: object) -> None:
        if self._http is not None:
            self._http.close()

    def json(self, path: str) -> dict[str, t.Any]:
        """Fetches the JSON object at a path; empty if the path is not served. Raises EtcdError."""
        try:
            document = json.loads(self.read(path) or b"{}")
        except (ValueError, RecursionError):
            document = None
        if not isinstance(document, dict):
            raise call_error(errors.NOT_ETCD, HTTP_ENDPOINTS, self._url, f"the response to {path} is not from etcd")
        return document

    def text(self, path: str) -> str:
        """Fetches a path, and returns the start of the response body as text. Raises EtcdError."""
        return self.read(path)[:MAX_MESSAGE_LENGTH].decode("utf-8", "replace")

    def read(self, path: str) -> bytes:
        """Sends a GET request and returns the response body. Raises EtcdError.

        The result is empty unless the status is 200 or 503, for example if this etcd release does not serve the path.
        """
        status, content = self.get(path)
        return content if status in (200, 503) else b""

    def get(self, path: str) -> tuple[int, bytes]:
        """Sends a GET request and returns the response's status and body. Raises EtcdError."""
        try:
            response = self._open().exchange("GET", path, {"Accept": "*/*"})
            content = response.read(_MAX_BODY_BYTES)
        except TIMED_OUT as error:
            raise call_error(
                errors.TIMEOUT, HTTP_ENDPOINTS, self._url, f"timed out waiting for a complete response to {path}"
            ) from error
        except (OSError, NotHttp) as error:
            raise call_error(errors.NOT_ETCD, HTTP_ENDPOINTS, self._url, f"{path}: {error_text(error)}") from error
        return response.status, content

    def _open(self) -> HttpConnection:
        """Returns the open HTTP connection, connecting first if there is none."""
        if self._http is None or not self._http.is_open:
            sock = open_connection(HTTP_ENDPOINTS, self._address, self._connection, self._deadline)
            self._http = HttpConnection(sock, self._address.host_and_port, self._deadline)
        return self._http
