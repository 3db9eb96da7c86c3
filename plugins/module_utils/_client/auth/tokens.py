# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Authenticates calls to one endpoint. A token is fetched on demand and renewed once per call."""

from __future__ import annotations

import time
import typing as t

from .. import errors, responses, rpcs
from ..transport import Fields, Transport, call_error
from .login import Login

if t.TYPE_CHECKING:
    from ..endpoint import Connection

Result = t.TypeVar("Result")

# A member that has not applied the entry that issued a token waits for it, and rejects the token when the call times
# out (etcd server/auth/simple_token.go isValidSimpleToken). A member that is up to date or only one entry behind
# rejects an unknown token immediately. A rejection after this fraction of the timeout means that the member waited.
_SLOW_REJECTION_FRACTION = 0.5
_RETRY_SECONDS = 0.02
# The server returns these codes, without executing the call, if it needs a token or a newer one. Without a token, gRPC
# takes the client certificate's common name as the user, and returns AUTH_FAILED if there is no such user.
_NEEDS_TOKEN = (errors.INVALID_TOKEN, errors.AUTH_REQUIRED, errors.PERMISSION_DENIED, errors.AUTH_FAILED)


class Tokens:
    """The authentication of calls to one endpoint, which fetches, attaches and renews the user's token.

    `login` is shared by all endpoints of the cluster; None creates a separate login.
    """

    def __init__(
        self,
        connection: Connection,
        transport: Transport,
        login: Login | None,
        open_another: t.Callable[[], Transport],
    ) -> None:
        self._url = transport.url
        self._connection = connection
        self._transport = transport
        self.login = login or Login()
        self._open_another = open_another
        self._own_token: str | None = None

    def call(self, rpc: rpcs.Rpc, request: Fields, deadline: float) -> Fields:
        """Sends a unary call as the connection's user, and returns the unparsed response."""
        return self.attempt(rpc, deadline, lambda token: self._transport.unary(rpc, request, deadline, token))

    def attempt(self, rpc: rpcs.Rpc, deadline: float, send: t.Callable[[str | None], Result]) -> Result:
        """Returns the result of `send(token)`. Logs in and retries once if etcd requires a new auth token."""
        token = self._current_token(rpc, deadline)
        try:
            return self._send_with_token(rpc, send, deadline, token)
        except errors.EtcdError as error:
            may_need_token = error.code == errors.INVALID_TOKEN or (token is None and error.code in _NEEDS_TOKEN)
            if not self._may_log_in or not may_need_token:
                raise
        return self._send_with_token(rpc, send, deadline, self._authenticate(deadline, refused=token))

    def _send_with_token(
        self, rpc: rpcs.Rpc, send: t.Callable[[str | None], Result], deadline: float, token: str | None
    ) -> Result:
        """Sends a call with a token, and retries while the token may be too new for this member to know.

        Retrying is safe, because a rejected call has no effect. Raises TIMEOUT if the member timed out waiting for the
        token, because another login would not help.
        """
        now = time.monotonic()
        slow_after = now + (deadline - now) * _SLOW_REJECTION_FRACTION
        while True:
            try:
                return send(token)
            except errors.EtcdError as error:
                if error.code != errors.INVALID_TOKEN or token in (None, self._own_token):
                    raise
                if time.monotonic() > slow_after:
                    reason = (
                        "the member did not recognize the auth token in time, so it is disconnected from the leader "
                        "or far behind"
                    )
                    raise call_error(errors.TIMEOUT, rpc, self._url, reason, sent=False) from error
                if not self.login.is_fresh(token):
                    raise
            time.sleep(_RETRY_SECONDS)

    def register_voter(self) -> None:
        """Records, if there has been a login, that this endpoint is a voter that can issue tokens for learners."""
        if self.login.token is not None:
            self.login.add_voter(self._url, self._log_in_separately)

    def is_auth_enabled(self, deadline: float) -> bool:
        """Logs in to find out whether authentication is enabled."""
        self.login.auth_disabled = False
        self._authenticate(deadline)
        return not self.login.auth_disabled

    def mark_auth_enabled(self) -> None:
        self.login.auth_disabled = False

    @property
    def _may_log_in(self) -> bool:
        return bool(self._connection.username) and not self.login.auth_disabled

    def _current_token(self, rpc: rpcs.Rpc, deadline: float) -> str | None:
        """Returns the token to send with a call, logging in first if necessary; None to send it anonymously."""
        # A login needs quorum, so calls that may allow anonymous access are tried without it.
        if self.login.token is None and self._may_log_in and not rpc.allows_anonymous:
            return self._authenticate(deadline)
        return self.login.token

    def _authenticate(self, deadline: float, refused: str | None = None) -> str | None:
        """Returns a token to replace `refused`: the token that another endpoint has fetched meanwhile, or a new token.

        If the login shows that authentication is disabled, records that and leaves the token unchanged.
        """
        token = self.login.token_other_than(refused)
        if token is not None:
            return token
        try:
            self._own_token = self._log_in(self._transport, deadline)
            self.login.publish(self._own_token)
            self.login.add_voter(self._url, self._log_in_separately)
        except errors.EtcdError as error:
            if error.code == errors.AUTH_NOT_ENABLED:
                self.login.auth_disabled = True
            elif error.code != errors.NOT_FOR_LEARNER or self.login.for_learner(refused, deadline) is None:
                error.lacks_token = error.code in errors.UNCERTAIN
                raise
        return self.login.token

    def _log_in(self, transport: Transport, deadline: float) -> str:
        """Fetches a token with the password, or with the previous password if etcd rejects the current password."""
        try:
            return self._request_token(transport, self._connection.password or "", deadline)
        except errors.EtcdError as error:
            if error.code != errors.AUTH_FAILED or not self._connection.previous_password:
                raise
        return self._request_token(transport, self._connection.previous_password, deadline)

    def _request_token(self, transport: Transport, password: str, deadline: float) -> str:
        request = {"name": self._connection.username, "password": password}
        response = transport.unary(rpcs.AUTHENTICATE, request, deadline, None)
        return responses.parse(rpcs.AUTHENTICATE, self._url, response, responses.token)

    def _log_in_separately(self, deadline: float) -> str:
        """Fetches a token over a separate connection, because another thread may be using the main one."""
        transport = self._open_another()
        try:
            return self._log_in(transport, deadline)
        finally:
            transport.close()
