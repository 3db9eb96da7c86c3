# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step after a file error depends on its cause."""

import errno

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshot_refusals import file_error


@pytest.mark.parametrize(
    ("number", "word"),
    [
        (errno.EACCES, "become"),
        (errno.ENOSPC, "df"),
        (errno.EROFS, "remount"),
        (errno.ENOENT, "create"),
        (errno.EIO, "dmesg"),
        (None, "dmesg"),
    ],
)
def test_the_step_fits_the_error(number, word):
    refusal = file_error("/backups", OSError(number, "it has failed"))
    assert (refusal.code, "/backups" in refusal.message, word in refusal.next_step) == ("path_unusable", True, True)
