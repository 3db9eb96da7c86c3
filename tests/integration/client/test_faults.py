# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Endpoints that are down, hang, or are no etcd: one clear error each, and one timeout in all."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.queries import query_each

from etcd_testbed import waiting
from tests.support.timing import NEVER

from . import servers
from .suite import OLDEST_AND_NEWEST, failed

PATIENCE = 1.0
HTML = "<html><body>Bad Gateway</body></html>"
SSH = b"SSH-2.0-OpenSSH_9.2p1\r\n"

NO_ETCD = {
    "a proxy without its etcd": (servers.http("502 Bad Gateway", "text/html", HTML), errors.NOT_ETCD),
    "a web server": (servers.http("200 OK", "text/html", HTML), errors.NOT_ETCD),
    "a web server that knows no such page": (servers.http("404 Not Found", "text/html", HTML), errors.NOT_ETCD),
    "another service's JSON": (servers.http("200 OK", "application/json", '{"hello": "world"}'), errors.NOT_ETCD),
    "JSON that is none": (servers.http("200 OK", "application/json", "{hello"), errors.NOT_ETCD),
    "a JSON list": (servers.http("200 OK", "application/json", "[1]"), errors.NOT_ETCD),
    "another service's refusal in JSON": (
        servers.http("403 Forbidden", "application/json", '{"detail": "no"}'),
        errors.NOT_ETCD,
    ),
    "a redirect": (servers.http("302 Found\r\nLocation: /login", "text/html", ""), errors.NOT_ETCD),
    "an SSH server": (servers.talking(SSH), errors.NOT_ETCD),
    "a server that hangs up": (servers.closing, errors.CONNECTION_REFUSED),
    "a server that never answers": (servers.silent, errors.TIMEOUT),
}


@pytest.fixture(scope="module", params=OLDEST_AND_NEWEST)
def version(request):
    return request.param


@pytest.mark.parametrize("kind", NO_ETCD)
def test_what_is_no_etcd_is_told_in_time(client, kind):
    answer, code = NO_ETCD[kind]
    with servers.server(answer) as address:
        url = f"http://{address}"
        failed(code, client(url, request_timeout=PATIENCE if code == errors.TIMEOUT else NEVER).status)


def test_nobody_listens(client):
    url = f"http://{servers.free_address()}"
    error = failed(errors.CONNECTION_REFUSED, client(url).status)
    assert error.sent is False
    assert error.message == f"requesting the status of {url}: Connection refused"


@pytest.mark.parametrize("host", ["no-such-host.invalid", "two..dots", "a" * 64])
def test_a_host_without_a_name_in_the_dns(client, host):
    with pytest.raises(EtcdError) as caught:
        client(f"http://{host}:2379", request_timeout=PATIENCE).status()
    assert caught.value.code in (errors.CONNECTION_REFUSED, errors.TIMEOUT)
    assert host in caught.value.message
    assert caught.value.sent is False or caught.value.code == errors.TIMEOUT


def test_an_answer_that_drips_costs_one_timeout(client, transport, clock):
    # A gRPC client rejects the first bytes. If time passed, it could time out before it has read them.
    seconds, code = (NEVER / 4, errors.TIMEOUT) if transport == "gateway" else (0, errors.NOT_ETCD)

    def drip(connection):
        """Each byte comes well within the timeout, and the whole answer does not."""
        connection.recv(65536)
        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 100000\r\n\r\n")
        for _ in range(4):
            clock.now += seconds
            connection.sendall(b" ")
        servers.silent(connection)

    with servers.server(drip) as address:
        failed(code, client(f"http://{address}", request_timeout=NEVER).status)


def test_a_tls_handshake_that_hangs_costs_one_timeout(client, clock, socket_timeouts):
    with servers.server(servers.silent) as address:
        error = failed(
            errors.TIMEOUT, client(f"https://{address}", request_timeout=PATIENCE, validate_certs=False).status
        )
        assert error.sent is False
    assert max(socket_timeouts) == PATIENCE


