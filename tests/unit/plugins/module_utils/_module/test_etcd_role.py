# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_role, and their effect on the cluster."""

from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Permission

from tests.unit.plugins.module_utils._module.scripted_tasks import about, cluster_of, run_task

etcd_role = partial(run_task, "etcd_role", name="app")

READ_CONFIG = Permission(b"/config", b"", "read")
WRITE_JOBS = Permission(b"/jobs/", b"/jobs0", "write")
JOBS = {"prefix": "/jobs/", "access": "write"}


def with_role(**attributes):
    return cluster_of(3, roles={"app": {READ_CONFIG}, "root": set()}, **attributes)


@pytest.mark.option("name", "permissions")
@pytest.mark.parametrize(
    ("entry", "permission"),
    [
        ({"key": "/config", "access": "read"}, READ_CONFIG),
        (JOBS, WRITE_JOBS),
        ({"prefix": "", "access": "readwrite"}, Permission(b"\0", b"\0", "readwrite")),
        ({"key": " a", "range_end": "m", "access": "read"}, Permission(b" a", b"m", "read")),
        ({"key": "00ff", "encoding": "hex", "access": "read"}, Permission(b"\0\xff", b"", "read")),
    ],
)
def test_role_is_created_with_its_permissions(entry, permission):
    cluster = with_role()
    run = etcd_role(cluster, name="batch", permissions=[entry])
    assert (run.changed, run["permissions"]) == (True, [entry])
    assert cluster.roles == {**with_role().roles, "batch": {permission}}
    assert not etcd_role(cluster, name="batch", permissions=[entry]).changed


@pytest.mark.option("permissions", "append")
@pytest.mark.parametrize(
    ("options", "permissions"),
    [
        ({}, {READ_CONFIG}),
        ({"permissions": []}, set()),
        ({"permissions": [JOBS]}, {WRITE_JOBS}),
        ({"permissions": [JOBS], "append": True}, {READ_CONFIG, WRITE_JOBS}),
        ({"permissions": [{"key": "/config", "access": "write"}]}, {Permission(b"/config", b"", "write")}),
    ],
)
def test_permissions_are_replaced_unless_they_are_appended(options, permissions):
    cluster = with_role()
    assert etcd_role(cluster, **options).changed == (permissions != {READ_CONFIG})
    assert cluster.roles["app"] == permissions


@pytest.mark.option("state")
def test_role_is_deleted():
    cluster = with_role()
    assert etcd_role(cluster, state="absent").changed
    assert list(cluster.roles) == ["root"]
    assert not etcd_role(cluster, state="absent").changed


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"name": "root", "state": "absent"}, "would_lock_out_clients"),
        ({"name": "root", "permissions": []}, None),
        ({"permissions": [JOBS, {"access": "read"}]}, None),
    ],
)
def test_unsafe_or_invalid_task_changes_nothing(options, code):
    cluster = with_role(auth_enabled=True)
    run = etcd_role(cluster, **options)
    assert (run.ok, run.refusal, run.error, cluster.request_urls) == (False, code, None, [])


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_quorum():
    cluster = with_role(stopped={2, 3})
    assert etcd_role(cluster, state="absent", wait_timeout=2).refusal == "no_quorum"
    assert (cluster.roles, cluster.clock.elapsed) == (with_role().roles, about(2))


@pytest.mark.option("check_mode")
@pytest.mark.parametrize("options", [{"state": "absent"}, {"permissions": [JOBS]}, {"name": "batch"}])
def test_check_mode_writes_nothing(options):
    cluster = with_role()
    run = etcd_role(cluster, check_mode=True, **options)
    assert (run.changed, run.done) == (True, [])
    assert (cluster.roles, cluster.request_urls) == (with_role().roles, [])
