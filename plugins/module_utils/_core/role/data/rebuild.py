# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a member whose data is lost, and for its rebuild on another tool's cluster."""

from __future__ import annotations

import typing as t

from ...discovery.instance import urls_of
from ...records.desired import Desired
from ...records.hosts import DataDirData, HostData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Text, advise, in_order
from ...refusals.refusal import Refusal
from ...state.hosts import INCOMPLETE
from ...state.peer_urls import addresses
from ..run.state import Run


def rebuilds_foreign(run: Run) -> bool:
    """Returns whether the run replaces a member of a cluster that another tool manages."""
    return run.operation.replaces_member and run.desired["is_foreign"]


def data_location(desired: Desired) -> str:
    """Returns the directories that hold the member's data, joined for use in a message."""
    return " and ".join(path for path in desired["data_paths"] if not path.endswith(".new"))


def usable_data(run: Run, host: HostData) -> DataDirData:
    """Returns the state of a host's data directory, which is incomplete if the running etcd no longer writes to it."""
    detached = run.of_member(host["name"]).options["detached"]
    if not detached:
        return host["data_dir"]
    reason = f"etcd is running on files that were deleted, moved or replaced: {', '.join(detached)}"
    return {**host["data_dir"], "state": INCOMPLETE, "reason": reason}


def check_same_host(run: Run) -> t.Iterator[Refusal]:
    """Refuses to replace a member of another tool's cluster on a different host, which only that tool can configure."""
    name = run.options.get("member", "")
    if rebuilds_foreign(run) and name not in run.host_of:
        members = ", ".join(f"{member} (on {host})" for member, host in sorted(run.host_of.items()))
        yield Refusal(
            codes.MANAGED_ELSEWHERE,
            f"another tool manages the cluster, so a member can be rebuilt only on its own host, and no host of the "
            f"group has the member {name}",
            in_order(
                f"Set etcd_cluster_member to one of {members}.",
                advise(
                    "If the host is gone, run {}, then add a new host with that tool.",
                    terms.playbook("remove", member=name),
                ),
            ),
        )


def mixed_group_steps(run: Run, others: t.Iterable[str]) -> t.Iterator[Text]:
    """Yields advice on what to do instead of `replace` if another tool manages all hosts except `others`."""
    if not run.operation.replaces_member:
        return
    if any(run.options_of[host]["is_deployed"] for host in others):
        # `adopt` needs the data of all members.
        yield advise(
            "If a member has lost its data during the adoption, rebuild it and adopt the rest ({}).",
            terms.playbook("deploy", accept=codes.DATA_LOST, wipe_stale_data="true"),
        )
    else:
        remove = terms.playbook("remove", member=run.options["member"])
        yield advise("To move the member to a new host, run {}, then add the host with that tool.", remove)


def joining_members(run: Run) -> list[str]:
    """Returns the names of the members that the plan starts with new data."""
    return [move["member"]["name"] for move in run.plan["sequence"] if move["action"] == "start"]


def rebuild_notes(run: Run, name: str) -> t.Iterator[str]:
    """Yields the plan's notes for the member `name`, if the run rebuilds it in a cluster that another tool manages."""
    if not (rebuilds_foreign(run) and name == run.options["member"]):
        return
    desired = run.of_member(name).desired
    yield f"- the data in {data_location(desired)} is discarded; the unit {desired['unit']} is not changed"
    for peer in run.hosts:
        if peer["name"] == name:
            continue
        # A member without data knows the leader's address only from the leader's own setting.
        configured = urls_of(run.of_member(peer["name"]).options["instance"]["settings"])["peer_urls"]
        if not addresses(configured) & addresses(peer["peer_urls"]):
            yield (
                f"! it must reach {peer['name']} at {', '.join(configured)} (initial-advertise-peer-urls) if that is "
                "the leader; otherwise move leadership with quorum.etcd.etcd_leader first"
            )
