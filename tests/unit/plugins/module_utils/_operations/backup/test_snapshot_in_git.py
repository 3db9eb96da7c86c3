# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file that a snapshot module writes in a git checkout."""

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.file_errors import ExposedSecret
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot import partial_file

from tests.support.checkouts import make_checkout, published, track


def test_git_stages_no_snapshot_and_a_tracked_one_is_not_replaced(tmp_path):
    partial = str(make_checkout(tmp_path) / "etcd.db.partial")
    with partial_file(partial):
        assert list(published(tmp_path)) == [".gitignore"]
        os.rename(partial, tmp_path / "etcd.db")
    assert list(published(tmp_path)) == [".gitignore"]
    track(tmp_path, "etcd.db")
    with pytest.raises(ExposedSecret), partial_file(partial):
        pass
