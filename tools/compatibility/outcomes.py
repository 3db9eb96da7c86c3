# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps to the tests of one release, and notes how each ended. A pytest plugin: `-p tools.compatibility.outcomes`.

Tests that name another release themselves say nothing of this one, and are not run.
"""

from __future__ import annotations

import json
import os
from pathlib import Path

from _pytest.terminal import TerminalReporter

pytest_plugins = ["tests.one_release"]

NOTES = "QUORUM_ETCD_OUTCOMES"
"""The file that gets a line for each test."""
ENDS = {"passed": "passed", "failed": "failed", "error": "failed", "skipped": "left_out"}
"""What pytest calls the end of a test, and what we do."""


def pytest_terminal_summary(terminalreporter: TerminalReporter) -> None:
    lines = [
        json.dumps({"test": report.nodeid, "outcome": outcome})
        for end, outcome in ENDS.items()
        for report in terminalreporter.stats.get(end, [])
    ]
    with Path(os.environ[NOTES]).open("a") as notes:
        notes.writelines(f"{line}\n" for line in lines)
