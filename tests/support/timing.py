# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers that keep the outcome of a test independent of the speed of the machine."""

from __future__ import annotations

import contextlib
import sys
from collections.abc import Callable, Iterator
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.waiting import Waiter

from etcd_testbed import Cluster, waiting
from etcd_testbed.writer import Writer

NEVER = 3600
"""A timeout beyond pytest's hang limit: a test that passes did not wait for it."""


def print_measurement(capsys: pytest.CaptureFixture[str], text: str) -> None:
    """Prints a measurement that cannot fail the test. Uses stderr, because pytest-xdist discards workers' stdout."""
    with capsys.disabled():
        print(f"\n[measured] {text}", file=sys.stderr)


@contextlib.contextmanager
def under_writes(cluster: Cluster, capsys: pytest.CaptureFixture[str], label: str, rate: int = 50) -> Iterator[Writer]:
    """Writes before, during and after the block. No write may fail or be lost; the longest gap is only reported."""
    with Writer(cluster, rate=rate, deadline=waiting.DEADLINE_SECONDS) as writer:
        writer.wait_acknowledged(20)
        yield writer
        writer.wait_acknowledged(20)
        report = writer.stop()
    print_measurement(capsys, f"{label}: {report}")
    assert (report.failed, report.lost, report.violations) == (0, 0, ()), report


@contextlib.contextmanager
def on_first_wait(action: Callable[[], object], code: str | None = None) -> Iterator[None]:
    """Calls `action` when a module in this process first waits, for `code` if given. Fails if it never waits."""
    wait_out = Waiter.wait_out
    pending = [action]

    def intercept(self, refusal, *arguments, **options):
        wait_out(self, refusal, *arguments, **options)
        if pending and code in (None, refusal.code):
            pending.pop()()

    with mock.patch.object(Waiter, "wait_out", intercept):
        yield
    assert not pending, "the module did not wait"
