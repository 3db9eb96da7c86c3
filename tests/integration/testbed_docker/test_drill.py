# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make drill`: what it breaks can be mended with the playbooks that it names."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from tools.drill.cases import CASES
from tools.drill.stage import FOLDER, ROOT

DRILL = [sys.executable, "-m", "tools.drill"]
COLUMNS = 80


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_the_drill_mends_every_case_itself_and_nothing_is_lost(engine):
    """With the settings that it gives to an operator, and in 80 columns."""
    done = subprocess.run([*DRILL, "--mend"], cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    assert done.stdout.count("Lost: 0") == len(CASES)
    assert [line for line in done.stdout.splitlines() if len(line) > COLUMNS] == []
    assert not FOLDER.exists()


def test_without_an_engine_it_says_what_is_missing():
    environment = {**os.environ, "DOCKER_HOST": "unix:///nowhere/docker.sock"}
    done = subprocess.run([*DRILL], cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (1, "")
    assert "/nowhere/docker.sock" in done.stdout
