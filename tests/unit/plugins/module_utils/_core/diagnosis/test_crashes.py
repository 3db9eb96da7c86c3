# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Crashes and exits in the journal."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.crashes import crashes_in, with_oom_kills
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.exits import classify_exit
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.etcd_log import exit_reason

from tests.unit.plugins.module_utils._core.diagnosis.incidents import KILLED

STARTING, STARTED = "Starting etcd.service...", "Started etcd.service."
STOPPING, STOPPED = "Stopping etcd.service...", "Stopped etcd.service."
EXITED = "etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"
RETRY = "etcd.service: Scheduled restart job, restart counter is at 1."


def journal(*lines, interval=60):
    return [f"{1000 + number * interval}.000001 n1 systemd[1]: {line}" for number, line in enumerate(lines)]


@pytest.mark.parametrize(
    ("log", "count"),
    [
        (journal(*[STARTING, KILLED, RETRY] * 5), 5),
        # Older versions of systemd report a stop before each automatic restart.
        (journal(*[STARTING, STARTED, EXITED, RETRY, STOPPED] * 2), 2),
        (journal(STARTED, KILLED, RETRY, STARTED, STOPPING, STOPPED, STARTED), 0),
        (journal(STARTED, STOPPING, KILLED, STOPPED), 0),
        (journal(*[STARTING, EXITED, RETRY] * 3), 0),
        (journal(*[STARTED, EXITED, RETRY] * 3, interval=1), 0),
        (["-- Boot 0123 --"], 0),
    ],
)
def test_crashes_count_until_a_deliberate_stop(log, count):
    assert len(crashes_in(log)) == count


def test_oom_kill_is_known_from_systemd_or_the_kernel():
    found = crashes_in(journal(KILLED, KILLED, KILLED, "etcd.service: Failed with result 'oom-kill'."))
    kernel = journal(*(f"Out of memory: Killed process 7 ({name}) total-vm:1kB" for name in ("etcd", "java")))
    codes = [classify_exit(reason).code for _time, reason in with_oom_kills(found, kernel)]
    assert codes == ["out_of_memory", "cause_unknown", "out_of_memory"]


@pytest.mark.parametrize(
    ("log", "reason"),
    [
        ([STARTED, "panic: old", EXITED, RETRY, STARTED, "panic: new", EXITED], "panic: new"),
        ([STARTING, "panic: old", EXITED, STOPPED], "panic: old"),
        ([STARTING, "panic: old", EXITED, RETRY, STARTING, STARTED, STOPPING, STOPPED], ""),
        ([STARTING, STARTED, STOPPING, "panic: in the shutdown", EXITED, STOPPED], ""),
    ],
)
def test_exit_reason_is_that_of_the_latest_process(log, reason):
    assert exit_reason(log) == reason
