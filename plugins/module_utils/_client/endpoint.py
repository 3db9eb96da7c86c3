# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transport-independent interface to one etcd endpoint."""

from __future__ import annotations

import abc
import typing as t
from dataclasses import dataclass

if t.TYPE_CHECKING:
    from .._core.state.model import Alarm, MemberList, Permission, Status


@dataclass(frozen=True)
class Connection:
    """The connection settings for a cluster.

    Paths refer to files on this host. `request_timeout` is in seconds and applies to one request to one endpoint.
    """

    endpoints: tuple[str, ...] = ("http://127.0.0.1:2379",)
    transport: str = "auto"
    ca_cert: str | None = None
    client_cert: str | None = None
    client_key: str | None = None
    validate_certs: bool = True
    username: str | None = None
    password: str | None = None
    request_timeout: float = 5.0
    # Tried if etcd rejects `password`.
    previous_password: str | None = None
    # The members that have lost their vote according to the databases, which only the role can read.
    lost_vote_ids: tuple[int, ...] = ()

    @property
    def default_scheme(self) -> str:
        """The scheme for a bare `host:port` endpoint, which etcdctl also accepts: https if any TLS file is set."""
        return "https" if any((self.ca_cert, self.client_cert, self.client_key)) else "http"

    def __repr__(self) -> str:
        return f"Connection(endpoints={self.endpoints!r}, transport={self.transport!r})"


class KeyspaceHash(t.NamedTuple):
    """A member's HashKV response: the hash of all keys up to `revision`, compacted up to `compact_revision`."""

    member_id: int
    hash: int
    revision: int
    compact_revision: int


class Blob(t.NamedTuple):
    """A chunk of a snapshot, and the number of database bytes that the member reports as remaining."""

    content: bytes
    remaining: int


class KeyValue(t.NamedTuple):
    value: bytes
    mod_revision: int
    create_revision: int = 0
    lease: int = 0


class TxnResult(t.NamedTuple):
    """The response to a transaction. `found` has the value and revision of each existing key that it has read.

    `total` is the number of keys in the ranges that it has read, regardless of their limits.
    """

    succeeded: bool
    revision: int
    found: dict[bytes, KeyValue]
    total: int = 0


class PasswordCheck(t.NamedTuple):
    """The result of a trial login. While authentication is disabled, etcd reveals nothing about the user."""

    is_enabled: bool
    matches: bool = False
    is_passwordless: bool = False


