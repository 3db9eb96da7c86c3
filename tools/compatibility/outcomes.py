# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin (`-p tools.compatibility.outcomes`) that records the test outcomes for one etcd version.

Tests that pin another version are deselected.
"""

from __future__ import annotations

import json
import os
from pathlib import Path

from _pytest.terminal import TerminalReporter

pytest_plugins = ["tests.one_release"]

OUTPUT_VARIABLE = "QUORUM_ETCD_OUTCOMES"
"""The variable that names the output file, which gets one line per test."""
OUTCOMES = {"passed": "passed", "failed": "failed", "error": "failed", "skipped": "left_out"}
"""Maps pytest's outcomes to those in results.json."""


def pytest_terminal_summary(terminalreporter: TerminalReporter) -> None:
    lines = [
        json.dumps({"test": report.nodeid, "outcome": outcome})
        for status, outcome in OUTCOMES.items()
        for report in terminalreporter.stats.get(status, [])
    ]
    with Path(os.environ[OUTPUT_VARIABLE]).open("a") as output_file:
        output_file.writelines(f"{line}\n" for line in lines)
