# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conversion of the forms that users type to canonical option values, before Ansible validates them.

The argument specification drives the conversion. An option's `context` may hold:

- `form`: a key of `_PARSERS` to use instead of the option's type, or `verbatim` to skip the option.
- `keep_empty`: an empty value is passed on, because treating it as unset would change what the task acts on.
"""

from __future__ import annotations

import contextlib
import math
import os
import re
import typing as t

from ansible.module_utils.common.validation import check_type_dict, check_type_path

from .._core.options import converters

Spec = t.Mapping[str, t.Any]


class InvalidOption(Exception):
    """An option value that cannot be converted. The message has its name, the cause and the next step; no secret."""


def parse_options(spec: Spec, options: Spec, warn: t.Callable[[str], None], parent: str = "") -> dict[str, t.Any]:
    """Returns the options in canonical form, without those that are unset. Unknown options pass through unchanged.

    `parent` is the prefix for the names of suboptions in messages. Raises InvalidOption.
    """
    parsed = dict(options)
    for key, option in spec.items():
        context = option.get("context", {})
        if key not in options or context.get("form") == "verbatim":
            continue
        value = options[key]
        name = parent + key
        if isinstance(value, str) and not option.get("no_log") and context.get("form") != "exact":
            value = value.strip()
        if value not in (None, ""):
            parsed[key] = _parse_value(name, option, value, warn)
        elif context.get("keep_empty"):
            parsed[key] = value
        elif option.get("required") or key == "state":
            raise InvalidOption(f"{name} is empty: set a value, or check the variable that it comes from")
        elif value is not None or "fallback" not in option or "default" in option:
            # Null is kept for an option without a default, where it disables the fallback to the environment.
            del parsed[key]
    return parsed


def _parse_value(name: str, option: Spec, value: t.Any, warn: t.Callable[[str], None]) -> t.Any:
    """Returns one option's value in canonical form, including its elements and suboptions. Raises InvalidOption."""
    form = option.get("context", {}).get("form") or option.get("type", "str")
    if option.get("no_log") and form == "str":
        form = "secret"
    try:
        parsed = _PARSERS[form](value) if form in _PARSERS else value
    except ValueError as problem:
        raise InvalidOption(f"{name} {problem}") from None
    if form in ("secret", "exact") and isinstance(value, (int, float)):
        raise InvalidOption(f"{name} was read as a number, for which YAML drops or reinterprets zeros: quote it")
    if form in ("str", "path") and isinstance(value, (int, float)):
        warn(f"{name} was given as a number and is used as text. Quote it: YAML drops or reinterprets zeros.")
    if form == "list":
        element_spec = {**option, "type": option.get("elements", "raw")}
        return [_parse_value(f"{name}[{index}]", element_spec, entry, warn) for index, entry in enumerate(parsed)]
    if "options" in option:
        return parse_options(option["options"], parsed, warn, f"{name}.")
    for choice in option.get("choices", ()):
        if _normalize_choice(choice) == _normalize_choice(parsed):
            return choice
    return parsed


def _normalize_choice(choice: object) -> str:
    return str(choice).lower().replace("-", "_")


def _parse_exact_text(value: object) -> str:
    """Returns a string or number as text, with its whitespace. Raises ValueError for other YAML values."""
    if value is None:
        raise ValueError("is empty: set a value, or remove the entry")
    for wrong_type, kind in ((bool, "boolean"), (list, "list"), (dict, "dictionary")):
        if isinstance(value, wrong_type):
            raise ValueError(f"must be a string, but was read as a {kind}: use a single quoted value")
    return str(value)


def _parse_text(value: object) -> str:
    text = _parse_exact_text(value)
    return text.strip() or text  # A blank list item is reported later, as it was given.


def _parse_bool(value: object) -> bool:
    try:
        return converters.boolean(value)
    except converters.ConversionError:
        raise ValueError(f"is {value!r}: use true or false") from None


