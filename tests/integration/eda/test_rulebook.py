# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-rulebook runs the event source of the collection, and wakes somebody before a quorum is lost."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
import yaml

from etcd_testbed import Cluster

from .programs import ansible_rulebook, environment, needs_java

RULEBOOK = {
    "name": "Watch the etcd of the site",
    "hosts": "all",
    "sources": [{"quorum.etcd.etcd_cluster": {"endpoints": "{{ endpoints }}", "interval": 0.2}}],
    "rules": [
        {
            "name": "One more failure would stop all writes",
            "condition": 'event.kind == "quorum_at_risk"',
            "actions": [{"debug": {"msg": "wake up: {{ event.message }}"}}, {"shutdown": {"delay": 0, "kind": "now"}}],
        }
    ],
}
SECONDS = 400
"""For Java to start on a busy machine."""


# The first test that needs ansible-rulebook installs it.
@pytest.mark.timeout(1800)
@needs_java
def test_somebody_is_woken_before_the_quorum_is_lost(tmp_path: Path):
    with Cluster(3) as cluster:
        cluster.followers[0].kill()
        (tmp_path / "rulebook.yml").write_text(yaml.safe_dump([RULEBOOK]))
        (tmp_path / "variables.yml").write_text(yaml.safe_dump({"endpoints": cluster.endpoints}))
        (tmp_path / "inventory.yml").write_text("all: {hosts: {localhost: {ansible_connection: local}}}\n")
        done = subprocess.run(
            [ansible_rulebook(), "-r", "rulebook.yml", "-i", "inventory.yml", "--vars", "variables.yml"],
            cwd=tmp_path,
            env=environment(),
            capture_output=True,
            text=True,
            timeout=SECONDS,
            check=False,
        )
    words = "wake up: One more failure stops all writes: 2 of 3 voters healthy, quorum 2, tolerates 0."
    assert words in done.stdout, done.stdout + done.stderr
