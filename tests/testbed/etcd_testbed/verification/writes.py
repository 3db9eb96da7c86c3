# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of a scenario's writer. Lost writes fail the scenario; gaps depend on the machine and are only reported."""

from __future__ import annotations

from typing import Any

import pytest

# etcd's default --election-timeout. An unanswered leadership transfer is aborted after the same time.
ELECTION_TIMEOUT = 1.0


def test_no_acknowledged_write_is_lost(writer: dict[str, Any]) -> None:
    assert writer["acknowledged"] > 0
    assert writer["lost"] == 0
    assert writer["violations"] == []


def test_write_gaps_are_reported(writer: dict[str, Any], capsys: pytest.CaptureFixture[str]) -> None:
    assert writer["acknowledged"] > 0
    with capsys.disabled():
        print(
            f"\n[measured] longest write gap {writer['longest_gap']:.2f} s (election timeout {ELECTION_TIMEOUT:g} s), "
            f"{writer['acknowledged']} writes acknowledged, {writer['failed']} failed"
        )


def test_no_write_failed(writer: dict[str, Any]) -> None:
    """Checks that no write failed or was lost. For scenarios in which a retry on another endpoint always succeeds."""
    assert writer["acknowledged"] > 0
    details = {name: writer[name] for name in ("failed", "lost", "violations", "gaps", "refusals")}
    assert (writer["failed"], writer["lost"], writer["violations"]) == (0, 0, []), details
