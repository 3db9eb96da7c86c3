# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the keys and types of module results, and ignores the values, which differ between recordings."""

from __future__ import annotations


def differences(committed, recorded):
    """Yields a line for each key that only one side has, and for each value whose type has changed."""
    yield from _differences([committed], [recorded], "results")


def _differences(committed, recorded, path):
    """Compares all values at one path. The items of a list share a path, because their order and number can vary."""
    old_types = _type_names(committed)
    new_types = _type_names(recorded)
    # Neither null nor an empty list shows what the value would be otherwise.
    if not old_types or not new_types:
        return
    if old_types != new_types:
        yield f"{path}: was {' or '.join(old_types)}, is now {' or '.join(new_types)}"
        return
    yield from _differences(_list_elements(committed), _list_elements(recorded), f"{path}[]")
    old_fields = _values_by_key(committed)
    new_fields = _values_by_key(recorded)
    for key in sorted({*old_fields, *new_fields}):
        if key not in new_fields:
            yield f"{path}.{key}: removed"
        elif key not in old_fields:
            yield f"{path}.{key}: added"
        else:
            yield from _differences(old_fields[key], new_fields[key], f"{path}.{key}")


def _type_names(values):
    names = {bool: "boolean", int: "number", float: "number", str: "string", list: "list", dict: "dictionary"}
    return sorted({names[type(value)] for value in values if value is not None})


def _list_elements(values):
    return [element for value in values if isinstance(value, list) for element in value]


def _values_by_key(values):
    """Returns the values of each key across all dictionaries in `values`."""
    fields = {}
    for value in values:
        if isinstance(value, dict):
            for key, field in value.items():
                # A file path is data, even as a key.
                name = "<path>" if key.startswith("/") else key
                fields.setdefault(name, []).append(field)
    return fields
