# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The retry policy for unacknowledged membership requests.

A change may have been applied even if its response was lost. The member list is therefore reread before each retry, and
a change that appears in it counts as done without an acknowledgement.
"""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.refusals import server
from ..._core.refusals.refusal import Refusal
from ..._core.state import steps
from ..._core.state.model import Cluster
from ..._core.state.projection import is_done
from ..._core.state.steps import Step
from ..cluster.exceptions import Refused
from ..cluster.waiting import SETTLE_TIMEOUT_SECONDS

# The member list changed concurrently, so the plan is stale.
CONFLICT_ERRORS = frozenset(
    (
        errors.MEMBER_ID_EXISTS,
        errors.PEER_URL_EXISTS,
        errors.MEMBER_NOT_FOUND,
        errors.TOO_MANY_LEARNERS,
        errors.LEARNER_NOT_READY,
        errors.NOT_CAPABLE,
    )
)

# Fail after this many attempts with an unknown outcome.
MAX_UNCERTAIN_ATTEMPTS = 3
# A member ID is derived from the peer URLs and the time in seconds. After an add and a remove in the same second, a new
# ID is available only in the next.
NEW_ID_DELAY_SECONDS = 1.1
RETRY_DELAY_SECONDS = 0.2


# The error code to report when retries are exhausted. Other codes are reported unchanged.
_EXHAUSTED_CODES: t.Mapping[str, str] = {
    **dict.fromkeys(errors.UNCERTAIN, errors.TIMEOUT),
    **dict.fromkeys((*CONFLICT_ERRORS, errors.NOT_A_LEARNER), errors.SERVER_ERROR),
}


class WaitFor(t.NamedTuple):
    """Wait up to `limit` seconds for the refusal to clear, then replan."""

    refusal: Refusal
    limit: float


class Refuse(t.NamedTuple):
    """Stop: etcd rejected the change permanently."""

    refusal: Refusal


class Replan(t.NamedTuple):
    """Sleep for `pause` seconds, reread the member list, then replan."""

    pause: float


class Fail(t.NamedTuple):
    """Stop with this error."""

    error: EtcdError


RetryDecision = t.Union[WaitFor, Refuse, Replan, Fail]


class Retries:
    """Tracks unacknowledged requests and decides whether to retry them."""

    def __init__(self) -> None:
        self._attempted_step: Step | None = None
        self._unanswered_step: Step | None = None
        self._is_retry = False
        self._uncertain = 0
        self.rejections = 0

    def begin(self, step: Step) -> None:
        """Records that the step is about to be sent."""
        self._is_retry = self._attempted_step == step
        self._attempted_step = step

    def acknowledged(self) -> None:
        """Forgets the earlier attempts, because etcd has acknowledged the step."""
        self._attempted_step = None
        self._unanswered_step = None
        self._uncertain = 0
        self.rejections = 0

    def find_applied(self, cluster: Cluster) -> Step | None:
        """Returns the unacknowledged step, if the cluster now shows its effect."""
        step = self._attempted_step or self._unanswered_step
        if step is None or not is_done(cluster, step):
            return None
        self._attempted_step = None
        self._unanswered_step = None
        return step

    def failed(self, error: EtcdError, step: Step, cluster: Cluster, observe: t.Callable[[], Cluster]) -> RetryDecision:
        """Decides how to handle the error. `observe` rereads the cluster if the error is ambiguous."""
        if error.code in CONFLICT_ERRORS and not self._is_retry:
            self._attempted_step = None  # a concurrent change, not a lost response
        if error.code == errors.UNHEALTHY_CLUSTER:
            self._attempted_step = None
            self.rejections += 1
            return WaitFor(server.unsettled_refusal(step, cluster, error.server_message), SETTLE_TIMEOUT_SECONDS)
        if error.code == errors.NOT_ENOUGH_STARTED:
            return Refuse(server.not_enough_started(step, cluster, error.server_message))
        if error.code == errors.NOT_A_LEARNER and not is_done(observe(), step):
            return Refuse(server.not_a_learner(step, cluster, error.server_message))
        is_uncertain = error.sent or error.code in errors.UNCERTAIN
        if is_uncertain or error.code in CONFLICT_ERRORS or error.code == errors.NOT_A_LEARNER:
            return self._retry(error, step)
        return Fail(error)

    def final_error(self, cause: Refused | EtcdError) -> Refused | EtcdError:
        """Returns `cause`, or an error that says that a request got no response.

        A refusal would imply that nothing changed.
        """
        if self._unanswered_step is None:
            return cause
        message = f"{cause}; the request to {self._unanswered_step} got no response and may still be applied"
        if isinstance(cause, EtcdError):
            return EtcdError(cause.code, message, cause.endpoint, cause.server_message, next_step=cause.next_step)
        return EtcdError(errors.TIMEOUT, message, next_step=cause.refusal.next_step + " Then retry.")

    def _retry(self, error: EtcdError, step: Step) -> RetryDecision:
        """Counts an attempt with an unknown outcome, and decides to replan unless it was the last."""
        if error.sent:
            self._unanswered_step = step
        self._uncertain += 1
        if self._uncertain >= MAX_UNCERTAIN_ATTEMPTS:
            code = _EXHAUSTED_CODES.get(error.code, error.code)
            message = f"{error.message}; tried {self._uncertain} times, but the member list does not show the change"
            return Fail(EtcdError(code, message, error.endpoint, error.server_message))
        is_addition = step.action in (steps.ADD_LEARNER, steps.ADD_VOTER)
        if is_addition and error.code in (errors.MEMBER_NOT_FOUND, errors.MEMBER_ID_EXISTS):
            return Replan(NEW_ID_DELAY_SECONDS)
        return Replan(RETRY_DELAY_SECONDS * self._uncertain)
