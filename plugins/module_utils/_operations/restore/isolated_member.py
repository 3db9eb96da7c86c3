# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an isolated single-member etcd on a copy of a data directory."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
import time
import typing as t

from ..._client import errors, rpcs
from ..._client.errors import EtcdError
from ..._client.gateway.http1 import HttpConnection, NotHttp
from ..._client.grpc.http2 import Http2Call, NotHttp2, Reset
from ..._core.service.etcd_log import failure_cause
from ..._formats import wire_format
from ..._formats.prometheus_text import parse_samples
from ..data.database_file import read_database
from ..host.throwaway import UNREACHABLE_URL, NotReady, NotStarted, Throwaway, run_throwaway

_APPLIED_METRIC = "etcd_server_proposals_applied_total"
_MAX_METRICS_BYTES = 16 * 1024 * 1024
_REQUEST_SECONDS = 5.0
_STOP_SECONDS = 60.0
_LOG_TAIL_CHARS = 500
# Unix sockets in the working directory are private and need no port. etcd 3.4 requires a colon in each name.
_CLIENT_SOCKET = "clients:0"
_PEER_SOCKET = "peers:0"
# The prefix of a gRPC message: a zero byte for no compression, then the length in four bytes.
_PREFIX_BYTES = 5
_FIRST_KEY = {"key": b"\0", "range_end": b"\0", "limit": 1, "keys_only": True}


class RequestFailed(Exception):
    """The temporary etcd did not respond, or returned an error."""


def apply_log(binary: str, directory: str, data_dir: str, last_index: int, seconds: float) -> None:
    """Runs etcd until it has applied the WAL, which must be committed up to `last_index`. Raises EtcdError.

    The process serves no clients and discards uncommitted entries. `directory` is its private working directory.
    """
    # etcd 3.4 stores the applied index only with a write or a raft snapshot.
    settings = {"ETCD_FORCE_NEW_CLUSTER": "true", "ETCD_SNAPSHOT_COUNT": "1"}
    try:
        with run_throwaway([binary], directory, {**isolated_environment(data_dir), **settings}) as etcd:
            _stop_when_applied(etcd, directory, last_index, time.monotonic() + seconds)
    except NotStarted as error:
        raise EtcdError(
            errors.SERVER_ERROR, str(error), next_step="Install the etcd version that the member ran at that path."
        ) from error
    content = read_database(data_dir)
    stored_index = (content.consistent_index or 0) if content else 0
    if stored_index < last_index:
        raise _replay_failed(f"its database ends with entry {stored_index} of {last_index}")


def _stop_when_applied(etcd: Throwaway, directory: str, last_index: int, deadline: float) -> None:
    """Waits until etcd has applied the entry `last_index`, and then stops it cleanly. Raises EtcdError."""
    try:
        etcd.wait_until(lambda: _why_not_applied(directory, last_index), deadline)
        etcd.process.terminate()
        # etcd flushes pending writes to the database on shutdown.
        etcd.process.wait(_STOP_SECONDS)
    except (NotReady, subprocess.TimeoutExpired) as error:
        raise _replay_failed(f"{error}; its log: {logged_cause(etcd)}") from error


def _replay_failed(cause: str) -> EtcdError:
    return EtcdError(
        errors.SERVER_ERROR,
        f"etcd failed to replay the WAL on a copy of the data: {cause}",
        next_step="Nothing was changed. Check the etcd version and the free disk space, or use another host's data or "
        "a backup.",
    )


def isolated_environment(data_dir: str) -> dict[str, str]:
    """Returns the environment for an etcd that listens only on Unix sockets in its working directory."""
    # These are not flags, because etcd ignores unknown variables but rejects unknown flags.
    return {
        "ETCD_DATA_DIR": data_dir,
        "ETCD_LISTEN_CLIENT_URLS": f"unix://{_CLIENT_SOCKET}",
        "ETCD_LISTEN_PEER_URLS": f"unix://{_PEER_SOCKET}",
        "ETCD_ADVERTISE_CLIENT_URLS": UNREACHABLE_URL,
        "ETCD_HEARTBEAT_INTERVAL": "10",
        "ETCD_ELECTION_TIMEOUT": "100",
        "ETCD_ENABLE_GRPC_GATEWAY": "false",
        # The data is temporary. Whoever keeps the database flushes it.
        "ETCD_UNSAFE_NO_FSYNC": "true",
        "ETCD_LOGGER": "zap",
        "ETCD_LOG_LEVEL": "warn",
        # Lift the limits, so that every entry that the cluster accepted can be replayed.
        "ETCD_QUOTA_BACKEND_BYTES": "-1",
        "ETCD_MAX_LEARNERS": "1000",
    }


