# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_user, and their effect on the cluster."""

from functools import partial

import pytest

from tests.unit.plugins.module_utils._module.scripted_tasks import about, cluster_of, run_task

etcd_user = partial(run_task, "etcd_user", name="app")

ROOT_PASSWORD = "password-of-root"
OLD = "old-app-password"
NEW = "new-app-password"
AS_ROOT = {"username": "root", "password": ROOT_PASSWORD}


def with_user(**attributes):
    """Returns a cluster in which the user app has the role reader."""
    return cluster_of(
        3,
        auth_enabled=True,
        users={"root": ROOT_PASSWORD, "app": OLD},
        user_roles={"root": {"root"}, "app": {"reader"}},
        roles={"reader": set(), "writer": set()},
        **attributes,
    )


@pytest.mark.option("name", "user_password", "no_password", "roles")
@pytest.mark.parametrize(
    ("options", "password"),
    [
        ({"user_password": NEW}, NEW),
        ({"user_password": NEW, "update_password": "on_create"}, NEW),
        ({"user_password": NEW, "no_password_changes": True}, NEW),
        ({"no_password": True}, None),
    ],
)
def test_user_is_created(options, password):
    cluster = with_user()
    create = partial(etcd_user, cluster, **AS_ROOT, name="batch", roles=["writer"], **options)
    assert create().changed
    assert cluster.users == {"root": ROOT_PASSWORD, "app": OLD, "batch": password}
    assert cluster.user_roles == {"root": {"root"}, "app": {"reader"}, "batch": {"writer"}}
    assert not create().changed


@pytest.mark.option("user_password", "no_password", "update_password", "no_password_changes")
@pytest.mark.parametrize(
    ("options", "password"),
    [
        ({}, OLD),
        ({"user_password": OLD}, OLD),
        ({"user_password": NEW}, NEW),
        ({"user_password": NEW, "update_password": "on_create"}, OLD),
        ({"user_password": NEW, "no_password_changes": True}, OLD),
        ({"no_password": True}, None),
        ({"no_password": True, "update_password": "on_create"}, OLD),
    ],
)
def test_password_of_an_existing_user(options, password):
    cluster = with_user()
    assert etcd_user(cluster, **AS_ROOT, roles=["reader"], **options).changed == (password != OLD)
    assert cluster.users == {"root": ROOT_PASSWORD, "app": password}
    assert cluster.user_roles["app"] == {"reader"}


def test_user_changes_its_own_password_and_can_repeat_the_task():
    cluster = with_user()
    change = partial(etcd_user, cluster, **AS_ROOT, name="root", user_password=NEW)
    assert change().changed
    assert cluster.users["root"] == NEW
    assert not change().changed


@pytest.mark.option("roles", "append")
@pytest.mark.parametrize(
    ("options", "roles"),
    [
        ({}, ["reader"]),
        ({"roles": []}, []),
        ({"roles": ["writer"]}, ["writer"]),
        ({"roles": ["writer"], "no_password_changes": True, "update_password": "on_create"}, ["writer"]),
        ({"roles": ["writer"], "append": True}, ["reader", "writer"]),
    ],
    ids=str,
)
def test_roles_are_replaced_unless_they_are_appended(options, roles):
    cluster = with_user()
    run = etcd_user(cluster, **AS_ROOT, **options)
    assert (run.changed, sorted(run["roles"])) == (roles != ["reader"], roles)
    assert cluster.user_roles == {"root": {"root"}, "app": set(roles)}


@pytest.mark.option("state")
def test_user_is_deleted():
    cluster = with_user()
    assert etcd_user(cluster, **AS_ROOT, state="absent").changed
    assert list(cluster.users) == ["root"]
    assert not etcd_user(cluster, **AS_ROOT, state="absent").changed


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"name": "root", "state": "absent"}, "would_lock_out_clients"),
        ({"state": "absent", "username": "app", "password": OLD}, "would_lock_out_clients"),
        ({"name": "batch"}, "user_not_found"),
        ({"roles": ["auditor"]}, "role_not_found"),
        ({"user_password": ""}, None),
        ({"user_password": "x" * 73}, None),
        ({"user_password": NEW, "no_password": True}, None),
        ({"username": None}, None),
    ],
)
def test_unsafe_or_invalid_task_changes_nothing(options, code):
    cluster = with_user()
    run = etcd_user(cluster, **{**AS_ROOT, **options})
    assert (run.ok, run.refusal, cluster.request_urls) == (False, code, [])


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_quorum():
    cluster = with_user(stopped={2, 3})
    assert etcd_user(cluster, **AS_ROOT, state="absent", wait_timeout=2).refusal == "no_quorum"
    assert (list(cluster.users), cluster.clock.elapsed) == (["root", "app"], about(2))


@pytest.mark.option("check_mode")
@pytest.mark.parametrize(
    "options",
    [{"state": "absent"}, {"user_password": NEW}, {"roles": ["auditor"]}, {"name": "batch", "no_password": True}],
)
def test_check_mode_writes_nothing(options):
    cluster = with_user()
    run = etcd_user(cluster, check_mode=True, **AS_ROOT, **options)
    assert (run.changed, run.done) == (True, [])
    assert (cluster.state(), cluster.request_urls) == (with_user().state(), [])
