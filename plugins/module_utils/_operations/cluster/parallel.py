# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Queries several URLs in parallel within one timeout."""

from __future__ import annotations

import threading
import time
import typing as t

Value = t.TypeVar("Value")

# Extra seconds for a query to return its own result, which is more specific than a generic timeout.
_GRACE_SECONDS = 0.5


def in_parallel(urls: t.Sequence[str], query: t.Callable[[str], Value], seconds: float) -> dict[str, Value]:
    """Returns the results by URL, omitting late ones. `query` must enforce the timeout itself and must not raise."""
    results: dict[str, Value] = {}
    threads = [
        threading.Thread(target=lambda url=url: results.update({url: query(url)}), daemon=True)  # type: ignore[misc]
        for url in dict.fromkeys(urls)
    ]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds + _GRACE_SECONDS
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return dict(results)
