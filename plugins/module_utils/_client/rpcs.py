# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The etcd RPCs that the collection uses on any transport (etcd api/etcdserverpb/rpc.proto)."""

from __future__ import annotations

import typing as t


class Rpc(t.NamedTuple):
    """One RPC of the etcd API.

    `path`: the gateway path, without the version prefix.
    `attempt`: describes the call in error messages.
    `needs_leader`: the server must fail immediately if it has no leader. Otherwise remove, update and move-leader hang
        until the client gives up (etcd server/etcdserver/server.go sets no timeout for them).
    `is_read`: safe to retry after a lost connection.
    `allows_anonymous`: some releases serve it without a token, even with authentication enabled.
    """

    service: str
    method: str
    path: str
    attempt: str
    needs_leader: bool = True
    is_read: bool = False
    allows_anonymous: bool = False

    @property
    def grpc_path(self) -> str:
        return f"/etcdserverpb.{self.service}/{self.method}"

    @property
    def message(self) -> str:
        """The prefix of the request and response type names. Auth messages start with `Auth` (AuthUserAddRequest)."""
        if self.service == "Auth" and not self.method.startswith("Auth"):
            return f"Auth{self.method}"
        return self.method


AUTHENTICATE = Rpc("Auth", "Authenticate", "/auth/authenticate", "authenticating at", is_read=True)
RANGE = Rpc("KV", "Range", "/kv/range", "performing a linearizable read at", is_read=True)
COUNT = Rpc("KV", "Range", "/kv/range", "reading keys at", needs_leader=False, is_read=True)
TXN_READ = Rpc("KV", "Txn", "/kv/txn", "reading keys at", is_read=True)
TXN_WRITE = Rpc("KV", "Txn", "/kv/txn", "writing keys at")
STATUS = Rpc(
    "Maintenance",
    "Status",
    "/maintenance/status",
    "requesting the status of",
    needs_leader=False,
    is_read=True,
    allows_anonymous=True,
)
MEMBER_LIST = Rpc("Cluster", "MemberList", "/cluster/member/list", "listing the members at", is_read=True)
MEMBER_LIST_LOCAL = Rpc(
    "Cluster",
    "MemberList",
    "/cluster/member/list",
    "listing the members at",
    needs_leader=False,
    is_read=True,
    allows_anonymous=True,
)
MEMBER_ADD = Rpc("Cluster", "MemberAdd", "/cluster/member/add", "adding a member at")
MEMBER_UPDATE = Rpc("Cluster", "MemberUpdate", "/cluster/member/update", "updating a member at")
MEMBER_PROMOTE = Rpc("Cluster", "MemberPromote", "/cluster/member/promote", "promoting a member at")
MEMBER_REMOVE = Rpc("Cluster", "MemberRemove", "/cluster/member/remove", "removing a member at")
MOVE_LEADER = Rpc("Maintenance", "MoveLeader", "/maintenance/transfer-leadership", "transferring leadership at")
# One RPC with three actions. Validation performs a linearizable read and changes nothing
# (server/etcdserver/version/version.go DowngradeValidate).
DOWNGRADE_VALIDATE = Rpc(
    "Maintenance", "Downgrade", "/maintenance/downgrade", "validating the downgrade at", is_read=True
)
DOWNGRADE_ENABLE = Rpc("Maintenance", "Downgrade", "/maintenance/downgrade", "enabling the downgrade at")
DOWNGRADE_CANCEL = Rpc("Maintenance", "Downgrade", "/maintenance/downgrade", "cancelling the downgrade at")
DEFRAGMENT = Rpc("Maintenance", "Defragment", "/maintenance/defragment", "defragmenting", needs_leader=False)
COMPACT = Rpc("KV", "Compact", "/kv/compaction", "compacting the keyspace at")
ALARM_DISARM = Rpc("Maintenance", "Alarm", "/maintenance/alarm", "disarming an alarm at")
ALARMS = Rpc("Maintenance", "Alarm", "/maintenance/alarm", "listing the alarms at", is_read=True)
HASH_KV = Rpc(
    "Maintenance", "HashKV", "/maintenance/hashkv", "hashing the keyspace at", needs_leader=False, is_read=True
)
SNAPSHOT = Rpc(
    "Maintenance",
    "Snapshot",
    "/maintenance/snapshot",
    "taking a snapshot at",
    needs_leader=False,
    is_read=True,
)
LEASE_GRANT = Rpc("Lease", "LeaseGrant", "/lease/grant", "acquiring the lease at")
# 3.3 serves only this path; later releases also serve /lease/revoke.
LEASE_REVOKE = Rpc("Lease", "LeaseRevoke", "/kv/lease/revoke", "revoking the lease at")
LEASE_TIME_TO_LIVE = Rpc("Lease", "LeaseTimeToLive", "/kv/lease/timetolive", "reading a lease at", is_read=True)
# Not an RPC: describes the unauthenticated HTTP endpoints in error messages.
HTTP_ENDPOINTS = Rpc(
    "", "", "", "reading the unauthenticated endpoints of", needs_leader=False, is_read=True, allows_anonymous=True
)
# Users and roles. Anyone may make these calls while authentication is disabled, and only root once it is enabled.
AUTH_ENABLE = Rpc("Auth", "AuthEnable", "/auth/enable", "enabling authentication at")
USER_LIST = Rpc("Auth", "UserList", "/auth/user/list", "listing the users at", is_read=True)
USER_GET = Rpc("Auth", "UserGet", "/auth/user/get", "listing the roles of a user at", is_read=True)
USER_ADD = Rpc("Auth", "UserAdd", "/auth/user/add", "adding a user at")
USER_CHANGE_PASSWORD = Rpc("Auth", "UserChangePassword", "/auth/user/changepw", "setting the password of a user at")
USER_GRANT_ROLE = Rpc("Auth", "UserGrantRole", "/auth/user/grant", "granting a role at")
USER_REVOKE_ROLE = Rpc("Auth", "UserRevokeRole", "/auth/user/revoke", "revoking a role at")
USER_DELETE = Rpc("Auth", "UserDelete", "/auth/user/delete", "deleting a user at")
ROLE_LIST = Rpc("Auth", "RoleList", "/auth/role/list", "listing the roles at", is_read=True)
ROLE_ADD = Rpc("Auth", "RoleAdd", "/auth/role/add", "adding a role at")
ROLE_GET = Rpc("Auth", "RoleGet", "/auth/role/get", "listing the permissions of a role at", is_read=True)
ROLE_GRANT_PERMISSION = Rpc("Auth", "RoleGrantPermission", "/auth/role/grant", "granting a permission at")
ROLE_REVOKE_PERMISSION = Rpc("Auth", "RoleRevokePermission", "/auth/role/revoke", "revoking a permission at")
ROLE_DELETE = Rpc("Auth", "RoleDelete", "/auth/role/delete", "deleting a role at")
