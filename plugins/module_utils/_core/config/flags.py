# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd flags by version: their names, value types and replacements.

Sources for 3.5 to 3.7: server/etcdmain/config.go and server/embed/config.go in 3.5.0 to 3.5.34, 3.6.0, 3.6.16, 3.7.0
and 3.7.3. For 3.4, every name was tested against the 3.4.23 binary, and CHANGELOG-3.4.md gives the patch version that
added it. A test checks the whole table against every etcd version in the test bed.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..state.versions import Version, minor_of, parse

FIRST_MINOR = (3, 4)
LAST_MINOR = (3, 7)

# Columns: the version that added the flags (one per minor version, if backported), the last minor version that supports
# them, and their names. etcd still accepts some that have no effect: `config`, `force`, `snapshot`, `v`. Flags added to
# 3.4 after 3.4.23 could not be tested and are listed under 3.4.24.
_TABLE: tuple[tuple[str, str, str], ...] = (
    (
        "3.4.0",
        "",
        """
        advertise-client-urls auth-token auto-compaction-mode auto-compaction-retention auto-tls backend-batch-interval
        backend-batch-limit bcrypt-cost cert-file cipher-suites client-cert-allowed-hostname client-cert-auth
        client-crl-file cluster-active-size cluster-remove-delay cluster-sync-interval config config-file cors data-dir
        discovery-fallback discovery-srv discovery-srv-name election-timeout enable-grpc-gateway enable-pprof force
        force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
        host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
        initial-election-tick-advance key-file listen-client-urls listen-metrics-urls listen-peer-urls log-level
        log-outputs logger max-request-bytes max-result-buffer max-retry-attempts max-snapshots max-txn-ops max-wals
        metrics name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth
        peer-crl-file peer-election-timeout peer-heartbeat-interval peer-key-file peer-trusted-ca-file pre-vote
        quota-backend-bytes retry-interval snapshot snapshot-count strict-reconfig-check trusted-ca-file v version vv
        wal-dir
        """,
    ),
    ("3.4.0", "3.4", "debug experimental-backend-bbolt-freelist-type log-package-levels"),
    (
        "3.4.0",
        "3.5",
        """
        enable-v2 experimental-enable-v2v3 proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout
        proxy-refresh-interval proxy-write-timeout
        """,
    ),
    (
        "3.4.0",
        "3.6",
        """
        discovery discovery-proxy experimental-compaction-batch-limit experimental-corrupt-check-time
        experimental-enable-lease-checkpoint experimental-initial-corrupt-check
        experimental-peer-skip-client-san-verification
        """,
    ),
    ("3.4.10", "", "auth-token-ttl unsafe-no-fsync"),
    ("3.4.11", "3.6", "experimental-watch-progress-notify-interval"),
    ("3.4.16", "3.6", "experimental-warning-apply-duration"),
    ("3.4.20 3.5.2", "3.6", "experimental-enable-lease-checkpoint-persist"),
    ("3.4.20 3.5.5", "", "max-concurrent-streams"),
    ("3.4.24 3.5.5", "3.6", "experimental-compact-hash-check-enabled experimental-compact-hash-check-time"),
    ("3.4.24 3.5.8", "", "listen-client-http-urls tls-max-version tls-min-version"),
    ("3.4.24 3.5.14", "3.6", "experimental-snapshot-catchup-entries experimental-stop-grpc-service-on-defrag"),
    ("3.4.24 3.5.16", "3.6", "experimental-compaction-sleep-interval"),
    (
        "3.5.0",
        "",
        """
        backend-bbolt-freelist-type client-cert-file client-key-file enable-log-rotation log-rotation-config-json
        peer-client-cert-file peer-client-key-file raft-read-timeout raft-write-timeout self-signed-cert-validity
        socket-reuse-address socket-reuse-port v2-deprecation
        """,
    ),
    (
        "3.5.0",
        "3.6",
        """
        experimental-bootstrap-defrag-threshold-megabytes experimental-distributed-tracing-address
        experimental-distributed-tracing-instance-id experimental-distributed-tracing-service-name
        experimental-downgrade-check-time experimental-enable-distributed-tracing experimental-memory-mlock
        experimental-txn-mode-write-with-shared-buffer
        """,
    ),
    ("3.5.11", "3.6", "experimental-distributed-tracing-sampling-rate"),
    ("3.6.0", "3.6", "experimental-warning-unary-request-duration"),
    (
        "3.6.0",
        "",
        """
        bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit compaction-sleep-interval
        corrupt-check-time discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
        discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
        discovery-keepalive-timeout discovery-key discovery-password discovery-request-timeout discovery-token
        discovery-user distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
        distributed-tracing-service-name downgrade-check-time enable-distributed-tracing feature-gates log-format
        max-learners memory-mlock peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration
        warning-unary-request-duration watch-progress-notify-interval
        """,
    ),
)


