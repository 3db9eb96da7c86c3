# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""root_password_reset, from its arguments to root's password."""

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import PasswordCheck
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._functions import root_password_reset

from tests.integration.modules.driver import call_function
from tests.unit.plugins.module_utils._module.host_tasks import (
    ENDPOINTS,
    fake_cluster,
    fake_function,
    in_both_modes,
)
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedEndpoint

LOST = "lost-4711"
NEW = "new-4711"
IDENTITY = "certificate and key 4711"


@pytest.fixture
def cluster(monkeypatch):
    found = fake_cluster(monkeypatch, root_password_reset)
    found.auth_enabled = True
    found.users = {"root": LOST, "app": LOST}

    def check_password(_endpoint, user, password):
        return PasswordCheck(is_enabled=True, matches=found.users[user] == password)

    monkeypatch.setattr(ScriptedEndpoint, "check_password", check_password)
    return found


def reset(**options):
    usual = {"endpoints": ENDPOINTS, "ca_cert": "/pki/ca.crt", "identity": IDENTITY, "cluster_id": "c1"}
    return call_function(root_password_reset.reset, root_password=NEW, **{**usual, **options})


@in_both_modes
def test_only_root_gets_the_password(cluster, check_mode):
    assert reset(check_mode=check_mode).changed
    assert cluster.users == {"root": LOST if check_mode else NEW, "app": LOST}
    assert reset(check_mode=check_mode).changed is check_mode


def test_another_cluster_keeps_its_password(cluster):
    assert (reset(cluster_id="c2").refusal, cluster.users["root"]) == ("cluster_id_mismatch", LOST)


def test_connection_has_the_identity_instead_of_a_login(cluster, monkeypatch):
    connect = root_password_reset.EndpointPool
    seen = []

    def record(connection):
        seen.append((connection, Path(connection.client_cert).read_text(), Path(connection.client_key).read_text()))
        return connect(connection)

    monkeypatch.setattr(root_password_reset, "EndpointPool", record)
    reset(request_timeout=7)
    ((connection, certificate, key),) = seen
    assert certificate == key == IDENTITY
    assert (list(connection.endpoints), connection.ca_cert, connection.request_timeout) == (ENDPOINTS, "/pki/ca.crt", 7)
    assert (connection.username, connection.validate_certs) == (None, True)


def test_wait_for_quorum_has_its_own_timeout(cluster, monkeypatch):
    resets = fake_function(monkeypatch, root_password_reset, "reset_root_password", EtcdError("timeout", "no response"))
    assert reset(wait_timeout=9).error == "timeout"
    assert [call.wait_timeout for call in resets] == [9]
