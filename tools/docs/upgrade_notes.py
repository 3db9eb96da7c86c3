# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the list items of the upgrade notes, which are the changelog's `breaking_changes`."""

from __future__ import annotations

import re
from pathlib import Path

PAGE = Path("docs/reference/upgrade-notes.md")


def breaking_changes(root: Path) -> dict[str, list[str]]:
    """Returns the items of a checkout's notes as reStructuredText, by version."""
    sections = re.findall(r"(?ms)^## ([\d.]+)$(.*?)(?=^## |\Z)", (root / PAGE).read_text(encoding="utf-8"))
    item = re.compile(r"(?m)^- (.*(?:\n  .*)*)")
    return {version: list(map(_entry, item.findall(text))) for version, text in sections}


def _entry(item: str) -> str:
    """Returns an item on one line, without its links."""
    return re.sub(r"\[([^\[\]]+)\]\(.*?\)", r"\1", " ".join(item.split())).replace("`", "``")
