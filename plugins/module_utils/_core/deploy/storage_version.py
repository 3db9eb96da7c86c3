# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Which program may be started on the members' data: one that is older than these does not start, and a newer one
upgrades them.

It ends with `version "3.7.0" is not supported` (etcd 3.6.16 server/storage/schema/schema.go schemaChangesForVersion),
or with `server version is lower than determined cluster version` (server/etcdserver/version/downgrade.go
MustDetectDowngrade). Etcd lowers the data while a downgrade is on.
"""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.hosts import DATA, Host
from ..state.model import Cluster, Status
from ..state.quorum import Quorum, quorum_of
from ..state.versions import Minor, minor_words

# 3.5 has no storage version that it could lower (etcd CHANGELOG-3.6).
FIRST_TO_GO_DOWN: Minor = (3, 6)


# One below all.
UNKNOWN: Minor = (0, 0)


def minor_of(version: str) -> Minor:
    """UNKNOWN of what is no version."""
    return (versions.parse(version) or (*UNKNOWN, 0))[:2]


def goes_to(status: Status, minor: Minor) -> bool:
    return minor_of(status.downgrade_target) == minor


def newer_than(cluster: Cluster, minor: Minor) -> list[Status]:
    return [status for status in cluster.statuses if minor_of(status.version) > minor]


def is_lowered(cluster: Cluster, minor: Minor) -> bool:
    """Whether a program of this minor release may be started on every member's data.

    Either the downgrade is on, or a member runs the older release already: then the version of the cluster cannot rise
    over it (monitor.go, decideClusterVersion), as after a cancellation half-way.
    """
    newer = newer_than(cluster, minor)
    is_held = len(newer) < len(cluster.statuses) or all(goes_to(status, minor) for status in newer)
    return is_held and _are_of(newer, minor)


def program_too_old(cluster: Cluster, host: Host) -> Refusal | None:
    """Whether the program of a host that has data is older than these.

    A member that is down holds the version of the cluster as one that runs the older release does, so its program is
    right where nobody's data are newer. Members before 3.6 do not say of which release their data are: they are of
    their own, unless a member of the older release still runs; and of one that is down it is not known.
    """
    program = versions.minor_of(host.release)
    newer = newer_than(cluster, program) if program else []
    if not program or not newer:
        return None
    tell = any(status.storage_version for status in newer)
    if not tell:
        is_right = not host.is_running or len(newer) < len(cluster.statuses)
    else:
        is_right = is_lowered(cluster, program) if host.is_running else _are_of(newer, program)
    return None if is_right else _refused(cluster, host, program, newer)


def program_older_than_data(host: Host) -> Refusal | None:
    """As `program_too_old`, of a host that starts while no member answers: its own database tells the release."""
    program = versions.minor_of(host.release)
    data = _minor_of_data(host)
    return _too_old(host, data) if program and program < data else None


def program_skips(host: Host, running: t.Iterable[Status] = ()) -> Refusal | None:
    """Whether a program that is to be started is newer than the data, or than the programs of the members that run, by
    more than one minor release: etcd goes up one at a time.
    """
    cluster = max([_minor_of_data(host), *(minor_of(status.version) for status in running)])
    if cluster == UNKNOWN or minor_of(host.release) <= (cluster[0], cluster[1] + 1):
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot start {host.name}: its program is etcd {host.release}, and the cluster is of etcd "
        f"{minor_words(cluster)}, so it would skip a minor release",
        f"Put a program of etcd {minor_words(cluster)} back on {host.name}, and run this again. Then upgrade "
        "(quorum.etcd.upgrade).",
    )


def upgraded_while_stopped(hosts: t.Sequence[Host]) -> tuple[str, ...]:
    """A warning where members of which none answers are all upgraded by their start, as after an upgrade of the
    operating system. Where a program is not newer than the data, an upgrade was under way, and goes on.
    """
    down = [host for host in hosts if host.data_dir.state == DATA]
    if any(_minor_of_data(host) == UNKNOWN or minor_of(host.release) <= _minor_of_data(host) for host in down):
        return ()
    data = minor_words(max(map(_minor_of_data, down), default=UNKNOWN))
    words = (
        f"The programs are newer than the data of the cluster, which are of etcd {data}: the start of the members is "
        "an upgrade that nothing has checked. If they do not start, put the old programs back."
    )
    return (words,)


def _minor_of_data(host: Host) -> Minor:
    """UNKNOWN also where the database says 3.0: that stands there until all members have answered for the first time
    (etcd api/version/version.go MinClusterVersion).
    """
    found = max(minor_of(host.data_dir.storage_version), minor_of(host.data_dir.cluster_version))
    return found if found > (3, 0) else UNKNOWN


def _are_of(statuses: list[Status], minor: Minor) -> bool:
    return all(minor_of(status.storage_version) == minor for status in statuses)


def _refused(cluster: Cluster, host: Host, program: Minor, newer: list[Status]) -> Refusal:
    highest = max(minor_of(status.storage_version or status.version) for status in newer)
    # Not lowered yet, or about to rise: then the data are called after the release that runs.
    needed = highest if highest > program else max(minor_of(status.version) for status in newer)
    return _too_old(host, needed, _way_down(host, program, highest), quorum_of(cluster))


def _too_old(host: Host, needed: Minor, way_down: str = "", before: Quorum | None = None) -> Refusal:
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot {'restart' if host.is_running else 'start'} {host.name}: its program is etcd {host.release}, and the "
        f"data of the cluster need etcd {minor_words(needed)}; an older etcd does not start with them",
        f"Put a program of etcd {minor_words(needed)} back on {host.name}{way_down}.",
        before=before,
    )


def _way_down(host: Host, program: Minor, data: Minor) -> str:
    """A downgrade goes down by one minor release, from 3.6 or newer."""
    if data < FIRST_TO_GO_DOWN or data[1] - program[1] > 1:
        return ""
    release = versions.plain(host.release)
    return f", or let etcd lower its data first (quorum.etcd.downgrade with etcd_cluster_downgrade_to: {release})"
