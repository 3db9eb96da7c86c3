# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.small_scope [members]`: checks the plans and the next steps for clusters of up to 5 members."""

from __future__ import annotations

import sys
import time
from concurrent.futures import ProcessPoolExecutor
from functools import partial

from .advice import search as advice
from .advice.states import states
from .modules import search as modules
from .search import search

_SECONDS_BETWEEN_NEWS = 10


class News:
    """Says now and then how far the search is."""

    def __init__(self) -> None:
        self._last = time.monotonic()

    def __call__(self, words: str) -> None:
        if time.monotonic() - self._last >= _SECONDS_BETWEEN_NEWS:
            self._last = time.monotonic()
            print(f"  {words}", flush=True)


def main() -> int:
    most_members = int(sys.argv[1]) if len(sys.argv) > 1 else 5
    print(f"Every cluster of up to {most_members} members, every goal, any one more fault ...", flush=True)
    start = time.monotonic()
    found = search(range(1, most_members + 1), News())
    print(f"{found}\nin {time.monotonic() - start:.0f} s")
    print(f"The next steps for every broken cluster of up to {most_members} members ...", flush=True)
    start = time.monotonic()
    with ProcessPoolExecutor() as pool:
        followed = advice.search(states(most_members), partial(pool.map, chunksize=100), News())
    print(f"{followed}\nin {time.monotonic() - start:.0f} s")
    print(f"The modules' next steps for every cluster of up to {most_members} members ...", flush=True)
    start = time.monotonic()
    searches = [modules.search(size) for size in range(1, most_members + 1)]
    print(*searches, f"in {time.monotonic() - start:.0f} s", sep="\n")
    return 1 if found.broken or followed.broken or any(one.violations for one in searches) else 0


if __name__ == "__main__":
    sys.exit(main())
