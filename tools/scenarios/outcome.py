# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a scenario."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from .catalogue import Scenario

MAX_REASON_LENGTH = 400


@dataclass(frozen=True)
class Outcome:
    scenario: Scenario
    passed: bool
    seconds: float
    log: Path
    adopted: str = ""
    """The scenario whose hosts and cluster were reused."""
    warnings: tuple[str, ...] = ()
    """The settings that had no effect."""

    @property
    def name(self) -> str:
        return self.scenario.name

    @property
    def _text(self) -> str:
        return self.log.read_text(errors="replace")

    @property
    def measured(self) -> list[str]:
        """The log lines marked `[measured]`, which are printed even on success."""
        return re.findall(r"^\[measured\] (.+)", self._text, re.MULTILINE)

    @property
    def reason(self) -> str:
        """The first failed test in the log, or else the last failed task or warning."""
        tests = re.findall(r"^(?:FAILED|ERROR) \S+::.*", self._text, re.MULTILINE)
        tasks = re.findall(r"^(?:fatal|failed): \[.*", self._text, re.MULTILINE)
        return (tests[:1] or tasks[-1:] or ["no failed test or task in the log"])[0][:MAX_REASON_LENGTH]
