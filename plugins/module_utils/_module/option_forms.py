# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the forms that users type to canonical option values, before Ansible validates them.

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
    """The message names the option, the cause and the next step. It never contains a secret."""


def parse_options(spec: Spec, given: Spec, warn: t.Callable[[str], None], parent: str = "") -> dict[str, t.Any]:
    """Returns canonical values, without the options that are unset. Unknown options pass through unchanged.

    Raises InvalidOption.
    """
    parsed = dict(given)
    for key, option in spec.items():
        context = option.get("context", {})
        if key not in given or context.get("form") == "verbatim":
            continue
        value, name = given[key], parent + key
        if isinstance(value, str) and not option.get("no_log") and context.get("form") != "exact":
            value = value.strip()
        if value not in (None, ""):
            parsed[key] = _parse(name, option, value, warn)
        elif context.get("keep_empty"):
            parsed[key] = value
        elif option.get("required") or key == "state":
            raise InvalidOption(f"{name} is empty: set a value, or check the variable that it comes from")
        elif value is not None or "fallback" not in option or "default" in option:
            # Null is kept for an option without a default, where it disables the fallback to the environment.
            del parsed[key]
    return parsed


def _parse(name: str, option: Spec, value: t.Any, warn: t.Callable[[str], None]) -> t.Any:
    form = option.get("context", {}).get("form") or option.get("type", "str")
    if option.get("no_log") and form == "str":
        form = "secret"
    try:
        parsed = _PARSERS[form](value) if form in _PARSERS else value
    except ValueError as problem:
        raise InvalidOption(f"{name} {problem}") from None
    if form in ("str", "secret", "exact", "path") and isinstance(value, (int, float)):
        warn(f"{name} was given as a number and is used as text. Quote it: YAML drops or reinterprets zeros.")
    if form == "list":
        element = {**option, "type": option.get("elements", "raw")}
        return [_parse(f"{name}[{index}]", element, item, warn) for index, item in enumerate(parsed)]
    if "options" in option:
        return parse_options(option["options"], parsed, warn, f"{name}.")
    return next((one for one in option.get("choices", ()) if _folded(one) == _folded(parsed)), parsed)


def _folded(choice: object) -> str:
    return str(choice).lower().replace("-", "_")


def _exact_text(value: object) -> str:
    if value is None:
        raise ValueError("is empty: set a value, or remove the entry")
    if isinstance(value, (bool, list, dict)):
        kind = "boolean" if isinstance(value, bool) else "list" if isinstance(value, list) else "dictionary"
        raise ValueError(f"must be a string, but was read as a {kind}: use a single quoted value")
    return str(value)


def _text(value: object) -> str:
    text = _exact_text(value)
    return text.strip() or text  # A blank list item is reported later, as it was given.


def _bool(value: object) -> bool:
    try:
        return converters.boolean(value)
    except converters.ConversionError:
        raise ValueError(f"is {value!r}: use true or false") from None


def _float(value: object) -> float:
    try:
        number = float(str(value))
    except ValueError:
        number = math.nan
    if not math.isfinite(number):
        raise ValueError(f"is {value!r}: use a number, without a unit")
    return number


def _int(value: object) -> int:
    number = _float(value)
    if not number.is_integer():
        raise ValueError(f"is {value!r}: use a whole number")
    return int(str(value)) if str(value).isdecimal() else int(number)


def _size(value: object) -> int:
    with contextlib.suppress(ValueError):
        return _int(value)
    try:
        return _int(converters.size(value))
    except converters.ConversionError as problem:
        raise ValueError(f"is {value!r}. {problem}") from None


def _path(value: object) -> str:
    """Keeps `..`, whose meaning depends on symbolic links."""
    path = check_type_path(_text(value).strip())
    if not path or path.startswith("~"):
        raise ValueError(f"is {value!r}, which cannot be expanded to a path: use an absolute path")
    if not os.path.isabs(path):
        try:
            path = os.path.join(os.getcwd(), path)
        except OSError:
            raise ValueError("is relative, but the working directory is unavailable: use an absolute path") from None
    return "/" + "/".join(part for part in path.split("/") if part not in ("", "."))


def _command(value: object) -> str:
    """A name without a slash is looked up in PATH."""
    text = _text(value)
    return _path(text) if "/" in text else text


def _list(value: object) -> list[t.Any]:
    try:
        return converters.items_of(value)
    except converters.ConversionError:
        raise ValueError("is not a valid list: use a YAML list, or values separated by commas") from None


def _dict(value: object) -> dict[str, t.Any]:
    try:
        return dict(check_type_dict(value))
    except (TypeError, ValueError):
        raise ValueError("is not a dictionary: use a YAML dictionary, or key=value pairs") from None


def _initial_cluster(value: object) -> dict[str, list[str]]:
    """As in etcd's --initial-cluster, a name is repeated for each of its URLs."""
    pairs: list[tuple[t.Any, t.Any]] = []
    if isinstance(value, dict) or str(value).startswith("{"):
        pairs += _dict(value).items()
    else:
        text = re.sub(r"\s*=\s*", "=", ",".join(map(str, _list(value))))
        pairs += [entry.partition("=")[::2] for entry in re.findall(r"[^\s,]+", text)]
    members: dict[str, list[str]] = {}
    for key, urls in pairs:
        name = str(key).strip()
        if not name or not urls:
            raise ValueError(f"has the incomplete entry {name or urls!r}: write each member as name=URL")
        members.setdefault(name, []).extend(str(url).strip() for url in _list(urls))
    return members


def _hex_id(value: object) -> str:
    if not isinstance(value, str) or not re.fullmatch(r"(0x)?[0-9a-f]{1,16}", value.lower()):
        raise ValueError(f"is {value!r}: use a hexadecimal ID, in quotes")
    return value


def _snapshot(value: object) -> dict[str, t.Any]:
    snapshot = _dict(value)
    if not all(isinstance(snapshot.get(key), str) for key in ("path", "sha256")):
        raise ValueError("needs path and sha256: pass the snapshot value that quorum.etcd.etcd_snapshot returns")
    return snapshot


_PARSERS: t.Mapping[str, t.Callable[[object], t.Any]] = {
    "str": _text,
    "bool": _bool,
    "int": _int,
    "float": _float,
    "path": _path,
    "list": _list,
    "dict": _dict,
    "secret": _exact_text,
    "exact": _exact_text,
    "size": _size,
    "release": lambda value: converters.version(_text(value)),
    "command": _command,
    "member_id": _text,
    "hex_id": _hex_id,
    "initial_cluster": _initial_cluster,
    "snapshot": _snapshot,
}
