# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts etcd settings to the environment variables of a specific etcd version.

etcd reads every flag from the environment too, but only warns about an unknown variable (pkg/flags/flag.go verifyEnv),
so a flag name from another version would have no effect. Each setting is therefore translated to the name that the
version supports. The `settings` module rejects settings that have no such name before anything is written.
"""

from __future__ import annotations

import typing as t

from ..state.versions import Version
from . import flags
from .flags import BECAME_FEATURE, FEATURE_GATES, FEATURES, FLAGS, flag_name

_TRUE = frozenset(["1", "t", "T", "TRUE", "true", "True"])
# strconv.ParseBool
GO_BOOLEANS = _TRUE | {"0", "f", "F", "FALSE", "false", "False"}


def environment_of(settings: t.Mapping[t.Any, t.Any], release: str = "") -> dict[str, str]:
    """The ETCD_* variables for a version. Names are not translated if the version is unknown or older than 3.4.

    Null settings are omitted. If two settings are equivalent, the later one wins.
    """
    return {"ETCD_" + name.upper().replace("-", "_"): text for name, text in settings_for(settings, release).items()}


def settings_for(settings: t.Mapping[t.Any, t.Any], release: str = "") -> dict[str, str]:
    """The settings as strings, under this version's flag names. Unsupported flags and features are omitted."""
    version = flags.naming_version(release)
    if version is None:
        return _by_name(settings, flag_name)
    features = features_of(settings)
    others = {
        key: value
        for key, value in settings.items()
        if flag_name(key) not in BECAME_FEATURE and flag_name(key) != FEATURE_GATES
    }
    named = ((_name_in_version(name, version), text) for name, text in _by_name(others, _newest_name).items())
    return {**{name: text for name, text in named if name}, **_feature_settings(features, version)}


def _newest_name(key: t.Any) -> str:
    return flags.newest_name(flag_name(key))


def _name_in_version(name: str, version: Version) -> str:
    """A name that is not in the flag table is kept, because it may belong to a newer version."""
    return flags.name_for(name, version) if name in FLAGS else name


def _by_name(settings: t.Mapping[t.Any, t.Any], name_of: t.Callable[[t.Any], str]) -> dict[str, str]:
    named: dict[str, str] = {}
    for key, value in settings.items():
        named.pop(name_of(key), None)
        if value is not None:
            named[name_of(key)] = text_of(value)
    return named


def text_of(value: t.Any) -> str:
    """Formats a value for etcd: lists are comma-separated and booleans are lower case."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, (list, tuple)):
        return ",".join(map(text_of, value))
    return str(value)


def is_one_line(value: t.Any) -> bool:
    """Whether this is a single value without a character that ends a line for systemd."""
    return not isinstance(value, (t.Mapping, list, tuple)) and set(str(value)).isdisjoint("\n\r\0")


# Features


def features_of(settings: t.Mapping[t.Any, t.Any]) -> dict[str, str]:
    """The value of each feature that is set through `feature-gates` or a legacy flag."""
    features: dict[str, str] = {}
    for key, value in settings.items():
        name = flag_name(key)
        given = {BECAME_FEATURE[name]: value} if name in BECAME_FEATURE else {}
        if name == FEATURE_GATES and value is not None:
            given = dict(parse_feature_gates(text_of(value)))
        for feature, switch in given.items():
            features.pop(feature, None)
            if switch is not None:
                features[feature] = text_of(switch)
    return features


def parse_feature_gates(text: str) -> tuple[tuple[str, str], ...]:
    """Parses `feature-gates` into (feature, value) pairs.

    A missing value is "" (pkg/featuregate/feature_gate.go Set).
    """
    parts = (part.partition("=") for part in text.split(",") if part.strip())
    return tuple((name.strip(), value.strip()) for name, _equals, value in parts)


def is_on(switch: str) -> bool:
    return switch in _TRUE


def feature_flag(feature: str, version: Version) -> str:
    """The flag that controls a feature in this version, or "" if the version lacks the feature."""
    known = FEATURES.get(feature)
    if known is None or version[:2] >= known.since:
        return FEATURE_GATES if FLAGS[FEATURE_GATES].is_known_to(version) else ""
    return known.former_flag if known.former_flag and FLAGS[known.former_flag].is_known_to(version) else ""


def _feature_settings(features: t.Mapping[str, str], version: Version) -> dict[str, str]:
    by_flag = [(feature_flag(feature, version), feature, switch) for feature, switch in features.items()]
    gates = ",".join(f"{feature}={switch}" for flag, feature, switch in by_flag if flag == FEATURE_GATES)
    former = {flag: switch for flag, _feature, switch in by_flag if flag not in (FEATURE_GATES, "")}
    return {**former, **({FEATURE_GATES: gates} if gates else {})}
