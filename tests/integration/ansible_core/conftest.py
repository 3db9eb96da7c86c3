# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The oldest and the newest ansible-core, which `make test-all` runs. `make compatibility` runs them all."""

from __future__ import annotations

import os

import pytest

from tools.matrix import Pair, PythonMissing, boundary_pair


@pytest.fixture(params=[0, -1], ids=["oldest", "newest"])
def core(request: pytest.FixtureRequest) -> Pair:
    """The oldest and the newest ansible-core. Without a Python for it the test is left out, and on CI it fails."""
    try:
        return boundary_pair(request.param)
    except PythonMissing as absent:
        (pytest.fail if os.environ.get("CI") else pytest.skip)(str(absent))