def _why_not_applied(directory: str, last_index: int) -> str:
    """Returns why the temporary etcd is not yet known to have applied `last_index`, or an empty string once it has."""
    try:
        applied = _applied_index(directory)
    except (OSError, NotHttp):
        return "it did not respond"
    if applied >= last_index:
        return ""
    return f"it applied {applied} of {last_index} entries"


def _applied_index(directory: str) -> int:
    """Returns the applied index from the metrics of the etcd in `directory`, or 0. Raises OSError and NotHttp."""
    with client_socket(directory) as sock:
        connection = HttpConnection(sock, "localhost", time.monotonic() + _REQUEST_SECONDS)
        page = connection.exchange("GET", "/metrics", {"Accept": "*/*"}).read(_MAX_METRICS_BYTES)
    applied = parse_samples(page, (_APPLIED_METRIC,))
    return int(applied[0].value) if applied else 0


def send_request(directory: str, rpc: rpcs.Rpc, fields: wire_format.Fields, deadline: float) -> wire_format.Fields:
    """Sends one request to the etcd that runs in `directory`. Raises RequestFailed.

    It uses gRPC, because the gateway of etcd 3.4 and 3.6.0 fails on a Unix socket.
    """
    headers = (
        (":method", "POST"),
        (":scheme", "http"),
        (":path", rpc.grpc_path),
        (":authority", "localhost"),
        ("content-type", "application/grpc"),
        ("te", "trailers"),
    )
    message = wire_format.encode(f"{rpc.message}Request", fields)
    try:
        with client_socket(directory) as sock:
            call = Http2Call(sock, deadline)
            call.request(headers, len(message).to_bytes(_PREFIX_BYTES, "big") + message)
            response = b"".join(call.content())[_PREFIX_BYTES:]
        if call.headers.get("grpc-status") != "0":
            raise RequestFailed(f"{rpc.method} failed: {call.headers.get('grpc-message', 'no status')}")
        return wire_format.decode(f"{rpc.message}Response", response)
    except (OSError, NotHttp2, Reset, wire_format.Malformed) as error:
        raise RequestFailed(f"{rpc.method} failed: {error}") from error


def await_read(etcd: Throwaway, directory: str, revision: int, deadline: float) -> None:
    """Waits until etcd serves a linearizable read at this revision or a later one. Raises NotReady."""

    def why_not_ready() -> str:
        try:
            served_revision = send_request(directory, rpcs.RANGE, _FIRST_KEY, deadline)["header"]["revision"]
        except (RequestFailed, KeyError):
            return "it did not respond to a read"
        # Expiring leases can raise the revision.
        if served_revision < revision:
            raise NotReady(f"it is at revision {served_revision} instead of {revision}")
        return ""

    etcd.wait_until(why_not_ready, deadline)


def logged_cause(etcd: Throwaway) -> str:
    """Returns the fatal or panic line in etcd's output, or else the end of that output."""
    output = etcd.output()
    return failure_cause(output.splitlines()) or output[-_LOG_TAIL_CHARS:] or "none"


@contextlib.contextmanager
def client_socket(directory: str) -> t.Iterator[socket.socket]:
    """Yields a connection to the etcd that runs in `directory`. Raises OSError."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        with socket.socket(socket.AF_UNIX) as sock:
            sock.settimeout(_REQUEST_SECONDS)
            # Socket paths are limited to about 100 bytes.
            sock.connect(f"/proc/self/fd/{descriptor}/{_CLIENT_SOCKET}")
            yield sock
    finally:
        os.close(descriptor)
