# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the forms in which a role variable can be written to one typed value.

A spelling that etcd accepts is kept, such as the trailing slash of a directory: changing it would restart the members.
"""

from __future__ import annotations

import ast
import json
import re
import typing as t

from ..config.spelling import closest_match
from ..state.sizes import parse_size

Converter = t.Callable[[t.Any], t.Any]

TRUE = frozenset(("true", "t", "yes", "y", "on", "1", "1.0"))
FALSE = frozenset(("false", "f", "no", "n", "off", "0", "0.0"))
_NO_LABEL = FALSE | {"", "none", "null", "~"}
# Restores may be numbered 1, 2, 3.
_TRUE_LABELS = TRUE - {"1", "1.0"}
_INTEGER = re.compile(r"([+-]?[0-9]+(?:_[0-9]+)*)(?:[.]0*)?")
QUOTE_IT = 'Quote it: "..." in YAML, \'"..."\' on a host line of an INI inventory.'


class ConversionError(ValueError):
    """The error for a value in none of the accepted forms. The message says what is expected, but never the value."""


def text(value: t.Any) -> str:
    """Converts a single value to trimmed text. Null becomes an empty string."""
    if isinstance(value, (t.Mapping, list, tuple)):
        raise ConversionError("It must be a single value, not a list or a dictionary.")
    if value is None:
        return ""
    return str(value).strip()


def optional_text(value: t.Any) -> str:
    """Converts a single value to trimmed text. Null and false become an empty string."""
    if value is False:
        return ""
    return text(value)


def lower_case(value: t.Any) -> str:
    return text(value).lower()


def name(value: t.Any) -> str:
    """Converts a name to trimmed text. Rejects a Boolean or a number, whose spelling is lost: YAML reads 010 as 8."""
    if isinstance(value, (int, float)):
        raise ConversionError(f"It must be text. {QUOTE_IT}")
    return text(value)


def optional_name(value: t.Any) -> str:
    """Converts a name to trimmed text. Null and false become an empty string."""
    if value is False:
        return ""
    return name(value)


def boolean(value: t.Any) -> bool:
    word = lower_case(value)
    if word not in TRUE | FALSE:
        raise ConversionError("It must be true or false.")
    return word in TRUE


def boolean_or_auto(value: t.Any) -> bool | None:
    """Converts any spelling of true or false to a Boolean, and `auto` to None."""
    word = lower_case(value)
    if word not in {*TRUE, *FALSE, "auto"}:
        raise ConversionError("It must be auto, true or false.")
    if word == "auto":
        return None
    return word in TRUE


def integer(value: t.Any) -> int:
    match = _INTEGER.fullmatch(text(value))
    if not match:
        raise ConversionError("It must be a whole number.")
    return int(match[1])


def optional_integer(value: t.Any) -> int | None:
    return None if value in (None, "") else integer(value)


def size(value: t.Any) -> int:
    """Converts a whole number, or a size with a unit such as `8GiB`, to a number of bytes."""
    if _INTEGER.fullmatch(text(value)):
        return integer(value)
    number = parse_size(text(value))
    if number is None:
        raise ConversionError("It must be a whole number of bytes, or a size with a full unit, such as 8GiB or 500MB.")
    return number


def choice(*choices: str) -> Converter:
    """Returns a converter that accepts one of the choices, in any letter case and with hyphens for underscores."""

    def convert(value: t.Any) -> str:
        word = lower_case(value).replace("-", "_")
        if word in choices:
            return word
        suggestion = closest_match(word, choices)
        message = f"It must be one of {', '.join(choices)}."
        if suggestion:
            message += f" Did you mean {suggestion}?"
        raise ConversionError(message)

    return convert


def version(value: t.Any) -> str:
    """Converts an optional version to text without a leading `v`."""
    return re.sub(r"^[vV](?=[0-9])", "", optional_text(value))


def address(value: t.Any) -> str:
    """Converts an address to text without the brackets of an IPv6 address."""
    return re.sub(r"^\[(.*:.*)\]$", r"\1", text(value))


def url(value: t.Any) -> str:
    """Converts a URL to text without slashes after its port."""
    return re.sub(r"(?<=[0-9])/+$", "", text(value))


def checksum(value: t.Any) -> str:
    """Converts an optional `ALGORITHM:DIGEST` to text with both parts trimmed, and the algorithm in lowercase."""
    algorithm, colon, digest = optional_text(value).partition(":")
    return f"{algorithm.strip().lower()}{colon}{digest.strip()}"


def restore_label(value: t.Any) -> str:
    """Converts etcd_cluster_restore_again, the label of a repeated restore. Any form of false or null becomes empty."""
    if lower_case(value) in _NO_LABEL:
        return ""
    # The label is part of the restore token, so it is not normalized.
    return str(value)


def equivalent_restore_labels(label: str) -> tuple[str, ...]:
    """Returns the spellings of an etcd_cluster_restore_again value that mean the same, such as `true` and `Yes`.

    A new restore uses the first. An earlier restore may have used any of them.
    """
    normalized = restore_label(label).strip()
    synonyms: frozenset[str] = frozenset()
    if not normalized:
        synonyms = _NO_LABEL
    elif normalized.lower() in _TRUE_LABELS:
        synonyms = _TRUE_LABELS
    spellings = [normalized, label]
    for synonym in sorted(synonyms):
        spellings += [synonym, synonym.title(), synonym.upper()]
    return tuple(spellings)


def is_literal_empty_list(raw: t.Any) -> bool:
    """Returns whether an unevaluated value is [], in YAML or as the text that -e NAME=[] and INI inventories give."""
    if isinstance(raw, str):
        return "".join(raw.split()) == "[]"
    return isinstance(raw, list) and not raw


def list_of(element: Converter) -> Converter:
    """Returns a converter for a flat list, which converts each entry with `element`."""

    def convert(value: t.Any) -> list[t.Any]:
        entries = items_of(value)
        if any(isinstance(entry, (t.Mapping, list, tuple)) for entry in entries):
            raise ConversionError("It must be a list of single values.")
        return [element(entry) for entry in entries]

    return convert


def command(value: t.Any) -> list[str]:
    """Converts a list, or its JSON text, to a command's arguments. Text is not split, and arguments are not trimmed."""
    if isinstance(value, str):
        value = decode(value.strip()) or []
    if value is None:
        return []
    if not isinstance(value, (list, tuple)):
        raise ConversionError('It must be a list of arguments, such as [rclone, copy, "{path}", "offsite:"].')
    if not all(map(_is_valid_argument, value)):
        raise ConversionError('Each argument must be text. Quote arguments such as "{path}", "offsite:" and "true".')
    if value and not re.fullmatch(r"/.+|[^/\s]+", str(value[0])):
        raise ConversionError("The first item must be the name or the absolute path of a command, without arguments.")
    return [str(argument) for argument in value]


