# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of known issues, upgrade requirements and flag changes, from the core's version rules."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.config import flags
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import advisories, features, versions

from .sections import DOCS, table

PAGE = DOCS / "reference/etcd-versions.md"
MINORS = [(3, number) for number in range(4, versions.NEWEST_TESTED[1] + 1)]
REQUIREMENTS = {
    "without_authentication": "authentication is disabled",
    "v2_keys_panic": "no v2 keys in the snapshot or WAL, and no v2 reads after the snapshot",
    "v2_requests_panic": "no 3.5-format entries after the newest snapshot",
    "needs_storage_version": "the storage version is the previous minor version",
    "replays_changes": "a write or a snapshot since the last membership change",
    "reads_removed": "no current member is marked as removed in the database",
}
FEATURES = {
    features.AUTHENTICATION: "authentication",
    features.TLS: "TLS",
    features.NAMED_GATEWAY: "authentication, and a [common name](#identity-of-the-gateway) in the server certificate",
    features.SPLIT_PORT_CRL: "`client-crl-file` and `listen-client-http-urls`",
}


def sections() -> dict[str, str]:
    return {
        "advisories": _advisories(),
        "issues": _issues(),
        "upgrades": _upgrades(),
        "flags": "\n\n".join(map(_flag_changes, MINORS[1:])),
    }


def _issues() -> str:
    rules = [rule for rule in vars(versions).values() if isinstance(rule, versions.VersionRule)]
    rows = []
    for rule in rules:
        if affected := ", ".join(filter(None, (_affected_patches(rule, minor) for minor in MINORS))):
            rows.append((_summary(rule), affected, _upgrade_effect(rule)))
    return table(("Issue", "Versions", "Effect on upgrades"), rows)


def _summary(rule: versions.VersionRule) -> str:
    if rule is not versions.SECURITY_ADVISORIES:
        return rule.summary
    return "the [security advisories](#security-advisories) that 3.7.1 fixes"


def _advisories() -> str:
    rows = []
    for advisory in advisories.ADVISORIES:
        ranges = (_affected_patches(advisory.rule, minor, advisory.introduced.get(minor, 0)) for minor in MINORS)
        rows.append((advisory.rule.summary, advisory.name, ", ".join(filter(None, ranges)), FEATURES[advisory.feature]))
    return table(("Vulnerability", "Identifier", "Versions", "Applies with"), rows)


def _upgrade_effect(rule: versions.VersionRule) -> str:
    if rule in versions.CRITICAL_BUGS:
        return "refused as a target"
    blocked = [minor for minor, required in versions.UPGRADE_REQUIREMENTS.items() if rule in required.rules]
    return f"blocks the upgrade to {', '.join(map(versions.format_minor, blocked))}" if blocked else ""


def _affected_patches(rule: versions.VersionRule, minor: tuple[int, int], introduced: int = 0) -> str:
    """For example `all 3.4` or `3.5.0 to 3.5.29`; empty if the minor version is unaffected."""
    introduced = max(introduced, rule.introduced.get(minor, 0))
    first = max(rule.since, (*minor, introduced))[2] if rule.since[:2] <= minor else None
    if first is None or not rule.affects((*minor, first)):
        return ""
    name, fixed = versions.format_minor(minor), rule.fixed.get(minor)
    if fixed is None:
        return f"{name} from {name}.{first}" if first else f"all {name}"
    return f"{name}.{first}" + (f" to {name}.{fixed - 1}" if fixed - 1 > first else "")


def _upgrades() -> str:
    return table(
        ("Target", "Suggested starting version", "Requirements for every member", "Recommended target"),
        (
            (
                versions.format_minor(minor),
                required.first,
                "; ".join(text for name, text in REQUIREMENTS.items() if getattr(required, name)),
                _recommendation(minor),
            )
            for minor, required in versions.UPGRADE_REQUIREMENTS.items()
            if required != versions.UpgradeRequirements()
        ),
    )


def _recommendation(minor: tuple[int, int]) -> str:
    advice = versions.RECOMMENDED_VERSIONS.get(minor)
    return f"{advice.release} or newer: {advice.reason}" if advice else ""


def _flag_changes(minor: tuple[int, int]) -> str:
    added = [name for name, flag in flags.FLAGS.items() if min(flag.since) == minor]
    removed = [name for name, flag in flags.FLAGS.items() if flag.last == (minor[0], minor[1] - 1)]
    changes = {
        "Renamed from `experimental-`": [name for name in added if flags.former_name(name)],
        "Added": [name for name in added if not flags.former_name(name)],
        "Removed": [name for name in removed if not flags.successor(name)],
        "Old name removed": [name for name in removed if flags.successor(name) not in ("", flags.FEATURE_GATES)],
        "Replaced by a feature gate": [name for name in removed if flags.successor(name) == flags.FEATURE_GATES],
        "New feature gates": [name for name, feature in flags.FEATURES.items() if feature.since == minor],
        "New defaults": [
            f"{name}={values[minor]}" for name, values in flags.CHANGED_DEFAULTS.items() if minor in values
        ],
    }
    rows = ((change, ", ".join(f"`{name}`" for name in names)) for change, names in changes.items() if names)
    return f"### etcd {versions.format_minor(minor)}\n\n{table(('Change', 'Flags'), rows)}"
