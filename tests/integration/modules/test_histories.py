# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The puts by which the WALs, databases and snapshots of real clusters tell their histories apart."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.history import (
    has_other_puts,
    has_same_puts,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import BACKUP, KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.later_states import wal_states
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_logs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.known_state import read_state

from etcd_testbed import Cluster
from tests.integration.modules.restoring import save
from tests.support.differences import oldest_and_newest


def states_after_writes(version, value, snapshot):
    """Returns the states of a snapshot, and of the running member's later WAL and database."""
    with Cluster(1, version=version) as cluster:
        (member,) = cluster.members
        for number in range(12):
            member.gateway.put(f"key{number}", value)
        saved = read_state(str(save(cluster, snapshot)), BACKUP, "saved")
        # The WAL does not show whether this creates a revision.
        member.gateway.call("/kv/deleterange", {"key": "bm9uZQ=="})
        for number in range(12):
            member.gateway.put(f"later{number}", value)
        described = member_logs.describe(str(member.data_dir))
        return [saved, *wal_states("", described["logs"]), KnownState(**described["states"][-1])]


@pytest.mark.parametrize("version", oldest_and_newest())
def test_all_files_of_one_history_agree_and_differ_from_those_of_another(version, tmp_path):
    trial, real = (states_after_writes(version, value, tmp_path / value) for value in ("trial", "real"))

    assert [state.auth_revision for state in real] == [1, None, 1]
    assert all(has_same_puts(state, other) for state in real for other in real)
    assert all(has_other_puts(state, other) for state in real for other in trial)
