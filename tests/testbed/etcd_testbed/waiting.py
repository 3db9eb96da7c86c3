# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polls for a condition, and reports the last observation on timeout."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

from .gateway import GatewayError

T = TypeVar("T")

DEADLINE_SECONDS = 60.0
"""Limit for a state that is expected to come. It detects a hang and does not measure speed."""
POLL_SECONDS = 0.003
LONGEST_POLL_SECONDS = 0.05
"""Upper limit of the backoff. Polling also puts load on the polled process."""
GROWTH = 1.2

# etcd's errors for a membership change that it has already applied.
ALREADY_ADDED = "etcdserver: Peer URLs already exists"
ALREADY_PROMOTED = "etcdserver: can only promote a learner member"
ALREADY_REMOVED = "etcdserver: member not found"


class NotInTime(Exception):
    """A wait timed out. The message gives the condition and the last observation."""


def until(what: str, look: Callable[[], str | None], timeout: float = DEADLINE_SECONDS) -> None:
    """Polls until ``look`` returns ``None``. Any other result describes the current state."""
    deadline = time.monotonic() + timeout
    pause = POLL_SECONDS
    while (observation := look()) is not None:
        if time.monotonic() > deadline:
            raise NotInTime(f"waited {timeout:g} s for {what}; last saw: {observation}")
        time.sleep(pause)
        pause = min(pause * GROWTH, LONGEST_POLL_SECONDS)


def for_answer(what: str, ask: Callable[[], T], timeout: float = DEADLINE_SECONDS) -> T:
    """Retries a request on network and etcd errors, such as those during an election."""
    answers: list[T] = []

    def check() -> str | None:
        try:
            answers.append(ask())
        except (OSError, GatewayError) as problem:
            return f"{type(problem).__name__}: {problem}"
        return None

    until(what, check, timeout)
    return answers[0]


def for_change(what: str, request: Callable[[], object], already_done: str, timeout: float = DEADLINE_SECONDS) -> None:
    """Retries a request that is not idempotent until it succeeds, or fails with the error ``already_done``."""

    def attempt() -> None:
        try:
            request()
        except GatewayError as error:
            # A request that timed out may have been applied, in which case etcd rejects the retry.
            if error.message != already_done:
                raise

    for_answer(what, attempt, timeout)
