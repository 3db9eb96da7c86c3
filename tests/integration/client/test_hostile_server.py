# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server that means harm: every call ends in time, with a value or one error of the client; and the host that asked
keeps its memory and its password.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import socket
import ssl
import subprocess
import time
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection, Endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway.http_endpoints import (
    fetch_health,
    fetch_metrics,
)
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.hpack import encode as encode_headers
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.tls_handshake import probe_tls
from ansible_collections.quorum.etcd.plugins.module_utils._client.open_endpoint import open_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from hypothesis import given
from hypothesis import strategies as st

from etcd_testbed.certificates import ca_of_testbed
from tests.support.hostile import ANSWER, REFUSAL, each_value_wrong, frame, fuzz_settings, mutated_bytes
from tests.support.peak_memory import ROOT, run_measured
from tests.support.timing import NEVER

from . import servers
from .suite import TRANSPORTS, failed

PATIENCE = 0.2
MARGIN = 2.0
"""After its time a call may look for a second at what else the port speaks, to tell it."""


def http(content: bytes) -> bytes:
    return b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n" % len(content) + content


def chunked(content: bytes) -> bytes:
    head = b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"
    return head + b"%x\r\n%s\r\n0\r\n\r\n" % (len(content), content)


def grpc(name: str, **fields: object) -> st.SearchStrategy[bytes]:
    """An answer over HTTP/2, that is headers, a message and how the call ended, each as it is or as another frame."""
    content = encode(name, {"header": {"cluster_id": 7, "member_id": 8}, **fields})
    head = encode_headers([(":status", "200"), ("content-type", "application/grpc")])
    message = b"\0" + len(content).to_bytes(4, "big") + content
    end = encode_headers([("grpc-status", "0"), ("grpc-message", "")])
    another = st.builds(frame, st.sampled_from(KINDS_OF_FRAMES), st.integers(0, 255), mutated_bytes(head, message, end))
    frames = (frame(1, 4, head), frame(0, 0, message), frame(1, 5, end))
    return st.tuples(*(st.just(one) | another for one in frames)).map(b"".join)


# All but GOAWAY: with two of its codes it ends the whole process in grpcio 1.84 to 1.86.
KINDS_OF_FRAMES = (0, 1, 2, 3, 4, 5, 6, 8, 9, 10)
SETTINGS = frame(4, 0, b"", 0)
FIRST_STREAM = b"\0\0\0\1"
PREFACE_BYTES, HEAD_BYTES = 24, 9
BLOB = b'{"result":{"remaining_bytes":"9","blob":"aGVsbG8="}}\n'
ANSWERS = {
    "gateway": mutated_bytes(http(json.dumps(ANSWER).encode()), http(json.dumps(REFUSAL).encode()), chunked(BLOB * 2))
    | st.sampled_from([http(json.dumps(value).encode()) for value in each_value_wrong(ANSWER)])
    | st.sampled_from([chunked(json.dumps(value).encode()) for value in each_value_wrong(json.loads(BLOB))]),
    # The first answers every call: it is a token, a version, and a member of which only an unknown field is known.
    "grpc": grpc("AuthenticateResponse", token="J!" + "x" * 33)
    | grpc("MemberAddResponse", member={"ID": 9}, members=[{"ID": 9, "clientURLs": ["http://127.0.0.1:1"]}])
    | grpc("SnapshotResponse", remaining_bytes=9, blob=b"hello"),
}


def requests_over_http(connection: socket.socket) -> Iterator[bytes]:
    while connection.recv(65536):
        yield FIRST_STREAM


def requests_over_http_2(connection: socket.socket) -> Iterator[bytes]:
    """The stream of each request, once all of it has come."""
    with connection.makefile("rb") as reader:
        reader.read(PREFACE_BYTES)
        connection.sendall(SETTINGS)
        while head := reader.read(HEAD_BYTES):
            reader.read(int.from_bytes(head[:3], "big"))
            if head[3] in (0, 1) and head[4] & 1:
                yield head[5:]


REQUESTS = {"gateway": requests_over_http, "grpc": requests_over_http_2}


def dripping(connection: socket.socket, _content: bytes) -> None:
    while True:
        connection.sendall(b"\0")
        time.sleep(0.02)


def repeating(connection: socket.socket, content: bytes) -> None:
    while content:
        connection.sendall(content)


ENDINGS: dict[str, Callable[[socket.socket, bytes], None]] = {
    "answers the next request alike": lambda _connection, _content: None,
    "hangs up": lambda connection, _content: connection.shutdown(socket.SHUT_RDWR),
    "falls silent": lambda connection, _content: servers.silent(connection),
    "goes on byte by byte": dripping,
    "repeats itself for ever": repeating,
}
CALLS: dict[str, Callable[[Endpoint], object]] = {
    "status": lambda endpoint: endpoint.status(),
    "member_list": lambda endpoint: endpoint.member_list(),
    "member_add": lambda endpoint: endpoint.member_add(["http://127.0.0.1:1"], is_learner=True),
    # Whoever takes a snapshot ends it after the bytes that were announced.
    "snapshot": lambda endpoint: [*itertools.islice(endpoint.snapshot(PATIENCE), 100)],
    "fetch_health": lambda endpoint: fetch_health(endpoint.url, Connection(), PATIENCE),
    "fetch_metrics": lambda endpoint: fetch_metrics(endpoint.url, Connection(), PATIENCE),
}


