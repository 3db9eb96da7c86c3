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
from .variables import PREFIX, VARIABLES, Kind

TYPES: t.Mapping[str, types.Converter] = {name: one.convert for name, one in VARIABLES.items() if not one.secret}
SECRETS = {name: one.secret for name, one in VARIABLES.items() if one.secret}


class EvaluationError(Exception):
    """The template of a variable cannot be evaluated."""


@dataclass
class Parsed:
    """Typed values, errors and warnings by variable name. A variable has either a value or an error."""

    values: dict[str, t.Any] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)
    warnings: dict[str, str] = field(default_factory=dict)

    @property
    def variables(self) -> Variables:
        """The values by their names without the prefix."""
        return t.cast(Variables, {name[len(PREFIX) :]: value for name, value in self.values.items()})


def parse(defined: t.Container[str], read: t.Callable[[str, t.Mapping[str, t.Any]], t.Any]) -> Parsed:
    """Parses the defined variables, except secrets.

    `read` returns the raw value of a variable. It gets the values parsed so far, from which defaults are derived.
    """
    parsed = Parsed()
    for name in (name for name in TYPES if name in defined):
        try:
            raw = read(name, parsed.values)
            value = parsed.values[name] = TYPES[name](raw)
        except EvaluationError as error:
            parsed.errors[name] = f"{name} cannot be evaluated: {error}"
        except types.ConversionError as error:
            is_secret = name == clients.CLIENTS or has_private_key(str(raw))
            shown = "invalid" if is_secret else "empty" if raw in ("", None) else repr(raw)
            parsed.errors[name] = f"{name} is {shown}. {error}"
        else:
            if VARIABLES[name].kind is Kind.NAME and value and _has_number(raw):
                parsed.warnings[name] = f"{name} is not text and is read as {value!r}. {types.QUOTE_IT}"
    return parsed


def _has_number(raw: t.Any) -> bool:
    return any(isinstance(item, (int, float)) for item in (raw if isinstance(raw, list) else [raw]))
