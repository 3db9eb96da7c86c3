# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of the retentions that the user has set for a backup directory."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Retention
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import recorded_retention as recorded
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused


def test_version_1_opens_and_keeps_its_entries(stored):
    directory = str(stored / "retention")
    recorded.record_retention(directory, "new", Retention(2))
    assert recorded.read_retentions(directory) == {
        recorded.set_by_timer("/var/lib/etcd"): Retention(30, daily=7),
        recorded.set_by_task("9815fab18cb4066d"): Retention(days=1.5),
        "new": Retention(2),
    }


@pytest.mark.parametrize("entry", ["3", '{"keep": 1}', '{"keep": "1", "days": null, "daily": 0}'])
def test_a_wrong_entry_is_not_taken_for_no_retention(tmp_path, entry):
    (tmp_path / recorded.RETENTION_FILE).write_text(f'{{"retentions": {{"task:c1": {entry}}}}}')
    with pytest.raises(Refused):
        recorded.read_retentions(str(tmp_path))


def test_a_newer_record_stays_and_a_failed_write_is_a_warning(tmp_path):
    file = tmp_path / recorded.RETENTION_FILE
    file.write_text('{"format_version": 2}')
    for directory in (tmp_path, tmp_path / "missing"):
        assert len(recorded.try_to_record(str(directory), "new", Retention(2))) == 1
    assert file.read_text() == '{"format_version": 2}'
