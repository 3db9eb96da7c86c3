# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A gRPC client for the test bed's writer, because some layouts have no usable HTTP gateway."""

from __future__ import annotations

from collections import defaultdict
from urllib.parse import urlsplit

import grpc

from etcd_testbed.gateway import GatewayError
from etcd_testbed.remote import RemoteCluster

CHANNEL_OPTIONS = (
    ("grpc.enable_http_proxy", 0),
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 200),
    ("grpc.max_receive_message_length", -1),
)
VARINT, LENGTH_DELIMITED = 0, 2


def varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def encode(fields):
    """A protobuf message from integers and strings by field number."""
    message = b""
    for number, value in fields.items():
        if isinstance(value, str):
            message += varint(number << 3 | LENGTH_DELIMITED) + varint(len(value.encode())) + value.encode()
        else:
            message += varint(number << 3 | VARINT) + varint(int(value))
    return message


def read_varint(message, position):
    value = shift = 0
    while True:
        byte = message[position]
        value, shift, position = value | (byte & 0x7F) << shift, shift + 7, position + 1
        if byte < 0x80:
            return value, position


def decode(message):
    """The values of a protobuf message, as a list for each field number."""
    fields, position = defaultdict(list), 0
    while position < len(message):
        tag, position = read_varint(message, position)
        value, position = read_varint(message, position)
        if tag & 7 == LENGTH_DELIMITED:
            value, position = message[position : position + value], position + value
        fields[tag >> 3].append(value)
    return fields


def text(values):
    return b"".join(values).decode(errors="replace")


def prefix_end(prefix):
    return prefix[:-1] + chr(ord(prefix[-1]) + 1)


def header(response):
    fields = decode(response[1][0])
    return {"cluster_id": sum(fields[1]), "member_id": sum(fields[2]), "revision": sum(fields[3])}


class GrpcMember:
    """One client URL, with the methods and errors of the test bed's `Gateway`."""

    def __init__(self, url, credentials, login):
        address = urlsplit(url).netloc
        self._channel = (
            grpc.secure_channel(address, credentials, CHANNEL_OPTIONS)
            if credentials
            else grpc.insecure_channel(address, CHANNEL_OPTIONS)
        )
        self._login = login
        self._token = None

    def close(self):
        self._channel.close()

    def call(self, method, fields, timeout=5.0):
        """Calls a method such as `KV/Put`, and logs in if etcd asks for it."""
        try:
            return self._call(method, fields, timeout)
        except GatewayError as error:
            if not any(words in error.message for words in ("user name is empty", "auth token", "auth store")):
                raise
        self._token = self._login(self._token)
        return self._call(method, fields, timeout)

    def _call(self, method, fields, timeout):
        metadata = [("token", self._token)] if self._token else []
        try:
            send = self._channel.unary_unary(f"/etcdserverpb.{method}")
            return decode(send(encode(fields), timeout=timeout, metadata=metadata))
        except grpc.RpcError as error:
            raise GatewayError(200, error.code().value[0], error.details() or "") from None

    def authenticate(self, name, password, timeout=5.0):
        return text(self._call("Auth/Authenticate", {1: name, 2: password}, timeout)[2])

    def put(self, key, value, timeout=5.0):
        return header(self.call("KV/Put", {1: key, 2: value}, timeout))["revision"]

    def delete_prefix(self, prefix, timeout=5.0):
        return header(self.call("KV/DeleteRange", {1: prefix, 2: prefix_end(prefix)}, timeout))["revision"]

    def range(self, key, prefix=False, serializable=False, timeout=5.0):
        end = prefix_end(key) if prefix else ""
        response = self.call("KV/Range", {1: key, 2: end, 7: serializable}, timeout)
        found = {text(item[1]): (text(item[5]), sum(item[3])) for item in map(decode, response[2])}
        return header(response)["revision"], found

    def status(self, timeout=5.0):
        response = self.call("Maintenance/Status", {}, timeout)
        numbers = {"db_size": 3, "leader": 4, "index": 5, "term": 6, "db_size_in_use": 9, "quota": 12}
        return {
            **header(response),
            **{name: sum(response[number]) for name, number in numbers.items()},
            "version": text(response[2]),
        }

    def member_list(self, timeout=5.0):
        return [
            {
                "ID": sum(member[1]),
                "name": text(member[2]),
                "peerURLs": [url.decode() for url in member[3]],
                "clientURLs": [url.decode() for url in member[4]],
                "isLearner": any(member[5]),
            }
            for member in map(decode, self.call("Cluster/MemberList", {1: True}, timeout)[2])
        ]


class GrpcCluster(RemoteCluster):
    """`tls` is the CA certificate, the client key and the client certificate, in PEM.

    `routes` maps advertised client URLs that the controller cannot reach to ones that it can.
    """

    def __init__(self, endpoints, tls=None, password=None, routes=None):
        super().__init__({"endpoints": endpoints, **({"username": "root", "password": password} if password else {})})
        self._credentials = grpc.ssl_channel_credentials(*(pem.encode() for pem in tls)) if tls else None
        self._routes = routes or {}

    def gateway_of(self, url, keeps_alive=False):
        return GrpcMember(self._routes.get(url, url), self._credentials, self._login)

    def ask(self, question):
        """The answer of the first endpoint that gives one to `question(member)`."""
        problem = ConnectionError("no endpoint was given")
        for url in self.endpoints:
            member = self.gateway_of(url)
            try:
                return question(member)
            except GatewayError as error:
                problem = error
            finally:
                member.close()
        raise problem

    def _authenticate(self, name, password):
        return self.ask(lambda member: member.authenticate(name, password))
