# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extracts commands and example files from the README and the guides."""

from __future__ import annotations

import functools
import re
from pathlib import Path

README = Path(__file__).resolve().parents[3] / "README.md"
MEMBERS_GUIDE = README.parent / "docs/guides/etcd-member.md"
INLINE_COMMAND = re.compile(r"`((?:make|ansible-[a-z]+|molecule|python3?) [^`]+)`")
DEPLOY = "ansible-playbook -i hosts.yml quorum.etcd.deploy"
SCENARIO = (
    "pip install ansible-core molecule 'molecule-plugins[docker]' etcd3 paramiko pytest-testinfra",
    "molecule test",
    "molecule test -s dead_member",
)
ELSEWHERE = {
    **dict.fromkeys(SCENARIO, "docs/test_molecule.py"),
    "make demo": "`make bare`, which is a part of `make test-all`",
    "make test": "CI: .ci/run",
    "ansible-playbook -i inventory quorum.etcd.status": "existing/layouts/test_kubespray.py",
    f"{DEPLOY} --check --diff": "playbooks/installation/test_readme_deploy.py",
    DEPLOY: "playbooks/installation/test_readme_deploy.py",
}
"""README commands that other tests run."""


@functools.cache
def files(page: Path = README) -> dict[str, str]:
    """The YAML and Python blocks, by the name in their first line, such as `# join.yml`."""
    return dict(re.findall(r"^```(?:yaml|python)\n# (\S+)\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL))


@functools.cache
def commands(page: Path = README) -> tuple[str, ...]:
    """The block and inline commands, in page order."""
    found: list[str] = []
    fence: str | None = None
    for line in page.read_text().splitlines():
        if line.startswith("```"):
            fence = line.removeprefix("```").strip() if fence is None else None
        elif line.startswith("    ") if fence is None else fence not in ("yaml", "python", "text"):
            found.append(line.strip())
        elif fence is None:
            found += INLINE_COMMAND.findall(line)
    return tuple(command for command in found if command)
