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
    """The etcd programs that its command or its scripts name."""
    text = re.sub(r"(?m)^\s*#.*", "", "\n".join((unit.command, *scripts_of(unit.command, files))))
    paths = re.findall(r"""(?<![\w/})])/[^\s"';]+""", text)
    return [path for path in paths if is_etcd(path) and files.is_executable(path)]


def instance_programs(instance: Instance, files: Files) -> list[str]:
    """Those of its next start. The process counts only if the unit's command is not understood."""
    found = unit_programs(instance.unit, files) if instance.unit else []
    if instance.start:
        found.append(instance.start.binary)
    elif instance.pid and not (instance.image or instance.distribution):
        found.append(instance.binary)
        with contextlib.suppress(OSError):
            found += [shutil.which(name, path=search_path()) or name for name in command_line(instance.pid)[:1]]
    return [path for path in found if path.startswith("/")]


def binary_paths(programs: t.Iterable[str], aliases: t.Iterable[str]) -> list[str]:
    """Each link and file on the way to the programs, and the `aliases` that name one of them.

    Binaries are replaced by a rename, which affects neither a hard link nor the target of a symbolic link.
    """
    found, pending = set(), list(programs)
    while pending:
        path = _entry(pending.pop())
        if path not in found and os.path.islink(path):
            pending.append(os.path.join(os.path.dirname(path), os.readlink(path)))
        found.add(path)
    return sorted({*found, *(normal_path(path) for path in aliases if _entry(path) in found)})


def _entry(path: str) -> str:
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))
