# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the member names that the user gives a playbook against the member list and the inventory."""

from __future__ import annotations

import typing as t

from ...member.identity import Identity
from ...member.suggestions import Hosts, advertised_hosts, likely_members, name_has_one_meaning, possible_ids
from ...member.unmatched import may_remain
from ...records.cluster import MemberData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Advice, advise
from ...refusals.refusal import Refusal
from ...state.model import Member
from ..data.former_hosts import is_host_of
from ..data.removal import leaving_member
from .state import Run


def check_names(run: Run, names: t.Iterable[str], members: t.Sequence[MemberData]) -> t.Iterator[Refusal]:
    """Refuses each name that can mean two members, or that is meant to remove a member but misses it."""
    for name in names:
        refusal = _check_name(run, name, members)
        if refusal and not refusal.is_accepted(run.options["accept"]):
            yield refusal


def survivor_name(run: Run) -> str:
    """Returns the name of the member that etcd_cluster_recover_from selects, once the hosts' data has been read."""
    name = run.options["recover_from"]
    # The name of a lost member must not select the data on a host that has the same name.
    if name in _recorded_names(run):
        return name
    return member_name_for(run, name)


def member_name_for(run: Run, name: str) -> str:
    """Returns the name of the reachable member that has this name, or else this host or ID. Keeps an unknown name."""
    if name in run.host_of:
        return name
    if name in run.reachable:
        return run.reachable[name]["host"]["name"]
    for host in run.hosts:
        member_id = host["data_dir"]["member_id"]
        if member_id and int(member_id, 16) in possible_ids(name):
            return host["name"]
    return name


def _recorded_names(run: Run) -> t.Iterator[str]:
    """Yields the names in the member lists of the hosts' data."""
    for host in run.everywhere:
        directory = host.data_dir["directory"]
        yield from (member["name"] for member in directory.get("members_at_last_index") or ())
        yield from (member["name"] for member in directory.get("stored_members") or ())


def check_survivor_name(run: Run) -> t.Iterator[Refusal]:
    """Refuses a survivor's name that can mean two members. Without quorum, the hosts' data replaces the member list."""
    members = [
        t.cast(MemberData, {**host, "id": host["data_dir"]["member_id"], "is_learner": False})
        for host in run.hosts
        if host["data_dir"]["member_id"]
    ]
    name = survivor_name(run)
    for refusal in check_names(run, filter(None, [name]), members):
        # Another meaning of the member's name matters only if the user has given that name.
        if refusal.code != codes.AMBIGUOUS_NAME or name == run.options["recover_from"]:
            yield refusal


def _check_name(run: Run, name: str, members: t.Sequence[MemberData]) -> Refusal | None:
    hosts = _hosts_of(run, members)
    named = [member for member in hosts if member.name == name]
    if len(named) > 1 or [host["name"] for host in run.hosts].count(name) > 1:
        removal = terms.playbook("remove", member=terms.ID)
        next_step = advise(
            "Give each a unique name, or remove one by the ID that quorum.etcd.status shows ({}).", removal
        )
        return Refusal(codes.AMBIGUOUS_IDENTITY, f"several members or hosts have the member name {name}", next_step)
    if named:
        return name_has_one_meaning(hosts, named[0])
    identity = Identity(name)
    likely = likely_members(hosts, identity)
    if run.operation.removes_member and not leaving_member(run)["id"]:
        # etcd_member itself refuses a name that may mean a member that is down.
        return may_remain(identity, likely, {}, terms.removal)
    if run.operation.replaces_member and name not in run.host_of:
        # A learner is the replacement that an interrupted run has added.
        down = {
            _member(member): "is unhealthy" for member in members if not (member["healthy"] or member["is_learner"])
        }
        return may_remain(identity, [member for member in likely if member.is_voter], down, _replacement)
    return None


def _replacement(member: Member) -> Advice:
    return terms.rebuild(member.name) if member.name else terms.removal(member)


def _member(data: MemberData) -> Member:
    return Member(
        int(data["id"], 16), data["name"], tuple(data["peer_urls"]), tuple(data["client_urls"]), data["is_learner"]
    )


def _hosts_of(run: Run, members: t.Sequence[MemberData]) -> Hosts:
    """Returns the hosts that each member advertises, and the names that the inventory has for its host."""
    hosts = advertised_hosts(map(_member, members))
    for member in members:
        for host, options in run.options_of.items():
            if is_host_of(run, host, member):
                hosts[_member(member)].add(host)
                if options["member_name"] != member["name"]:
                    hosts[_member(member)].add(options["member_name"])
    return hosts
