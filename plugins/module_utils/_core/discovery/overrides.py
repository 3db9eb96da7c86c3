# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What stays in effect beside the role's unit file, and can override its settings."""

from __future__ import annotations

import typing as t

from ..config import flags
from .contents import drop_in_variables, split_patterns
from .files import Files
from .units import Directive, Unit, directives_of, readable_files

# The role's unit names its settings and those of the first start before any other file.
_OWN_FILES = 2


class Override(t.NamedTuple):
    """A variable for etcd in the file `path`. With `value` None, it applies only if the role's file lacks it."""

    path: str
    name: str
    value: str | None


def overrides_of(unit: Unit, files: Files) -> list[Override]:
    patterns = unit.environment_files[_OWN_FILES:] if unit.is_managed else split_patterns(unit)[1]
    found = [Override(path, name, None) for path, name in drop_in_variables(unit)]
    found += [
        # Any other value differs from the role's anyway, and may be a secret.
        Override(path, name, value if flags.flag_name(name) in flags.FLAGS and "PASSWORD" not in name else "")
        for path, variables in readable_files(patterns, files).items()
        for name, value in variables.items()
    ]
    return [one for one in found if one.name.startswith("ETCD_")]


def overriding_drop_ins(unit: Unit) -> list[str]:
    """The drop-ins that would replace the command or discard the settings of the role's unit."""
    return [path for path, text in unit.drop_ins.items() if any(map(_replaces, directives_of(text)))]


def _replaces(one: Directive) -> bool:
    is_reset = one.key in ("Environment", "EnvironmentFile", "ExecStartPost") and not one.value
    return is_reset or one.key == "ExecStart" or (one.key == "Type" and one.value != "notify")
