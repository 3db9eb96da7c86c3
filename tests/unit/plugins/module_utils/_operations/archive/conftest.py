# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Buckets with the file names of this release, and with those of releases up to 0.7.0."""

from __future__ import annotations

import pytest

from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, with_early_death


@pytest.fixture(params=[False, True], ids=["new names", "old names"])
def empty(request, tmp_path, monkeypatch):
    return ScriptedBucket(tmp_path, monkeypatch, has_old_names=request.param)


@pytest.fixture
def bucket(empty):
    """n1 has the latest backup, and has died before the writes `gh`."""
    return with_early_death(empty)
