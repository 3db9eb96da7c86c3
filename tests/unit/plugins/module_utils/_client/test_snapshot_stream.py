# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stream of a snapshot, from a server that is gRPC's own, and from others that are none or go away."""

from __future__ import annotations

import base64
import contextlib
import json
import socket
import ssl
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import grpc
import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Blob, Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc import grpc_stream
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.hpack import encode as encode_headers
from ansible_collections.quorum.etcd.plugins.module_utils._client.net import tcp
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import parse_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.snapshot_stream import open_stream
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode

from etcd_testbed.certificates import ca_of_testbed
from tests.unit.plugins.cpu_budget import cpu_budget

MANY = 400
PIECE = bytes(range(256)) * 128
CHUNKED = b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"


def received(url: str, transport: str = "auto", silence: float = 60, token: str | None = None) -> list[Blob]:
    return [*open_stream(parse_endpoint(url), Connection(transport=transport), silence, token)]


def failure(*arguments, **options) -> EtcdError:
    with pytest.raises(EtcdError) as caught:
        received(*arguments, **options)
    return caught.value


@contextlib.contextmanager
def grpc_server(answer) -> Iterator[str]:
    """`answer` gets the context of the call, and yields messages."""

    def handler(details):
        assert details.method == "/etcdserverpb.Maintenance/Snapshot"
        return grpc.unary_stream_rpc_method_handler(lambda _request, context: answer(context))

    server = grpc.server(ThreadPoolExecutor(2))
    server.add_generic_rpc_handlers(
        (type("Handler", (grpc.GenericRpcHandler,), {"service": lambda _, d: handler(d)})(),)
    )
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    yield f"http://127.0.0.1:{port}"
    server.stop(0)


@contextlib.contextmanager
def raw_server(*answers: bytes, stays: bool = False, secure=lambda plain: plain) -> Iterator[str]:
    """One connection after the other gets these bytes, and its end."""
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def serve() -> None:
            with contextlib.suppress(OSError):
                for answer in answers:
                    connection, _address = listener.accept()
                    with secure(connection) as connection:
                        connection.recv(65536)
                        connection.sendall(answer)
                        if not stays:
                            connection.shutdown(socket.SHUT_WR)
                        # Who closes before all was read resets the connection, and the answer may be lost.
                        while connection.recv(65536):
                            pass

        threading.Thread(target=serve, daemon=True).start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"


def message(remaining: int, blob: bytes = PIECE) -> bytes:
    return encode("SnapshotResponse", {"remaining_bytes": remaining, "blob": blob})


def line(remaining: int, blob: bytes = PIECE) -> bytes:
    result = {"remaining_bytes": str(remaining), "blob": base64.b64encode(blob).decode()}
    return json.dumps({"result": result}).encode() + b"\n"


def chunks(*lines: bytes) -> bytes:
    return CHUNKED + b"".join(b"%x\r\n%s\r\n" % (len(one), one) for one in lines)


def test_more_than_a_window_comes_over_grpc():
    def answer(context):
        assert dict(context.invocation_metadata())["token"] == "t.1"
        for number in range(MANY):
            yield message(MANY - number)

    with grpc_server(answer) as url:
        assert received(url, token="t.1") == [Blob(PIECE, MANY - number) for number in range(MANY)]


@pytest.mark.parametrize("count", [0, 3])
def test_words_of_etcd_are_understood_at_the_start_and_in_the_middle(count):
    def answer(context):
        yield from [message(9)] * count
        context.abort(grpc.StatusCode.INVALID_ARGUMENT, "etcdserver: user name is empty")

    with grpc_server(answer) as url:
        found = failure(url)
    assert found.code == errors.AUTH_REQUIRED
    assert found.message == f"taking a snapshot at {url}: etcdserver: user name is empty"


def test_a_member_that_falls_silent_is_given_up(monkeypatch):
    # Only a blocking read can time out, however long connecting takes.
    for module in (grpc_stream, tcp):
        monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=lambda: 0.0))

    def answer(context):
        ended = threading.Event()
        context.add_callback(ended.set)
        yield message(9)
        ended.wait(60)

    with grpc_server(answer) as url:
        found = failure(url, silence=0.3)
    assert (found.code, found.message.partition(": ")[2]) == (errors.TIMEOUT, "no data received for 0.3 seconds")


def test_the_gateway_is_asked_where_nobody_speaks_grpc():
    lines = (line(32768), line(0), b"\n", line(0, b"checksum"))
    with raw_server(b"HTTP/1.1 400 Bad Request\r\n\r\n", chunks(*lines) + b"0\r\n\r\n") as url:
        assert received(url) == [Blob(PIECE, 32768), Blob(PIECE, 0), Blob(b"checksum", 0)]
    with raw_server(b"HTTP/1.1 400 Bad Request\r\n\r\n") as url:
        assert failure(url, "grpc").code == errors.NOT_ETCD


