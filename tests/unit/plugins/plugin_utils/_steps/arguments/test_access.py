# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments for authentication, the root password and the managed clients."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.clients import convert
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients.clients import client_targets

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.clients.test_clients import CURRENT
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ENDPOINTS,
    WAITING,
    arguments,
    cluster,
    connection,
    record,
    with_timers,
)

API_SERVER = {
    "name": "api",
    "type": "kube-apiserver",
    "hosts": ["cp"],
    "dest": "/client",
    "owner": "kube",
    "manifest": "/manifests/api.yaml",
    "health_command": ["probe"],
    "prefixes": ["/registry/"],
}
DATABASE = {
    "name": "db",
    "type": "patroni",
    "hosts": ["pg"],
    "dest": "/client",
    "password": "db-secret",
    "prefixes": ["/service/"],
    "reload_command": ["reload"],
}
ROLE = {**connection("h1"), "name": "db", "permissions": [{"prefix": "/service/", "access": "readwrite"}]}
USER = {
    **connection("h1"),
    "name": "db",
    "user_password": "db-secret",
    "no_password": False,
    "roles": ["db"],
    "append": True,
}
AUTHENTICATION = {**connection("h1"), "root_password": "new-secret"}


def with_client(client, entry_point="main", **target):
    run = cluster(entry_point, clients=convert([client]))
    run.shared.update(raw_clients=[client], client_states={"results": [CURRENT]}, status={"has_quorum": True})
    run.shared["issued"] = {"certificates": ["OTHER", "CERTIFICATE"], "private_keys": ["OTHER", "KEY"]}
    return run.context("h2", client={**client_targets(run.context())[0], **target})


def test_authentication_is_enabled_with_the_new_password():
    step = record("clients.enable_authentication", cluster().context("h2"))
    assert arguments(step, "etcd_authentication", "h1") == {**AUTHENTICATION, **WAITING}


def test_client_gets_a_role_and_a_user():
    step = record("clients.create_accounts", with_client(DATABASE))
    assert arguments(step, "etcd_role", "h1") == ROLE
    assert arguments(step, "etcd_user", "h1") == USER


def test_client_without_a_password_cannot_log_in_with_one():
    args = record("clients.create_accounts", with_client(API_SERVER)).args("etcd_user")
    assert (args.get("user_password"), args["no_password"]) == (None, True)


def test_check_compares_the_accounts_without_a_long_wait():
    step = record("drift.compare_access", with_client(DATABASE, "check"))
    assert [call.args for call in step.calls] == [
        {**AUTHENTICATION, "accept": [], "wait_timeout": 7},
        {**ROLE, "wait_timeout": 7},
        {**USER, "wait_timeout": 7},
    ]


def pop_client_files(args):
    """Removes and checks the arguments that the inspection and the update of the API server share."""
    assert args.pop("files")["ca.crt"] == "BUNDLE"
    assert args.pop("flags")["etcd-servers"] == ",".join(ENDPOINTS)
    assert args.pop("processes") == {"type": "kube_apiserver", "endpoints": ENDPOINTS, "seconds": 0}
    assert args.pop("live_files") == ["client.crt", "client.key"]
    for name in ("dest", "owner", "manifest"):
        assert args.pop(name) == API_SERVER[name]


def test_client_is_inspected_on_its_own_host():
    args = arguments(record("clients.inspect", with_client(API_SERVER)), "client_files", "cp")
    pop_client_files(args)
    certificate = args.pop("certificate")
    assert (certificate["common_name"], certificate["renew_before_days"]) == ("api", 21)
    assert args == {"secrets": {}, "reload_command": [], "request_timeout": 7}


@pytest.mark.parametrize("force", [False, True])
def test_client_is_updated_with_its_own_key(force):
    args = arguments(record("clients.update", with_client(API_SERVER, force=force, issued=1)), "client_files", "cp")
    assert args["files"]["client.crt"] == "CERTIFICATE"
    pop_client_files(args)
    assert args == {
        "secrets": {"client.key": "KEY"},
        "reload_command": [],
        "force_reload": force,
        "health_command": ["probe"],
        "wait_timeout": 91,
    }


def test_client_is_reloaded_with_its_command():
    args = arguments(record("clients.update", with_client(DATABASE, force=False)), "client_files", "pg")
    assert args["reload_command"] == ["reload"]


def test_restore_verifies_the_login_of_a_client():
    args = record("clients.inspect", with_client(DATABASE, "restore")).args("client_files")
    assert args["access"] == {"endpoints": ENDPOINTS, "prefixes": ["/service/"], "login": "db:db-secret"}


@pytest.mark.parametrize(
    ("client", "host", "reload"),
    [
        (API_SERVER, "cp", {"manifest": "/manifests/api.yaml", "reload_command": []}),
        (DATABASE, "pg", {"reload_command": ["reload"]}),
    ],
)
def test_restore_requests_a_reload(client, host, reload):
    step = record("restore.request_reload", with_client(client, "restore"))
    assert arguments(step, "client_files request_reload", host) == {**reload, "dest": "/client"}


def test_known_passwords_are_tried_before_a_reset():
    state = cluster(accept=["root_password_lost"], accept_is_extra=True).context("h2")
    step = record("plan.cluster", state, {"may_reset": True}, etcd_authentication=error("auth_failed"))
    assert arguments(step, "etcd_authentication", "h1") == {**AUTHENTICATION, "wait_timeout": 7}


def test_password_reset_is_pinned_to_the_cluster():
    state = cluster().context("h2", root_certificate={"certificates": ["CERTIFICATE "], "private_keys": ["KEY"]})
    assert arguments(record("root_password.reset", state), "root_password_reset", "h1") == {
        "endpoints": ENDPOINTS,
        "ca_cert": "/h1/etc/pki/ca.crt",
        "identity": "CERTIFICATE KEY",
        "cluster_id": "c1",
        "root_password": "new-secret",
        "request_timeout": 7,
        "wait_timeout": 91,
    }


def test_timers_get_the_new_password_after_a_login_without_the_old_one():
    step = record("root_password.store", with_timers(cluster("restore"), "h2").context("h2"))
    login = connection("h2")
    login["connection"]["previous_password"] = None
    assert arguments(step, "etcd_user", "h2") == {**login, "name": "root", "wait_timeout": 0}
    assert step.args("replace") == {
        "path": "/h2/etc/backup.conf",
        "regexp": '(?<="password": )".+"',
        "replace": '"new-secret"',
    }
