# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former names of role variables and entry points, which keep working."""

from __future__ import annotations

import typing as t

from .variables import PREFIX, VARIABLES

RENAMED = {name: PREFIX + variable.replaced_by for name, variable in VARIABLES.items() if variable.replaced_by}
ENTRY_POINTS = {"preview": "plan"}
# Internal variable: a deprecated entry point sets it to its own name.
ENTRY_POINT = "etcd_cluster__entry_point"


def deprecations(options: t.Mapping[str, t.Any]) -> list[str]:
    """Returns a message for each deprecated name that these role variables use."""
    used = [("variable", old, new) for old, new in RENAMED.items() if old in options]
    used += [("entry point", old, new) for old, new in ENTRY_POINTS.items() if options.get(ENTRY_POINT) == old]
    return [f"The {kind} {old} is deprecated. Use {new} instead." for kind, old, new in used]


def conflicts(options: t.Mapping[str, t.Any]) -> list[str]:
    """Returns a message for each parsed variable that has another value under its deprecated name."""
    return [
        f"{new} is {options[new]}, but its deprecated name {old} is {options[old]}. Remove {old}."
        for old, new in RENAMED.items()
        if old in options and new in options and options[old] != options[new]
    ]