WRONG = {
    "it ends in the middle": (chunks(line(9), line(8)[:100]), errors.CONNECTION_REFUSED),
    "it says why": (
        chunks(line(9), b'{"error": {"grpc_code": 3, "message": "etcdserver: user name is empty"}}\n'),
        errors.AUTH_REQUIRED,
    ),
    "a newer etcd says why": (chunks(b'{"error": {"code": 7, "message": "no"}}\n'), errors.PERMISSION_DENIED),
    "its error is none": (chunks(b'{"error": 5}\n'), errors.NOT_ETCD),
    "it is no JSON": (chunks(b"hello\n"), errors.NOT_ETCD),
    "it is another page": (b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n<html>", errors.NOT_ETCD),
    "its number is none": (chunks(b'{"result": {"remaining_bytes": 1e999, "blob": ""}}\n'), errors.NOT_ETCD),
    "its bytes are none": (chunks(b'{"result": {"blob":"x"}}\n'), errors.NOT_ETCD),
    "a line never ends": (chunks(*[b"x" * 2**20] * 5), errors.NOT_ETCD),
    "it hangs up": (b"", errors.CONNECTION_REFUSED),
    "its JSON has no bottom": (chunks(b"[" * 200_000 + b"\n"), errors.NOT_ETCD),
    "it says for ever that it goes on": (b"HTTP/1.1 100 Continue\r\n\r\n" * 3000, errors.CONNECTION_REFUSED),
}


@pytest.mark.parametrize("case", WRONG)
def test_a_gateway_that_fails_is_told(case):
    answer, code = WRONG[case]
    with raw_server(answer) as url:
        assert failure(url, "gateway").code == code


def test_a_gateway_that_falls_silent_is_given_up():
    with raw_server(chunks(line(9)), stays=True) as url:
        assert failure(url, "gateway", silence=0.3).code == errors.TIMEOUT


SETTINGS = b"\0\0\0\4\0\0\0\0\0"


def frame(kind: int, flags: int, content: bytes) -> bytes:
    return len(content).to_bytes(3, "big") + bytes((kind, flags)) + b"\0\0\0\1" + content


GRPC_FAULTS = {
    "it hangs up": (b"", "the connection was closed in the middle of a response"),
    "it resets the call": (frame(3, 0, b"\0\0\0\2"), "the server reset the stream (HTTP/2 error 2)"),
    "it resets the call with too many bytes": (frame(3, 0, b"\xff" * 16384), "the server reset the stream"),
    "its message is none": (frame(0, 0, b"\1hello"), "invalid gRPC message"),
    "it ends without a word": (frame(0, 1, b"\0\0\0\0\2\x10\x07"), "the response ended without a gRPC status"),
    "its headers are none": (frame(1, 4, b"\x40"), "headers cannot be read"),
    "its headers go on": (frame(1, 0, b"\x88"), "headers span more than one frame"),
    "its headers never end": (
        b"".join(frame(1, 4, encode_headers([(f"name{number}", "")])) for number in range(200)),
        "more than 100 headers",
    ),
    "its headers have no room for their padding": (frame(1, 0xC, b""), "a frame is shorter than its padding"),
    "its content has no room for its padding": (frame(0, 8, b"\6hello"), "a frame is shorter than its padding"),
    "its code is none": (
        frame(0, 0, bytes(5)) + frame(1, 5, encode_headers([("grpc-status", "9" * 5000)])),
        "the response ended without a gRPC status",
    ),
}


@pytest.mark.parametrize("case", GRPC_FAULTS)
def test_a_call_that_breaks_is_told(case):
    answer, words = GRPC_FAULTS[case]
    with raw_server(SETTINGS + frame(6, 0, bytes(8)) + answer) as url:
        found = failure(url, "grpc")
    assert found.code == errors.CONNECTION_REFUSED
    assert words in found.message


def test_a_large_message_that_goes_on_byte_by_byte_takes_no_long_time():
    blob = bytes(4_000_000)
    content = b"\0" + len(message(0, blob)).to_bytes(4, "big") + message(0, blob)
    slow_from = len(content) - 30_000
    frames = [frame(0, 0, content[at : min(at + 16384, slow_from)]) for at in range(0, slow_from, 16384)]
    frames += [frame(0, 0, content[at : at + 1]) for at in range(slow_from, len(content))]
    with raw_server(
        b"".join([SETTINGS, *frames, frame(1, 5, encode_headers([("grpc-status", "0")]))])
    ) as url, cpu_budget(steps=60_000_000):
        assert received(url, "grpc") == [Blob(blob, 0)]


def test_the_gateway_is_asked_where_a_proxy_answers_over_http_2_with_a_page():
    headers = encode_headers([(":status", "404"), ("content-type", "text/plain")])
    page = frame(1, 4, headers) + frame(0, 1, b"404 page not found")
    with raw_server(SETTINGS + page, chunks(line(0)) + b"0\r\n\r\n") as url:
        assert received(url) == [Blob(PIECE, 0)]
    with raw_server(SETTINGS + page) as url:
        assert "the response is not gRPC: HTTP status 404" in failure(url, "grpc").message


def test_the_gateway_is_asked_where_a_proxy_with_tls_knows_no_http_2(tmp_path: Path):
    """Such a proxy ends the handshake if nothing but HTTP/2 is offered."""
    leaf = ca_of_testbed().issue_cert("127.0.0.1")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    leaf.configure_cert(context)
    context.set_alpn_protocols(["http/1.1"])
    ca_of_testbed().cert_pem.write_to_path(tmp_path / "ca.pem")
    agreed = []

    def secure(plain: socket.socket) -> ssl.SSLSocket:
        secured = context.wrap_socket(plain, server_side=True)
        agreed.append(secured.selected_alpn_protocol())
        return secured

    refused = b"HTTP/1.1 400 Bad Request\r\n\r\n"
    with raw_server(refused, chunks(line(0)) + b"0\r\n\r\n", secure=secure) as url:
        address = parse_endpoint(url.replace("http:", "https:"))
        connection = Connection(ca_cert=str(tmp_path / "ca.pem"))
        assert [*open_stream(address, connection, 5, None)] == [Blob(PIECE, 0)]
    assert agreed == ["http/1.1", None]


def test_a_web_server_that_speaks_http_2_is_no_etcd():
    padded = frame(1, 0x2D, b"\2" + bytes(5) + b"\x8d" + bytes(2))
    with raw_server(SETTINGS + padded) as url:
        assert "the response is not gRPC: HTTP status 404" in failure(url, "grpc").message
