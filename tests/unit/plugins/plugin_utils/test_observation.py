# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the reports show of a backup directory that two clusters share."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import update_last_run
from ansible_collections.quorum.etcd.plugins.plugin_utils import _observation


def host(number, member_id):
    return {"host": {"peer_urls": [f"https://10.0.0.{number}:2380"], "data_dir": {"member_id": member_id}}}


def backup(number):
    members = [{"id": f"a{number}", "peer_urls": [f"https://10.0.0.{number}:2380"]}]
    return {"path": f"{number}.db", "replay": None, "members": members}


@pytest.mark.parametrize(
    ("inspected", "newest", "error"),
    [(host(1, "a1"), "1.db", "denied"), (host(2, "a2"), "2.db", ""), (host(3, None), "2.db", "")],
    ids=["failing", "working", "new host"],
)
def test_each_cluster_has_its_own_status_and_newest_backup(tmp_path, monkeypatch, inspected, newest, error):
    monkeypatch.setattr(_observation, "build_listing", lambda _directory: {"backups": [backup(2), backup(1)]})
    update_last_run(str(tmp_path), {"offsite_error": "denied"}, ["10.0.0.1:2380", "10.0.0.9:2380"])
    update_last_run(str(tmp_path), {"offsite_error": None}, ["10.0.0.2:2380"])

    (status,) = _observation.all_backups([inspected], str(tmp_path))

    assert (status.path, status.offsite_error) == (newest, error)
