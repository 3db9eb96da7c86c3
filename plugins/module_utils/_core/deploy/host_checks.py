# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host checks for duplicate identities and for cloned, foreign, missing or relocated data."""

from __future__ import annotations

import typing as t

from ..identity.clusters import Evidence, identify_clusters
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, either, in_order
from ..refusals.member_data import data_of_other_member, stale_data
from ..refusals.refusal import Refusal
from ..state.hosts import DATA, INCOMPLETE, STAGED, UNREADABLE, Host, Overrides
from ..state.model import Cluster, hex_id
from ..state.peer_urls import addresses


def check_unique_identities(hosts: t.Sequence[Host]) -> Refusal | None:
    """Refuses two hosts with the same member name or peer address."""
    by_name: dict[str, Host] = {}
    by_address: dict[str, Host] = {}
    for host in hosts:
        if host.name in by_name:
            return Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"two hosts have the member name {host.name}",
                Advice(
                    advise("Give each host a unique {}.", terms.option("name")),
                    foreign="Give each member a unique name in its configuration, and restart it.",
                ),
            )
        by_name[host.name] = host
        for address in sorted(addresses(host.peer_urls)):
            first_host = by_address.setdefault(address, host)
            if first_host is not host:
                return Refusal(
                    codes.PEER_URL_IN_USE,
                    f"{first_host.name} and {host.name} both have the peer address {address}",
                    Advice(
                        "Give each host a unique etcd_cluster_address, or unique etcd_cluster_peer_urls if it has any.",
                        foreign="Give each member its own initial-advertise-peer-urls in its configuration.",
                    ),
                )
    return None


def check_cloned_data_dirs(hosts: t.Sequence[Host]) -> Refusal | None:
    """Refuses two hosts with the same member's data, which would let that member vote twice."""
    owners: dict[int, Host] = {}
    for host in hosts:
        if host.data_dir.state != DATA:
            continue
        first_host = owners.setdefault(host.data_dir.member_id, host)
        if first_host is not host:
            return Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"{first_host.name} and {host.name} both have the data of member {hex_id(host.data_dir.member_id)}",
                "One is a copy. Keep the data directory that was used last, and delete the other.",
            )
    return None


def check_single_cluster(cluster: Cluster | None, hosts: t.Sequence[Host]) -> Refusal | None:
    """Refuses hosts that have the data of different clusters. `cluster` is None if no member responds."""
    # If a cluster responds, the data of stopped hosts is compared with that cluster later.
    identity = identify_clusters(
        Evidence(host.name, hex_id(host.data_dir.cluster_id), host.is_running)
        for host in hosts
        if host.data_dir.state == DATA and (cluster is None or host.is_running)
    )
    if identity.others:
        return identity.refusal("Remove the hosts of all but one from the group.")
    return None


def check_dirs_unchanged(hosts: t.Sequence[Host], overrides: Overrides) -> Refusal | None:
    """Refuses a changed data or WAL directory, with which the member would start empty.

    The change is allowed in a rebuild, which removes the member first, or if the data was already moved and the old
    directory is empty.
    """
    not_rebuilt = [host for host in hosts if host.name != overrides.rebuild]
    return _check_data_dir_unchanged(not_rebuilt) or _check_wal_dir_unchanged(not_rebuilt)


def _check_data_dir_unchanged(hosts: t.Sequence[Host]) -> Refusal | None:
    for host in hosts:
        past = host.past
        previous_dir = _previous_dir(host, host.data_dir.path, past.process_data_dir, past.data_dir, past.holds_data)
        if not previous_dir:
            continue
        usage = "runs with" if previous_dir == host.past.process_data_dir else "is configured with"
        return Refusal(
            codes.DATA_DIR_CHANGED,
            f"{host.name} {usage} the data directory {previous_dir}, but the desired one is {host.data_dir.path}",
            in_order(
                advise("Set {} to {}.", terms.option("data_dir"), previous_dir),
                _relocation_advice(host, previous_dir + "/member", host.data_dir.path + "/member"),
            ),
        )
    return None


