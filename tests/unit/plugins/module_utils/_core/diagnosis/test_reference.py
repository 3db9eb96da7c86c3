# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reference lists every finding with its severity."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import WARNINGS

ROOT = Path(__file__).resolve().parents[6]
TEXT = (ROOT / "docs/reference/findings.md").read_text()


def test_every_code_is_documented():
    source = "".join(path.read_text() for path in (ROOT / "plugins/module_utils").rglob("*.py"))
    codes = set(re.findall(r'\b(?:Finding|Exit)\(\s*"(\w+)"', source))
    assert "data_damaged" in codes
    assert {code for code in codes if f"`{code}`" not in TEXT} == set()


def test_warnings_are_marked():
    assert set(re.findall(r"`(\w+)`\*", TEXT)) == WARNINGS
