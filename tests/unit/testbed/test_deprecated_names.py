# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former names in the test bed keep working, with a warning."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest


@pytest.mark.parametrize(
    "arguments",
    [
        ["-m", "tests.testbed", "up", "--help"],
        ["-m", "tests.testbed.docker", "clean", "--help"],
        ["-m", "tests.images", "build", "--help"],
        ["-c", "import etcd_testbed; from tests.testbed import Cluster; assert Cluster is etcd_testbed.Cluster"],
        ["-c", "from etcd_testbed.images.__main__ import parsed; parsed(['build', '--suite', 'bookworm'])"],
    ],
)
def test_a_former_command_or_import_works(arguments):
    root = Path(__file__).parents[3]
    done = subprocess.run([sys.executable, *arguments], cwd=root, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert "FutureWarning" in done.stderr
