# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the raw role variables to typed values."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..backup.encryption import has_private_key
from ..records.options import Variables
from . import clients
from . import converters as types
from .variables import PREFIX, VARIABLES

TYPES: t.Mapping[str, types.Converter] = {
    name: variable.convert for name, variable in VARIABLES.items() if not variable.secret
}
SECRETS = {name: variable for name, variable in VARIABLES.items() if variable.secret}


class EvaluationError(Exception):
    """The error for a role variable whose Jinja template cannot be evaluated."""


@dataclass
class Parsed:
    """Typed values and errors by variable name. A variable has either a value or an error."""

    values: dict[str, t.Any] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)

    @property
    def variables(self) -> Variables:
        """The parsed values, by the variables' names without `etcd_cluster_`."""
        return t.cast(Variables, {name[len(PREFIX) :]: value for name, value in self.values.items()})


def parse(defined: t.Container[str], read: t.Callable[[str, t.Mapping[str, t.Any]], t.Any]) -> Parsed:
    """Parses the defined variables, except secrets.

    `read` returns the raw value of a variable. It gets the values parsed so far, from which defaults are derived.
    """
    parsed = Parsed()
    for name, convert in TYPES.items():
        if name not in defined:
            continue
        try:
            raw = read(name, parsed.values)
            value = convert(raw)
        except EvaluationError as error:
            parsed.errors[name] = f"{name} cannot be evaluated: {error}"
        except types.ConversionError as error:
            parsed.errors[name] = f"{name} is {_describe_invalid_value(name, raw)}. {error}"
        else:
            parsed.values[name] = value
    return parsed


def _describe_invalid_value(name: str, raw: t.Any) -> str:
    """Returns a variable's value for an error message, or only "invalid" if the value may contain a secret."""
    if name == clients.CLIENTS or name.endswith("offsite_command") or has_private_key(str(raw)):
        return "invalid"
    if raw in ("", None):
        return "empty"
    return repr(raw)
