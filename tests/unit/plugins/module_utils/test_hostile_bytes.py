# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever a server answers and whatever a file holds: what reads it ends in a value, or in the exception that it
documents. Whole conversations are in tests/integration/client/test_hostile_server.py.
"""

from __future__ import annotations

import contextlib
import json
import os
import socket
import ssl
import tempfile
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._client import responses, rpcs
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway import gateway_errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway.http1 import HttpConnection, NotHttp
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc import hpack
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.http2 import Http2Call, NotHttp2, Reset
from ansible_collections.quorum.etcd.plugins.module_utils._client.net import addresses
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport import MAX_RESPONSE_BYTES
from ansible_collections.quorum.etcd.plugins.module_utils._formats import prometheus_text, wire_format
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt import database_changes
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database import (
    InvalidDatabase,
    ReadAt,
    has_held_keys,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_content import (
    read_content,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import DamagedPage
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_records import verify_database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki import x509
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft import stored_members, v2_store, write_ahead_log
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.crc32c import crc32c
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.raft_log import Damaged, read_wal
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.snapshot_file import read_snapshot
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hostile import ANSWER, REFUSAL, each_value_wrong, frame, fuzz_settings, mutated_bytes

from ._formats.database_bytes import meta_page
from ._formats.database_tree import DatabaseTree
from ._formats.log_bytes import ATTRIBUTES, PUT, VERSION, LogBytes, named

URL = "http://127.0.0.1:2379"


class Reader(NamedTuple):
    """What reads, the exceptions that it documents, and what it is given."""

    read: Callable[[Any], object]
    documented: tuple[type[Exception], ...]
    given: Any


# -- JSON --------------------------------------------------------------------------------------------------------------


def answer(read: Callable[[dict[str, Any]], Any]) -> Reader:
    return Reader(lambda fields: responses.parse(rpcs.STATUS, URL, fields, read), (EtcdError,), ANSWER)


def release(fields: dict[str, Any]) -> object:
    """The client looks at the release of whoever answered."""
    return responses.major_and_minor(responses.parse(rpcs.STATUS, URL, fields, responses.status).version)


def refused(fields: Any) -> None:
    """As for an answer in JSON, which is always an object."""
    if isinstance(fields, dict):
        gateway_errors.json_response_error(rpcs.MEMBER_ADD, addresses.parse_endpoint(URL), fields)


def stored(read: Callable[[bytes], object]) -> Callable[[Any], object]:
    return lambda value: read(json.dumps(value).encode())


STORED_MEMBER = {"id": 161, "peerURLs": ["https://10.0.0.1:2380"], "name": "n1", "isLearner": False}
V2_STORE: dict[str, Any] = {
    "Root": {
        "Path": "/",
        "Children": {
            "0": {
                "Path": "/0",
                "Children": {
                    "members": {
                        "Path": "/0/members",
                        "Children": {
                            "a1": {
                                "Path": "/0/members/a1",
                                "Children": {"raftAttributes": {"Value": json.dumps(STORED_MEMBER)}},
                            }
                        },
                    },
                    "removed_members": {"Path": "/0/removed_members", "Children": {"c3": {}}},
                },
            },
            "1": {"Path": "/1", "Children": {"a": {"Path": "/1/a", "Value": "b"}}},
            "2": {"Path": "/2", "Children": {"users": {"Path": "/2/users", "Children": {}}}},
        },
    }
}
OF_JSON = {
    "a status": Reader(release, (EtcdError,), ANSWER),
    "a list of members": answer(responses.member_list),
    "a member that was added": answer(responses.added_member),
    "alarms": answer(responses.alarms),
    "a hash": answer(responses.keyspace_hash),
    "a lease": answer(responses.lease_id),
    "a token": answer(responses.token),
    "users": answer(responses.users),
    "a refusal": Reader(refused, (), REFUSAL),
    "a stored member": Reader(
        stored(lambda value: stored_members.parse_member_record(value, 161)),
        (stored_members.InvalidMember,),
        STORED_MEMBER,
    ),
    "the members in version 2": Reader(stored(stored_members.members_in_v2), (stored_members.InvalidMember,), V2_STORE),
    "the keys of version 2": Reader(
        stored(lambda store: [*v2_store.custom_keys(store)]), (v2_store.InvalidV2Store,), V2_STORE
    ),
}


@pytest.mark.parametrize("kind", OF_JSON)
def test_any_value_in_json_is_read_or_ends_in_the_documented_exception(kind):
    reader = OF_JSON[kind]
    for value in each_value_wrong(reader.given):
        with contextlib.suppress(*reader.documented):
            reader.read(value)


# -- bytes -------------------------------------------------------------------------------------------------------------


def over_a_socket(talk: Callable[[socket.socket], object]) -> Callable[[bytes], None]:
    """Has a client talk to a server that has sent all that it ever will."""

    def read(content: bytes) -> None:
        ours, theirs = socket.socketpair()
        with ours, theirs:
            theirs.sendall(content)
            theirs.shutdown(socket.SHUT_WR)
            talk(ours)

    return read


def http_answer(sock: socket.socket) -> object:
    return HttpConnection(sock, "h:1", time.monotonic() + 60).exchange("GET", "/", {}).read(MAX_RESPONSE_BYTES)


def http_2_answer(sock: socket.socket) -> object:
    call = Http2Call(sock, time.monotonic() + 60)
    call.request([], b"")
    return [*call.content()]


def in_a_file(read: Callable[[ReadAt], object]) -> Callable[[bytes], None]:
    def look(content: bytes) -> None:
        with tempfile.TemporaryFile() as file:
            file.write(content)
            file.flush()
            read(lambda position, size: os.pread(file.fileno(), size, position))

    return look


def changed(read_at: ReadAt) -> None:
    """Makes a transaction as a restore does."""
    transaction = database_changes.Transaction(read_at)
    transaction.replace(b"members", transaction.values(b"members"))
    transaction.append(b"key", b"\xff", b"")
    transaction.file_writes()


HTTP = (
    b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 17\r\n\r\n{"version":"3.7"}',
    b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nhel\r\n2;x=y\r\nlo\r\n0\r\nTrailer: x\r\n\r\n",
)
HEADERS = (
    bytes.fromhex("408825a849e95ba97d7f8925a849e95bb8e8b4bf"),
    hpack.encode([("grpc-status", "3"), ("grpc-message", "etcdserver: no leader")]),
)
HTTP_2 = (
    frame(4, 0, b"", 0) + frame(1, 4, b"\x88") + frame(0, 0, bytes(5)) + frame(1, 5, b"\x88"),
    frame(6, 0, bytes(8), 0) + frame(3, 0, b"\0\0\0\2"),
)
METRICS = b"""etcd_network_known_peers{Local="9bc0611b0050b88a",Remote="75f689e752736e81"} 1
etcd_server_quota_backend_bytes 2.147483648e+09
"""
MESSAGE = wire_format.encode("MemberAddResponse", {"header": {"cluster_id": 7}, "member": {"ID": 1}})
NUMBERS = st.integers(0, 9) | st.integers(0, 2**64 - 1)
MEMBER = json.dumps(STORED_MEMBER).encode()
TREE = DatabaseTree(
    {
        "alarm": [(wire_format.encode("AlarmMember", {"memberID": 161, "alarm": "NOSPACE"}), b"")],
        "cluster": [(b"clusterVersion", b"3.6.0"), (b"downgrade", b'{"target-version":"3.5.0","enabled":true}')],
        "key": [(bytes((number,)), b"x" * number) for number in range(40)],
        "members": [(b"a1", MEMBER)],
        "members_removed": [(b"c3", b"removed")],
        "meta": [(b"consistent_index", bytes(8)), (b"finishedCompactRev", bytes(8) + b"_" + bytes(8))],
    },
    page_size=1024,
)


def with_newer_meta_page(content: bytes, root: int, pages: int) -> bytes:
    return meta_page(0, TREE.page_size, root, pages, 9).ljust(TREE.page_size, b"\0") + content[TREE.page_size :]


DATABASES = mutated_bytes(TREE.content) | st.builds(
    with_newer_meta_page, mutated_bytes(TREE.content), st.just(TREE.root) | NUMBERS, st.just(TREE.used) | NUMBERS
)
ENTRIES = (
    PUT,
    VERSION,
    ATTRIBUTES,
    wire_format.encode("ConfChange", {"id": 9, "type": 1, "node_id": 5}),
    wire_format.encode("ConfChange", {"id": 9, "type": 0, "node_id": 161, "context": MEMBER}),
)
RECORDS = st.one_of(
    st.tuples(st.just(LogBytes.entry), NUMBERS, mutated_bytes(*ENTRIES), NUMBERS, st.integers(0, 2)),
    st.tuples(st.sampled_from([LogBytes.state, LogBytes.snapshot]), NUMBERS, NUMBERS),
    st.just((LogBytes.cut,)),
)


def log_of(records: Iterable[Sequence[Any]]) -> list[bytes]:
    """Segments in which every checksum is right."""
    log = LogBytes()
    for write, *fields in records:
        write(log, *fields)
    return [*map(bytes, log.segments)]


def with_checksum(snapshot: bytes) -> bytes:
    return wire_format.encode("SnapshotFile", {"crc": crc32c(snapshot), "data": snapshot})


SNAPSHOT = wire_format.encode("Snapshot", {"data": b"{}", "metadata": {"index": 7, "term": 1}})
LOGS = st.lists(RECORDS, max_size=8).map(log_of)
LOG = log_of([(LogBytes.entry, index, entry) for index, entry in enumerate(ENTRIES[:3], 1)])
CERTIFICATE = trustme.CA().issue_cert("n1.example.org", "10.0.0.1", common_name="n1").cert_chain_pems[0].bytes()

OF_BYTES = {
    "HTTP/1.1": Reader(over_a_socket(http_answer), (OSError, NotHttp), mutated_bytes(*HTTP)),
    "HTTP/2": Reader(over_a_socket(http_2_answer), (OSError, NotHttp2, Reset), mutated_bytes(*HTTP_2)),
    "headers of HTTP/2": Reader(hpack.decode, (hpack.BadHeaders,), mutated_bytes(*HEADERS)),
    "an endpoint": Reader(
        lambda url: addresses.parse_endpoint(url.decode("utf-8", "replace")),
        (addresses.InvalidEndpoint,),
        mutated_bytes(URL.encode(), b"https://[fe80::1%25eth0]:2379"),
    ),
    "metrics": Reader(
        lambda page: prometheus_text.parse_samples(
            page, ("etcd_network_known_peers", "etcd_server_quota_backend_bytes")
        ),
        (),
        mutated_bytes(METRICS),
    ),
    "a message": Reader(
        lambda message: wire_format.decode(*message),
        (wire_format.Malformed,),
        st.tuples(st.sampled_from([*wire_format.MESSAGES]), mutated_bytes(MESSAGE, VERSION)),
    ),
    "whether a database was used": Reader(in_a_file(has_held_keys), (InvalidDatabase,), DATABASES),
    "what a database holds": Reader(in_a_file(read_content), (InvalidDatabase,), DATABASES),
    "the number of keys": Reader(in_a_file(verify_database), (InvalidDatabase, DamagedPage), DATABASES),
    "a changed database": Reader(in_a_file(changed), (InvalidDatabase, DamagedPage), DATABASES),
    "a log": Reader(lambda segments: read_wal(named(segments, 64)), (Damaged,), LOGS),
    "a damaged log": Reader(lambda segment: read_wal(named([segment])), (Damaged,), mutated_bytes(*LOG)),
    "the head of a log": Reader(write_ahead_log.identity_of, (write_ahead_log.InvalidWalHeader,), mutated_bytes(*LOG)),
    "a snapshot of raft": Reader(
        read_snapshot,
        (wire_format.Malformed,),
        mutated_bytes(SNAPSHOT).map(with_checksum) | mutated_bytes(with_checksum(SNAPSHOT)),
    ),
    "the keys of version 2": Reader(
        lambda store: [*v2_store.custom_keys(store)],
        (v2_store.InvalidV2Store,),
        mutated_bytes(json.dumps(V2_STORE).encode()),
    ),
    "certificates": Reader(x509.read_certificates, (x509.InvalidCertificate,), mutated_bytes(CERTIFICATE)),
    "a certificate": Reader(
        x509.read_der, (x509.InvalidCertificate,), mutated_bytes(ssl.PEM_cert_to_DER_cert(CERTIFICATE.decode()))
    ),
}


@pytest.mark.parametrize("kind", OF_BYTES)
def test_any_bytes_are_read_or_end_in_the_documented_exception(kind):
    reader = OF_BYTES[kind]

    @fuzz_settings(60)
    @given(reader.given)
    def ends_well(content):
        with contextlib.suppress(*reader.documented):
            reader.read(content)

    ends_well()
