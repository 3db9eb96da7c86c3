# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Runs an isolated single-member etcd on a copy of a data directory."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
import time
import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.http1 import HttpConnection, NotHttp
from ..._core.service.etcd_log import failure_cause
from ..._formats.prometheus_text import samples
from ..host.throwaway import NOWHERE, NotReady, NotStarted, Throwaway, running

_APPLIED = "etcd_server_proposals_applied_total"
_LARGEST_PAGE = 16 * 1024 * 1024
_REQUEST_SECONDS = 5.0
_STOP_SECONDS = 60.0
_LAST_WORDS = 500
# Sockets below its own directory: no other user reaches it, and no port is taken. Etcd 3.4 wants a colon in each.
_CLIENTS, _PEERS = "clients:0", "peers:0"


def apply_log(program: str, directory: str, data_dir: str, last_index: int, seconds: float) -> None:
    """Starts a program of etcd on a data directory whose log is committed up to `last_index`, and stops it when it has
    applied all of that. Raises EtcdError.

    It serves nobody, and forgets all other members. `directory` is its own.
    """
    try:
        with running(
            [program], directory, {**isolated_environment(data_dir), "ETCD_FORCE_NEW_CLUSTER": "true"}
        ) as etcd:
            _apply(etcd, directory, last_index, time.monotonic() + seconds)
    except NotStarted as error:
        raise EtcdError(
            errors.SERVER_ERROR, str(error), next_step="Install etcd there first, of the release that the member ran."
        ) from error


def _apply(etcd: Throwaway, directory: str, last_index: int, deadline: float) -> None:
    try:
        etcd.wait_until(lambda: _pending(directory, last_index), deadline)
        etcd.process.terminate()
        # It writes what is left to its database.
        etcd.process.wait(_STOP_SECONDS)
    except (NotReady, subprocess.TimeoutExpired) as error:
        raise EtcdError(
            errors.SERVER_ERROR,
            f"an etcd on a copy of the data did not get through its log: {error}; its last words: {logged_cause(etcd)}",
            next_step="Nothing was changed. If these data are damaged, use those of another host.",
        ) from error


def isolated_environment(data_dir: str) -> dict[str, str]:
    """Variables and not flags: a release passes over those that it does not know."""
    return {
        "ETCD_DATA_DIR": data_dir,
        "ETCD_LISTEN_CLIENT_URLS": f"unix://{_CLIENTS}",
        "ETCD_LISTEN_PEER_URLS": f"unix://{_PEERS}",
        "ETCD_ADVERTISE_CLIENT_URLS": NOWHERE,
        "ETCD_HEARTBEAT_INTERVAL": "10",
        "ETCD_ELECTION_TIMEOUT": "100",
        "ETCD_ENABLE_GRPC_GATEWAY": "false",
        "ETCD_LOGGER": "zap",
        "ETCD_LOG_LEVEL": "warn",
        # Whatever the cluster allowed when an entry was made is allowed now.
        "ETCD_QUOTA_BACKEND_BYTES": "-1",
        "ETCD_MAX_LEARNERS": "1000",
    }


def _pending(directory: str, last_index: int) -> str:
    try:
        applied = _applied(directory)
    except (OSError, NotHttp):
        return "it did not answer"
    return "" if applied >= last_index else f"it applied {applied} of {last_index} entries"


def _applied(directory: str) -> int:
    """The index of the last entry that it has applied. Raises OSError and NotHttp."""
    with client_socket(directory) as sock:
        connection = HttpConnection(sock, "localhost", time.monotonic() + _REQUEST_SECONDS)
        page = connection.exchange("GET", "/metrics", {"Accept": "*/*"}).read(_LARGEST_PAGE)
    return next((int(sample.value) for sample in samples(page, (_APPLIED,))), 0)


def logged_cause(etcd: Throwaway) -> str:
    """The fatal or panic line of the process, or else the end of its output."""
    output = etcd.output()
    return failure_cause(output.splitlines()) or output[-_LAST_WORDS:] or "none"


@contextlib.contextmanager
def client_socket(directory: str) -> t.Iterator[socket.socket]:
    """A connection to the etcd that runs in `directory`. Raises OSError."""
    folder = os.open(directory, os.O_RDONLY)
    try:
        with socket.socket(socket.AF_UNIX) as sock:
            sock.settimeout(_REQUEST_SECONDS)
            # The path of a socket may not be longer than about a hundred bytes.
            sock.connect(f"/proc/self/fd/{folder}/{_CLIENTS}")
            yield sock
    finally:
        os.close(folder)