def _is_valid_argument(value: t.Any) -> bool:
    """Returns whether a value can be a command's argument: an integer, or text without a null character."""
    return isinstance(value, (str, int)) and not isinstance(value, bool) and "\0" not in str(value)


def items_of(value: t.Any) -> list[t.Any]:
    """Converts the value of a list option or variable to a list. It may be a list, null, a single value or text."""
    if isinstance(value, str):
        return _parse_list(value.strip())
    if value is None:
        return []
    if isinstance(value, (list, tuple)):
        return list(value)
    return [value]


def _parse_list(written: str) -> list[t.Any]:
    """Parses a list that is written as JSON, as a Python literal, or as entries between commas or newlines."""
    if re.match(r"""\[\s*["'{\]]|\{\s*["']""", written):
        return items_of(parse_literal(written))
    # The shell and the INI parser remove the quotes from ["a","b"]. Brackets within are those of IPv6 addresses.
    enclosed = re.fullmatch(r"\[((?:[^][]|\[[^][]*\])*)\]", written)
    content = enclosed[1] if enclosed else written
    entries = [entry.strip() for entry in re.split(r"[,\n]", content)]
    if len(entries) > 1 and not any(entries):
        # Commas alone must not become the empty list, which can mean all members.
        return [written]
    return [entry for entry in entries if entry]


def parse_literal(written: str) -> t.Any:
    """Parses a list or a dictionary that is written as JSON or as a Python literal."""
    decoded = decode(written)
    if not isinstance(decoded, str):
        return decoded
    try:
        return ast.literal_eval(written)
    except (SyntaxError, TypeError, ValueError):
        raise ConversionError("It must be a YAML list, or values separated by commas.") from None


def dictionary(value: t.Any) -> dict[t.Any, t.Any]:
    """Converts a mapping, null, JSON text or text such as `a=1,b=2` to a dictionary."""
    if isinstance(value, str):
        written = value.strip()
        value = decode(written) if written.startswith("{") else _parse_assignments(written)
    if value is None:
        return {}
    if not isinstance(value, t.Mapping):
        raise ConversionError('It must be a dictionary of settings, in YAML or as JSON such as {"name": "value"}.')
    return dict(value)


def _parse_assignments(written: str) -> dict[str, str] | str:
    """Returns the dictionary that `a=1,b=2` stands for, or the text itself if it is malformed or repeats a name."""
    if not written:
        return {}
    values = {}
    for part in re.split(r"[,\s]+(?=[\w-]+\s*=)", written):
        assignment = re.fullmatch(r"""([\w-]+)\s*=\s*([^="']*)""", part)
        if not assignment or assignment[1] in values:
            return written
        name, value = assignment.groups()
        values[name] = value
    return values


def decode(written: str) -> t.Any:
    """Parses JSON, which may use single quotes throughout. Returns the text unchanged if it is not JSON."""
    double_quoted = written if '"' in written else written.replace("'", '"')
    try:
        # Decimals stay text, so that 1.10 does not become 1.1.
        return json.loads(double_quoted, parse_float=str)
    except ValueError:
        return written
