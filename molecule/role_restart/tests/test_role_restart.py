# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members restarted only when necessary, and no write was lost."""

from __future__ import annotations

from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]

# Bootstrap, new settings, and the requested restart.
STARTS = {"etcd1": 3, "etcd2": 2, "etcd3": 3, "etcd4": 2}


def test_member_restarts_only_when_necessary(node):
    started = node.host.check_output("journalctl --no-pager --unit etcd | grep --count 'Started etcd.service'")
    assert int(started) == STARTS[node.name]


def test_a_member_runs_with_the_new_settings(node):
    metrics = node.host.check_output(
        "python3 -c \"import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:2379/metrics').read().decode())\""
    )
    assert "etcd_server_quota_backend_bytes 4.294967296e+09" in metrics
