# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a binary against the members' data. An older binary fails to start, and a newer one upgrades the data.

An older binary exits with `version "3.7.0" is not supported` (etcd 3.6.16 server/storage/schema/schema.go
schemaChangesForVersion), or with `server version is lower than determined cluster version`
(server/etcdserver/version/downgrade.go MustDetectDowngrade). etcd lowers the storage version during a downgrade.
"""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.hosts import DATA, Host
from ..state.model import Cluster, Status
from ..state.quorum import Quorum, quorum_of
from ..state.versions import Minor, format_minor

# 3.5 has no storage version that it could lower (etcd CHANGELOG-3.6).
FIRST_DOWNGRADABLE: Minor = (3, 6)


# Sorts before every real version.
UNKNOWN: Minor = (0, 0)
# The version that etcd stores until all members have responded once (api/version/version.go MinClusterVersion).
_INITIAL_CLUSTER_VERSION: Minor = (3, 0)


def minor_of(version: str) -> Minor:
    """Returns the major and minor numbers of a version, or UNKNOWN if it cannot be parsed."""
    parsed = versions.parse(version)
    if parsed is None:
        return UNKNOWN
    return parsed[:2]


def is_downgrading_to(status: Status, minor: Minor) -> bool:
    return minor_of(status.downgrade_target) == minor


def statuses_newer_than(cluster: Cluster, minor: Minor) -> list[Status]:
    """Returns the statuses of the members that run a later minor version than `minor`."""
    return [status for status in cluster.statuses if minor_of(status.version) > minor]


def is_storage_downgraded(cluster: Cluster, minor: Minor) -> bool:
    """Returns whether a binary of this minor version can start on every member's data.

    The storage version must also stay lowered. Either the downgrade is in progress, or a member already runs the older
    version, as after a cancellation halfway, which caps the cluster version (monitor.go, decideClusterVersion).
    """
    newer = statuses_newer_than(cluster, minor)
    is_capped = len(newer) < len(cluster.statuses) or all(is_downgrading_to(status, minor) for status in newer)
    return is_capped and _have_storage_version(newer, minor)


def check_binary_against_cluster(cluster: Cluster, host: Host) -> Refusal | None:
    """Refuses a binary that is older than the host's data, judging by the versions that the members report."""
    binary = versions.minor_of(host.release)
    if not binary:
        return None
    newer = statuses_newer_than(cluster, binary)
    if not newer:
        return None
    if not any(status.storage_version for status in newer):
        # Members before 3.6 report no storage version. Their data matches their own version unless an older member is
        # still running; that of a stopped member is unknown.
        is_compatible = not host.is_running or len(newer) < len(cluster.statuses)
    elif host.is_running:
        is_compatible = is_storage_downgraded(cluster, binary)
    else:
        # A stopped member caps the cluster version just as an older member does, so its binary is accepted unless
        # another member's data is newer.
        is_compatible = _have_storage_version(newer, binary)
    if is_compatible:
        return None
    return _refuse_old_binary_in_cluster(cluster, host, binary, newer)


def check_binary_against_data(host: Host) -> Refusal | None:
    """Refuses a binary that is older than the version in the host's database. Needs no responding member."""
    binary_version = versions.minor_of(host.release)
    data_version = _data_version(host)
    if binary_version and binary_version < data_version:
        return _refuse_old_binary(host, data_version)
    return None


def check_skipped_minor(host: Host, running: t.Iterable[Status] = ()) -> Refusal | None:
    """Refuses a binary that is more than one minor version ahead of the data and the running members."""
    cluster_version = max([_data_version(host), *(minor_of(status.version) for status in running)])
    if cluster_version == UNKNOWN or minor_of(host.release) <= (cluster_version[0], cluster_version[1] + 1):
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot start {host.name}: its binary is etcd {host.release}, but the cluster version is "
        f"{format_minor(cluster_version)}, so it would skip a minor version",
        advise(
            "Reinstall etcd {} on {}, and run this again. Then upgrade ({}).",
            format_minor(cluster_version),
            host.name,
            terms.upgrade(),
        ),
    )


def offline_upgrade_warnings(hosts: t.Sequence[Host]) -> tuple[str, ...]:
    """Warns if starting a stopped cluster upgrades every member, for example after an OS upgrade.

    If any binary is not newer than its data, the start only resumes a rolling upgrade.
    """
    with_data = [host for host in hosts if host.data_dir.state == DATA]
    if any(_data_version(host) == UNKNOWN or minor_of(host.release) <= _data_version(host) for host in with_data):
        return ()
    data = format_minor(max(map(_data_version, with_data), default=UNKNOWN))
    warning = (
        f"The binaries are newer than the cluster's data (etcd {data}), so starting the members is an unchecked "
        "upgrade. If they fail to start, reinstall the old binaries."
    )
    return (warning,)


def _data_version(host: Host) -> Minor:
    """Returns the minor version that the host's database records, or UNKNOWN."""
    version = max(minor_of(host.data_dir.storage_version), minor_of(host.data_dir.cluster_version))
    if version <= _INITIAL_CLUSTER_VERSION:
        return UNKNOWN
    return version


def _have_storage_version(statuses: list[Status], minor: Minor) -> bool:
    return all(minor_of(status.storage_version) == minor for status in statuses)


def _refuse_old_binary_in_cluster(cluster: Cluster, host: Host, binary: Minor, newer: list[Status]) -> Refusal:
    """Returns the refusal for a binary that is too old. `newer` has the members that run a later minor version."""
    highest = max(minor_of(status.storage_version or status.version) for status in newer)
    # If the storage version is lowered but about to rise, report the running version.
    needed = highest if highest > binary else max(minor_of(status.version) for status in newer)
    return _refuse_old_binary(host, needed, _downgrade_advice(host, binary, highest), quorum_of(cluster))


def _refuse_old_binary(host: Host, needed: Minor, advice: Text = "", before: Quorum | None = None) -> Refusal:
    """Returns the refusal for a binary that is older than the `needed` version. `advice` extends the next step."""
    action = "restart" if host.is_running else "start"
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot {action} {host.name}: its binary is etcd {host.release}, but the "
        f"cluster's data requires etcd {format_minor(needed)}",
        f"Reinstall etcd {format_minor(needed)} on {host.name}" + advice + ".",
        before=before,
    )


def _downgrade_advice(host: Host, binary: Minor, data: Minor) -> Text:
    """Suggests a downgrade if etcd supports it: by one minor version, from 3.6 or newer."""
    if data < FIRST_DOWNGRADABLE or data[1] - binary[1] > 1:
        return ""
    release = versions.base_version(host.release)
    return advise(", or downgrade the cluster first ({})", terms.downgrade(release))
