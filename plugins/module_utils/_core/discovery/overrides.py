# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the drop-ins and environment files that stay in effect beside the role's unit, and can override it."""

from __future__ import annotations

import re
import typing as t

from ..config import flags
from .contents import drop_in_variables, split_environment_files
from .files import Files
from .units import Directive, Unit, directives_of, readable_environment_files

# The role's unit names its settings and those of the first start before any other file.
_OWN_FILE_COUNT = 2
_FORCES = re.compile(r"(?mi)^(?![ \t]*[#;]).*force[-_]new[-_]cluster")


class Override(t.NamedTuple):
    """An ETCD_* variable that is set in the file `path`, outside the role's control.

    `value` is None for a drop-in's Environment directive, which applies only if the role does not set the variable. It
    is empty if it may be a secret.
    """

    path: str
    name: str
    value: str | None


def overrides_of(unit: Unit, files: Files) -> list[Override]:
    """Returns the ETCD_* variables from drop-ins and additional environment files, which the role does not control."""
    if unit.is_managed:
        patterns = unit.environment_files[_OWN_FILE_COUNT:]
    else:
        _unit_patterns, patterns = split_environment_files(unit)
    overrides = [Override(path, name, None) for path, name in drop_in_variables(unit)]
    for path, variables in readable_environment_files(patterns, files).items():
        for name, value in variables.items():
            if flags.flag_name(name) in flags.FLAGS and "PASSWORD" not in name:
                overrides.append(Override(path, name, value))
            else:
                # The value differs from the role's anyway, and may be a secret.
                overrides.append(Override(path, name, ""))
    return [override for override in overrides if override.name.startswith("ETCD_")]


def forcing_files(unit: Unit, files: Files) -> list[str]:
    """Returns the paths of the unit's file, drop-ins and environment files that set force-new-cluster."""
    texts = {unit.path: unit.text, **unit.drop_ins}
    for path, variables in readable_environment_files(unit.environment_files, files).items():
        texts[path] = "\n".join(variables)
    return [path for path, text in texts.items() if _FORCES.search(text)]


def overriding_drop_ins(unit: Unit) -> list[str]:
    """Returns the paths of the drop-ins that would replace the command or discard the settings of the role's unit."""
    return [path for path, text in unit.drop_ins.items() if any(map(_overrides_role_unit, directives_of(text)))]


def _overrides_role_unit(directive: Directive) -> bool:
    """Returns whether a drop-in's directive replaces the command or the type of the role's unit, or resets a list."""
    is_reset = directive.key in ("Environment", "EnvironmentFile", "ExecStartPost") and not directive.value
    return is_reset or directive.key == "ExecStart" or (directive.key == "Type" and directive.value != "notify")
