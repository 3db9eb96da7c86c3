# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs several queries in parallel within one timeout."""

from __future__ import annotations

import threading
import time
import typing as t

Key = t.TypeVar("Key")
Value = t.TypeVar("Value")

# Extra seconds for a query to return its own result, which is more specific than a generic timeout.
_GRACE_SECONDS = 0.5


def in_parallel(keys: t.Sequence[Key], query: t.Callable[[Key], Value], seconds: float) -> dict[Key, Value]:
    """Calls `query` for each key in its own thread, and returns the results by key.

    Omits the results that take longer than about `seconds`. `query` must enforce the timeout itself and must not raise.
    """
    results: dict[Key, Value] = {}

    def store_result(key: Key) -> None:
        results[key] = query(key)

    threads = [threading.Thread(target=store_result, args=(key,), daemon=True) for key in dict.fromkeys(keys)]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds + _GRACE_SECONDS
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return dict(results)
