#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until the cluster is healthy, then signals that the template's commands may start.

Run it with `python -m tests.robustness.template.checker`.
"""

from __future__ import annotations

import sys

from antithesis.lifecycle import setup_complete

from tests.robustness.template.system import cluster_of_environment, wait_healthy
from tests.robustness.traffic.__main__ import WrongUse


def main() -> int:
    try:
        cluster = cluster_of_environment()
    except WrongUse as problem:
        print(f"checker: {problem}", file=sys.stderr)
        return 2
    if unhealthy_reason := wait_healthy(cluster):
        print(f"checker: the setup is not complete: {unhealthy_reason}", file=sys.stderr)
        return 1
    setup_complete({"endpoints": cluster.endpoints})
    print(f"checker: {len(cluster.endpoints)} members serve; the setup is complete", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
