# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates role variables, individually and in combination."""

from __future__ import annotations

import typing as t

from ..config import settings
from . import parser, unit_settings
from .converters import QUOTE_IT
from .relations import RELATIONS
from .variables import PREFIX, VARIABLES

# Internal variable: the user's settings merged with the preset.
ALL_SETTINGS = "etcd_cluster__all_settings"


def secret_problems(secrets: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    """Returns a message for each secret that is not text."""
    return tuple(
        f"{name} is not text, so Ansible may have changed it: YAML reads 0123 as 83. {QUOTE_IT}"
        for name in parser.SECRETS
        if secrets.get(name) is not None and not isinstance(secrets[name], str)
    )


def typed_problems(options: t.Mapping[str, t.Any], errors: t.Mapping[str, str], release: str = "") -> tuple[str, ...]:
    """Returns the problems of parsed role variables, together with the `errors` of those that could not be parsed."""
    by_variable = {name: _variable_problems(name, value) for name, value in options.items() if name not in errors}
    by_variable.update({name: (error,) for name, error in errors.items()})
    invalid = {name for name in by_variable if by_variable[name]}
    valid_options = {name: options[name] for name in by_variable if name not in invalid}

    messages: list[str] = []
    for name, variable_messages in by_variable.items():
        # If the default of a variable is derived from an invalid one, only that root cause is reported.
        if invalid.isdisjoint(_default_sources(name)):
            messages += variable_messages
    messages += _relation_problems(valid_options, invalid)
    messages += _settings_problems(options, valid_options, release)
    return tuple(messages)


def _relation_problems(valid_options: t.Mapping[str, t.Any], invalid: t.AbstractSet[str]) -> t.Iterator[str]:
    """Yields a message for each conflict between variables that are valid, and not derived from `invalid` ones."""
    for relation in RELATIONS:
        if all(name in valid_options and invalid.isdisjoint(_default_sources(name)) for name in relation.variables):
            values = [valid_options[name] for name in relation.variables]
            message = relation.check(*values)
            if message:
                yield message


def _settings_problems(options: t.Mapping[str, t.Any], valid_names: t.Container[str], release: str) -> list[str]:
    """Returns the problems within the dictionaries of etcd settings and of systemd unit settings."""
    messages: list[str] = []
    if settings.SETTINGS in valid_names:
        messages += settings.problems(options[settings.SETTINGS], release)
    if ALL_SETTINGS in options and not messages:
        compaction_problem = settings.compaction_problem(options[ALL_SETTINGS])
        if compaction_problem:
            messages.append(compaction_problem)
    if unit_settings.UNIT_SETTINGS in valid_names:
        messages += unit_settings.unit_problems(options[unit_settings.UNIT_SETTINGS])
    return messages


def _default_sources(name: str) -> set[str]:
    """Returns the role variables from which the default of the variable `name` is derived."""
    if name not in VARIABLES:
        return set()
    return {PREFIX + source for source in VARIABLES[name].derived_from}


def _variable_problems(name: str, value: t.Any) -> tuple[str, ...]:
    """Returns the problems of one parsed role variable. In a list, each entry is checked."""
    variable = VARIABLES.get(name)
    if not (variable and variable.check):
        return ()
    if not isinstance(value, list):
        problem = variable.check(value)
        if not problem:
            return ()
        value_text = "empty" if value == "" else repr(value)
        return (f"{name} is {value_text}. {problem}",)
    if not value and variable.needs_item:
        return (f"{name} is empty. List at least one value, or unset it.",)
    duplicates = sorted({str(entry) for entry in value if value.count(entry) > 1})
    messages = [f"{name} has {entry!r} twice. Remove the duplicate." for entry in duplicates]
    for entry in value:
        problem = variable.check(entry)
        if problem:
            messages.append(f"{name} has {entry!r}. {problem}")
    return tuple(messages)
