# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Process inspection that needs root, which the unit tests do not have."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service_environment import (
    marker_variables,
    settings_needing_restart,
)

SETTINGS = {"ETCD_NAME": "n1", "QUORUM_ETCD_UNIT": "abc"}


@pytest.mark.skipif("CI" not in os.environ and os.geteuid() != 0, reason="granting capabilities requires root")
def test_root_can_inspect_a_process_with_capabilities():
    """For example, an etcd that may lock its memory."""
    gives = ["--reuid=65534", "--regid=65534", "--clear-groups", "--inh-caps=+ipc_lock", "--ambient-caps=+ipc_lock"]
    with subprocess.Popen(["setpriv", *gives, "sleep", "60"], env=SETTINGS) as running:
        of_process = Path(f"/proc/{running.pid}")
        while (of_process / "comm").read_text() != "sleep\n" or not (of_process / "environ").read_bytes():
            time.sleep(0.01)
        found, due = marker_variables(running.pid), settings_needing_restart(running.pid, SETTINGS)
        running.kill()
    assert (found, due) == ({"QUORUM_ETCD_UNIT": "abc"}, [])
