# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements Endpoint with etcd RPCs, and authenticates them if required."""

from __future__ import annotations

import time
import typing as t

from . import errors, responses, rpcs
from .auth.tokens import Tokens
from .endpoint import Endpoint, PasswordCheck
from .net.addresses import parse_endpoint
from .server_errors import NO_PASSWORD_USER
from .transport import Fields, Transport

if t.TYPE_CHECKING:
    from .._core.state.model import Alarm, MemberList, Permission, Status
    from .auth.login import Login
    from .endpoint import Blob, Connection, KeyspaceHash, TxnResult

Value = t.TypeVar("Value")

# The first release that supports a linearizable member list (etcd api/etcdserverpb/rpc.proto).
_LINEARIZABLE_LIST_SINCE = (3, 5)


class TransportEndpoint(Endpoint):
    """A client for one etcd endpoint, which sends its RPCs over a gateway or gRPC transport.

    `login` is shared by all endpoints of the cluster; None creates a separate login. `open_another` opens a second
    transport to the same endpoint, for use from another thread.
    """

    def __init__(
        self,
        connection: Connection,
        transport: Transport,
        login: Login | None,
        open_another: t.Callable[[], Transport],
    ) -> None:
        self.url = transport.url
        self._connection = connection
        self._transport = transport
        self._login = login
        self._open_another = open_another
        self._version: tuple[int, int] | None = None
        self._cached_tokens: Tokens | None = None

    def __repr__(self) -> str:
        return f"TransportEndpoint({self.url!r})"

    def status(self, timeout: float | None = None) -> Status:
        response = self._call(rpcs.STATUS, {}, self._deadline(timeout), responses.status)
        self._version = responses.major_and_minor(response.version)
        if self._connection.username and not response.is_learner:
            self._tokens.register_voter()
        return response

    def member_list(self, linearizable: bool = True, timeout: float | None = None) -> MemberList:
        deadline = self._deadline(timeout)
        if not linearizable:
            return self._call(rpcs.MEMBER_LIST_LOCAL, {}, deadline, responses.member_list)
        if self._server_version(deadline) < _LINEARIZABLE_LIST_SINCE:
            self._confirm_by_quorum(deadline)
        return self._call(rpcs.MEMBER_LIST, {"linearizable": True}, deadline, responses.member_list)

    def member_add(
        self, peer_urls: t.Sequence[str], *, is_learner: bool, timeout: float | None = None
    ) -> tuple[int, MemberList]:
        request = {"peerURLs": list(peer_urls), "isLearner": is_learner}
        return self._call(rpcs.MEMBER_ADD, request, self._deadline(timeout), responses.added_member)

    def member_update(self, member_id: int, peer_urls: t.Sequence[str], timeout: float | None = None) -> MemberList:
        request = {"ID": member_id, "peerURLs": list(peer_urls)}
        return self._call(rpcs.MEMBER_UPDATE, request, self._deadline(timeout), responses.member_list)

    def member_promote(self, member_id: int, timeout: float | None = None) -> MemberList:
        return self._call(rpcs.MEMBER_PROMOTE, {"ID": member_id}, self._deadline(timeout), responses.member_list)

    def member_remove(self, member_id: int, timeout: float | None = None) -> MemberList:
        return self._call(rpcs.MEMBER_REMOVE, {"ID": member_id}, self._deadline(timeout), responses.member_list)

    def move_leader(self, target_id: int, timeout: float | None = None) -> None:
        self._call(rpcs.MOVE_LEADER, {"targetID": target_id}, self._deadline(timeout), _discard)

    def downgrade_validate(self, version: str, timeout: float | None = None) -> None:
        request = {"action": "VALIDATE", "version": version}
        self._call(rpcs.DOWNGRADE_VALIDATE, request, self._deadline(timeout), _discard)

    def downgrade_enable(self, version: str, timeout: float | None = None) -> None:
        request = {"action": "ENABLE", "version": version}
        self._call(rpcs.DOWNGRADE_ENABLE, request, self._deadline(timeout), _discard)

    def downgrade_cancel(self, timeout: float | None = None) -> None:
        self._call(rpcs.DOWNGRADE_CANCEL, {"action": "CANCEL"}, self._deadline(timeout), _discard)

    def alarms(self, timeout: float | None = None) -> tuple[Alarm, ...]:
        return self._call(rpcs.ALARMS, {}, self._deadline(timeout), responses.alarms)

    def alarm_disarm(self, alarm: Alarm, timeout: float | None = None) -> None:
        request = {"action": "DEACTIVATE", "memberID": alarm.member_id, "alarm": alarm.kind}
        self._call(rpcs.ALARM_DISARM, request, self._deadline(timeout), _discard)

    def compact(self, revision: int, timeout: float | None = None) -> None:
        self._call(rpcs.COMPACT, {"revision": revision, "physical": True}, self._deadline(timeout), _discard)

    def defragment(self, timeout: float | None = None) -> None:
        self._call(rpcs.DEFRAGMENT, {}, self._deadline(timeout), _discard)

    def snapshot(self, idle_timeout: float) -> t.Iterator[Blob]:
        # Imported lazily: only snapshots need it.
        from .snapshot_stream import open_stream  # pylint: disable=import-outside-toplevel

        address = parse_endpoint(self.url)
        if not self._connection.username:
            return open_stream(address, self._connection, idle_timeout, None)
        return self._tokens.attempt(
            rpcs.SNAPSHOT,
            self._deadline(None),
            lambda token: open_stream(address, self._connection, idle_timeout, token),
        )

    def count_keys(self, key: bytes, range_end: bytes = b"", timeout: float | None = None) -> int:
        request: Fields = {"key": key}
        # Before 3.5.37, 3.6.18 and 3.7.5, an explicitly empty end extends the range to all later keys.
        if range_end:
            request["range_end"] = range_end
        request["count_only"] = True
        request["serializable"] = True
        return self._call(rpcs.COUNT, request, self._deadline(timeout), responses.count)

    def txn(self, request: Fields, timeout: float | None = None) -> TxnResult:
        writes = any("request_put" in operation for operation in request["success"])
        rpc = rpcs.TXN_WRITE if writes else rpcs.TXN_READ
        return self._call(rpc, request, self._deadline(timeout), responses.txn)

    def hash_kv(self, revision: int = 0, timeout: float | None = None) -> KeyspaceHash:
        response = self._call(rpcs.HASH_KV, {"revision": revision}, self._deadline(timeout), responses.keyspace_hash)
        if revision:
            return response._replace(revision=revision)
        return response

    def lease_grant(self, lease_id: int, ttl: int, timeout: float | None = None) -> int:
        return self._call(rpcs.LEASE_GRANT, {"ID": lease_id, "TTL": ttl}, self._deadline(timeout), responses.lease_id)

    def lease_revoke(self, lease_id: int, timeout: float | None = None) -> None:
        self._call(rpcs.LEASE_REVOKE, {"ID": lease_id}, self._deadline(timeout), _discard)

    def lease_ttl(self, lease_id: int, timeout: float | None = None) -> int:
        return self._call(rpcs.LEASE_TIME_TO_LIVE, {"ID": lease_id}, self._deadline(timeout), responses.granted_ttl)

    def requires_users(self, timeout: float | None = None) -> bool:
        if not self._connection.username:
            return self.check_password("", "", timeout).is_enabled
        return self._tokens.is_auth_enabled(self._deadline(timeout))

    def check_password(self, user: str, password: str, timeout: float | None = None) -> PasswordCheck:
        try:
            self._transport.unary(
                rpcs.AUTHENTICATE, {"name": user, "password": password}, self._deadline(timeout), None
            )
        except errors.EtcdError as error:
            if error.code not in (errors.AUTH_FAILED, errors.AUTH_NOT_ENABLED):
                raise
            return PasswordCheck(
                is_enabled=error.code == errors.AUTH_FAILED, is_passwordless=NO_PASSWORD_USER in error.server_message
            )
        return PasswordCheck(is_enabled=True, matches=True)

    def auth_enable(self, timeout: float | None = None) -> None:
        self._call(rpcs.AUTH_ENABLE, {}, self._deadline(timeout), _discard)
        self._tokens.mark_auth_enabled()

    def user_list(self, timeout: float | None = None) -> tuple[str, ...]:
        return self._call(rpcs.USER_LIST, {}, self._deadline(timeout), responses.users)

    def user_roles(self, user: str, timeout: float | None = None) -> tuple[str, ...]:
        return self._call(rpcs.USER_GET, {"name": user}, self._deadline(timeout), responses.roles)

    def user_add(self, user: str, password: str | None, timeout: float | None = None) -> None:
        request: Fields = {"name": user}
        if password is None:
            request["options"] = {"no_password": True}
        else:
            request["password"] = password
        self._call(rpcs.USER_ADD, request, self._deadline(timeout), _discard)

    def user_delete(self, user: str, timeout: float | None = None) -> None:
        self._call(rpcs.USER_DELETE, {"name": user}, self._deadline(timeout), _discard)

    def user_change_password(self, user: str, password: str, timeout: float | None = None) -> None:
        request = {"name": user, "password": password}
        self._call(rpcs.USER_CHANGE_PASSWORD, request, self._deadline(timeout), _discard)

    def user_grant_role(self, user: str, role: str, timeout: float | None = None) -> None:
        self._call(rpcs.USER_GRANT_ROLE, {"user": user, "role": role}, self._deadline(timeout), _discard)

    def user_revoke_role(self, user: str, role: str, timeout: float | None = None) -> None:
        self._call(rpcs.USER_REVOKE_ROLE, {"name": user, "role": role}, self._deadline(timeout), _discard)

    def role_list(self, timeout: float | None = None) -> tuple[str, ...]:
        return self._call(rpcs.ROLE_LIST, {}, self._deadline(timeout), responses.roles)

    def role_add(self, role: str, timeout: float | None = None) -> None:
        self._call(rpcs.ROLE_ADD, {"name": role}, self._deadline(timeout), _discard)

    def role_permissions(self, role: str, timeout: float | None = None) -> tuple[Permission, ...]:
        return self._call(rpcs.ROLE_GET, {"role": role}, self._deadline(timeout), responses.permissions)

    def role_grant_permission(self, role: str, permission: Permission, timeout: float | None = None) -> None:
        entry = {"permType": permission.access.upper(), "key": permission.key, "range_end": permission.range_end}
        self._call(rpcs.ROLE_GRANT_PERMISSION, {"name": role, "perm": entry}, self._deadline(timeout), _discard)

    def role_revoke_permission(self, role: str, permission: Permission, timeout: float | None = None) -> None:
        request = {"role": role, "key": permission.key, "range_end": permission.range_end}
        self._call(rpcs.ROLE_REVOKE_PERMISSION, request, self._deadline(timeout), _discard)

    def role_delete(self, role: str, timeout: float | None = None) -> None:
        self._call(rpcs.ROLE_DELETE, {"role": role}, self._deadline(timeout), _discard)

    def close(self) -> None:
        self._transport.close()

    def _deadline(self, timeout: float | None) -> float:
        """Returns the time.monotonic() deadline for a call that starts now."""
        if timeout is None:
            timeout = self._connection.request_timeout
        deadline = time.monotonic() + timeout
        if self.overall_deadline is None:
            return deadline
        return min(deadline, self.overall_deadline)

    def _call(self, rpc: rpcs.Rpc, request: Fields, deadline: float, parser: t.Callable[[Fields], Value]) -> Value:
        """Sends a call, and returns the response as `parser` converts it."""
        return responses.parse(rpc, self.url, self._answer(rpc, request, deadline), parser)

    def _answer(self, rpc: rpcs.Rpc, request: Fields, deadline: float) -> Fields:
        """Sends a call, with a token if the connection has a user, and returns the unparsed response."""
        if not self._connection.username:
            return self._transport.unary(rpc, request, deadline, None)
        return self._tokens.call(rpc, request, deadline)

    @property
    def _tokens(self) -> Tokens:
        if self._cached_tokens is None:
            self._cached_tokens = Tokens(self._connection, self._transport, self._login, self._open_another)
        return self._cached_tokens

    def _server_version(self, deadline: float) -> tuple[int, int]:
        """Returns the server's (major, minor) version, requesting its status if necessary; (0, 0) if unknown."""
        if self._version is None:
            try:
                self.status(max(0.0, deadline - time.monotonic()))
            except errors.EtcdError as error:
                if error.code != errors.PERMISSION_DENIED:
                    raise
        return self._version or (0, 0)

    def _confirm_by_quorum(self, deadline: float) -> None:
        """Confirms that the member has quorum, with a linearizable read of one key.

        PERMISSION_DENIED counts as success, because etcd confirms the quorum before it checks permissions (etcd
        server/etcdserver/v3_server.go Range).
        """
        try:
            self._call(rpcs.RANGE, {"key": b"\0", "limit": 1, "keys_only": True}, deadline, _discard)
        except errors.EtcdError as error:
            if error.code != errors.PERMISSION_DENIED:
                raise


def _discard(_response: Fields) -> None:
    """Ignores a response. Serves as the parser for calls whose result is not needed."""
