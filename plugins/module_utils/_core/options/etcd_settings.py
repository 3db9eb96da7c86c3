# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts `etcd_cluster_settings` to the spellings that etcd reads. A value that works is never changed."""

from __future__ import annotations

import re
import typing as t

from ..config import flags
from ..config.environment import GO_BOOLEANS, parse_feature_gates, text_of
from ..state.sizes import parse_size
from . import converters

_BYTES = frozenset(("quota-backend-bytes", "max-request-bytes"))
_NUMBERS = flags.NUMBER | flags.SIGNED_NUMBER
_DURATIONS = flags.DURATION | flags.NUMBER_OR_DURATION
# etcd compares these values exactly. It reads log-level in any letter case.
_LOWER_CASE = frozenset(("auto-compaction-mode", "log-format", "logger", "v2-deprecation"))
_UPPER_CASE = frozenset(("tls-min-version", "tls-max-version"))
# etcd splits these values at commas, and keeps the spaces. A common name may contain a comma before etcd 3.6.
_LISTS = frozenset(
    (
        "auth-token",
        "cipher-suites",
        "client-cert-allowed-hostname",
        "cors",
        "host-whitelist",
        "listen-client-http-urls",
        "log-outputs",
        "peer-cert-allowed-hostname",
    )
)


def convert(value: t.Any) -> dict[t.Any, t.Any]:
    """Converts `etcd_cluster_settings` to a dictionary whose values are spelled as etcd reads them."""
    settings = converters.dictionary(value)
    return {key: _convert_value(flags.flag_name(key), setting) for key, setting in settings.items()}


def _convert_value(flag: str, value: t.Any) -> t.Any:
    """Returns the value of a flag in a form that etcd reads."""
    if flag == flags.FEATURE_GATES:
        return _convert_feature_gates(value)
    if flag in _LISTS and isinstance(value, (str, list, tuple)):
        return _convert_list(value)
    if isinstance(value, float) and value.is_integer() and flag in _NUMBERS | _DURATIONS:
        return int(value)
    if isinstance(value, str):
        return _convert_text(flag, value)
    return value


def _convert_text(flag: str, value: str) -> str | int:
    """Corrects the whitespace and the letter case in the value of an etcd flag, and converts a size to bytes."""
    word = value.strip()
    if flag in flags.BOOLEAN:
        return _convert_boolean(word)
    if flag in _BYTES:
        size = parse_size(word)
        return word if size is None else size
    if flag in _DURATIONS | _LOWER_CASE:
        # 1M may mean a month, so it is not turned into a minute.
        keeps_case = re.search(r"[0-9] *M$", word)
        return word if keeps_case else word.lower().replace(" ", "")
    if flag in _UPPER_CASE:
        return word.upper()
    if flag in _NUMBERS or flag == "log-level":
        return word
    return value


def _convert_list(value: t.Any) -> t.Any:
    """Removes the spaces from the value of a flag that takes a list: `a, b` becomes `a,b`, also within a list."""
    if not isinstance(value, str):
        return [_convert_list(entry) if isinstance(entry, str) else entry for entry in value]
    # An inventory with INI syntax or a command line gives the list as text.
    return ",".join(map(text_of, converters.items_of(value)))


def _convert_boolean(word: str) -> str:
    """Converts a Boolean that etcd cannot read, such as `yes`, to `true` or `false`. Other text stays as it is."""
    if word in GO_BOOLEANS or word.lower() not in converters.TRUE | converters.FALSE:
        return word
    return text_of(converters.boolean(word))


def _convert_feature_gates(value: t.Any) -> t.Any:
    """Converts a value of `feature-gates`, which may be a mapping, and corrects the spelling of names and Booleans."""
    if isinstance(value, t.Mapping):
        value = [f"{name}={text_of(switch)}" for name, switch in value.items()]
    original = parse_feature_gates(text_of(value))
    spellings = {name.lower(): name for name in flags.FEATURES}
    corrected = tuple((spellings.get(name.lower(), name), _convert_boolean(switch)) for name, switch in original)
    if corrected == original:
        return value
    return ",".join(f"{name}={switch}" for name, switch in corrected)
