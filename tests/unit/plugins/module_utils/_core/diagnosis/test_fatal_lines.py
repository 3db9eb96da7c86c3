# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that etcd 3.4 to 3.7 have logged when they could not start. Each heading begins with the code."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.exits import classify_exit
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.etcd_log import exit_reason

LOGS = [block.splitlines() for block in Path(__file__).with_name("fatal_lines.txt").read_text().split("\n\n")]


@pytest.mark.parametrize("log", LOGS, ids=lambda log: log[0])
def test_the_cause_is_recognized(log):
    heading, *lines = log
    assert heading.startswith(f"# {classify_exit(exit_reason(lines)).code}:")


def test_a_v2_request_that_3_7_does_not_skip_is_a_version_problem():
    """The message is from etcd 3.7.4 server/etcdserver/apply/apply.go."""
    line = '{"level":"panic","msg":"unexpected non-metadata legacy v2 request","error":"proto: cannot parse"}'
    assert classify_exit(exit_reason([line])).code == "version_incompatible"
