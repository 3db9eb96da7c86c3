# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running process for the tests that read /proc."""

from __future__ import annotations

import os
import shutil
import subprocess
import time
from pathlib import Path

import pytest

SETTINGS = {
    "ETCD_NAME": "n1",
    "ETCD_QUOTA_BACKEND_BYTES": "1",
    "ETCD_INITIAL_CLUSTER_STATE": "new",
    "QUORUM_ETCD_UNIT": "abc",
}


@pytest.fixture
def process(tmp_path):
    """A process with a replaceable binary and SETTINGS in its environment."""
    program = tmp_path / "etcd"
    shutil.copy(shutil.which("sleep"), program)
    with subprocess.Popen([program, "60"], env={**SETTINGS, "HOME": "/"}) as running:
        # The kernel shows the new binary a moment before its environment.
        while (
            os.readlink(f"/proc/{running.pid}/exe") != str(program)
            or not Path(f"/proc/{running.pid}/environ").read_bytes()
        ):
            time.sleep(0.01)
        yield running
        running.kill()
