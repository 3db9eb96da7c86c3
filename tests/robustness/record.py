# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a run, written while it runs."""

from __future__ import annotations

import json
import time
from collections.abc import Iterable
from dataclasses import asdict
from pathlib import Path
from typing import Any

from .plan import Setting
from .traffic import Operation
from .traffic.requests import WRITES


class Record:
    """A log of the run in JSON Lines format. Each step is flushed, so that it is kept however the run ends."""

    def __init__(self, path: Path | None, setting: Setting, seed: str) -> None:
        self._file = path.open("w", encoding="utf-8") if path else None
        self._began = time.monotonic()
        self.write(setting=asdict(setting), seed=seed)

    def write(self, **entry: Any) -> None:
        if self._file:
            print(json.dumps({"at": round(time.monotonic() - self._began, 3), **entry}), file=self._file, flush=True)

    def write_traffic(self, operations: Iterable[Operation]) -> None:
        """Records the latency of each client write, and whether it was acknowledged."""
        for operation in operations:
            if self._file and operation.kind in WRITES and operation.answered is not None:
                write = {"latency_ms": round(1000 * operation.seconds, 1), "ok": operation.outcome == "acknowledged"}
                print(json.dumps({"at": round(operation.called - self._began, 3), "write": write}), file=self._file)

    def close(self) -> None:
        if self._file:
            self._file.close()
