# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The oldest and the newest ansible-core, which `make test-all` runs. `make compatibility` runs them all."""

from __future__ import annotations

import pytest

from tests.support.cores import required_pair
from tools.matrix import CORES, Pair


@pytest.fixture(params=[0, -1], ids=["oldest", "newest"])
def core(request: pytest.FixtureRequest) -> Pair:
    return required_pair(list(CORES)[request.param], request.param)