def _check_wal_dir_unchanged(hosts: t.Sequence[Host]) -> Refusal | None:
    for host in hosts:
        past = host.past
        desired = host.data_dir.wal_dir
        previous_dir = _previous_dir(host, desired, past.process_wal_dir, past.wal_dir, past.holds_log)
        if not previous_dir:
            continue
        usage = "runs with" if previous_dir == past.process_wal_dir else "is configured with"
        return Refusal(
            codes.WAL_DIR_CHANGED,
            f"{host.name} {usage} the WAL directory {previous_dir}, but the desired one is {desired}",
            in_order(
                advise("Revert {}; no data is missing.", terms.option("wal_dir")),
                _relocation_advice(host, previous_dir, desired),
            ),
        )
    return None


def _relocation_advice(host: Host, source: str, target: str) -> Advice:
    """Returns how to move a member's files from `source` to `target`. The text is empty for another tool's cluster."""
    return Advice(
        advise(
            "To move it, change one host at a time, and rebuild that member ({}). Alternatively, stop etcd on "
            "the host, move {} to {}, and run quorum.etcd.deploy.",
            terms.rebuild(host.name),
            source,
            target,
        ),
        foreign="",
    )


def _previous_dir(host: Host, desired_dir: str, process_dir: str, configured_dir: str, has_files: bool) -> str:
    """Returns the data or WAL directory in use if it differs from the desired one; empty if it is the same or unknown.

    `has_files` is whether `configured_dir` still holds the member's files.
    """
    if not desired_dir:
        return ""
    if process_dir not in ("", desired_dir):
        return process_dir
    has_moved = host.past.is_unfinished or host.data_dir.state == DATA
    if configured_dir != desired_dir and (has_files or not has_moved):
        return configured_dir
    return ""


def check_interrupted_restore(cluster: Cluster | None, hosts: t.Sequence[Host], overrides: Overrides) -> Refusal | None:
    """Refuses to bootstrap or start a cluster while a host has only the staged data of a restore."""
    staged = [host for host in hosts if host.data_dir.state == STAGED]
    if cluster is not None or not staged:
        return None
    return Refusal(
        codes.RESTORE_INTERRUPTED,
        "; ".join(f"on {host.name}, {host.data_dir.reason}" for host in staged),
        terms.finish_restore(overrides.cluster_name),
    )


def check_data_present(cluster: Cluster | None, hosts: t.Sequence[Host], overrides: Overrides) -> Refusal | None:
    """Refuses a former member with an empty data directory, because its disk may not be mounted.

    Started empty, the member would lose acknowledged writes. If all members did, they would form a new cluster.
    """
    lost = [host for host in hosts if host.has_lost_data and host.name != overrides.rebuild]
    is_bootstrap = cluster is None and all(host.data_dir.is_vacant for host in hosts)
    if is_bootstrap and overrides.confirms_loss:
        return None
    if is_bootstrap and not lost:
        return _check_existing_cas(hosts, overrides)
    if not lost:
        return None
    if not is_bootstrap and codes.DATA_LOST in overrides.accept:
        return None
    return Refusal(
        codes.DATA_LOST,
        "; ".join(_describe_losses(lost)),
        in_order(
            "Mount the disk if it is not mounted, then run this again.",
            _data_loss_advice(lost, is_bootstrap, overrides),
        ),
    )


def _check_existing_cas(hosts: t.Sequence[Host], overrides: Overrides) -> Refusal | None:
    """Refuses a bootstrap if existing CAs suggest an earlier cluster, for example after all hosts were reinstalled."""
    if not overrides.ca_dir or any(host.awaits_first_start for host in hosts):
        return None
    return Refusal(
        codes.DATA_LOST,
        f"private CAs for {overrides.cluster_name} already exist ({overrides.ca_dir}), so the cluster may have run "
        f"before, but no host has data: {host_names(hosts)}",
        in_order(
            "Mount any unmounted data disks, then run this again.",
            advise("If the CAs belong to another cluster, give this one a unique {}.", terms.option("cluster_name")),
            _data_loss_advice((), is_bootstrap=True, overrides=overrides),
        ),
    )


def _describe_losses(lost: t.Sequence[Host]) -> t.Iterator[str]:
    """Yields one clause for all former members that are now empty, and one for each host with incomplete data."""
    empty = [host for host in lost if host.data_dir.is_vacant]
    if empty:
        verb, noun = ("was a member", "directory is") if len(empty) == 1 else ("were members", "directories are")
        paths = ", ".join(sorted({_describe_dirs(host) for host in empty}))
        yield f"{host_names(empty)} {verb} before ({empty[0].past.files[0]} exists), but the data {noun} empty: {paths}"
    for host in lost:
        if host.data_dir.state == INCOMPLETE:
            yield f"{host.name} has incomplete data: {host.data_dir.reason}"