def _word_set(text: str) -> frozenset[str]:
    return frozenset(text.split())


# Flags by registered type. All other flags are strings.
BOOLEAN = _word_set(
    """
    auto-tls client-cert-auth discovery-insecure-skip-tls-verify discovery-insecure-transport
    enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof enable-v2
    experimental-compact-hash-check-enabled experimental-enable-distributed-tracing
    experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist experimental-initial-corrupt-check
    experimental-memory-mlock experimental-peer-skip-client-san-verification experimental-stop-grpc-service-on-defrag
    experimental-txn-mode-write-with-shared-buffer force-new-cluster initial-election-tick-advance memory-mlock
    peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote socket-reuse-address
    socket-reuse-port strict-reconfig-check unsafe-no-fsync
    """
)
NUMBER = _word_set(
    """
    auth-token-ttl backend-batch-limit bcrypt-cost bootstrap-defrag-threshold-megabytes compaction-batch-limit
    distributed-tracing-sampling-rate election-timeout experimental-bootstrap-defrag-threshold-megabytes
    experimental-compaction-batch-limit experimental-distributed-tracing-sampling-rate
    experimental-snapshot-catchup-entries heartbeat-interval max-concurrent-streams max-learners max-request-bytes
    max-snapshots max-txn-ops max-wals proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
    proxy-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count
    """
)
SIGNED_NUMBER = frozenset(["quota-backend-bytes"])
DURATION = _word_set(
    """
    backend-batch-interval compact-hash-check-time compaction-sleep-interval corrupt-check-time discovery-dial-timeout
    discovery-keepalive-time discovery-keepalive-timeout discovery-request-timeout downgrade-check-time
    experimental-compact-hash-check-time experimental-compaction-sleep-interval experimental-corrupt-check-time
    experimental-downgrade-check-time experimental-warning-apply-duration experimental-warning-unary-request-duration
    experimental-watch-progress-notify-interval grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout
    raft-read-timeout raft-write-timeout warning-apply-duration warning-unary-request-duration
    watch-progress-notify-interval
    """
)

NUMBER_OR_DURATION = frozenset(["auto-compaction-retention"])

# Defaults that differ between minor versions (`etcd --help`), keyed by the version that introduced each value.
CHANGED_DEFAULTS: t.Mapping[str, t.Mapping[tuple[int, int], str]] = {
    "discovery-fallback": {(3, 4): "proxy", (3, 6): "exit"},
    "logger": {(3, 4): "capnslog", (3, 5): "zap"},
    "pre-vote": {(3, 4): "false", (3, 5): "true"},
    "snapshot-count": {(3, 4): "100000", (3, 6): "10000"},
    "v2-deprecation": {(3, 5): "not-yet", (3, 6): "write-only"},
}


@dataclass(frozen=True)
class Feature:
    """A feature gate: the minor version that added it, its default, and the flag that it replaced, if any."""

    since: tuple[int, int]
    is_on: bool = False
    former_flag: str = ""


# server/features/etcd_features.go. In 3.6, its ExperimentalFlagToFeatureMap lists the former flags.
FEATURES: t.Mapping[str, Feature] = {
    "AllAlpha": Feature((3, 6)),
    "AllBeta": Feature((3, 6)),
    "CompactHashCheck": Feature((3, 6), former_flag="experimental-compact-hash-check-enabled"),
    "FastLeaseKeepAlive": Feature((3, 7), is_on=True),
    "InitialCorruptCheck": Feature((3, 6), former_flag="experimental-initial-corrupt-check"),
    "LeaseCheckpoint": Feature((3, 6), former_flag="experimental-enable-lease-checkpoint"),
    "LeaseCheckpointPersist": Feature((3, 6), former_flag="experimental-enable-lease-checkpoint-persist"),
    "PriorityRequest": Feature((3, 7)),
    "SetMemberLocalAddr": Feature((3, 6)),
    "StopGRPCServiceOnDefrag": Feature((3, 6), former_flag="experimental-stop-grpc-service-on-defrag"),
    "TxnModeWriteWithSharedBuffer": Feature(
        (3, 6), is_on=True, former_flag="experimental-txn-mode-write-with-shared-buffer"
    ),
}
FEATURE_GATES = "feature-gates"
BECAME_FEATURE: t.Mapping[str, str] = {
    feature.former_flag: name for name, feature in FEATURES.items() if feature.former_flag
}
_EXPERIMENTAL = "experimental-"
# Flags superseded by a flag that takes different values.
_REPLACED = {"debug": "log-level", "log-package-levels": "log-level"}


