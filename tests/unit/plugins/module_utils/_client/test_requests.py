# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The method and the fields of each request that changes a cluster, as in etcd's api/etcdserverpb/rpc.proto."""

import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, Permission

from .scripted import URL, Scripted

PEERS = ["http://a:2380", "http://b:2380"]
JOBS = Permission(b"/jobs/", b"/jobs0", "write")
RANGE = {"key": b"/jobs/", "range_end": b"/jobs0"}
RESPONSE = {"ID": "7", "member": {"ID": "7"}, "members": [{"ID": "7"}]}

GATEWAY_PATHS = {
    "MemberAdd": "/cluster/member/add",
    "MemberUpdate": "/cluster/member/update",
    "MemberPromote": "/cluster/member/promote",
    "MemberRemove": "/cluster/member/remove",
    "MoveLeader": "/maintenance/transfer-leadership",
    "LeaseGrant": "/lease/grant",
    "LeaseRevoke": "/kv/lease/revoke",
    "Alarm": "/maintenance/alarm",
    "Compact": "/kv/compaction",
    "Defragment": "/maintenance/defragment",
    "Downgrade": "/maintenance/downgrade",
    "AuthEnable": "/auth/enable",
    "UserAdd": "/auth/user/add",
    "UserDelete": "/auth/user/delete",
    "UserChangePassword": "/auth/user/changepw",
    "UserGrantRole": "/auth/user/grant",
    "UserRevokeRole": "/auth/user/revoke",
    "RoleAdd": "/auth/role/add",
    "RoleDelete": "/auth/role/delete",
    "RoleGrantPermission": "/auth/role/grant",
    "RoleRevokePermission": "/auth/role/revoke",
}
# Only these may be repeated after a lost connection.
READS = ("alarms", "downgrade_validate")

REQUESTS = [
    ("member_add", {"peer_urls": PEERS, "is_learner": True}, "MemberAdd", {"peerURLs": PEERS, "isLearner": True}),
    ("member_add", {"peer_urls": PEERS, "is_learner": False}, "MemberAdd", {"peerURLs": PEERS, "isLearner": False}),
    ("member_update", {"member_id": 7, "peer_urls": PEERS}, "MemberUpdate", {"ID": 7, "peerURLs": PEERS}),
    ("member_promote", {"member_id": 7}, "MemberPromote", {"ID": 7}),
    ("member_remove", {"member_id": 7}, "MemberRemove", {"ID": 7}),
    ("move_leader", {"target_id": 7}, "MoveLeader", {"targetID": 7}),
    ("lease_grant", {"lease_id": 7, "ttl": 15}, "LeaseGrant", {"ID": 7, "TTL": 15}),
    ("lease_revoke", {"lease_id": 7}, "LeaseRevoke", {"ID": 7}),
    ("alarms", {}, "Alarm", {}),
    (
        "alarm_disarm",
        {"alarm": Alarm(7, "CORRUPT")},
        "Alarm",
        {"action": "DEACTIVATE", "memberID": 7, "alarm": "CORRUPT"},
    ),
    ("compact", {"revision": 7}, "Compact", {"revision": 7, "physical": True}),
    ("defragment", {}, "Defragment", {}),
    ("downgrade_validate", {"version": "3.6"}, "Downgrade", {"action": "VALIDATE", "version": "3.6"}),
    ("downgrade_enable", {"version": "3.6"}, "Downgrade", {"action": "ENABLE", "version": "3.6"}),
    ("downgrade_cancel", {}, "Downgrade", {"action": "CANCEL"}),
    ("auth_enable", {}, "AuthEnable", {}),
    ("user_add", {"user": "app", "password": "secret"}, "UserAdd", {"name": "app", "password": "secret"}),
    ("user_add", {"user": "app", "password": None}, "UserAdd", {"name": "app", "options": {"no_password": True}}),
    ("user_delete", {"user": "app"}, "UserDelete", {"name": "app"}),
    (
        "user_change_password",
        {"user": "app", "password": "new"},
        "UserChangePassword",
        {"name": "app", "password": "new"},
    ),
    ("user_grant_role", {"user": "app", "role": "jobs"}, "UserGrantRole", {"user": "app", "role": "jobs"}),
    ("user_revoke_role", {"user": "app", "role": "jobs"}, "UserRevokeRole", {"name": "app", "role": "jobs"}),
    ("role_add", {"role": "jobs"}, "RoleAdd", {"name": "jobs"}),
    ("role_delete", {"role": "jobs"}, "RoleDelete", {"role": "jobs"}),
    (
        "role_grant_permission",
        {"role": "jobs", "permission": JOBS},
        "RoleGrantPermission",
        {"name": "jobs", "perm": {"permType": "WRITE", **RANGE}},
    ),
    ("role_revoke_permission", {"role": "jobs", "permission": JOBS}, "RoleRevokePermission", {"role": "jobs", **RANGE}),
]


@pytest.mark.parametrize(("timeout", "seconds"), [(None, 3), (40, 40)], ids=["request_timeout", "own timeout"])
@pytest.mark.parametrize(("call", "arguments", "method", "fields"), REQUESTS, ids=[row[0] for row in REQUESTS])
def test_request_has_its_arguments_and_timeout(monkeypatch, call, arguments, method, fields, timeout, seconds):
    transport = Scripted({method: RESPONSE})
    endpoint = TransportEndpoint(Connection((URL,), request_timeout=3), transport, None, lambda: transport)
    with monkeypatch.context() as patch:
        patch.setattr(time, "monotonic", lambda: 100)
        getattr(endpoint, call)(**arguments, timeout=timeout)
    (sent,) = transport.asked
    assert (sent.method, sent.request, sent.deadline) == (method, fields, 100 + seconds)
    assert sent.rpc.path == GATEWAY_PATHS[method]
    assert (sent.rpc.is_read, sent.rpc.needs_leader) == (call in READS, call != "defragment")