def _describe_dirs(host: Host) -> str:
    """Returns the host's data directory for a message, with its WAL directory if that is elsewhere."""
    data = host.data_dir
    has_separate_wal = data.wal_dir and not data.wal_dir.startswith(data.path + "/")
    if has_separate_wal:
        return f"{data.path}, with the WAL in {data.wal_dir}"
    return data.path


def _data_loss_advice(lost: t.Sequence[Host], is_bootstrap: bool, overrides: Overrides) -> Advice:
    """Returns what to do if the data of the `lost` hosts is really gone. `is_bootstrap` means that no host has data."""
    if not is_bootstrap and overrides.rebuild:
        return advise("If the data is lost, add {} to rebuild {} too.", terms.accept(codes.DATA_LOST), host_names(lost))
    if not is_bootstrap:
        leave = Advice("use " + terms.accept(codes.DATA_LOST), foreign="remove it from the group")
        return in_order(
            advise("If the data is lost, rebuild the member ({}).", terms.rebuild(lost[0].name)),
            advise("If the host is no longer a member, {}.", leave),
        )
    mismatch = f", not {overrides.forget}" if overrides.forget else ""
    start_empty = advise(
        " For a new, empty cluster, use {}{}.", terms.setting("forget", overrides.cluster_name), mismatch
    )
    restore = terms.replacing_restore(overrides.cluster_name)
    restore_backup = advise("If the cluster is permanently lost, restore a backup ({}).", restore)
    return restore_backup + Advice(start_empty, foreign="")


def stale_data_refusal(message: str, wipe: Advice | None = None) -> Refusal:
    """Returns a refusal for leftover data on a host. `wipe` is how to have the data wiped, if that is possible."""
    if wipe is None:
        return Refusal(codes.STALE_DATA, message, "Inspect the data, and delete it if it is not needed.")
    step = advise("If the data is not needed, wipe it and add the host as a new member ({}).", wipe)
    return Refusal(codes.STALE_DATA, message, step)


def _wipe_advice(host: Host, overrides: Overrides) -> Advice:
    """Returns the setting or the command with which the user allows wiping the host's data."""
    if overrides.rebuild not in ("", host.name):
        # During another member's rebuild, a rebuild of this member would be refused in turn.
        return terms.setting("wipe_stale_data", "true")
    return Advice(terms.playbook("deploy", wipe_stale_data="true"), foreign=terms.rebuild(host.name))


def host_names(hosts: t.Sequence[Host]) -> str:
    return ", ".join(host.name for host in hosts)


def check_data_readable(hosts: t.Sequence[Host]) -> Refusal | None:
    """Refuses unreadable or incomplete data while no member responds, because it may be the newest copy."""
    for host in hosts:
        if host.data_dir.state in (UNREADABLE, INCOMPLETE):
            return Refusal(
                codes.STALE_DATA,
                f"the data directory of {host.name} cannot be verified, and no member responds: {host.data_dir.reason}",
                in_order("Keep the directory. Check the disk and the other members' logs.", terms.IF_MEMBERS_ARE_LOST),
            )
    return None


def check_data_ownership(cluster: Cluster, host: Host, overrides: Overrides) -> Refusal | None:
    """Refuses a host that has the data of a member with another name, or stale data that may not be wiped."""
    stale = stale_data(cluster, host)
    if stale:
        return _check_may_wipe(stale, host, overrides)
    owner = cluster.member(host.data_dir.member_id) if host.data_dir.state == DATA else None
    if owner is not None and owner.is_started and owner.name != host.name:
        next_step = advise(
            "Set {} to {} for this host, or move the data back to its original host.", terms.option("name"), owner.name
        )
        return data_of_other_member(host, owner, next_step)
    return None


def _check_may_wipe(stale: Refusal, host: Host, overrides: Overrides) -> Refusal | None:
    """Refuses a host with stale data, unless the user allows a wipe. Another cluster's member must also be stopped."""
    may_wipe = overrides.may_wipe(host)
    wipe = _wipe_advice(host, overrides)
    if stale.code == codes.STALE_DATA:
        return None if may_wipe else stale_data_refusal(stale.message, wipe)
    if may_wipe and not host.is_running:
        return None
    return stale._replace(
        next_step=either("Remove the host from the group.", advise("Stop etcd on it and wipe its data ({}).", wipe))
    )
