# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands of docs/tutorial.md in the shell of `make tutorial`, on unpatched Ansible and hosts."""

from __future__ import annotations

import re
import subprocess

import pytest

from tests.support.ansible_playbook import ROOT
from tests.support.cores import distribution_python
from tools.tutorial import DIRECTORY

# Each block of commands, and the output that the page shows for it.
BLOCKS = re.findall(r"```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?", (ROOT / "docs/tutorial.md").read_text(), re.DOTALL)
FACTS = re.compile(r"Refused \(\w+\)|\d of \d voters healthy|quorum \d, tolerates \d|^hello$", re.MULTILINE)
INSTALL = """
export PATH={programs}:$PATH ANSIBLE_COLLECTIONS_PATH=$PWD/collections
ansible-galaxy collection install {checkout}
"""
NOTHING_LEFT = "ansible etcd -m shell -a '! pgrep -x etcd && test ! -e /var/lib/etcd/data/member'\n"


@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("ansible", ["checkout", "distribution"])
def test_tutorial(engine, ansible):
    blocks = [*BLOCKS, (NOTHING_LEFT, "")]
    if ansible == "distribution":
        blocks.insert(0, (INSTALL.format(programs=distribution_python().parent, checkout=ROOT), ""))
    script = "trap 'echo COMMAND-FAILED' ERR\n"
    script += "".join(f"echo NEXT-BLOCK; {{ {commands} }} </dev/null 2>&1\n" for commands, _shown in blocks)
    done = subprocess.run(["make", "tutorial"], cwd=ROOT, input=script, stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout)
    assert BLOCKS
    for (commands, shown), output in zip(blocks, done.stdout.split("NEXT-BLOCK")[1:], strict=True):
        assert ("COMMAND-FAILED" in output) == ("Refused" in shown), commands
        assert set(FACTS.findall(shown)) <= set(FACTS.findall(output)), commands
    assert (done.returncode, DIRECTORY.exists()) == (0, False)