class Endpoint(abc.ABC):
    """One endpoint of an etcd cluster. Not thread-safe.

    Every method takes at most `timeout` seconds (None: the connection's `request_timeout`) and raises EtcdError. Calls
    that need a leader fail immediately without one. A token is fetched on demand, and renewed once if it has expired.
    """

    url: str
    # A time.monotonic() deadline that limits every call, regardless of its own timeout (see `queries.query_each`).
    overall_deadline: float | None = None

    @abc.abstractmethod
    def status(self, timeout: float | None = None) -> Status:
        """Returns the member's local status. Works without quorum, and on learners."""

    @abc.abstractmethod
    def member_list(self, linearizable: bool = True, timeout: float | None = None) -> MemberList:
        """Returns the member list: confirmed by a quorum if `linearizable`, otherwise local and possibly stale.

        Before 3.5 the list cannot be linearizable, so a linearizable read of one key on the same endpoint precedes it.
        """

    @abc.abstractmethod
    def member_add(
        self, peer_urls: t.Sequence[str], *, is_learner: bool, timeout: float | None = None
    ) -> tuple[int, MemberList]:
        """Adds a member. Returns its ID and the new member list."""

    @abc.abstractmethod
    def member_update(self, member_id: int, peer_urls: t.Sequence[str], timeout: float | None = None) -> MemberList:
        """Replaces a member's peer URLs, which must have passed `peer_urls.normalise`.

        THE SERVER DOES NOT VALIDATE THEM: a malformed URL breaks the cluster permanently (etcd
        server/etcdserver/api/v3rpc/member.go).
        """

    @abc.abstractmethod
    def member_promote(self, member_id: int, timeout: float | None = None) -> MemberList: ...

    @abc.abstractmethod
    def member_remove(self, member_id: int, timeout: float | None = None) -> MemberList: ...

    @abc.abstractmethod
    def move_leader(self, target_id: int, timeout: float | None = None) -> None:
        """Transfers leadership to a voter. Must be called on the leader's endpoint."""

    @abc.abstractmethod
    def downgrade_validate(self, version: str, timeout: float | None = None) -> None:
        """Checks that the cluster can be downgraded to `version` (3.6 or 3.6.16). Read-only; 3.5 and newer.

        Raises BAD_DOWNGRADE_TARGET unless it is one minor version below the cluster version, and otherwise
        DOWNGRADE_IN_PROGRESS during a downgrade.
        """

    @abc.abstractmethod
    def downgrade_enable(self, version: str, timeout: float | None = None) -> None:
        """Starts a downgrade to `version`. Raises the same errors as `downgrade_validate`."""

    @abc.abstractmethod
    def downgrade_cancel(self, timeout: float | None = None) -> None:
        """Cancels a downgrade. 3.5 returns NO_DOWNGRADE if none is in progress.

        Since 3.6, etcd REPORTS SUCCESS EVEN ON FAILURE (server/etcdserver/v3_server.go downgradeCancel), so check the
        status afterwards.
        """

    @abc.abstractmethod
    def alarms(self, timeout: float | None = None) -> tuple[Alarm, ...]:
        """Returns all active alarms.

        The call goes through raft, so it needs quorum and advances the raft index by one, without changing the keyspace
        (etcd server/etcdserver/v3_server.go Alarm).
        """

    @abc.abstractmethod
    def alarm_disarm(self, alarm: Alarm, timeout: float | None = None) -> None:
        """Disarms an alarm. Does nothing if the alarm is not active."""

    @abc.abstractmethod
    def compact(self, revision: int, timeout: float | None = None) -> None:
        """Discards the history before `revision`, and blocks until this member has freed the space.

        Raises COMPACTED_REVISION if it is already compacted. Watchers at an earlier revision are cancelled. SOME
        REVISIONS LOSE KEYS, so take it from `find_safe_revision`.
        """

    @abc.abstractmethod
    def defragment(self, timeout: float | None = None) -> None:
        """Rewrites this member's database without its free pages. Works without quorum, but not on a learner.

        This takes seconds per GiB. Meanwhile the member applies no entries, so requests to it block.
        """

    @abc.abstractmethod
    def snapshot(self, idle_timeout: float) -> t.Iterator[Blob]:
        """Streams the member's database, followed by its SHA-256. Works without quorum.

        `idle_timeout` is in seconds; there is no overall timeout. This method raises errors before the first
        chunk, and the iterator raises later ones.
        """

    @abc.abstractmethod
    def count_keys(self, key: bytes, range_end: bytes = b"", timeout: float | None = None) -> int:
        """Returns the number of keys in the range, as this member knows it. Needs no quorum."""

    @abc.abstractmethod
    def txn(self, request: dict[str, t.Any], timeout: float | None = None) -> TxnResult:
        """Runs a transaction that the module `transactions` has built.

        A transaction without a put is a linearizable read, and adds no Raft entry.
        """

    @abc.abstractmethod
    def hash_kv(self, revision: int = 0, timeout: float | None = None) -> KeyspaceHash:
        """Returns the hash of the member's keyspace up to `revision`, or up to its newest revision if that is 0."""

    @abc.abstractmethod
    def lease_grant(self, lease_id: int, ttl: int, timeout: float | None = None) -> int:
        """Grants a lease with the given ID for `ttl` seconds, and returns the ID.

        Raises LEASE_EXISTS if the ID is in use. Changes neither keys nor the revision.
        """

    @abc.abstractmethod
    def lease_revoke(self, lease_id: int, timeout: float | None = None) -> None: ...

    @abc.abstractmethod
    def lease_ttl(self, lease_id: int, timeout: float | None = None) -> int:
        """Returns the TTL in seconds with which a lease was granted; 0 if it has expired or does not exist."""

    @abc.abstractmethod
    def requires_users(self, timeout: float | None = None) -> bool:
        """Returns whether authentication is enabled, by logging in as the connection's user. Works on every release.

        Raises AUTH_FAILED if it is enabled and the password is wrong. While it is disabled, etcd ignores the password
        (etcd server/auth/store.go CheckPassword). Without a user, the login uses an empty name.
        """

    @abc.abstractmethod
    def check_password(self, user: str, password: str, timeout: float | None = None) -> PasswordCheck:
        """Tests a user's password with a trial login. The connection keeps its own login."""

    @abc.abstractmethod
    def auth_enable(self, timeout: float | None = None) -> None:
        """Enables authentication. The root user must exist and have the root role."""

    @abc.abstractmethod
    def user_list(self, timeout: float | None = None) -> tuple[str, ...]: ...

    @abc.abstractmethod
    def user_roles(self, user: str, timeout: float | None = None) -> tuple[str, ...]: ...

    @abc.abstractmethod
    def user_add(self, user: str, password: str | None, timeout: float | None = None) -> None:
        """Adds a user. Raises USER_EXISTS if the user exists.

        If `password` is None, the user cannot log in with a password. That needs etcd 3.4 or newer.
        """

    @abc.abstractmethod
    def user_delete(self, user: str, timeout: float | None = None) -> None:
        """Deletes a user. Raises AUTH_FAILED if the user does not exist."""

    @abc.abstractmethod
    def user_change_password(self, user: str, password: str, timeout: float | None = None) -> None:
        """Sets a user's password, and invalidates the user's simple tokens.

        Succeeds without effect for a user that was added without a password.
        """

    @abc.abstractmethod
    def user_grant_role(self, user: str, role: str, timeout: float | None = None) -> None:
        """Grants a role to a user, unless the user has it. The root role does not have to be created first."""

    @abc.abstractmethod
    def user_revoke_role(self, user: str, role: str, timeout: float | None = None) -> None:
        """Revokes a role from a user. Raises NOT_GRANTED if the user lacks the role."""

    @abc.abstractmethod
    def role_list(self, timeout: float | None = None) -> tuple[str, ...]: ...

    @abc.abstractmethod
    def role_add(self, role: str, timeout: float | None = None) -> None:
        """Adds a role without permissions. Raises ROLE_EXISTS if the role exists."""

    @abc.abstractmethod
    def role_permissions(self, role: str, timeout: float | None = None) -> tuple[Permission, ...]:
        """Returns a role's permissions, which may list the same key range several times."""

    @abc.abstractmethod
    def role_grant_permission(self, role: str, permission: Permission, timeout: float | None = None) -> None:
        """Grants a permission to a role.

        etcd replaces the role's first entry with that key if it has the same range end, and otherwise adds an entry.
        """

    @abc.abstractmethod
    def role_revoke_permission(self, role: str, permission: Permission, timeout: float | None = None) -> None:
        """Revokes a role's permissions for a key range, whatever their access. Raises NOT_GRANTED if it has none."""

    @abc.abstractmethod
    def role_delete(self, role: str, timeout: float | None = None) -> None:
        """Deletes a role. Raises ROLE_NOT_FOUND if the role does not exist."""

    @abc.abstractmethod
    def close(self) -> None: ...
