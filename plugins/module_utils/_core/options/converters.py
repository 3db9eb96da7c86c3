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

from ..config.spelling import nearest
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
    """A value has none of the accepted forms. The message says what is expected and never contains the value."""


def text(value: t.Any) -> str:
    if isinstance(value, (t.Mapping, list, tuple)):
        raise ConversionError("It must be a single value, not a list or a dictionary.")
    return "" if value is None else str(value).strip()


def optional_text(value: t.Any) -> str:
    return "" if value is False else text(value)


def lower_case(value: t.Any) -> str:
    return text(value).lower()


def member_name(value: t.Any) -> str:
    if isinstance(value, (bool, float)):
        raise ConversionError(f"It must be text. {QUOTE_IT}")
    return text(value)


def boolean(value: t.Any) -> bool:
    word = lower_case(value)
    if word not in TRUE | FALSE:
        raise ConversionError("It must be true or false.")
    return word in TRUE


def boolean_or_auto(value: t.Any) -> bool | None:
    word = lower_case(value)
    if word not in {*TRUE, *FALSE, "auto"}:
        raise ConversionError("It must be auto, true or false.")
    return None if word == "auto" else word in TRUE


def integer(value: t.Any) -> int:
    match = _INTEGER.fullmatch(text(value))
    if not match:
        raise ConversionError("It must be a whole number.")
    return int(match[1])


def size(value: t.Any) -> int:
    if _INTEGER.fullmatch(text(value)):
        return integer(value)
    number = parse_size(text(value))
    if number is None:
        raise ConversionError("It must be a whole number of bytes, or a size with a full unit, such as 8GiB or 500MB.")
    return number


def choice(*choices: str) -> Converter:
    def convert(value: t.Any) -> str:
        word = lower_case(value).replace("-", "_")
        if word in choices:
            return word
        near = nearest(word, choices)
        raise ConversionError(f"It must be one of {', '.join(choices)}." + (f" Did you mean {near}?" if near else ""))

    return convert


def version(value: t.Any) -> str:
    return re.sub(r"^[vV](?=[0-9])", "", optional_text(value))


def address(value: t.Any) -> str:
    return re.sub(r"^\[(.*:.*)\]$", r"\1", text(value))


def url(value: t.Any) -> str:
    return re.sub(r"(?<=[0-9])/+$", "", text(value))


def checksum(value: t.Any) -> str:
    algorithm, colon, digest = optional_text(value).partition(":")
    return f"{algorithm.strip().lower()}{colon}{digest.strip()}"


def restore_label(value: t.Any) -> str:
    """Any form of false or null is no label. Other text is part of the restore token, so it is not normalised."""
    return "" if lower_case(value) in _NO_LABEL else str(value)


def equivalent_restore_labels(label: str) -> tuple[str, ...]:
    """The label for a new restore, then the spellings with the same meaning that an earlier restore may have used."""
    word = restore_label(label).strip()
    same = _NO_LABEL if not word else _TRUE_LABELS if word.lower() in _TRUE_LABELS else frozenset()
    return (word, label, *(form for one in sorted(same) for form in (one, one.title(), one.upper())))


def key_patterns(value: t.Any) -> list[str]:
    """Converts one pattern or a list. Keys may have commas and spaces, so text is neither split nor trimmed."""
    if isinstance(value, str) and re.match(r"""\s*\[\s*["'\]]""", value):
        value = _literal(value.strip())
    patterns = list(value) if isinstance(value, (list, tuple)) else [value]
    if not patterns or not all(isinstance(pattern, str) and pattern.strip() for pattern in patterns):
        raise ConversionError(
            'It must be a key pattern as text, such as "/orders/*", or a list of them. To list the deleted keys, '
            "run quorum.etcd.restore_keys without the variable."
        )
    return patterns


def is_literal_empty_list(raw: t.Any) -> bool:
    """Whether an unevaluated value is [], in YAML or as the text that -e NAME=[] and INI inventories give."""
    if isinstance(raw, str):
        return "".join(raw.split()) == "[]"
    return isinstance(raw, list) and not raw


def list_of(element: Converter) -> Converter:
    def convert(value: t.Any) -> list[t.Any]:
        items = items_of(value)
        if any(isinstance(item, (t.Mapping, list, tuple)) for item in items):
            raise ConversionError("It must be a list of single values.")
        return [element(item) for item in items]

    return convert


def command(value: t.Any) -> list[str]:
    """An argument list. Text is not split, and arguments are not trimmed."""
    if isinstance(value, str):
        value = decode(value.strip()) or []
    if value is None:
        return []
    if not isinstance(value, (list, tuple)):
        raise ConversionError('It must be a list of arguments, such as [rclone, copy, "{path}", "offsite:"].')
    if any(isinstance(item, bool) or not isinstance(item, (str, int)) or "\0" in str(item) for item in value):
        raise ConversionError('Each argument must be text. Quote arguments such as "{path}", "offsite:" and "true".')
    if value and not re.fullmatch(r"/.+|[^/\s]+", str(value[0])):
        raise ConversionError("The first item must be the name or the absolute path of a command, without arguments.")
    return [str(item) for item in value]


def items_of(value: t.Any) -> list[t.Any]:
    """The items of a list option or variable. Text may be JSON, a Python list, or items between commas or newlines."""
    if not isinstance(value, str):
        return [] if value is None else list(value) if isinstance(value, (list, tuple)) else [value]
    written = value.strip()
    if re.match(r"""\[\s*["'{\]]|\{\s*["']""", written):
        return items_of(_literal(written))
    # The shell and the INI parser remove the quotes from ["a","b"]. Brackets within are those of IPv6 addresses.
    enclosed = re.fullmatch(r"\[((?:[^][]|\[[^][]*\])*)\]", written)
    items = [item.strip() for item in re.split(r"[,\n]", enclosed[1] if enclosed else written)]
    # Commas alone must not become the empty list, which can mean all members.
    return [item for item in items if item] or ([written] if len(items) > 1 else [])


def _literal(written: str) -> t.Any:
    decoded = decode(written)
    try:
        return ast.literal_eval(written) if isinstance(decoded, str) else decoded
    except (SyntaxError, TypeError, ValueError):
        raise ConversionError("It must be a YAML list, or values separated by commas.") from None


def dictionary(value: t.Any) -> dict[t.Any, t.Any]:
    if isinstance(value, str):
        written = value.strip()
        value = decode(written) if written.startswith("{") else _pairs(written)
    if value is None:
        return {}
    if not isinstance(value, t.Mapping):
        raise ConversionError('It must be a dictionary of settings, in YAML or as JSON such as {"name": "value"}.')
    return dict(value)


def _pairs(written: str) -> dict[str, str] | str:
    """The dictionary that `a=1,b=2` stands for, or the text itself if it is ambiguous."""
    parts = re.split(r"[,\s]+(?=[\w-]+\s*=)", written) if written else []
    matches = [re.fullmatch(r"""([\w-]+)\s*=\s*([^="']*)""", part) for part in parts]
    pairs = {match[1]: match[2] for match in matches if match}
    return pairs if len(pairs) == len(parts) else written


def decode(written: str) -> t.Any:
    """The value of JSON, which may use single quotes throughout, or the text itself."""
    try:
        # Decimals stay text, so that 1.10 does not become 1.1.
        return json.loads(written if '"' in written else written.replace("'", '"'), parse_float=str)
    except ValueError:
        return written
