# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_user and etcd_role on real clusters, verified with the test bed's client."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint

from etcd_testbed import Cluster
from etcd_testbed.gateway import Gateway, GatewayError
from tests.support.differences import one_of_each_minor, sampled_from

from .driver import UNHURRIED, Run, run_main

FIRST, SECOND = "first-s3cret", "sëcond s3cret "
APP = {"prefix": "/app/", "access": "readwrite"}
FAST_HASH = {"bcrypt_cost": 4}

each_release = pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
each_transport = pytest.mark.parametrize("transport", ["gateway", "grpc"])
auth_off = pytest.mark.etcd(size=1, flags=FAST_HASH)
auth_on = pytest.mark.etcd(size=1, auth=True, flags=FAST_HASH)


def run(cluster: Cluster, module: str, check_mode: bool = False, **options: Any) -> Run:
    arguments = {**cluster.connection, **UNHURRIED, **options}
    result = run_main(f"etcd_{module}", {key: one for key, one in arguments.items() if one is not None}, check_mode)
    returned = json.dumps({key: one for key, one in result.json.items() if key != "invocation"})
    assert not [word for word in ("s3cret", "********", "NO_LOG") if word in returned + result.warnings]
    return result


def converge(cluster: Cluster, module: str, **options: Any) -> Run:
    """Runs a task in check mode, for real, and again. Returns the run that changed something."""
    predicted = run(cluster, module, check_mode=True, **options)
    assert (predicted.changed, predicted.done) == (True, [])
    real = run(cluster, module, **options)
    assert real.changed
    assert (real.done, real["diff"]) == (predicted.planned, predicted["diff"])
    assert not run(cluster, module, **options).changed
    return real


def call(cluster: Cluster, path: str, **request: Any) -> dict[str, Any]:
    return cluster.live[0].gateway.call(f"/auth/{path}", request)


def roles_of(cluster: Cluster, name: str) -> list[str]:
    return call(cluster, "user/get", name=name).get("roles", [])


def entries_of(cluster: Cluster, role: str) -> list[tuple[str, str, str]]:
    entries = call(cluster, "role/get", role=role).get("perm", [])
    return sorted((one["key"], one.get("range_end", ""), one.get("permType", "READ")) for one in entries)


def logs_in(cluster: Cluster, name: str, password: str) -> bool:
    try:
        Gateway(cluster.endpoints[0]).authenticate(name, password)
    except GatewayError as error:
        if "authentication failed" in error.message:
            return False
        raise
    return True


def certificate(cluster: Cluster, folder: Path, name: str) -> dict[str, Any]:
    """The options for a login by common name."""
    issued = cluster.ca.issue_cert("client.example", common_name=name)
    issued.cert_chain_pems[0].write_to_path(folder / f"{name}.crt")
    issued.private_key_pem.write_to_path(folder / f"{name}.key")
    files = {"client_cert": str(folder / f"{name}.crt"), "client_key": str(folder / f"{name}.key")}
    return {**files, "username": None, "password": None}


@each_transport
@each_release
@auth_on
def test_permissions_are_stored_as_etcdctl_stores_them(cluster: Cluster, transport: str):
    cluster.etcdctl("role", "add", "reference")
    for arguments in (
        ("readwrite", "/app/", "--prefix"),
        ("read", "", "--prefix"),
        ("write", "/ключ "),
        ("read", "/é", "--prefix"),
        ("read", "a", "m"),
        ("write", "t", "--from-key"),
        ("read", "b\udcff", "--prefix"),
        ("read", "\udcff\udcff", "--prefix"),
    ):
        cluster.etcdctl("--write-out=json", "role", "grant-permission", "reference", *arguments)
    permissions = [
        APP,
        {"prefix": "", "access": "read"},
        {"key": "/ключ ", "access": "write"},
        {"prefix": "/é", "access": "read"},
        {"key": "a", "range_end": "m", "access": "read"},
        {"key": "t", "range_end": "\0", "access": "write"},
        {"prefix": "62ff", "encoding": "hex", "access": "read"},
        {"prefix": "ffff", "encoding": "hex", "access": "read"},
    ]

    created = converge(cluster, "role", name="app", permissions=permissions, transport=transport)

    assert entries_of(cluster, "app") == entries_of(cluster, "reference")
    assert sorted(map(json.dumps, created["permissions"])) == sorted(map(json.dumps, permissions))
    assert not run(cluster, "role", name="app", transport=transport).changed
    converge(cluster, "role", name="app", permissions=[], transport=transport)
    assert entries_of(cluster, "app") == []
    converge(cluster, "role", name="app", state="absent", transport=transport)
    assert call(cluster, "role/list")["roles"] == ["reference"]


