# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds other inventories whose cluster has the same name, and so the same default directories.

Ansible is not asked to load them, because it would run their scripts and plugins.
"""

from __future__ import annotations

import glob
import os
import re
import typing as t
from pathlib import Path

from ..module_utils._core.state.cluster_name import composed

_SUFFIXES = ("", ".yml", ".yaml", ".json", ".ini", ".toml")
_NAME = re.compile(r"""(?m)^[^#;\n]*\betcd_cluster_name"?\s*[:=]\s*["']?([^"',#}\n]+)""")
_MAX_CHARACTERS = 2**20
DEFAULT_NAME = "etcd"


class Inventory(t.NamedTuple):
    """`file` lists the group. `hosts` returns the name, address and port of each host, as far as they are set."""

    file: Path
    sources: t.Sequence[Path]
    group: str
    name: str
    hosts: t.Callable[[], t.Iterable[t.AbstractSet[str]]]


def matches(directory: Path, pattern: str) -> list[Path]:
    """Hidden and unreadable entries are skipped."""
    return sorted(map(Path, glob.glob(os.path.join(glob.escape(str(directory)), pattern))))


def text_of(path: Path) -> str:
    if not (os.path.isfile(path) and os.access(path, os.R_OK)):
        return ""
    with path.open(encoding="utf-8", errors="ignore") as file:
        return file.read(_MAX_CHARACTERS)


def sibling_inventories(inventory: Inventory, base: Path) -> list[str]:
    """`base` has the default directories, and is a real path."""
    own = {one.resolve() for one in (inventory.file, *inventory.sources)}
    directory = inventory.file.parent.resolve()
    # The inventories of several directories may link to one script.
    beside = [one for one in matches(base, "*") if Path(os.path.realpath(one)) not in own]
    below = [file for one in beside for file in matches(one, "*")] if base != directory else []
    return [
        *(str(one) for one in beside if _has_cluster(one, inventory) and not _has_our_host(one, inventory)),
        *(str(one) for one in below if one not in own and _has_cluster(one, inventory)),
    ]


def _has_cluster(file: Path, inventory: Inventory) -> bool:
    text, group = text_of(file) if file.suffix in _SUFFIXES else "", f"(etcd|{re.escape(inventory.group)})"
    lists_group = re.search(rf'(?m)^\[{group}[\]:.]|\b{group}"?:(\s|\{{|#.*$)*"?(hosts|children|vars)"?:', text)
    if not (lists_group or file.name == inventory.file.name):
        return False
    variables = [one for pattern in ("group_vars/*", "group_vars/*/*") for one in matches(file.parent, pattern)]
    names = {composed(name.strip()) for one in (text, *map(text_of, variables)) for name in _NAME.findall(one)}
    return (names or {DEFAULT_NAME}) == {composed(inventory.name)}


def _has_our_host(file: Path, inventory: Inventory) -> bool:
    """Such a file is another version of this inventory."""
    words = {word.rstrip(":") for word in re.findall(r"[\w.:-]+", text_of(file))}
    return any(host <= words for host in inventory.hosts())
