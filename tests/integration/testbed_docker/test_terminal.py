# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`etcd-testbed lab`, as the test bed's README has it: hosts for playbooks, with a cluster on some of them."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from etcd_testbed import releases
from etcd_testbed.backend import BackendAbsent
from etcd_testbed.cache import OVERRIDE as CACHE
from etcd_testbed.docker import ssh

README = Path(__file__).resolve().parents[2] / "testbed" / "README.md"
UP, PING, DOWN = re.findall(r"^    ((?:etcd-testbed lab|ansible) .*)$", README.read_text(), re.MULTILINE)
SECONDS = 300


@pytest.fixture
def terminal(engine, tmp_path: Path) -> Iterator[Callable[[str], str]]:
    """Runs a line in a folder whose labs are no others', and returns what it printed."""
    if not ssh.is_here():
        raise BackendAbsent("ssh and ssh-keygen are not on PATH; install openssh-client")
    variables = {
        **os.environ,
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        CACHE: str(tmp_path / "cache"),
        releases.OVERRIDE: str(releases.find().etcd),
    }

    def run(line: str) -> str:
        ended = subprocess.run(
            shlex.split(line), cwd=tmp_path, env=variables, capture_output=True, text=True, timeout=SECONDS, check=False
        )
        return ended.stdout if ended.returncode == 0 else ended.stdout + ended.stderr

    yield run
    run(DOWN)


@pytest.mark.timeout(1800)
def test_three_members_one_of_them_dead_and_an_idle_host_for_playbooks(terminal):
    made = terminal(UP)
    assert re.findall(r"^  (\w+) +(etcd|idle) ", made, re.MULTILINE) == [
        ("etcd1", "etcd"), ("etcd2", "etcd"), ("etcd3", "etcd"), ("etcd4", "idle"),
    ], made  # fmt: skip
    assert terminal(PING).count("SUCCESS") == 4

    said = terminal("ansible all -i inventory.yml -m command -a 'systemctl show -P ActiveState etcd'")
    states = dict(re.findall(r"^(\w+) \| .* >>\n(\w+)", said, re.MULTILINE))
    assert states.pop("etcd4") == "inactive"
    assert sorted(states.values()) == ["active", "active", "failed"]
    dead = next(name for name, state in states.items() if state == "failed")
    # Its unit says that it runs once it is a member with a quorum again.
    assert "CHANGED" in terminal(f"ansible {dead} -i inventory.yml -m service -a 'name=etcd state=started'")

    assert terminal(DOWN) == "lab is gone\n"
