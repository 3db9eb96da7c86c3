# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps etcd's gRPC status codes and error messages to the collection's error codes.

The HTTP status is ignored, because it differs between releases for the same error (412 up to 3.4, 400 since 3.5). The
messages are from etcd api/v3rpc/rpctypes/error.go, 3.3 to 3.7.
"""

from __future__ import annotations

from .._core.refusals import terms
from .._core.refusals.advice import Advice, Text, advise
from . import errors

# gRPC status codes.
_CANCELLED = 1
DEADLINE_EXCEEDED = 4
NOT_FOUND = 5
_PERMISSION_DENIED = 7
_UNIMPLEMENTED = 12
UNAVAILABLE = 14
_UNAUTHENTICATED = 16

NO_PASSWORD_USER = "authentication failed, password was given for no password user"

# Messages without the prefix `etcdserver: ` (or `auth: `, on internal errors that releases up to 3.5 pass through).
_BY_MESSAGE = {
    "re-configuration failed due to not enough started members": errors.NOT_ENOUGH_STARTED,
    "unhealthy cluster": errors.UNHEALTHY_CLUSTER,
    "no leader": errors.NO_LEADER,
    # Returned by raft during a leadership transfer (raft node.go, ErrProposalDropped).
    "raft proposal dropped": errors.NO_LEADER,
    "server stopped": errors.SERVER_STOPPED,
    "leader changed": errors.REQUEST_TIMED_OUT,
    "member not found": errors.MEMBER_NOT_FOUND,
    "member ID already exist": errors.MEMBER_ID_EXISTS,
    "Peer URLs already exists": errors.PEER_URL_EXISTS,
    "given member URLs are invalid": errors.BAD_PEER_URL,
    "too many learner members in cluster": errors.TOO_MANY_LEARNERS,
    "can only promote a learner member which is in sync with leader": errors.LEARNER_NOT_READY,
    "can only promote a learner member": errors.NOT_A_LEARNER,
    "rpc not supported for learner": errors.NOT_FOR_LEARNER,
    "not leader": errors.NOT_LEADER,
    "bad leader transferee": errors.BAD_TRANSFEREE,
    "not capable": errors.NOT_CAPABLE,
    "user name is empty": errors.AUTH_REQUIRED,
    "user name not found": errors.AUTH_FAILED,
    "authentication failed, invalid user ID or password": errors.AUTH_FAILED,
    NO_PASSWORD_USER: errors.AUTH_FAILED,
    "permission denied": errors.PERMISSION_DENIED,
    "invalid auth token": errors.INVALID_TOKEN,
    "revision of auth store is old": errors.INVALID_TOKEN,
    "authentication is not enabled": errors.AUTH_NOT_ENABLED,
    "user name already exists": errors.USER_EXISTS,
    "role name already exists": errors.ROLE_EXISTS,
    "role name not found": errors.ROLE_NOT_FOUND,
    "role is not granted to the user": errors.NOT_GRANTED,
    "permission is not granted to the role": errors.NOT_GRANTED,
    "lease already exists": errors.LEASE_EXISTS,
    "requested lease not found": errors.LEASE_NOT_FOUND,
    "too many operations in txn request": errors.TOO_MANY_OPS,
    "request is too large": errors.TOO_LARGE,
    "too many requests": errors.TOO_MANY_REQUESTS,
    "mvcc: database space exceeded": errors.NO_SPACE,
    "corrupt cluster": errors.CORRUPT_CLUSTER,
    "mvcc: required revision is a future revision": errors.FUTURE_REVISION,
    "mvcc: required revision has been compacted": errors.COMPACTED_REVISION,
    "invalid downgrade target version": errors.BAD_DOWNGRADE_TARGET,
    "cluster has a downgrade job in progress": errors.DOWNGRADE_IN_PROGRESS,
    "no inflight downgrade job": errors.NO_DOWNGRADE,
    "context deadline exceeded": errors.TIMEOUT,
    "context canceled": errors.TIMEOUT,
}

_BY_GRPC_CODE = {
    _CANCELLED: errors.TIMEOUT,
    DEADLINE_EXCEEDED: errors.TIMEOUT,
    _PERMISSION_DENIED: errors.PERMISSION_DENIED,
    _UNIMPLEMENTED: errors.UNIMPLEMENTED,
    _UNAUTHENTICATED: errors.INVALID_TOKEN,
}

_NEXT_STEPS: dict[str, Text] = {
    errors.AUTH_REQUIRED: terms.LOG_IN,
    errors.AUTH_FAILED: Advice("Check username and password.", terms.LOG_IN),
    errors.PERMISSION_DENIED: Advice("Use a user with the root role.", terms.LOG_IN),
    errors.NO_SPACE: advise("Free space and disarm the alarm ({}).", terms.DISARM),
}

# The change may have been applied, or may still be. All other errors are definite rejections.
_OUTCOME_UNKNOWN = frozenset((errors.TIMEOUT, errors.REQUEST_TIMED_OUT, errors.SERVER_STOPPED, errors.SERVER_ERROR))


def code_of(grpc_code: int, message: str) -> str:
    """Returns the collection's error code for an error response from etcd; `server_error` if it is not recognized."""
    unprefixed = message.strip()
    for prefix in ("etcdserver: ", "auth: "):
        if unprefixed.startswith(prefix):
            unprefixed = unprefixed[len(prefix) :]
    if unprefixed.startswith("request timed out"):
        return errors.REQUEST_TIMED_OUT
    # gRPC has its own limit for a request or a response.
    if "message larger than max" in unprefixed:
        return errors.TOO_LARGE
    return _BY_MESSAGE.get(unprefixed) or _BY_GRPC_CODE.get(grpc_code, errors.SERVER_ERROR)


def from_status(attempt: str, endpoint: str, grpc_code: int, message: str) -> errors.EtcdError:
    """Converts etcd's gRPC error status to an EtcdError. `attempt` is a phrase such as `listing the members at`."""
    code = code_of(grpc_code, message)
    cause = message or f"etcd returned gRPC code {grpc_code} without a message"
    return errors.EtcdError(
        code,
        f"{attempt} {endpoint}: {cause}",
        endpoint=endpoint,
        server_message=message,
        grpc_code=grpc_code,
        sent=code in _OUTCOME_UNKNOWN,
        next_step=_NEXT_STEPS.get(code, ""),
    )