@dataclass(frozen=True)
class Flag:
    """The versions that support a flag.

    `since` maps a minor version to its first patch version with the flag. Later minor versions have it from patch 0,
    and earlier ones lack it. `last` is the last minor version with the flag, or None if it has not been removed.
    """

    name: str
    since: t.Mapping[tuple[int, int], int]
    last: tuple[int, int] | None

    def is_known_to(self, version: Version) -> bool:
        minor = version[:2]
        if minor < min(self.since) or (self.last is not None and minor > self.last):
            return False
        return version[2] >= self.since.get(minor, 0)

    def is_removed_in(self, version: Version) -> bool:
        return self.last is not None and version[:2] > self.last

    def first_version_from(self, version: Version) -> str:
        """Returns the first version with the flag, in the minor version of `version` or a later one."""
        minor = max(version[:2], min(self.since))
        return f"{minor[0]}.{minor[1]}.{self.since.get(minor, 0)}"


def _flags_in_table() -> t.Iterator[Flag]:
    """Yields each etcd flag in `_TABLE`, with the versions that support it."""
    for since, last, names in _TABLE:
        first_patch_by_minor = {version[:2]: version[2] for version in map(parse, since.split()) if version}
        for name in names.split():
            yield Flag(name, first_patch_by_minor, minor_of(last))


FLAGS: t.Mapping[str, Flag] = {flag.name: flag for flag in sorted(_flags_in_table(), key=lambda flag: flag.name)}


def supported_version(release: str) -> Version | None:
    """Returns the parsed etcd version, or None if it is unknown or outside the range of the flag table."""
    version = parse(release)
    if version and FIRST_MINOR <= version[:2] <= LAST_MINOR:
        return version
    return None


def naming_version(release: str) -> Version | None:
    """Returns the etcd version whose flag names apply to `release`; None if it is unknown or older than the table."""
    version = parse(release)
    if version and version[:2] > LAST_MINOR:
        # A newer version is treated as the newest in the table, because removed flags do not return.
        return (*LAST_MINOR, 0)
    return supported_version(release)


def names_known_to(version: Version | None) -> tuple[str, ...]:
    """Returns the names of the flags that an etcd version supports, or of all flags if the version is None."""
    return tuple(name for name, flag in FLAGS.items() if version is None or flag.is_known_to(version))


def flag_name(key: t.Any) -> str:
    """Normalizes the name of a flag: `--Snapshot_Count` and `ETCD_SNAPSHOT_COUNT` become `snapshot-count`."""
    name = str(key).strip().strip("-").lower().replace("_", "-")
    if name.startswith("etcd-"):
        return name[len("etcd-") :]
    return name


def newest_name(name: str) -> str:
    """Returns the latest name of a flag. Most experimental flags have lost their prefix."""
    without_prefix = name[len(_EXPERIMENTAL) :]
    if name.startswith(_EXPERIMENTAL) and without_prefix in FLAGS:
        return without_prefix
    return name


def former_name(name: str) -> str:
    """Returns the name that a flag had while it was experimental; empty if it had none."""
    earlier = _EXPERIMENTAL + name
    return earlier if earlier in FLAGS else ""


def name_for(name: str, version: Version) -> str:
    """Returns the latest name of the flag that this etcd version supports; empty if it supports none."""
    newest = newest_name(name)
    for candidate in (newest, former_name(newest)):
        if candidate in FLAGS and FLAGS[candidate].is_known_to(version):
            return candidate
    return ""


def successor(name: str) -> str:
    """Returns the flag that has replaced the flag `name`; empty if there is none."""
    if name in BECAME_FEATURE:
        return FEATURE_GATES
    newest = newest_name(name)
    if newest != name:
        return newest
    return _REPLACED.get(name, "")
