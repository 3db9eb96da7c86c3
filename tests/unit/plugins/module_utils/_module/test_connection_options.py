# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection options reach the endpoints. The tests of the client show what each setting does there."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import open_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc import transport_grpc

from tests.unit.plugins.module_utils._module.scripted_tasks import cluster_of, run_task
from tests.unit.plugins.module_utils._operations.scripted_cluster import client_url

DEFAULTS = Connection(endpoints=(client_url(1),))
ROOT_PASSWORD = "password-of-root"
SETTINGS = {
    "transport": "gateway",
    "ca_cert": "/pki/ca.crt",
    "client_cert": "/pki/client.crt",
    "client_key": "/pki/client.key",
    "validate_certs": False,
    "username": "root",
    "password": ROOT_PASSWORD,
    "previous_password": "old-root-password",
    "request_timeout": 2.5,
}
# The options with which each module connects, and then finds nothing to do or stops in check mode.
TASKS = {
    "etcd_alarm": {"state": "absent"},
    "etcd_authentication": {"root_password": ROOT_PASSWORD},
    "etcd_defrag": {},
    "etcd_downgrade": {"state": "cancelled"},
    "etcd_gate": {"state": "running"},
    "etcd_leader": {"member": "m1"},
    "etcd_member": {"name": "m1"},
    "etcd_restart": {"name": "m2", "manifest": "/nonexistent/etcd.yaml", "data_dir": "/nonexistent/data"},
    "etcd_role": {"name": "app", "state": "absent"},
    "etcd_user": {"name": "app", "state": "absent"},
}


def connections_of(module, **options):
    cluster = cluster_of(3)
    assert run_task(module, cluster, check_mode=True, **TASKS[module], **options).ok
    return [vars(connection) for connection in set(cluster.connections)]


@pytest.mark.option("endpoints", *SETTINGS)
@pytest.mark.parametrize("module", TASKS)
def test_every_endpoint_is_opened_with_the_options(module):
    endpoints = (client_url(2), client_url(3))
    assert connections_of(module, endpoints=list(endpoints), **SETTINGS) == [vars(Connection(endpoints, **SETTINGS))]


@pytest.mark.parametrize(
    "options", [{}, {"username": "", "password": ROOT_PASSWORD}], ids=["defaults", "empty username"]
)
def test_default_connection_validates_certificates_and_has_no_login(options):
    assert connections_of("etcd_member", **options) == [vars(DEFAULTS)]


@pytest.mark.option("endpoints")
@pytest.mark.parametrize(
    ("numbers", "error", "voters"), [([1], "connection_refused", [1, 2, 3]), ([1, 3], None, [2, 3])]
)
def test_one_responding_endpoint_is_enough(numbers, error, voters):
    cluster = cluster_of(3, stopped={1}, leader=2)
    run = run_task("etcd_member", cluster, name="m1", state="absent", endpoints=list(map(client_url, numbers)))
    assert (run.error, cluster.voters) == (error, voters)


@pytest.mark.option("transport")
@pytest.mark.parametrize(
    ("transport", "name"), [("auto", "AutoTransport"), ("gateway", "GatewayTransport"), ("grpc", "GrpcTransport")]
)
def test_transport_selects_the_protocol(monkeypatch, transport, name):
    monkeypatch.setattr(transport_grpc, "_import", lambda _url: (None, None))
    monkeypatch.setattr(open_endpoint, "TransportEndpoint", lambda _connection, opened, *_others: opened)
    opened = open_endpoint.open_endpoint("http://127.0.0.1:2379", Connection(transport=transport))
    assert type(opened).__name__ == name


@pytest.mark.option("root_password_file")
@pytest.mark.parametrize(
    ("options", "login"),
    [
        ({}, {"username": "root", "password": ROOT_PASSWORD}),
        ({"username": "app", "password": "password-of-app"}, {"username": "app", "password": "password-of-app"}),
    ],
)
def test_root_password_file_is_used_only_without_a_username(tmp_path, options, login):
    path = tmp_path / "root-password"
    path.write_text(f"{ROOT_PASSWORD}\n")
    assert connections_of("etcd_member", root_password_file=str(path), **options) == [vars(replace(DEFAULTS, **login))]


@pytest.mark.option("request_timeout")
@pytest.mark.parametrize(
    ("module", "options", "call"),
    [
        ("etcd_member", {"name": "m3", "state": "absent"}, "remove"),
        ("etcd_defrag", {"min_size": 0}, "defragment"),
        ("etcd_downgrade", {"release": "3.6", "wait_timeout": 0}, "enable downgrade"),
    ],
)
def test_membership_lock_lasts_three_request_timeouts(module, options, call):
    cluster = cluster_of(3, version="3.7.3", storage_version="3.7.0", sizes={3: 50})
    remaining = []
    cluster.script(call, lambda: remaining.append(cluster.lease_ends - cluster.clock.now))
    run_task(module, cluster, **options, request_timeout=7)
    assert remaining == [21]
