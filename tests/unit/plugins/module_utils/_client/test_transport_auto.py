# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When `auto` falls back from the gateway to gRPC, and which error it reports."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors, rpcs, transport_auto
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc import transport_http2
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import parse_endpoint

from .scripted import URL, Scripted

METHODS = ("HashKV", "Status", "MemberAdd")
GATEWAY, GRPC = {"from": "gateway"}, {"from": "grpc"}
NO_RESPONSE = [errors.NOT_ETCD, errors.TLS_ERROR, errors.CONNECTION_REFUSED]


def error(code, sent=True, grpc_code=None):
    return EtcdError(code, f"querying {URL}: {code}", URL, grpc_code=grpc_code, sent=sent)


@pytest.fixture
def wired(monkeypatch):
    """Each protocol gives one response to every call, except for the gateway's methods in `overrides`."""

    def up(over_gateway, over_grpc=GRPC, speaks_http2=True, **overrides):
        gateway = Scripted({**dict.fromkeys(METHODS, over_gateway), **overrides})
        grpc = Scripted(dict.fromkeys(METHODS, over_grpc))
        monkeypatch.setattr(grpc, "has_responded", speaks_http2, raising=False)
        monkeypatch.setattr(transport_auto, "GatewayTransport", lambda _address, _connection: gateway)
        monkeypatch.setattr(transport_http2, "Http2Transport", lambda _address, _connection: grpc)
        return transport_auto.AutoTransport(parse_endpoint(URL), Connection()), gateway, grpc

    return up


def ask(transport, rpc=rpcs.HASH_KV):
    return transport.unary(rpc, {}, 0.0, None)["from"]


def failure(transport, rpc=rpcs.HASH_KV):
    with pytest.raises(EtcdError) as caught:
        ask(transport, rpc)
    return caught.value


def test_a_working_gateway_gets_every_call(wired):
    transport, gateway, grpc = wired(GATEWAY)
    assert (ask(transport), ask(transport, rpcs.MEMBER_ADD)) == ("gateway", "gateway")
    assert (gateway.methods, grpc.methods) == (["HashKV", "MemberAdd"], [])
    transport.close()
    assert gateway.closed


@pytest.mark.parametrize("code", [errors.TRANSPORT_UNAVAILABLE, *NO_RESPONSE])
def test_the_gateway_is_not_used_again_after_grpc_has_responded(wired, code):
    transport, gateway, grpc = wired(error(code))
    assert (ask(transport), ask(transport, rpcs.MEMBER_ADD)) == ("grpc", "grpc")
    assert (gateway.methods, grpc.methods) == (["HashKV"], ["HashKV", "MemberAdd"])
    assert gateway.closed


def test_an_error_from_etcd_also_selects_grpc(wired):
    transport, gateway, _grpc = wired(error(errors.TLS_ERROR), error(errors.AUTH_REQUIRED, grpc_code=3))
    assert [failure(transport).code for _ in range(2)] == [errors.AUTH_REQUIRED] * 2
    assert gateway.methods == ["HashKV"]


def test_only_the_call_that_the_gateway_lacks_uses_grpc(wired):
    transport, _gateway, _grpc = wired(GATEWAY, HashKV=error(errors.UNIMPLEMENTED, sent=False))
    assert (ask(transport), ask(transport, rpcs.STATUS)) == ("grpc", "gateway")


@pytest.mark.parametrize(
    "cause",
    [
        error(errors.TIMEOUT),
        error(errors.NO_LEADER, grpc_code=14),
        error(errors.CONNECTION_REFUSED, sent=False),
        error(errors.TLS_ERROR, sent=False),
    ],
    ids=repr,
)
def test_no_fallback_if_etcd_responded_or_is_unreachable(wired, cause):
    transport, _gateway, grpc = wired(cause)
    assert failure(transport) is cause
    assert grpc.methods == []


@pytest.mark.parametrize("code", NO_RESPONSE)
def test_a_change_that_may_have_been_applied_is_not_repeated(wired, code):
    transport, gateway, grpc = wired(GATEWAY, MemberAdd=error(code))
    assert failure(transport, rpcs.MEMBER_ADD).sent is True
    assert (gateway.methods, grpc.methods) == (["Status", "MemberAdd"], [])


def test_a_change_that_the_gateway_rejected_is_repeated(wired):
    transport, _gateway, _grpc = wired(GATEWAY, MemberAdd=error(errors.TRANSPORT_UNAVAILABLE, sent=False))
    assert ask(transport, rpcs.MEMBER_ADD) == "grpc"


def test_a_read_selects_the_protocol_for_the_first_change(wired):
    transport, gateway, grpc = wired(error(errors.TLS_ERROR))
    assert ask(transport, rpcs.MEMBER_ADD) == "grpc"
    assert (gateway.methods, grpc.methods) == (["Status"], ["Status", "MemberAdd"])


def test_that_read_needs_no_permission(wired):
    transport, _gateway, _grpc = wired(GATEWAY, Status=error(errors.AUTH_REQUIRED, grpc_code=3))
    assert ask(transport, rpcs.MEMBER_ADD) == "gateway"


def test_the_first_change_is_not_sent_if_that_read_gets_no_response(wired):
    transport, gateway, _grpc = wired(error(errors.TIMEOUT))
    found = failure(transport, rpcs.MEMBER_ADD)
    assert (found.code, found.sent, gateway.methods) == (errors.TIMEOUT, False, ["Status"])


@pytest.mark.parametrize(
    ("over_gateway", "over_grpc", "speaks_http2", "expected"),
    [
        (errors.TLS_ERROR, errors.TIMEOUT, True, errors.TIMEOUT),
        (errors.NOT_ETCD, errors.CONNECTION_REFUSED, False, errors.NOT_ETCD),
        (errors.UNIMPLEMENTED, errors.NOT_ETCD, True, errors.UNIMPLEMENTED),
        (errors.TRANSPORT_UNAVAILABLE, errors.NOT_ETCD, False, errors.TRANSPORT_UNAVAILABLE),
        (errors.TRANSPORT_UNAVAILABLE, errors.CONNECTION_REFUSED, False, errors.CONNECTION_REFUSED),
    ],
)
def test_if_both_fail_the_gateway_is_tried_again(wired, over_gateway, over_grpc, speaks_http2, expected):
    transport, gateway, _grpc = wired(error(over_gateway), error(over_grpc), speaks_http2)
    assert [failure(transport).code for _ in range(2)] == [expected] * 2
    assert gateway.methods == ["HashKV"] * 2