def test_all_endpoints_are_asked_at_once(cluster, client):
    with servers.hanging_until_all_are_asked(3) as hanging:
        bad = [f"http://{servers.free_address()}", *hanging]
        endpoints = [client(url, request_timeout=NEVER) for url in (*bad, *cluster.endpoints)]
        answers = query_each(endpoints, lambda endpoint: (endpoint.status(), endpoint.member_list()), NEVER)
    assert [answer.endpoint for answer in answers] == endpoints
    assert [answer.error and answer.error.code for answer in answers] == [errors.CONNECTION_REFUSED] * 4 + [None] * 3
    assert {answer.value[0].cluster_id for answer in answers if answer.value} == {cluster.leader.status()["cluster_id"]}


def test_the_timeout_of_a_question_overrides_that_of_its_endpoints(client):
    with servers.server(servers.silent) as hanging, servers.server(servers.dripping) as dripping:
        endpoints = [client(f"http://{address}", request_timeout=NEVER) for address in (hanging, dripping)]
        silent, slow = query_each(endpoints, lambda endpoint: endpoint.status(), PATIENCE)
    assert silent.error.code == errors.TIMEOUT
    assert slow.error.code in (errors.TIMEOUT, errors.NOT_ETCD)


def _running_threads(pid: int) -> str | None:
    """SIGSTOP returns before every thread of a process has stopped."""
    states = [task.read_text().rpartition(")")[2].split()[0] for task in Path(f"/proc/{pid}/task").glob("*/stat")]
    return None if set(states) == {"T"} else f"{states}"


def test_a_paused_member_costs_one_timeout_and_answers_again(cluster, client, clock):
    member = cluster.followers[0]
    endpoint = client(member.client_url, request_timeout=NEVER)
    endpoint.member_list()
    member.pause()
    try:
        waiting.until("all threads to be stopped", lambda: _running_threads(member.pid))
        assert failed(errors.TIMEOUT, endpoint.status, PATIENCE).sent is True
    finally:
        member.resume()
    assert endpoint.status().member_id == member.member_id


def test_a_change_on_a_connection_that_broke_is_not_sent_twice(cluster, client):
    member = cluster.followers[0]
    endpoint = client(member.client_url)
    endpoint.status()
    member.kill()
    try:
        failed(errors.CONNECTION_REFUSED, endpoint.member_remove, 5)
    finally:
        member.restart()
        cluster.wait_healthy()
    assert endpoint.status().member_id == member.member_id


def test_a_change_that_was_on_its_way_when_the_member_died_may_have_been_applied(bring, client):
    own = bring(size=3)
    member = own.followers[0]
    endpoint = client(member.client_url, request_timeout=120.0)
    endpoint.status()
    member.pause()
    waiting.until("all threads to be stopped", lambda: _running_threads(member.pid))
    with ThreadPoolExecutor() as pool:
        change = pool.submit(endpoint.member_remove, 5)
        waiting.until("the request to have arrived", lambda: _nothing_to_read(member.client_url))
        member.kill()
        assert failed(errors.CONNECTION_REFUSED, change.result).sent is True


def _nothing_to_read(url: str) -> str | None:
    """Whether no connection to that port has bytes that its process has not read (Linux, /proc/net/tcp)."""
    port = f":{int(url.rpartition(':')[2]):04X}"
    rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()[1:]]
    waiting_bytes = [int(row[4].partition(":")[2], 16) for row in rows if row[1].endswith(port)]
    return None if any(waiting_bytes) else "nothing"


def test_a_fault_of_the_question_is_raised(client):
    endpoints = [client(f"http://{servers.free_address()}") for _ in range(2)]
    with pytest.raises(ZeroDivisionError):
        query_each(endpoints, lambda _endpoint: 1 // 0, NEVER)
