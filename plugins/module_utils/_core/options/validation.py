# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates role variables, individually and in combination."""

from __future__ import annotations

import typing as t

from ..config import settings
from ..output.masking import is_masked
from . import deprecated_names, parser, unit_settings
from .converters import QUOTE_IT
from .relations import RELATIONS
from .variables import PREFIX, VARIABLES

# Internal variable: the user's settings merged with the preset.
ALL_SETTINGS = "etcd_cluster__all_settings"


def secret_problems(secrets: t.Mapping[str, t.Any], options: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    """A message for each secret that is not a string, or that Ansible would mask in results that the role reads."""
    found: list[str] = []
    for name, secret in parser.SECRETS.items():
        value = secrets.get(name)
        is_number = isinstance(value, (int, float)) and value not in (False, True)
        if not (value is None or isinstance(value, str) or (is_number and secret.may_be_number)):
            found.append(f"{name} is not text, so Ansible may have changed it: YAML reads 0123 as 83. {QUOTE_IT}")
            continue
        given = str(value or "")
        places = [PREFIX + one for one in secret.variables if is_masked(options.get(PREFIX + one), given)]
        if is_masked(secret.words, given):
            places.append("a word that the role reads")
        if places:
            found.append(
                f"{name} occurs in {' and '.join(places)}. Ansible replaces it with asterisks in task results, so "
                "members would start with corrupted values. Choose a different secret."
            )
    return tuple(found)


def problems(options: t.Mapping[str, t.Any], release: str = "") -> tuple[str, ...]:
    """A message for each invalid variable in `options`. `release` is the running or target etcd version."""
    options = {"etcd_cluster_version": "", **options}
    parsed = parser.parse(options, lambda name, _parsed: options[name])
    return typed_problems({**options, **parsed.values}, parsed.errors, release)


def typed_problems(options: t.Mapping[str, t.Any], errors: t.Mapping[str, str], release: str = "") -> tuple[str, ...]:
    """The problems of parsed variables, together with the `errors` of those that could not be parsed."""
    found = {name: _variable_problems(name, value) for name, value in options.items() if name not in errors}
    found.update({name: (error,) for name, error in errors.items()})
    valid = {name for name, messages in found.items() if not messages}
    root_causes = [name for name in found if valid.issuperset(_sources(name) & set(found))]
    related = [
        relation.check(*(options[name] for name in relation.variables))
        for relation in RELATIONS
        if valid.issuperset(set(relation.variables).union(*map(_sources, relation.variables)) & set(found))
        and set(relation.variables) <= set(found)
    ]
    related += deprecated_names.conflicts({name: options[name] for name in valid})
    in_settings: list[str] = []
    if settings.SETTINGS in valid:
        in_settings += settings.problems(options[settings.SETTINGS], release)
    if ALL_SETTINGS in options and not in_settings:
        in_settings += filter(None, [settings.compaction_problem(options[ALL_SETTINGS])])
    if unit_settings.UNIT_SETTINGS in valid:
        in_settings += unit_settings.unit_problems(options[unit_settings.UNIT_SETTINGS])
    return (*(problem for name in root_causes for problem in found[name]), *filter(None, related), *in_settings)


def _sources(name: str) -> set[str]:
    return {PREFIX + source for source in VARIABLES[name].derived_from} if name in VARIABLES else set()


def _variable_problems(name: str, value: t.Any) -> tuple[str, ...]:
    variable = VARIABLES.get(name)
    if not (variable and variable.check):
        return ()
    if not isinstance(value, list):
        problem = variable.check(value)
        return (f"{name} is {'empty' if value == '' else repr(value)}. {problem}",) if problem else ()
    if not value and variable.needs_item:
        return (f"{name} is empty. List at least one value, or unset it.",)
    duplicates = sorted({str(item) for item in value if value.count(item) > 1})
    repeated = tuple(f"{name} has {item!r} twice. Remove the duplicate." for item in duplicates)
    checked = zip(value, map(variable.check, value))
    return (*repeated, *(f"{name} has {item!r}. {problem}" for item, problem in checked if problem))
