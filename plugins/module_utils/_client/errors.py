# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The error codes and the exception for failed requests to an endpoint."""

from __future__ import annotations

from .._core.refusals.advice import Text

# Codes that are reported to users. Unlike a refusal, they do not mean that the desired state is wrong.
CONNECTION_REFUSED = "connection_refused"
TIMEOUT = "timeout"
TLS_ERROR = "tls_error"
AUTH_REQUIRED = "auth_required"
AUTH_FAILED = "auth_failed"
PERMISSION_DENIED = "permission_denied"
NOT_ETCD = "not_etcd"
TRANSPORT_UNAVAILABLE = "transport_unavailable"
SERVER_ERROR = "server_error"
RESTART_FAILED = "restart_failed"
PREFLIGHT_FAILED = "preflight_failed"
ROLLED_BACK = "rolled_back"
ROLLBACK_FAILED = "rollback_failed"
ROLLBACK_UNSAFE = "rollback_unsafe"
VERIFICATION_FAILED = "verification_failed"
CLIENT_FAILED = "client_failed"
JOB_FAILED = "job_failed"

PUBLIC_CODES = frozenset(
    (
        CONNECTION_REFUSED,
        TIMEOUT,
        TLS_ERROR,
        AUTH_REQUIRED,
        AUTH_FAILED,
        PERMISSION_DENIED,
        NOT_ETCD,
        TRANSPORT_UNAVAILABLE,
        SERVER_ERROR,
        RESTART_FAILED,
        PREFLIGHT_FAILED,
        ROLLED_BACK,
        ROLLBACK_FAILED,
        ROLLBACK_UNSAFE,
        VERIFICATION_FAILED,
        CLIENT_FAILED,
        JOB_FAILED,
    )
)

# Internal codes for requests that etcd received and rejected. Operations handle them by re-reading the member list; an
# unresolved one becomes a refusal or `server_error`.
UNHEALTHY_CLUSTER = "unhealthy_cluster"
NOT_ENOUGH_STARTED = "not_enough_started"
NO_LEADER = "no_leader"
SERVER_STOPPED = "server_stopped"
REQUEST_TIMED_OUT = "request_timed_out"
MEMBER_NOT_FOUND = "member_not_found"
MEMBER_ID_EXISTS = "member_id_exists"
PEER_URL_EXISTS = "peer_url_exists"
BAD_PEER_URL = "bad_peer_url"
TOO_MANY_LEARNERS = "too_many_learners"
LEARNER_NOT_READY = "learner_not_ready"
NOT_A_LEARNER = "not_a_learner"
NOT_FOR_LEARNER = "not_for_learner"
NOT_LEADER = "not_leader"
BAD_TRANSFEREE = "bad_transferee"
NOT_CAPABLE = "not_capable"
INVALID_TOKEN = "invalid_token"
AUTH_NOT_ENABLED = "auth_not_enabled"
USER_EXISTS = "user_exists"
ROLE_EXISTS = "role_exists"
ROLE_NOT_FOUND = "role_not_found"
NOT_GRANTED = "not_granted"
LEASE_EXISTS = "lease_exists"
LEASE_NOT_FOUND = "lease_not_found"
TOO_MANY_OPS = "too_many_ops"
TOO_LARGE = "too_large"
TOO_MANY_REQUESTS = "too_many_requests"
NO_SPACE = "no_space"
CORRUPT_CLUSTER = "corrupt_cluster"
FUTURE_REVISION = "future_revision"
COMPACTED_REVISION = "compacted_revision"
BAD_DOWNGRADE_TARGET = "bad_downgrade_target"
DOWNGRADE_IN_PROGRESS = "downgrade_in_progress"
NO_DOWNGRADE = "no_downgrade"
UNIMPLEMENTED = "unimplemented"

# The change may have been applied, or may still be. Only re-reading the state shows the outcome.
UNCERTAIN = frozenset((TIMEOUT, REQUEST_TIMED_OUT, SERVER_STOPPED, NO_LEADER, CONNECTION_REFUSED, NOT_LEADER))


class EtcdError(Exception):
    """A request to an endpoint failed.

    `code`: one of the constants above.
    `message`: the operation, the endpoint and the cause.
    `endpoint`: the URL of the endpoint.
    `server_message`: etcd's error message; empty if etcd did not respond.
    `sent`: the request may have reached the server, so a change may still be applied.
    `next_step`: what the user should do; empty if unknown.
    `lacks_token`: the request failed only because no token could be fetched, for example without quorum.
    `reason`: the cause alone, if the call failed without a response from etcd.
    """

    lacks_token = False
    reason = ""

    def __init__(
        self,
        code: str,
        message: str,
        endpoint: str = "",
        server_message: str = "",
        grpc_code: int | None = None,
        sent: bool = True,
        next_step: Text = "",
    ) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.endpoint = endpoint
        self.server_message = server_message
        self.grpc_code = grpc_code
        self.sent = sent
        self.next_step = next_step

    def __repr__(self) -> str:
        return f"EtcdError({self.code!r}, {self.message!r})"
