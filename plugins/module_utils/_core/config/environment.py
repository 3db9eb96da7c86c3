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
    """Returns the settings as the ETCD_* variables of an etcd version.

    Names are not translated if the version is unknown or older than 3.4. Null settings are omitted. If two settings are
    equivalent, the later one wins.
    """
    return {"ETCD_" + name.upper().replace("-", "_"): text for name, text in settings_for(settings, release).items()}


def settings_for(settings: t.Mapping[t.Any, t.Any], release: str = "") -> dict[str, str]:
    """Returns the settings as text, under this version's flag names. Unsupported flags and features are omitted."""
    version = flags.naming_version(release)
    if version is None:
        return _texts_by_name(settings, flag_name)
    features = features_of(settings)
    non_features = {
        key: value
        for key, value in settings.items()
        if flag_name(key) not in BECAME_FEATURE and flag_name(key) != FEATURE_GATES
    }
    translated = {}
    for newest_name, text in _texts_by_name(non_features, _newest_name).items():
        name = _name_in_version(newest_name, version)
        if name:
            translated[name] = text
    return {**translated, **_feature_settings(features, version)}


def _newest_name(key: t.Any) -> str:
    return flags.newest_name(flag_name(key))


def _name_in_version(name: str, version: Version) -> str:
    """Returns the name that a flag has in this etcd version; empty if the version lacks the flag."""
    if name not in FLAGS:
        # The flag may belong to a version that is newer than the table.
        return name
    return flags.name_for(name, version)


def _texts_by_name(settings: t.Mapping[t.Any, t.Any], name_of: t.Callable[[t.Any], str]) -> dict[str, str]:
    """Returns each value as text under `name_of(key)`. A later key replaces an equivalent one, and null removes it."""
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
    """Returns whether this is a single value without a character that ends a line for systemd."""
    return not isinstance(value, (t.Mapping, list, tuple)) and set(str(value)).isdisjoint("\n\r\0")


# Features


def features_of(settings: t.Mapping[t.Any, t.Any]) -> dict[str, str]:
    """Returns the value of each feature that is set through `feature-gates` or a legacy flag."""
    features: dict[str, str] = {}
    for key, value in settings.items():
        name = flag_name(key)
        switches = {}
        if name in BECAME_FEATURE:
            switches = {BECAME_FEATURE[name]: value}
        elif name == FEATURE_GATES and value is not None:
            switches = dict(parse_feature_gates(text_of(value)))
        for feature, switch in switches.items():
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
    """Returns whether etcd reads the value of a Boolean flag or a feature gate as true."""
    return switch in _TRUE


def feature_flag(feature: str, version: Version) -> str:
    """Returns the flag that controls a feature in this etcd version; empty if the version lacks the feature."""
    definition = FEATURES.get(feature)
    flag = FEATURE_GATES
    if definition is not None and version[:2] < definition.since:
        flag = definition.former_flag
    if flag and FLAGS[flag].is_known_to(version):
        return flag
    return ""


def _feature_settings(features: t.Mapping[str, str], version: Version) -> dict[str, str]:
    """Returns the settings that switch the features in this etcd version: `feature-gates`, or the older flags."""
    settings = {}
    gates = []
    for feature, switch in features.items():
        flag = feature_flag(feature, version)
        if flag == FEATURE_GATES:
            gates.append(f"{feature}={switch}")
        elif flag:
            settings[flag] = switch
    if gates:
        settings[FEATURE_GATES] = ",".join(gates)
    return settings
