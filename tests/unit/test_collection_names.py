# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation and messages refer only to plugins, playbooks and roles that exist."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SHIPPED = ("docs", "extensions", "meta", "playbooks", "plugins", "roles")
NAMES = {
    *(path.stem for path in (ROOT / "plugins").glob("*/*.py")),
    *(path.stem for path in (ROOT / "playbooks").glob("*.yml")),
    *(path.name for path in (ROOT / "roles").iterdir()),
    "etcd",  # the action group
    "plugins",  # the Python package
    "git",  # the repository
}


def test_fully_qualified_names_exist():
    files = [ROOT / "README.md", *(path for folder in SHIPPED for path in (ROOT / folder).rglob("*"))]
    used = {
        name: str(path.relative_to(ROOT))
        for path in files
        if path.suffix in (".py", ".md", ".yml", ".j2", ".rst")
        for name in re.findall(r"\bquorum\.etcd\.([a-z_]\w*)", path.read_text())
    }
    assert "etcd_member" in used
    assert {name: path for name, path in used.items() if name not in NAMES} == {}
