# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_authentication, and their effect on the cluster."""

from functools import partial

import pytest

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, cluster_of, run_task

PASSWORD = "password-of-root"
OLD = "old-root-password"

etcd_authentication = partial(run_task, "etcd_authentication", root_password=PASSWORD)

UNTESTED_OPTIONS = {
    "state": "It has only one value.",
    "stall_timeout": "It limits only the waits of a promotion, and this module promotes no member.",
}


def assert_enabled(cluster):
    assert (cluster.auth_enabled, cluster.users, cluster.roles) == (True, {"root": PASSWORD}, {})
    assert cluster.user_roles == {"root": {"root"}}


def enabled_with(password):
    return cluster_of(3, auth_enabled=True, users={"root": password}, user_roles={"root": {"root"}})


@pytest.mark.option("root_password")
@pytest.mark.parametrize("login", [{}, {"username": "app", "password": "password-of-app"}])
def test_root_gets_root_password_whatever_the_login_options_are(login):
    cluster = cluster_of(3)
    run = etcd_authentication(cluster, **login)
    assert (run.changed, run["enabled"], run["password_changed"]) == (True, True, False)
    assert_enabled(cluster)
    assert {(connection.username, connection.password) for connection in cluster.connections} == {("root", PASSWORD)}
    assert not etcd_authentication(cluster, **login).changed


@pytest.mark.option("root_password")
def test_password_changes_only_with_the_previous_one():
    cluster = enabled_with(OLD)
    assert etcd_authentication(cluster).error == "auth_failed"
    assert cluster.users == {"root": OLD}
    assert etcd_authentication(cluster, previous_password=OLD)["password_changed"]
    assert_enabled(cluster)
    assert not etcd_authentication(cluster, previous_password=OLD).changed


@pytest.mark.option("accept")
@pytest.mark.parametrize(
    ("code", "build"),
    [
        ("would_lock_out_clients", lambda: cluster_of(3, revision=2)),
        ("root_password_unknown", lambda: cluster_of(3, users={"root": OLD})),
    ],
)
def test_refusal_is_overridden_only_by_its_own_code(code, build):
    cluster = build()
    assert etcd_authentication(cluster, accept=all_codes_but(code)).refusal == code
    assert cluster.state() == build().state()
    assert etcd_authentication(cluster, accept=among_unrelated(code)).changed
    assert_enabled(cluster)


@pytest.mark.parametrize("code", ["would_lock_out_clients", "root_password_unknown"])
def test_two_refusals_need_both_codes(code):
    cluster = cluster_of(3, revision=2, users={"root": OLD})
    assert etcd_authentication(cluster, accept=all_codes_but(code)).refusal == code
    assert not cluster.auth_enabled


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_quorum():
    cluster = cluster_of(4, stopped={3, 4})
    assert etcd_authentication(cluster, wait_timeout=2, stall_timeout=4).refusal == "no_quorum"
    assert (cluster.auth_enabled, cluster.clock.elapsed) == (False, about(2))


@pytest.mark.option("check_mode")
@pytest.mark.parametrize("build", [lambda: cluster_of(3), lambda: enabled_with(OLD)], ids=["enable", "change password"])
def test_check_mode_writes_nothing(build):
    cluster = build()
    run = etcd_authentication(cluster, check_mode=True, previous_password=OLD)
    assert (run.changed, run.done, run["enabled"]) == (True, [], cluster.auth_enabled)
    assert (cluster.state(), cluster.request_urls) == (build().state(), [])
