# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans restoring a snapshot on the hosts of a group as a new cluster.

The same snapshot yields the same cluster ID, so an interrupted restore is detected from the IDs and resumed.

No member starts before all hosts have their data, and a host stays `is_unfinished` until its member has been ready.
Once any member has been ready, a host without data may have lost acknowledged writes and must not be restored again.
"""

from __future__ import annotations

import typing as t

from ..deploy.deployment import Deployment, Verdict
from ..deploy.host_checks import check_dirs_unchanged, check_unique_identities, host_names
from ..deploy.move import RESTORE, START, Move
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal
from ..state.hosts import DATA, STAGED, Host, Overrides
from ..state.model import Cluster, hex_id
from ..state.quorum import Quorum, quorum_of
from .restore_checks import check_snapshot_version

_ONLY_KEYS = "To bring back only deleted keys, run quorum.etcd.restore_keys instead, which lists the deletions. "


class Source(t.NamedTuple):
    """A snapshot, the ID of the cluster that it creates on these hosts, and the etcd version that wrote it."""

    path: str
    cluster_id: int
    release: str = ""
    has_authentication: bool = False


def plan_restore(
    cluster: Cluster | None, hosts: t.Sequence[Host], source: Source, overrides: Overrides, has_password: bool = False
) -> Verdict:
    """Plans to restore a snapshot on all hosts, or to finish an interrupted restore. Refuses an unsafe restore.

    `cluster` is the cluster that currently responds, if any.
    """
    refusal = check_unique_identities(hosts) or check_dirs_unchanged(hosts, overrides)
    if refusal:
        return refusal
    unrestored = [host for host in hosts if not _is_restored(host, source)]
    has_been_in_use = any(_is_restored(host, source) and not host.past.is_unfinished for host in hosts)
    if has_been_in_use:
        if unrestored:
            return _data_lost_after_restore(unrestored, source)
        return _plan_start(hosts)
    can_log_in = has_password or codes.ROOT_PASSWORD_UNKNOWN in overrides.accept
    refusal = (
        check_snapshot([host.release for host in hosts], source, can_log_in)
        or _check_split_brain(cluster, hosts, source)
        or _check_overwrite(cluster, unrestored, source, overrides)
    )
    if refusal:
        return refusal
    return Deployment(tuple(Move(RESTORE, 0, host.name, host.peer_urls) for host in hosts))


def _is_restored(host: Host, source: Source) -> bool:
    """Returns whether the host already has data of the cluster that the snapshot creates."""
    return host.data_dir.state == DATA and host.data_dir.cluster_id == source.cluster_id


def _plan_start(hosts: t.Sequence[Host]) -> Deployment:
    """Plans to start the members that an interrupted restore left stopped."""
    stopped = [host for host in hosts if not host.is_running]
    moves = tuple(Move(START, host.data_dir.member_id, host.name, host.peer_urls) for host in stopped)
    return Deployment(moves, tuple(host.name for host in stopped))


def _data_lost_after_restore(without_data: t.Sequence[Host], source: Source) -> Refusal:
    verb = "has" if len(without_data) == 1 else "have"
    return Refusal(
        codes.DATA_LOST,
        f"the cluster {hex_id(source.cluster_id)} was restored from {source.path} and has been in use since, but "
        f"{host_names(without_data)} {verb} none of its data",
        advise(
            "To keep the writes since the restore, rebuild the member ({}). To restore the snapshot again on all "
            "hosts, set etcd_cluster_restore_again to a new value.",
            terms.rebuild(without_data[0].name),
        ),
    )


def check_snapshot(releases: t.Iterable[str], source: Source, can_log_in: bool) -> Refusal | None:
    """Refuses a snapshot that one of the etcd releases cannot read, or whose authentication would lock the user out."""
    for release in releases:
        refusal = check_snapshot_version(source.path, source.release, release)
        if refusal:
            return refusal
    if not source.has_authentication or can_log_in:
        return None
    return Refusal(
        codes.ROOT_PASSWORD_UNKNOWN,
        f"authentication is enabled in {source.path} and will be enabled in the new cluster, but no password is set",
        advise(
            "Set {} to the password that root had when the snapshot was taken. If the client certificate "
            "authenticates as root, use {}.",
            terms.option("password"),
            terms.accept(codes.ROOT_PASSWORD_UNKNOWN),
        ),
    )


def _check_split_brain(cluster: Cluster | None, hosts: t.Sequence[Host], source: Source) -> Refusal | None:
    """Refuses if members outside the group would keep running as the old cluster."""
    ids_in_group = {host.data_dir.member_id for host in hosts}
    if cluster is None or cluster.cluster_id == source.cluster_id:
        return None
    outside = [member for member in cluster.members if member.member_id not in ids_in_group]
    alive = [member for member in outside if cluster.is_running(member.member_id)]
    if not alive:
        return None
    labels = ", ".join(member.label for member in alive)
    return Refusal(
        codes.SPLIT_BRAIN,
        f"the old cluster {hex_id(cluster.cluster_id)} would keep running alongside the restored one, on members "
        f"outside the group: {labels}",
        "Add the hosts of all running members to the group, or stop etcd on them.",
        before=quorum_of(cluster),
    )


def _check_overwrite(
    cluster: Cluster | None, unrestored: t.Sequence[Host], source: Source, overrides: Overrides
) -> Refusal | None:
    """Refuses to replace an existing cluster's data unless the user confirms the cluster name."""
    if overrides.confirms_loss:
        return None
    # The state comes from the WAL. Only a readable database has a version.
    stopped = [host for host in unrestored if host.data_dir.cluster_version and not host.is_running]
    start_advice = ""
    if stopped:
        start_advice = f"Starting {host_names(stopped)} loses no data, so try that first. "
    if cluster is not None and cluster.cluster_id != source.cluster_id:
        quorum = quorum_of(cluster)
        alternative = _ONLY_KEYS if quorum.holds else start_advice
        return _confirmation_required(_describe_cluster(cluster, quorum), alternative, overrides, quorum)
    with_data = [host for host in unrestored if not host.data_dir.is_vacant and host.data_dir.state != STAGED]
    if with_data:
        has = "has" if len(with_data) == 1 else "have"
        return _confirmation_required(
            f"{host_names(with_data)} still {has} the data of a cluster that cannot be queried", start_advice, overrides
        )
    lost = [host for host in unrestored if host.has_lost_data]
    if lost:
        were = "was a member" if len(lost) == 1 else "were members"
        return _confirmation_required(
            f"{host_names(lost)} {were} before, and the data may be on a disk that is not mounted",
            "Mount that disk if it exists. ",
            overrides,
        )
    return None


def _describe_cluster(cluster: Cluster, quorum: Quorum) -> str:
    state = "has quorum" if quorum.holds else "has no quorum"
    return f"this group's cluster {hex_id(cluster.cluster_id)} responds and {state}"


def _confirmation_required(
    situation: str, alternative: str, overrides: Overrides, before: Quorum | None = None
) -> Refusal:
    """Returns the refusal that asks to confirm replacing data. `alternative` is what to try first, or empty."""
    mismatch = f", not {overrides.forget}" if overrides.forget else ""
    return Refusal(
        codes.WOULD_REPLACE_DATA,
        f"{situation}; a restore would replace all its data with the snapshot",
        advise(
            "{}To restore anyway, use {}{}. The old data stays on the hosts under another name.",
            alternative,
            terms.setting("forget", overrides.cluster_name),
            mismatch,
        ),
        before=before,
    )
