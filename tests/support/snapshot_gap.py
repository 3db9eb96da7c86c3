# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings etcd 3.5.4 into the state of etcd issue 21636, in which its database ends before its Raft snapshot."""

from __future__ import annotations

import re

from etcd_testbed.filling import MIB
from etcd_testbed.gateway import Gateway, GatewayError

RELEASE = "3.5.4"
QUOTA = 2 * MIB
# Large enough that a test's later requests do not reach the next snapshot.
SNAPSHOT_COUNT = 1000


def write_to_full_database(gateway: Gateway) -> None:
    """Fills the database, and keeps writing until the members have passed their first Raft snapshot."""
    for number in range(SNAPSHOT_COUNT + 100):
        try:
            # All of one size: a smaller put that still fits is rejected in a way that stores its index.
            gateway.put(f"key{number:04}", "v" * 20_000)
        except GatewayError as error:
            if "database space exceeded" not in error.message:
                raise


def printed_command(next_step: str) -> str:
    """Returns the shell command in the next step of `would_not_start`."""
    (command,) = re.findall(r"\((etcdctl .*?)\)", next_step)
    return command