@each_release
@auth_off
def test_access_is_reduced_for_a_range_that_shares_its_key(cluster: Cluster):
    key, prefix = {"key": "k", "access": "read"}, {"prefix": "k", "access": "readwrite"}
    converge(cluster, "role", name="app", permissions=[key, prefix])
    reduced = {**prefix, "access": "read"}
    assert not run(cluster, "role", name="app", permissions=[reduced], append=True).changed

    converge(cluster, "role", name="app", permissions=[key, reduced])

    assert entries_of(cluster, "app") == [("aw==", "", "READ"), ("aw==", "bA==", "READ")]


@each_transport
@each_release
@auth_on
def test_user_lifecycle(cluster: Cluster, transport: str):
    for role in ("a", "b"):
        call(cluster, "role/add", name=role)
    app = {"name": "app", "transport": transport}

    converge(cluster, "user", **app, user_password=FIRST, roles=["a"])
    assert not run(cluster, "user", **app, user_password=SECOND, update_password="on_create").changed
    assert not run(cluster, "user", **app, no_password=True, no_password_changes=True).changed
    assert logs_in(cluster, "app", FIRST)

    assert converge(cluster, "user", **app, user_password=SECOND).done == ["set_password"]
    converge(cluster, "user", **app, roles=["b"], append=True)
    assert run(cluster, "user", **app, no_password=True).refusal == "would_lock_out_clients"
    assert (logs_in(cluster, "app", SECOND), roles_of(cluster, "app")) == (True, ["a", "b"])

    converge(cluster, "user", **app, no_password=True, roles=["a", "b"])
    assert converge(cluster, "user", **app, no_password=True, roles=["b"]).done == ["revoke_role"]
    assert not logs_in(cluster, "app", SECOND)
    assert not logs_in(cluster, "app", "")

    converge(cluster, "user", **app, user_password=FIRST, roles=["b"])
    assert (logs_in(cluster, "app", FIRST), roles_of(cluster, "app")) == (True, ["b"])

    converge(cluster, "user", **app, state="absent")
    assert call(cluster, "user/list")["users"] == ["root"]


@each_release
@auth_off
def test_users_are_prepared_before_authentication_is_enabled(cluster: Cluster):
    login = {"username": "root", "password": "root-s3cret"}
    converge(cluster, "role", **login, name="app", permissions=[APP])
    converge(cluster, "user", **login, name="certified", no_password=True, roles=["app"])
    converge(cluster, "user", name="app", user_password=FIRST, roles=["app"])
    refreshed = run(cluster, "user", **login, name="app", user_password=SECOND)
    assert (refreshed.changed, refreshed.done) == (False, ["refresh_password"])

    assert run(cluster, "authentication", root_password=login["password"]).changed

    client = Gateway(cluster.endpoints[0], login=lambda _refused: client.authenticate("app", SECOND))
    client.put("/app/key", "value")
    with pytest.raises(GatewayError, match="permission denied"):
        client.put("/other", "value")
    assert run(cluster, "user", **login, name="app", user_password=SECOND).done == []
    assert run(cluster, "user", **login, name="certified", no_password=True).done == []
    assert run(cluster, "user", name="app", state="absent").error == "auth_required"
    assert run(cluster, "role", name="app", username="app", password=SECOND).error == "permission_denied"


@each_transport
@each_release
@pytest.mark.etcd(size=3, auth=True, flags=FAST_HASH)
def test_root_changes_its_own_password(cluster: Cluster, transport: str):
    task = {"name": "root", "user_password": FIRST, "transport": transport}

    assert converge(cluster, "user", **task).done == ["set_password"]

    assert logs_in(cluster, "root", FIRST)
    assert not run(cluster, "user", **task, password=FIRST).changed
    assert not run(cluster, "user", check_mode=True, **task).changed
    assert run(cluster, "user", **{**task, "user_password": SECOND}).error == "auth_failed"


@each_release
def test_tokens_that_expire_with_every_change_are_renewed(version: str, tmp_path: Path):
    """A JWT holds the revision of the auth store."""
    (tmp_path / "key").write_text("only-a-test")
    flags = {**FAST_HASH, "auth_token": f"jwt,priv-key={tmp_path / 'key'},sign-method=HS256"}
    with Cluster(size=1, auth=True, version=version, flags=flags) as signed:
        converge(signed, "role", name="app", permissions=[APP, {"key": "k", "access": "read"}])
        converge(signed, "user", name="root", user_password=FIRST, roles=["app"], append=True)
        assert logs_in(signed, "root", FIRST)


