# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make release` tries out: the demo, with nothing of the collection but the artifact that users install."""

from __future__ import annotations

from pathlib import Path

import pytest

from tools.matrix import Pair
from tools.release import build_artifact, smoke_test

from .test_cores import SECONDS


@pytest.mark.parametrize("core", [-1], ids=["newest"], indirect=True)
@pytest.mark.slow
@pytest.mark.timeout(SECONDS)
def test_the_demo_runs_from_the_artifact_also_after_a_release_that_failed(core: Pair, tmp_path: Path):
    build_artifact(tmp_path / "1.2.3")
    smoke_test(build_artifact(tmp_path / "1.2.3"), core)
