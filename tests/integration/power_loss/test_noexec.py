# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repair of a binary on a noexec mount, which the containers of the other tests cannot create."""

import contextlib
import os
import shutil
import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.binaries import binary_finding
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence.binary import binary_fault

from tests.support.disks import LoopDisk
from tests.support.findings import follow
from tests.unit.plugins.module_utils._operations.evidence.test_binary import executes, unit

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount a loop device")


def test_next_step_makes_the_binary_executable(tmp_path):
    def shell(_host, command):
        assert command.endswith(str(disk.root))
        subprocess.run(command.split(), check=True)

    with contextlib.closing(LoopDisk(tmp_path, "ext4")) as disk:
        binary = shutil.copy("/bin/true", disk.root / "etcd")
        subprocess.run(["mount", "-o", "remount,noexec", disk.root], check=True)
        assert not executes(binary)
        finding = binary_finding(SimpleNamespace(name="n1", host="h1"), binary_fault(unit(binary), ""))
        assert follow({"next_step": finding.next_step}, shell, None) == ["mount"]
        assert executes(binary)
