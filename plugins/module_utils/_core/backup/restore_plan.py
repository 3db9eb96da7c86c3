# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The plan of a restore: whether the hosts of a group may become a new cluster that begins with a snapshot.

The same snapshot makes the same cluster. So a run that was killed is known by the ids on the hosts, and is finished.

No member starts before all hosts have their data, and a host is `is_unfinished` until its member has been ready. So
once one has been, a host without data has lost what it acknowledged, and must not begin with the snapshot again.
"""

from __future__ import annotations

import typing as t

from ..deploy.deployment import Deployment, Verdict
from ..deploy.host_checks import moved, names, namesakes
from ..deploy.move import RESTORE, START, Move
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.hosts import DATA, STAGED, Consents, Host
from ..state.model import Cluster, hex_id
from ..state.quorum import Quorum, quorum_of
from .restore_checks import too_new


class Source(t.NamedTuple):
    """A snapshot, and the id of the cluster that it makes of the hosts. `release` is the one that wrote it."""

    path: str
    cluster_id: int
    release: str = ""
    has_authentication: bool = False


def restoration(
    cluster: Cluster | None, hosts: t.Sequence[Host], source: Source, consents: Consents, has_password: bool = False
) -> Verdict:
    """What makes these hosts the cluster of a snapshot; `cluster` is the one that answers now."""
    refusal = namesakes(hosts) or moved(hosts, consents)
    if refusal:
        return refusal
    others = [host for host in hosts if not _holds(host, source)]
    if any(_holds(host, source) and not host.past.is_unfinished for host in hosts):
        return _lost_since(others, source) if others else _started(hosts)
    return (
        _unfit(hosts, source, has_password)
        or _elsewhere(cluster, hosts, source)
        or _replaces(cluster, others, source, consents)
        or Deployment(tuple(Move(RESTORE, 0, host.name, host.peer_urls) for host in hosts))
    )


def _holds(host: Host, source: Source) -> bool:
    return host.data_dir.state == DATA and host.data_dir.cluster_id == source.cluster_id


def _started(hosts: t.Sequence[Host]) -> Deployment:
    """Nothing is restored; a run that was killed while it started the members may have left some out."""
    idle = [host for host in hosts if not host.is_running]
    moves = tuple(Move(START, host.data_dir.member_id, host.name, host.peer_urls) for host in idle)
    return Deployment(moves, tuple(host.name for host in idle))


def _lost_since(others: t.Sequence[Host], source: Source) -> Refusal:
    verb = "has" if len(others) == 1 else "have"
    return Refusal(
        codes.DATA_LOST,
        f"the cluster {hex_id(source.cluster_id)} was made from {source.path} and has been in use since, and "
        f"{names(others)} {verb} no data of it",
        f"To keep what was written since, rebuild the member: quorum.etcd.replace with etcd_cluster_member="
        f"{others[0].name}. To go back to the snapshot on all hosts, set etcd_cluster_restore_again to a new text.",
    )


def _unfit(hosts: t.Sequence[Host], source: Source, has_password: bool) -> Refusal | None:
    refusal = next(filter(None, (too_new(source.path, source.release, host.release) for host in hosts)), None)
    if refusal or not source.has_authentication or has_password:
        return refusal
    return Refusal(
        codes.ROOT_PASSWORD_UNKNOWN,
        f"authentication is on in {source.path}, so it will be on in the new cluster, and no password is given",
        "Set etcd_cluster_root_password to the password that root had when the snapshot was taken.",
    )


def _elsewhere(cluster: Cluster | None, hosts: t.Sequence[Host], source: Source) -> Refusal | None:
    """Members without a host here would go on as the old cluster, beside the new one."""
    ids = {host.data_dir.member_id for host in hosts}
    if cluster is None or cluster.cluster_id == source.cluster_id:
        return None
    alive = [one for one in cluster.members if one.member_id not in ids and cluster.status_of(one.member_id)]
    if not alive:
        return None
    labels = ", ".join(member.label for member in alive)
    return Refusal(
        codes.SPLIT_BRAIN,
        f"{labels} would go on as the cluster {hex_id(cluster.cluster_id)}, beside the restored one: no host of the "
        "group is that member's",
        "Put the hosts of all members that run into the group, or stop their etcd.",
        before=quorum_of(cluster),
    )


def _replaces(cluster: Cluster | None, others: t.Sequence[Host], source: Source, consents: Consents) -> Refusal | None:
    """Whatever there is of another cluster is only given up by its name."""
    if consents.forget and consents.forget == consents.cluster_name:
        return None
    if cluster is not None and cluster.cluster_id != source.cluster_id:
        quorum = quorum_of(cluster)
        return _named_first(_words_of(cluster, quorum), consents, quorum)
    held = [host for host in others if not host.data_dir.is_vacant and host.data_dir.state != STAGED]
    if held:
        has = "has" if len(held) == 1 else "have"
        return _named_first(f"{names(held)} still {has} the data of a cluster that does not answer", consents)
    lost = [host for host in others if host.has_lost_data]
    if lost:
        were = "was a member" if len(lost) == 1 else "were members"
        return _named_first(f"{names(lost)} {were} before, and the data may be on a disk that is not mounted", consents)
    return None


def _words_of(cluster: Cluster, quorum: Quorum) -> str:
    state = "has a quorum" if quorum.holds else "has no quorum"
    return f"the cluster {hex_id(cluster.cluster_id)} of this group answers and {state}"


def _named_first(found: str, consents: Consents, before: Quorum | None = None) -> Refusal:
    seen = f", not {consents.forget}" if consents.forget else ""
    return Refusal(
        codes.WOULD_REPLACE_DATA,
        f"{found}; a restore would put the snapshot in the place of all its data",
        f"If quorum.etcd.deploy brings it back, nothing is lost. To restore all the same, name the cluster: "
        f"etcd_cluster_forget={consents.cluster_name}{seen}. Its data stay on the hosts under another name.",
        before=before,
    )