def _parse_float(value: object) -> float:
    try:
        number = float(str(value))
    except ValueError:
        number = math.nan
    if not math.isfinite(number):
        raise ValueError(f"is {value!r}: use a number, without a unit")
    return number


def _parse_int(value: object) -> int:
    number = _parse_float(value)
    if not number.is_integer():
        raise ValueError(f"is {value!r}: use a whole number")
    if str(value).isdecimal():
        # The float may have rounded a large integer.
        return int(str(value))
    return int(number)


def _parse_size(value: object) -> int:
    """Returns the bytes in a size that is a plain number or has a unit. Raises ValueError."""
    with contextlib.suppress(ValueError):
        return _parse_int(value)
    try:
        return _parse_int(converters.size(value))
    except converters.ConversionError as problem:
        raise ValueError(f"is {value!r}. {problem}") from None


def _parse_path(value: object) -> str:
    """Returns an expanded, absolute path without `.` and repeated slashes. Raises ValueError."""
    path = check_type_path(_parse_text(value).strip())
    if not path or path.startswith("~"):
        raise ValueError(f"is {value!r}, which cannot be expanded to a path: use an absolute path")
    if not os.path.isabs(path):
        try:
            path = os.path.join(os.getcwd(), path)
        except OSError:
            raise ValueError("is relative, but the working directory is unavailable: use an absolute path") from None
    # Keeps `..`, whose meaning depends on symbolic links.
    return "/" + "/".join(part for part in path.split("/") if part not in ("", "."))


def _parse_command(value: object) -> str:
    """Returns a program's absolute path. A name without a slash is kept, to be looked up in PATH."""
    text = _parse_text(value)
    if "/" in text:
        return _parse_path(text)
    return text


def _parse_list(value: object) -> list[t.Any]:
    try:
        return converters.items_of(value)
    except converters.ConversionError:
        raise ValueError("is not a valid list: use a YAML list, or values separated by commas") from None


def _parse_dict(value: object) -> dict[str, t.Any]:
    try:
        return dict(check_type_dict(value))
    except (TypeError, ValueError):
        raise ValueError("is not a dictionary: use a YAML dictionary, or key=value pairs") from None


def _parse_initial_cluster(value: object) -> dict[str, list[str]]:
    """Returns the peer URLs by member name, from a dictionary or from `name=URL` entries. Raises ValueError.

    As in etcd's --initial-cluster, the entries repeat a name for each of its URLs.
    """
    pairs: list[tuple[t.Any, t.Any]] = []
    if isinstance(value, dict) or str(value).startswith("{"):
        pairs += _parse_dict(value).items()
    else:
        text = re.sub(r"\s*=\s*", "=", ",".join(map(str, _parse_list(value))))
        for entry in re.findall(r"[^\s,]+", text):
            key, _equals, url = entry.partition("=")
            pairs.append((key, url))
    members: dict[str, list[str]] = {}
    for key, urls in pairs:
        name = str(key).strip()
        if not name or not urls:
            raise ValueError(f"has the incomplete entry {name or urls!r}: write each member as name=URL")
        members.setdefault(name, []).extend(str(url).strip() for url in _parse_list(urls))
    return members


def _parse_indexes(value: object) -> dict[str, int]:
    return {str(name): _parse_int(index) for name, index in _parse_dict(value).items()}


_PARSERS: t.Mapping[str, t.Callable[[object], t.Any]] = {
    "str": _parse_text,
    "bool": _parse_bool,
    "int": _parse_int,
    "float": _parse_float,
    "path": _parse_path,
    "list": _parse_list,
    "dict": _parse_dict,
    "secret": _parse_exact_text,
    "exact": _parse_exact_text,
    "size": _parse_size,
    "release": lambda value: converters.version(_parse_text(value)),
    "command": _parse_command,
    "member_id": _parse_text,
    "indexes": _parse_indexes,
    "initial_cluster": _parse_initial_cluster,
}
