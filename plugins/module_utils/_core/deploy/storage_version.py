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


def minor_of(version: str) -> Minor:
    """UNKNOWN if the version cannot be parsed."""
    return (versions.parse(version) or (*UNKNOWN, 0))[:2]


def is_downgrading_to(status: Status, minor: Minor) -> bool:
    return minor_of(status.downgrade_target) == minor


def newer_than(cluster: Cluster, minor: Minor) -> list[Status]:
    return [status for status in cluster.statuses if minor_of(status.version) > minor]


def is_storage_downgraded(cluster: Cluster, minor: Minor) -> bool:
    """Whether a binary of this minor version can start on every member's data.

    The storage version must also stay lowered. Either the downgrade is in progress, or a member already runs the older
    version, as after a cancellation halfway, which caps the cluster version (monitor.go, decideClusterVersion).
    """
    newer = newer_than(cluster, minor)
    is_capped = len(newer) < len(cluster.statuses) or all(is_downgrading_to(status, minor) for status in newer)
    return is_capped and _have_storage_version(newer, minor)


def check_binary_against_cluster(cluster: Cluster, host: Host) -> Refusal | None:
    """Refuses a binary that is older than the host's data.

    A stopped member caps the cluster version just as an older member does, so its binary is accepted unless another
    member's data is newer. Members before 3.6 report no storage version. Their data matches their own version unless an
    older member is still running; that of a stopped member is unknown.
    """
    binary = versions.minor_of(host.release)
    newer = newer_than(cluster, binary) if binary else []
    if not binary or not newer:
        return None
    reports_storage = any(status.storage_version for status in newer)
    if not reports_storage:
        is_compatible = not host.is_running or len(newer) < len(cluster.statuses)
    else:
        is_compatible = (
            is_storage_downgraded(cluster, binary) if host.is_running else _have_storage_version(newer, binary)
        )
    return None if is_compatible else _too_old_for_cluster(cluster, host, binary, newer)


def check_binary_against_data(host: Host) -> Refusal | None:
    """Checks the binary against the version in the host's database, for use when no member responds."""
    binary = versions.minor_of(host.release)
    data = _data_version(host)
    return _too_old(host, data) if binary and binary < data else None


def check_skipped_minor(host: Host, running: t.Iterable[Status] = ()) -> Refusal | None:
    """Refuses a binary that is more than one minor version ahead of the data and the running members."""
    cluster = max([_data_version(host), *(minor_of(status.version) for status in running)])
    if cluster == UNKNOWN or minor_of(host.release) <= (cluster[0], cluster[1] + 1):
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot start {host.name}: its binary is etcd {host.release}, but the cluster version is "
        f"{format_minor(cluster)}, so it would skip a minor version",
        advise(
            "Reinstall etcd {} on {}, and run this again. Then upgrade ({}).",
            format_minor(cluster),
            host.name,
            terms.upgrade(),
        ),
    )


def offline_upgrade_warnings(hosts: t.Sequence[Host]) -> tuple[str, ...]:
    """Warns if starting a stopped cluster upgrades every member, for example after an OS upgrade.

    If any binary is not newer than its data, the start only resumes a rolling upgrade.
    """
    down = [host for host in hosts if host.data_dir.state == DATA]
    if any(_data_version(host) == UNKNOWN or minor_of(host.release) <= _data_version(host) for host in down):
        return ()
    data = format_minor(max(map(_data_version, down), default=UNKNOWN))
    warning = (
        f"The binaries are newer than the cluster's data (etcd {data}), so starting the members is an unchecked "
        "upgrade. If they fail to start, reinstall the old binaries."
    )
    return (warning,)


def _data_version(host: Host) -> Minor:
    """Treats 3.0 as UNKNOWN: etcd stores it until all members have responded once (api/version/version.go
    MinClusterVersion).
    """
    found = max(minor_of(host.data_dir.storage_version), minor_of(host.data_dir.cluster_version))
    return found if found > (3, 0) else UNKNOWN


def _have_storage_version(statuses: list[Status], minor: Minor) -> bool:
    return all(minor_of(status.storage_version) == minor for status in statuses)


def _too_old_for_cluster(cluster: Cluster, host: Host, binary: Minor, newer: list[Status]) -> Refusal:
    highest = max(minor_of(status.storage_version or status.version) for status in newer)
    # If the storage version is lowered but about to rise, report the running version.
    needed = highest if highest > binary else max(minor_of(status.version) for status in newer)
    return _too_old(host, needed, _downgrade_advice(host, binary, highest), quorum_of(cluster))


def _too_old(host: Host, needed: Minor, advice: Text = "", before: Quorum | None = None) -> Refusal:
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot {'restart' if host.is_running else 'start'} {host.name}: its binary is etcd {host.release}, but the "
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
