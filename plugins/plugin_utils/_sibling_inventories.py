# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for other inventories whose cluster has the same name, and so the same CA and backup directories.

Ansible is not asked to load them, because it would run their scripts and plugins.
"""

from __future__ import annotations

import glob
import os
import re
import typing as t
from pathlib import Path

from ..module_utils._core.state.cluster_name import composed_name
from ..module_utils._core.state.text import decode_text
from ..module_utils._formats.bounded import read_start

_SUFFIXES = ("", ".yml", ".yaml", ".json", ".ini", ".toml")
_NAME = re.compile(r"""(?m)^[^#;\n]*\betcd_cluster_name"?\s*[:=]\s*["']?([^"',#}\n]+)""")
DEFAULT_NAME = "etcd"


class Inventory(t.NamedTuple):
    """The inventory of this run, with the group and the name of its cluster.

    `file` lists the group. `hosts` returns the name, address and port of each host, as far as they are set.
    """

    file: Path
    sources: t.Sequence[Path]
    group: str
    name: str
    hosts: t.Callable[[], t.Iterable[t.AbstractSet[str]]]


def glob_paths(directory: Path, pattern: str) -> list[Path]:
    """Returns the paths in a directory that match a glob pattern, without hidden and unreadable entries."""
    return sorted(map(Path, glob.glob(os.path.join(glob.escape(str(directory)), pattern))))


def text_of(path: Path) -> str:
    """Returns the start of a file as text, or "" if it is not a readable file."""
    return decode_text(read_start(path), "ignore").replace("\r\n", "\n")


def sibling_inventories(inventory: Inventory, base: Path) -> list[str]:
    """Returns the other inventory files in or directly below `base` whose cluster has the same name.

    `base` is the real path of the directory that has the default CA and backup directories.
    """
    own_paths = {path.resolve() for path in (inventory.file, *inventory.sources)}
    # The inventories of several directories may link to one script.
    beside = [path for path in glob_paths(base, "*") if Path(os.path.realpath(path)) not in own_paths]
    below = []
    if base != inventory.file.parent.resolve():
        for directory in beside:
            below += glob_paths(directory, "*")
    siblings = [
        path for path in beside if _has_cluster_of_same_name(path, inventory) and not _has_our_host(path, inventory)
    ]
    siblings += [path for path in below if path not in own_paths and _has_cluster_of_same_name(path, inventory)]
    return [str(path) for path in siblings]


def _has_cluster_of_same_name(file: Path, inventory: Inventory) -> bool:
    """Returns whether the file looks like an inventory with an etcd cluster of the same name as in `inventory`."""
    text = text_of(file) if file.suffix in _SUFFIXES else ""
    group = f"(etcd|{re.escape(inventory.group)})"
    # A section of an INI or TOML file, or a YAML or JSON key that has `hosts`, `children` or `vars`.
    lists_group = re.search(rf'(?m)^\[{group}[\]:.]|\b{group}"?:(\s|\{{|#.*$)*"?(hosts|children|vars)"?:', text)
    if not (lists_group or file.name == inventory.file.name):
        return False
    variable_files = [*glob_paths(file.parent, "group_vars/*"), *glob_paths(file.parent, "group_vars/*/*")]
    names: set[str] = set()
    for content in (text, *map(text_of, variable_files)):
        names.update(composed_name(name.strip()) for name in _NAME.findall(content))
    return (names or {DEFAULT_NAME}) == {composed_name(inventory.name)}


def _has_our_host(file: Path, inventory: Inventory) -> bool:
    """Returns whether the file mentions a host of `inventory`, which makes it another version of that inventory."""
    words = {word.rstrip(":") for word in re.findall(r"[\w.:-]+", text_of(file))}
    return any(host <= words for host in inventory.hosts())
