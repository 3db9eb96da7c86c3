# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates `etcd_cluster_settings`.

etcd receives its settings as environment variables (see `environment`) and only warns about unknown ones, so a setting
that the etcd version does not support is rejected here. So are the flags that the role must control. Values are
validated by the trial start on the host.
"""

from __future__ import annotations

import re
import typing as t

from ..state.versions import Version
from . import flags
from .environment import GO_BOOLEANS, feature_flag, is_on, is_one_line, parse_feature_gates, text_of
from .flags import BECAME_FEATURE, FEATURE_GATES, FEATURES, FLAGS, flag_name
from .spelling import closest_match

SETTINGS = "etcd_cluster_settings"

_ROLE_BOOTSTRAPS = "The role bootstraps the cluster and adds members from the inventory group."
_BOOTSTRAP_HINT = _ROLE_BOOTSTRAPS + " Remove the flag."
_AUTO_TLS_HINT = "Members would not trust etcd's self-signed certificates. Use etcd_cluster_tls instead."

# Flags that control the member's identity, directories, addresses, trust or bootstrap. Each maps to the variable to use
# instead, or to the reason why it cannot be set.
RESERVED_FLAGS: t.Mapping[str, str] = {
    "name": "Use etcd_cluster_member_name instead.",
    "data-dir": "Use etcd_cluster_data_dir instead.",
    "wal-dir": "Use etcd_cluster_wal_dir instead.",
    "listen-peer-urls": "Use etcd_cluster_listen_peer_urls instead.",
    "listen-client-urls": "Use etcd_cluster_listen_client_urls instead.",
    "listen-metrics-urls": "Use etcd_cluster_metrics_urls instead.",
    "listen-client-http-urls": (
        "etcd would serve HTTP requests only there, but the role queries members at their client URLs. Remove the flag."
    ),
    "advertise-client-urls": "Use etcd_cluster_client_urls instead.",
    "initial-advertise-peer-urls": "Use etcd_cluster_peer_urls instead.",
    "initial-cluster": _BOOTSTRAP_HINT,
    "initial-cluster-state": _BOOTSTRAP_HINT,
    "initial-cluster-token": "Use etcd_cluster_name instead.",
    "force-new-cluster": (
        "At each start the member would drop all other members and form its own cluster. Remove the flag. To recover "
        "from quorum loss, run quorum.etcd.recover."
    ),
    "config-file": "etcd would ignore all other settings. Set each flag in etcd_cluster_settings.",
    "version": "It is a command, not a setting. Remove it.",
    "proxy": "A proxy is not a member. Remove the flag.",
    "cert-file": "Use etcd_cluster_server_cert instead, with etcd_cluster_certificates set to given.",
    "key-file": "Use etcd_cluster_server_key instead, with etcd_cluster_certificates set to given.",
    "trusted-ca-file": "Use etcd_cluster_ca_cert instead, with etcd_cluster_certificates set to given.",
    "client-cert-file": "Use etcd_cluster_server_cert instead, issued for clientAuth as well.",
    "client-key-file": "Use etcd_cluster_server_key instead.",
    "auto-tls": _AUTO_TLS_HINT,
    "peer-cert-file": "Use etcd_cluster_peer_cert instead, with etcd_cluster_certificates set to given.",
    "peer-key-file": "Use etcd_cluster_peer_key instead, with etcd_cluster_certificates set to given.",
    "peer-trusted-ca-file": "Use etcd_cluster_peer_ca_cert instead, with etcd_cluster_certificates set to given.",
    "peer-client-cert-file": "Use etcd_cluster_peer_cert instead, issued for clientAuth as well.",
    "peer-client-key-file": "Use etcd_cluster_peer_key instead.",
    "peer-auto-tls": _AUTO_TLS_HINT,
    **{name: _BOOTSTRAP_HINT for name in FLAGS if name.startswith("discovery")},
}


_NUMBER = re.compile(r"[0-9]+")
_NEEDS_VALUE = flags.BOOLEAN | flags.NUMBER | flags.SIGNED_NUMBER | flags.DURATION | flags.NUMBER_OR_DURATION


# Next steps for flags that were removed without a replacement.
_REMOVAL_HINTS: t.Mapping[str, str] = {
    "enable-v2": "etcd 3.6 has no v2 API. Migrate its clients to v3, and remove the flag.",
}

# Deprecated flags, with the minor version that deprecated them (server/etcdmain/config.go deprecatedFlags).
DEPRECATED: t.Mapping[str, tuple[tuple[int, int], str]] = {
    "max-snapshots": ((3, 6), "it is deprecated in etcd 3.6 and will be removed in 3.8. Remove it."),
}
# server/etcdserver/server.go snapshotIfNeededAndCompactRaftLog.
_SNAPSHOT_COUNT_CHANGED_IN = (3, 6)


def problems(settings: t.Mapping[t.Any, t.Any], release: str = "") -> tuple[str, ...]:
    """Returns a message for each invalid entry of `etcd_cluster_settings`.

    Without a version, any flag of 3.4 to 3.7 is accepted. With one, that version must support the flag under some name.
    Names are not checked for versions before 3.4. For versions after 3.7, only removed flags are rejected.
    """
    messages: list[str] = []
    keys: dict[str, t.Any] = {}
    for key, value in settings.items():
        name = flag_name(key)
        problem = _name_problem(name, release) or _value_problem(name, value, release)
        if name in keys:
            problem = f"{SETTINGS} sets {name} twice, once as {keys[name]} and once as {key}. Remove one of them."
        keys.setdefault(name, key)
        if problem:
            messages.append(problem)
    values_by_flag = {name: settings[key] for name, key in keys.items() if settings[key] is not None}
    return (*messages, *_alias_conflicts(values_by_flag), *_feature_gate_conflicts(values_by_flag))


def deprecations(settings: t.Mapping[t.Any, t.Any], release: str) -> tuple[str, ...]:
    """Returns warnings about settings that are deprecated or have a reduced effect in this etcd version."""
    version = flags.naming_version(release)
    if version is None:
        return ()
    values_by_flag = {flag_name(key): value for key, value in settings.items() if value is not None}
    warnings = []
    for name, (since, message) in DEPRECATED.items():
        if name in values_by_flag and version[:2] >= since:
            warnings.append(f"{SETTINGS} sets {name}: {message}")
    snapshot_warning = _snapshot_count_warning(values_by_flag.get("snapshot-count"), version)
    if snapshot_warning:
        warnings.append(snapshot_warning)
    return tuple(warnings)


def _snapshot_count_warning(count: t.Any, version: Version) -> str:
    """Returns a warning if snapshot-count is above its default on etcd 3.6 or newer; otherwise empty."""
    default = flags.CHANGED_DEFAULTS["snapshot-count"][_SNAPSHOT_COUNT_CHANGED_IN]
    if version[:2] < _SNAPSHOT_COUNT_CHANGED_IN or not _NUMBER.fullmatch(str(count)) or int(count) <= int(default):
        return ""
    return (
        f"{SETTINGS} sets snapshot-count to {count}: since etcd 3.6 it only limits how many entries a member replays "
        f"at startup (default: {default}). Use snapshot-catchup-entries to set how far a follower may lag."
    )


# Names


def _name_problem(name: str, release: str) -> str:
    """Returns why the user cannot set this flag on this etcd version; empty if the flag is allowed."""
    if name in RESERVED_FLAGS:
        return f"{SETTINGS} sets {name}, which would override the role.{_reserved_hint(name)}"
    version = flags.naming_version(release)
    if release and version is None:
        return ""
    if name not in FLAGS:
        return _unknown_flag_problem(name, release, version)
    if version is None or _is_supported(name, version):
        return ""
    if FLAGS[name].is_removed_in(version):
        return f"{SETTINGS} sets {name}, which etcd {release} no longer supports.{_replacement_hint(name)}"
    return (
        f"{SETTINGS} sets {name}, which was added in etcd {FLAGS[name].first_version_from(version)}. Remove it while "
        f"the members run {release}."
    )


def _is_supported(name: str, version: Version) -> bool:
    """Returns whether a version supports the flag under any name. `feature-gates` is checked per feature instead."""
    if name == FEATURE_GATES:
        return True
    if name in BECAME_FEATURE:
        return bool(feature_flag(BECAME_FEATURE[name], version))
    return bool(flags.name_for(name, version))


def _reserved_hint(name: str) -> str:
    """Returns, after a space, what to do instead of setting a flag that the role controls; empty for other flags."""
    if name not in RESERVED_FLAGS:
        return ""
    return f" {RESERVED_FLAGS[name]}"


def _unknown_flag_problem(name: str, release: str, version: Version | None) -> str:
    """Returns the error for a name that is no known etcd flag; empty if `release` is too new to tell."""
    if release and flags.supported_version(release) is None:
        return ""  # it may belong to a version that is newer than the table
    versions = release or "3.4 to 3.7"
    suggestion = closest_match(name, flags.names_known_to(version))
    hint = f"Did you mean {suggestion}?{_reserved_hint(suggestion)}" if suggestion else "See etcd --help."
    return f"{SETTINGS} sets {name}, which is not a flag of etcd {versions}. {hint}"


def _replacement_hint(name: str) -> str:
    """Returns, after a space, what to do about a flag that etcd has removed."""
    replacement = flags.successor(name)
    if replacement:
        return f" Use {replacement} instead."
    return f" {_REMOVAL_HINTS.get(name, 'Remove it.')}"


def _alias_conflicts(values_by_flag: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    """Returns a message for each flag that is set under both its old and its new name."""
    # Only one of the names would take effect, and etcd 3.6, which supports both, fails to start.
    return tuple(
        f"{SETTINGS} sets {name} and {flags.successor(name)}, two names for the same flag. Remove {name}."
        for name in sorted(values_by_flag)
        if flags.successor(name) in values_by_flag and name not in BECAME_FEATURE
    )


def _feature_gate_conflicts(values_by_flag: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    """Returns a message for each feature that is in `feature-gates` twice, or is also set by its former flag."""
    gates = [name for name, _switch in parse_feature_gates(text_of(values_by_flag.get(FEATURE_GATES, "")))]
    duplicates = sorted({name for name in gates if gates.count(name) > 1})
    messages = [f"{SETTINGS} sets feature-gates with {name} twice. Remove one of them." for name in duplicates]
    for name in sorted(values_by_flag):
        if BECAME_FEATURE.get(name) in gates:
            messages.append(
                f"{SETTINGS} sets {name}, and {BECAME_FEATURE[name]} in feature-gates, two names for the same setting. "
                f"Remove {name}."
            )
    return tuple(messages)


# Values


def _value_problem(name: str, value: t.Any, release: str) -> str:
    """Returns why a value cannot be passed to the etcd flag `name`; empty if it can."""
    if value is None:
        return ""
    items = value if isinstance(value, (list, tuple)) else [value]
    if not all(map(is_one_line, items)):
        return _invalid_value_message(name, value, "a plain value on one line")
    if name == "feature-gates":
        return _feature_gates_problem(",".join(map(str, items)), release)
    # etcd ignores an empty variable, so the trial start would not report it.
    if name in _NEEDS_VALUE and not text_of(value):
        return _invalid_value_message(name, value, "a value, or null for etcd's default")
    return ""


def _invalid_value_message(name: str, value: t.Any, expected: str) -> str:
    return f"{SETTINGS} sets {name} to {value!r}. It must be {expected}."


def _feature_gates_problem(text: str, release: str) -> str:
    """Returns the first problem in a value of `feature-gates`; empty if there is none."""
    version = flags.naming_version(release)
    for name, switch in parse_feature_gates(text):
        if switch not in GO_BOOLEANS:
            return f"{SETTINGS} sets feature-gates with {name!r}. It must be a list such as CompactHashCheck=true."
        problem = _feature_problem(name, is_on(switch), release, version)
        if problem:
            return problem
    return ""


def _feature_problem(name: str, is_enabled: bool, release: str, version: Version | None) -> str:
    """Returns why a feature gate cannot be set on this etcd version; empty if it can."""
    if name not in FEATURES:
        if release and flags.supported_version(release) is None:
            # The feature may belong to a version that is newer than the table.
            return ""
        return _unknown_feature_problem(name, release)
    # Disabling a feature that the version lacks is harmless.
    if version is None or not is_enabled or feature_flag(name, version):
        return ""
    major, minor = FEATURES[name].since
    return (
        f"{SETTINGS} sets the feature gate {name}, which was added in etcd {major}.{minor}. Remove it while the "
        f"members run {release}."
    )


def _unknown_feature_problem(name: str, release: str) -> str:
    suggestion = closest_match(name, FEATURES)
    hint = f" Did you mean {suggestion}?" if suggestion else ""
    return f"{SETTINGS} sets the feature gate {name}, which etcd {release or '3.6 and 3.7'} does not support.{hint}"


def compaction_problem(settings: t.Mapping[t.Any, t.Any]) -> str:
    """Returns a message if etcd would never compact with these settings, which include the preset; otherwise empty.

    In `revision` mode, etcd converts a duration such as 1h to nanoseconds and keeps that many revisions
    (server/embed/etcd.go parseCompactionRetention).
    """
    by_name = {flag_name(key): str(value) for key, value in settings.items() if value is not None}
    retention = by_name.get("auto-compaction-retention", "0")
    if by_name.get("auto-compaction-mode") != "revision" or _NUMBER.fullmatch(retention):
        return ""
    return (
        f"auto-compaction-mode is revision and auto-compaction-retention is {retention}, so etcd would never compact. "
        f"Set the retention in {SETTINGS} to the number of revisions to keep, for example 1000."
    )
