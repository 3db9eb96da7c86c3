# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows member logs, and prefixes each line with the member name."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO

POLL_INTERVAL = 0.05


class Logs:
    """The logs of several members. They remain readable after the cluster is removed."""

    def __init__(self, paths: Callable[[], Mapping[str, Path]]) -> None:
        self._paths = paths
        """Returns the paths by name. Called on each poll, because members may be added."""
        self._open: dict[str, IO[str]] = {}
        self._partial_lines: dict[str, str] = {}

    def last_lines(self, count: int) -> Iterator[str]:
        """Yields the last lines of each log in turn."""
        self._open_new()
        for name, log in self._open.items():
            yield from (_with_member_prefix(name, line) for line in deque(log, count))

    def new_lines(self) -> Iterator[str]:
        """Yields the lines written since the last call. Partial lines are buffered."""
        self._open_new()
        for name, log in self._open.items():
            for line in log:
                text = self._partial_lines.pop(name, "") + line
                if text.endswith("\n"):
                    yield _with_member_prefix(name, text)
                else:
                    self._partial_lines[name] = text

    def _open_new(self) -> None:
        for name, path in self._paths().items():
            if name not in self._open:
                with suppress(FileNotFoundError):
                    self._open[name] = path.open(encoding="utf-8", errors="replace")

    def close(self) -> None:
        for log in self._open.values():
            log.close()


def _with_member_prefix(name: str, line: str) -> str:
    return f"{name} | {line.rstrip()}"


@contextmanager
def shown_live(paths: Callable[[], Mapping[str, Path]], show: Callable[[str], object]) -> Iterator[None]:
    """Passes each new line to ``show`` until the context exits."""
    logs, stopping = Logs(paths), threading.Event()

    def follow() -> None:
        while not stopping.wait(POLL_INTERVAL):
            for line in logs.new_lines():
                show(line)

    follower = threading.Thread(target=follow, name="logs", daemon=True)
    follower.start()
    try:
        yield
    finally:
        stopping.set()
        follower.join()
        for line in logs.new_lines():
            show(line)
        logs.close()
