# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every member was upgraded from 3.5 to 3.7, no write was lost, and no temporary setting remains."""

from __future__ import annotations

import json

from etcd_testbed import catalogue
from etcd_testbed.verification.starts import starts
from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]

RELEASE = catalogue.exact("3.7")


def test_a_member_runs_the_new_release(node):
    response = node.host.check_output(
        "python3 -c \"import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:2379/version').read().decode())\""
    )
    assert json.loads(response)["etcdserver"] == RELEASE


def test_member_restarts_once_per_version_and_snapshot(node):
    """One start each for 3.6, the snapshot and 3.7. The resumed run skips the member that already restarted.

    The fourth is the bootstrap or, on the hosts of role_upgrade, a snapshot that covers the entries from 3.4.
    """
    assert starts(node) == 4


def test_settings_are_restored(node):
    assert not node.host.file("/etc/etcd/first_start.env").exists
    assert 'ETCD_SNAPSHOT_COUNT="100000"' in node.host.check_output("cat /etc/etcd/etcd.env")
    started = "journalctl --no-pager --unit etcd | grep --only-matching '\"snapshot-count\":[0-9]*'"
    assert node.host.check_output(started).split()[-1] == '"snapshot-count":100000'
