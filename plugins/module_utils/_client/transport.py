# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transport interface, and the error for transport failures."""

from __future__ import annotations

import abc
import typing as t

from .._core.refusals.advice import Text
from . import errors

if t.TYPE_CHECKING:
    from .rpcs import Rpc

Fields = t.Dict[str, t.Any]

# A list of ten thousand users takes a fifth of this many bytes. Parsing a larger response would take seconds.
MAX_RESPONSE_BYTES = 1024 * 1024
# The server's time limit is slightly shorter than the client's, so that its more specific error arrives first.
SERVER_TIMEOUT_FRACTION = 0.95


class Transport(abc.ABC):
    """The interface through which calls reach one etcd endpoint, over the JSON gateway or gRPC.

    Requests and responses are dictionaries keyed by the field names in rpc.proto. Bytes fields are `bytes`, fields with
    a zero value may be missing, 64-bit integers may be decimal strings, and enums are given by name.

    `deadline` is a time.monotonic() value. Every call returns or raises EtcdError by then.
    """

    url: str

    @abc.abstractmethod
    def unary(self, rpc: Rpc, request: Fields, deadline: float, token: str | None) -> Fields: ...

    @abc.abstractmethod
    def close(self) -> None: ...


def call_error(
    code: str, rpc: Rpc, url: str, reason: str, sent: bool = True, next_step: Text = "", server_message: str = ""
) -> errors.EtcdError:
    """Returns the error for a call that failed without a response from etcd."""
    error = errors.EtcdError(
        code,
        f"{rpc.attempt} {url}: {reason}",
        endpoint=url,
        server_message=server_message,
        sent=sent,
        next_step=next_step,
    )
    error.reason = reason
    return error
