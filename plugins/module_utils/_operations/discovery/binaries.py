# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the files and links through which a unit or a process reaches its etcd binary."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import typing as t

from ..._core.discovery.evidence import scripts_of
from ..._core.discovery.files import Files
from ..._core.discovery.instance import Instance
from ..._core.discovery.launch import is_etcd, normal_path
from ..._core.discovery.units import Unit
from ..host.proc import command_line
from ..host.programs import search_path


def unit_programs(unit: Unit, files: Files) -> list[str]:
    """Returns the paths of the etcd executables that a unit's command, or a script that it runs, names."""
    text = "\n".join((unit.command, *scripts_of(unit.command, files)))
    without_comments = re.sub(r"(?m)^\s*#.*", "", text)
    absolute_paths = re.findall(r"""(?<![\w/})])/[^\s"';]+""", without_comments)
    return [path for path in absolute_paths if is_etcd(path) and files.is_executable(path)]


def instance_programs(instance: Instance, files: Files) -> list[str]:
    """Returns the absolute paths of the etcd executables that an instance would use at its next start."""
    programs = unit_programs(instance.unit, files) if instance.unit else []
    if instance.start:
        programs.append(instance.start.binary)
    elif instance.pid and not (instance.image or instance.distribution):
        # The running process counts only if the unit's command is not understood.
        programs.append(instance.binary)
        with contextlib.suppress(OSError):
            programs += [shutil.which(name, path=search_path()) or name for name in command_line(instance.pid)[:1]]
    return [path for path in programs if path.startswith("/")]


def binary_paths(programs: t.Iterable[str], aliases: t.Iterable[str]) -> list[str]:
    """Returns every path whose replacement would change one of the programs: its file and each link that leads there.

    Includes the `aliases` that are other spellings of those paths. Binaries are replaced by a rename, which affects
    neither a hard link nor the target of a symbolic link.
    """
    visited = set()
    pending = list(programs)
    while pending:
        path = _resolve_directory(pending.pop())
        if path not in visited and os.path.islink(path):
            pending.append(os.path.join(os.path.dirname(path), os.readlink(path)))
        visited.add(path)
    matching_aliases = {normal_path(alias) for alias in aliases if _resolve_directory(alias) in visited}
    return sorted(visited | matching_aliases)


def _resolve_directory(path: str) -> str:
    """Returns the path with the links in its directory resolved. The last component may still be a link."""
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))
