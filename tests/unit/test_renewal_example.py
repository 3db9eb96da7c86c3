# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks that examples/renewal/etcd-renewal runs for the findings of `check`."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

from tests.support.documentation import ROOT

# Every check has the same findings, also after a rotation.
ANSIBLE_PLAYBOOK = """#!/bin/sh
echo "$*" >> calls
case "$*" in *rotate_certificates*) exit "$ROTATION" ;; esac
echo "$FINDINGS"
exit 2
"""


@pytest.mark.parametrize(
    ("codes", "rotation", "rotates", "exit_code"),
    [
        (["certificate_expires"], 0, True, 2),
        (["certificate_expires"], 4, True, 4),
        (["client_certificate_due", "slow_disk"], 0, True, 2),
        (["certificate_expires", "drift"], 0, False, 2),
        (["certificate_expires", "drift_unknown"], 0, False, 2),
        (["certificate_expires", "certificate_expired"], 0, False, 2),
        (["member_stopped"], 0, False, 2),
    ],
)
def test_only_a_due_certificate_without_pending_changes_is_renewed(
    tmp_path: Path, codes: list[str], rotation: int, rotates: bool, exit_code: int
) -> None:
    program = tmp_path / "ansible-playbook"
    program.write_text(ANSIBLE_PLAYBOOK)
    program.chmod(0o755)
    environment = {
        "PATH": f"{tmp_path}{os.pathsep}{os.environ['PATH']}",
        "FINDINGS": json.dumps({"findings": [{"code": code} for code in codes]}),
        "ROTATION": str(rotation),
    }
    done = subprocess.run([ROOT / "examples/renewal/etcd-renewal"], cwd=tmp_path, env=environment, check=False)
    assert ("rotate_certificates" in (tmp_path / "calls").read_text(), done.returncode) == (rotates, exit_code)