def misbehaving(transport: str, content: bytes, ending: str) -> servers.Answer:
    def answer(connection: socket.socket) -> None:
        for stream in REQUESTS[transport](connection):
            connection.sendall(content.replace(FIRST_STREAM, stream))
            ENDINGS[ending](connection, content)

    return answer


@contextlib.contextmanager
def opened(address: str, transport: str, user: str | None = None, patience: float = PATIENCE) -> Iterator[Endpoint]:
    connection = Connection(transport=transport, username=user, password="secret", request_timeout=patience)
    with contextlib.closing(open_endpoint(address, connection)) as endpoint:
        yield endpoint


@pytest.mark.parametrize("transport", TRANSPORTS)
def test_whatever_a_server_answers_a_call_ends_in_time_with_a_value_or_one_error(transport, socket_timeouts):
    """Most endings go on forever, so a call without a deadline hangs."""
    played: list[tuple[bytes, str]] = []

    def answer(connection: socket.socket) -> None:
        misbehaving(transport, *played[-1])(connection)

    with servers.server(answer) as address:

        @fuzz_settings(25)
        @given(
            ANSWERS[transport], st.sampled_from([*ENDINGS]), st.sampled_from([*CALLS]), st.sampled_from([None, "root"])
        )
        def ends_well(content, ending, call, user):
            socket_timeouts.clear()
            played.append((content, ending))
            with opened(address, transport, user) as endpoint:
                with contextlib.suppress(EtcdError):
                    CALLS[call](endpoint)
                assert max(socket_timeouts, default=0) <= MARGIN

        ends_well()


def redirect(transport: str, url: str) -> bytes:
    if transport == "grpc":
        return frame(1, 5, encode_headers([(":status", "307"), ("location", url)]))
    return f"HTTP/1.1 307 Temporary Redirect\r\nLocation: {url}\r\nContent-Length: 0\r\n\r\n".encode()


@pytest.mark.parametrize("call", CALLS)
@pytest.mark.parametrize("transport", TRANSPORTS)
def test_no_password_goes_where_a_redirect_leads(transport, call):
    came: list[bytes] = []
    with servers.server(lambda connection: came.append(connection.recv(65536))) as elsewhere:
        content = redirect(transport, f"http://{elsewhere}/v3/auth/authenticate")
        answer = misbehaving(transport, content, "answers the next request alike")
        with contextlib.suppress(EtcdError), servers.server(answer) as there, opened(there, transport, "root") as asked:
            CALLS[call](asked)
    assert not came


CHUNK = b"10000\r\n" + b" " * 65536 + b"\r\n"
FLOODS = {
    "a body": ("gateway", chunked(BLOB).partition(b"\r\n\r\n")[0] + b"\r\n\r\n", CHUNK),
    "headers": ("gateway", b"HTTP/1.1 200 OK\r\n", b"X: y\r\n" * 1000),
    "heads that promise another": ("gateway", b"", b"HTTP/1.1 100 Continue\r\n\r\n" * 1000),
    "members": ("gateway", http(json.dumps({**ANSWER, "members": [{}] * 250_000}).encode()), b""),
    "a message": ("grpc", frame(1, 4, encode_headers([(":status", "200")])), frame(0, 0, b"\0" + b"\xff" * 16383)),
    "pings": ("grpc", b"", frame(6, 0, bytes(8), 0) * 1000),
}


@pytest.mark.parametrize("flood", FLOODS)
def test_a_module_that_is_sent_more_than_it_can_hold_ends_in_one_error(flood):
    transport, begin, more = FLOODS[flood]

    def answer(connection: socket.socket) -> None:
        for _stream in REQUESTS[transport](connection):
            connection.sendall(begin)
            repeating(connection, more)

    with servers.server(answer) as address:
        options = {"endpoints": [f"http://{address}"], "transport": transport, "request_timeout": 0.5}
        with pytest.raises(subprocess.CalledProcessError) as ended:
            run_measured(ROOT / "plugins" / "modules" / "etcd_cluster_info.py", options)
    assert address in json.loads(ended.value.stdout)["error"]["message"]
    assert int(ended.value.stderr) / 1024 < 150


def test_an_answer_of_grpc_without_its_message_is_none():
    ended = frame(1, 5, encode_headers([(":status", "200"), ("grpc-status", "0")]))
    with servers.server(misbehaving("grpc", ended, "falls silent")) as address, opened(
        address, "grpc", patience=NEVER
    ) as endpoint:
        failed(errors.NOT_ETCD, endpoint.status)


# -- TLS ---------------------------------------------------------------------------------------------------------------


def test_finding_out_why_tls_failed_takes_no_more_time(clock):
    connections = itertools.count()

    def answer(connection: socket.socket) -> None:
        connection.recv(65536)
        if next(connections):
            clock.now += NEVER - PATIENCE
            connection.sendall(b"HTTP/")
            servers.silent(connection)

    connection = Connection(transport="gateway", validate_certs=False, request_timeout=NEVER)
    with servers.server(answer) as address:
        failed(errors.TLS_ERROR, open_endpoint(f"https://{address}", connection).status)


def test_a_slow_handshake_leaves_less_time_for_the_answer(clock):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    ca_of_testbed().issue_cert("127.0.0.1").configure_cert(context)

    def answer(connection: socket.socket) -> None:
        connection.recv(1, socket.MSG_PEEK)
        clock.now += NEVER - PATIENCE
        with context.wrap_socket(connection, server_side=True) as secured:
            servers.silent(secured)

    with servers.server(answer) as address:
        assert probe_tls(f"https://{address}", "", "", timeout=NEVER).problem == "it did not respond in time"
