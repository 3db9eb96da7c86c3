# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that run while a member hangs: it accepts connections but never responds."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

from etcd_testbed import waiting

from .actions import scripted_action
from .inspections import require_eventually

if TYPE_CHECKING:
    from .run import Run

VERSION_POLL_SECONDS = 4.0
"""The interval at which the leader polls the members' versions (etcd server/etcdserver/server.go monitorVersions)."""
END_SECONDS = 5.0
START_SECONDS = 3.0
"""The time allowed for a start, which is thirty times the usual duration."""


def _pause_follower(run: Run) -> None:
    run.pause(run.follower(run.leader))


@scripted_action("end the leader beside one that hangs")
def end_the_leader(run: Run, _number: int) -> None:
    """Checks that the leader shuts down in time while a follower hangs."""
    _pause_follower(run)
    leader = run.leader
    time.sleep(VERSION_POLL_SECONDS + 1)
    try:
        leader.member.stop(END_SECONDS)
    except waiting.NotInTime as error:
        run.properties.always("P35", False, str(error))
    run.properties.always("P35", True)
    leader.is_up = False


@scripted_action("start beside one that hangs")
def start(run: Run, _number: int) -> None:
    """Checks that the newest member completes its first start while a follower hangs."""
    _pause_follower(run)
    node = run.model.members()[0]
    node.member.start(run.operator.environment(node, run.model), wait=False)
    require_eventually(run, "P36", f"{node.name} to join", node.member.not_ready_because, START_SECONDS)
    node.is_started, node.is_up, node.is_clean = True, True, False