@each_release
@pytest.mark.parametrize("login", ["password", "certificate"])
@pytest.mark.etcd(size=1, tls=True, auth=True, flags=FAST_HASH)
def test_lockouts_are_refused(cluster: Cluster, login: str, tmp_path: Path):
    with_password, without = {"user_password": FIRST}, {"no_password": True}
    own, other = (with_password, without) if login == "password" else (without, with_password)
    converge(cluster, "user", name="admin", roles=["root"], **own)
    admin = {"username": "admin", "password": FIRST} if login == "password" else certificate(cluster, tmp_path, "admin")

    for module, task in (
        ("user", {"name": "admin", "state": "absent"}),
        ("user", {"name": "admin", "roles": []}),
        ("user", {"name": "admin", "roles": ["root"], **other}),
        ("user", {"name": "root", "state": "absent"}),
        ("user", {"name": "root", "roles": []}),
        ("user", {"name": "root", "roles": ["root"], "no_password": True}),
        ("role", {"name": "root", "state": "absent"}),
    ):
        for check_mode in (True, False):
            assert run(cluster, module, check_mode, **admin, **task).refusal == "would_lock_out_clients", task

    assert roles_of(cluster, "admin") == roles_of(cluster, "root") == ["root"]
    assert not run(cluster, "user", **admin, name="admin", roles=["root"], **own).changed
    converge(cluster, "role", **admin, name="app", permissions=[APP])
    converge(cluster, "user", **admin, name="app", user_password=SECOND, roles=["app"])
    converge(cluster, "user", **admin, name="app", no_password=True, roles=[])
    converge(cluster, "user", name="admin", state="absent")


@each_release
@auth_on
def test_changes_with_a_lost_response_are_not_repeated(cluster: Cluster, monkeypatch: pytest.MonkeyPatch):
    sent: list[str] = []
    lose: list[str] = []
    answer = TransportEndpoint._answer

    def lose_response(endpoint, rpc, request, deadline):
        response = answer(endpoint, rpc, request, deadline)
        if not rpc.is_read:
            sent.append(rpc.method)
        if rpc.method in lose:
            lose.remove(rpc.method)
            raise errors.EtcdError(errors.TIMEOUT, "the response was lost")
        return response

    monkeypatch.setattr(TransportEndpoint, "_answer", lose_response)
    for module, task, requests in (
        ("role", {"name": "app", "permissions": [APP]}, ["RoleAdd", "RoleGrantPermission"]),
        ("role", {"name": "app", "permissions": []}, ["RoleRevokePermission"]),
        ("user", {"name": "app", "user_password": FIRST, "roles": ["app"]}, ["UserAdd", "UserGrantRole"]),
        ("user", {"name": "app", "no_password": True, "roles": ["app"]}, ["UserDelete", "UserAdd", "UserGrantRole"]),
        ("user", {"name": "app", "roles": []}, ["UserRevokeRole"]),
        ("role", {"name": "app", "state": "absent"}, ["RoleDelete"]),
        ("user", {"name": "root", "user_password": SECOND}, ["UserChangePassword"]),
    ):
        sent.clear()
        lose[:] = requests
        assert run(cluster, module, **task).changed
        assert sent == requests
        assert not run(cluster, module, **task).changed
    assert logs_in(cluster, "root", SECOND)


@auth_off
def test_bad_input_changes_nothing(cluster: Cluster):
    for module, options, option in (
        ("user", {"user_password": ""}, "user_password"),
        ("user", {"user_password": "é" * 37}, "user_password"),
        ("user", {"user_password": FIRST, "no_password": True}, "no_password"),
        ("user", {"password": FIRST}, "user_password"),
        ("user", {"name": " ", "no_password": True}, "name"),
        ("role", {"name": "root", "permissions": [APP]}, "permissions"),
        ("role", {"permissions": [APP, {"prefix": None, "access": "read"}]}, "permissions[1]"),
        ("role", {"permissions": [{"prefix": False, "access": "read"}]}, "permissions[0].prefix"),
        ("role", {"permissions": [{"key": "a", "range_end": "", "access": "read"}]}, "permissions[0]"),
        ("role", {"permissions": [{"key": "a"}]}, "access"),
        ("role", {"permissions": ["/app/"]}, "permissions[0]"),
    ):
        result = run(cluster, module, **{"name": "app", **options})
        assert not result.ok
        assert option in result.message
    for options, code in (({}, "user_not_found"), ({"no_password": True, "roles": ["missing"]}, "role_not_found")):
        assert run(cluster, "user", name="app", **options).refusal == code
        predicted = run(cluster, "user", check_mode=True, name="app", **options)
        assert predicted.changed
        assert code in predicted.warnings
    assert "users" not in call(cluster, "user/list")
    assert "roles" not in call(cluster, "role/list")
