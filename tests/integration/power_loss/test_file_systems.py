# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The power-loss tests of tests/unit, on ext4 and XFS. They need root, loop devices and xfsprogs."""

import contextlib
import functools
import os

import pytest

from tests.support.disks import LoopDisk
from tests.unit.plugins.test_power_loss import *  # noqa: F403

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount ext4 and XFS on loop devices")


@pytest.fixture(params=["ext4", "xfs"])
def disk(request, tmp_path, monkeypatch):
    # `run_task` skips fsync unless a test has replaced it.
    monkeypatch.setattr(os, "fsync", functools.partial(os.fsync))
    with contextlib.closing(LoopDisk(tmp_path, request.param)) as made:
        yield made
