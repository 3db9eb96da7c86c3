# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a test template: a directory of commands whose file name prefixes determine when they run."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum
from pathlib import Path


class WrongTemplate(Exception):
    """The template is invalid. The message names the file and how to correct it."""


class Kind(Enum):
    """The file name prefixes that Antithesis defines for scheduling commands."""

    FIRST = "first_"
    """Runs alone, before all others. One such command is chosen per timeline."""
    PARALLEL = "parallel_driver_"
    """Runs concurrently with other parallel drivers, including copies of itself."""
    SERIAL = "serial_driver_"
    """Runs while no other driver runs."""
    SINGLETON = "singleton_driver_"
    """Runs as the only driver of its timeline."""
    ANYTIME = "anytime_"
    """Runs concurrently with any driver."""
    EVENTUALLY = "eventually_"
    """Runs last, after the drivers were killed and all faults have ended."""
    FINALLY = "finally_"
    """Runs last, after the drivers have finished and all faults have ended."""


DRIVERS = (Kind.PARALLEL, Kind.SERIAL, Kind.SINGLETON)
IGNORED = ("helper_", "__pycache__")


@dataclass(frozen=True)
class Template:
    """The commands by kind, in the order of their names."""

    folder: Path
    commands: Mapping[Kind, tuple[Path, ...]]

    def of(self, kind: Kind) -> tuple[Path, ...]:
        return self.commands.get(kind, ())


def read_template(folder: Path) -> Template:
    """Returns the template in `folder`. Raises WrongTemplate if Antithesis would not run it."""
    if not folder.is_dir():
        raise WrongTemplate(f"{folder} is no folder; name one with test commands")
    commands: defaultdict[Kind, list[Path]] = defaultdict(list)
    for path in sorted(folder.iterdir()):
        if not path.name.startswith(IGNORED):
            commands[_kind_of(path)].append(path)
    if not any(kind in commands for kind in DRIVERS):
        raise WrongTemplate(f"{folder} has no driver; a template needs a command {_format_prefixes(DRIVERS)}")
    return Template(folder, {kind: tuple(paths) for kind, paths in commands.items()})


def _kind_of(path: Path) -> Kind:
    kind = next((kind for kind in Kind if path.name.startswith(kind.value)), None)
    if kind is None:
        raise WrongTemplate(
            f"{path} is of no kind; begin its name with {_format_prefixes(tuple(Kind))}, or with helper_"
        )
    if not os.access(path, os.X_OK):
        raise WrongTemplate(f"{path} cannot be executed; run: chmod +x {path}")
    return kind


def _format_prefixes(kinds: tuple[Kind, ...]) -> str:
    *others, last = (kind.value for kind in kinds)
    return f"{', '.join(others)} or {last}"
