# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The vulnerabilities and critical bugs of the versions that the members run, and the damage that one leaves."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise, join_advice
from ..refusals.start import gap_findings
from ..state import features, versions
from ..state.advisories import ADVISORIES
from ..state.finding import Finding
from .gateway_identity import gateway_findings
from .observation import MemberHost, Observation

_OLDEST_MAINTAINED = min(versions.RECOMMENDED_VERSIONS)
_LAST_3_4 = "3.4.45"
_REPLICATION = "replication"
_BACKPORTS = "A distribution's package may have fixes that its version number does not show."

# The parsed versions, oldest first, by the text that the members report.
Running = t.Mapping[str, versions.Version]


def known_faults(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding for each running member that would not start again, and those for the faults of the versions."""
    for host in observation.hosts:
        yield from gap_findings(host.name, host.data.get("snapshot_gap"))
    yield from gateway_findings(observation)
    running = _running_versions(observation)
    if not running:
        return
    # The gateway's vulnerability has its own findings.
    unused = {*_unused_features(observation), features.NAMED_GATEWAY}
    faults = {release: _faults_of(version, unused) for release, version in running.items()}
    affected = [release for release in running if faults[release]]
    if affected:
        evidence = dict.fromkeys(fault for release in affected for fault in faults[release])
        yield Finding(
            codes.VERSION_BUG,
            f"Security issues or critical bugs are known in etcd {', '.join(affected)}. {_BACKPORTS}",
            _upgrade_step(observation, running, unused),
            evidence=tuple(evidence),
        )


def _running_versions(observation: Observation) -> Running:
    """Returns the members' parsed etcd versions by their reported text, the oldest first."""
    running = {}
    for member in observation.cluster.get("members", ()):
        version = versions.parse(member.get("version") or "")
        if version:
            running[member["version"]] = version
    return dict(sorted(running.items(), key=lambda pair: pair[1]))


def _faults_of(version: versions.Version, unused: t.Container[str]) -> list[str]:
    """Describes each critical bug and vulnerability of an etcd version, except those in `unused` features."""
    bugs = [rule for rule in versions.CRITICAL_BUGS if rule.affects(version)]
    faults = [rule.summary for rule in bugs if rule is not versions.SECURITY_ADVISORIES]
    for advisory in ADVISORIES:
        if advisory.affects(version) and advisory.feature not in unused:
            faults.append(": ".join(filter(None, (advisory.name, advisory.rule.summary))))
    if _REPLICATION not in unused and versions.RECEIVED_SNAPSHOT_NOT_SYNCED.affects(version):
        faults.append(versions.RECEIVED_SNAPSHOT_NOT_SYNCED.summary)
    if bugs and not faults:
        return ["upgrades to this version are refused, because it is vulnerable once TLS or authentication is enabled"]
    return faults


def _unused_features(observation: Observation) -> set[str]:
    """Returns the features that the cluster is known not to use, so that their faults do not affect it."""
    unused = set()
    if len(observation.members) == 1:
        unused.add(_REPLICATION)
    # The database of a member that is down or behind may predate a change.
    auth_enabled = [host.evidence.get("authentication") for host in observation.hosts if observation.is_healthy(host)]
    if False in auth_enabled and True not in auth_enabled:
        unused.add(features.AUTHENTICATION)
    possibly_used = set()
    for member in observation.cluster["members"]:
        possibly_used.update(_possible_features(observation, member))
    return unused | ({features.TLS, features.SPLIT_PORT_CRL} - possibly_used)


def _possible_features(observation: Observation, member: t.Mapping[str, t.Any]) -> list[str]:
    """Returns the features that a member may use, by its settings or else by the URLs that it advertises."""
    for host in observation.hosts:
        configured = _configured_features(host)
        if observation.member_of(host) == member and configured is not None:
            return configured
    if features.has_tls([*member.get("peer_urls", ()), *member.get("client_urls", ())]):
        return [features.TLS, features.SPLIT_PORT_CRL]
    return []


def _configured_features(host: MemberHost) -> list[str] | None:
    """Returns the features that the host's etcd settings enable, or None if the settings are unknown."""
    if host.instance:
        return features.configured_features(host.instance["settings"])
    return host.evidence.get("features")


def _upgrade_step(observation: Observation, running: Running, unused: t.Container[str]) -> Text:
    """Returns the next step that takes the cluster to a maintained etcd version."""
    downgrade = observation.cluster.get("downgrade") or {}
    if downgrade.get("enabled"):
        return "Complete or cancel the downgrade first. The version to upgrade to depends on its outcome."
    target = _upgrade_target(running)
    upgrade = advise("Upgrade to {} ({}).", target, terms.upgrade(target))
    oldest = min(running.values())[:2]
    if oldest >= _OLDEST_MAINTAINED:
        return upgrade
    steps: list[Text] = [f"etcd {versions.format_minor(oldest)} gets no more fixes.", upgrade]
    if target == _LAST_3_4:
        steps.append(f"Then continue to {versions.RECOMMENDED_VERSIONS[_OLDEST_MAINTAINED].release}.")
    elif features.AUTHENTICATION not in unused:
        steps.append("Authentication must be disabled during that upgrade.")
    return join_advice(" ", steps)


def _upgrade_target(running: Running) -> str:
    """Returns the etcd release to upgrade to, which neither skips a minor version nor is older than a member's."""
    if min(running.values()) < (3, 4, 0):
        return _LAST_3_4
    newest = max(running.values())
    candidates = [versions.base_version(release) for release in running]
    recommended = versions.RECOMMENDED_VERSIONS.get(max(newest[:2], _OLDEST_MAINTAINED))
    if recommended:
        candidates.append(recommended.release)
    return max(candidates, key=lambda release: versions.parse(release) or ())
