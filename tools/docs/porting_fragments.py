# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The changelog's `breaking_changes`, which are the list items of the upgrade notes."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

from .sections import DOCS

PAGE = DOCS / "reference/upgrade-notes.md"
FRAGMENTS = DOCS.parent / "changelogs" / "fragments"
_HEADER = "---\n# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.\n"


class _Indented(yaml.SafeDumper):
    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, indentless=False)


def entries() -> dict[str, list[str]]:
    """By version. The first release has no predecessor in the changelog, so it is left out."""
    sections = re.findall(r"(?ms)^## ([\d.]+)$(.*?)(?=^## |\Z)", PAGE.read_text(encoding="utf-8"))
    item = re.compile(r"(?m)^- (.*(?:\n  .*)*)")
    return {version: list(map(_entry, item.findall(text))) for version, text in sections[:-1]}


def _entry(item: str) -> str:
    """The changelog sorts its entries, so those that begin in bold are first there too."""
    return re.sub(r"\[(.*?)\]\(.*?\)", r"\1", " ".join(item.split())).replace("`", "``")


def files() -> dict[Path, str]:
    return {
        FRAGMENTS / f"{version}-porting.yml": _HEADER
        + yaml.dump({"breaking_changes": found}, Dumper=_Indented, width=100, allow_unicode=True)
        for version, found in entries().items()
    }
