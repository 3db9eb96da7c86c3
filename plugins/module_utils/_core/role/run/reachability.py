# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choices when an operation needs every host of the group, and Ansible cannot connect to some."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Advice, Text, advise, in_order, joined
from ...refusals.refusal import Refusal
from ...state.quorum import Quorum
from .state import Run

_ERROR_LENGTH = 500


def connection_errors(run: Run) -> dict[str, str]:
    results = {host: run.of(host).read("options", shared=False) or {} for host in (*run.play_hosts, *run.excluded)}
    return {host: one["connection_error"] for host, one in results.items() if "connection_error" in one}


def connected(run: Run) -> t.Iterator[Run]:
    """The task's own host may be unreachable, and then has no options."""
    return (one for one in map(run.of, run.play_hosts) if one.maybe_options)


def outside_limit(run: Run) -> list[str]:
    return next((one.outside_limit for one in connected(run)), [])


def member_hosts(run: Run) -> list[Run]:
    """The hosts from which the cluster can be queried."""
    hosts = (*connected(run), *(one for one in map(run.of, run.excluded) if one.maybe_options))
    return [one for one in hosts if one.options["is_deployed"] or one.options["instance"]]


def host_unreachable(run: Run, errors: t.Mapping[str, str], members: t.Sequence[MemberData]) -> Refusal:
    """`errors` has the connection error of each host. `members` is empty if the cluster could not be queried."""
    hosts = ", ".join(errors)
    evidence = "; ".join(f"{host}: {' '.join(one.split())[:_ERROR_LENGTH].rstrip('.')}" for host, one in errors.items())
    wait = f"Wait for {hosts} to return or repair the connection, then run this again. "
    return Refusal(
        codes.HOST_UNREACHABLE,
        f"this playbook needs every host of the group, but Ansible cannot connect to {hosts} ({evidence})",
        wait + _choices(run, hosts, members),
    )


def all_unreachable(run: Run, responding: t.Sequence[str]) -> t.Iterator[Refusal]:
    """For `recover`, which has pinged the hosts and continues with any of them."""
    if not responding:
        hosts = ",".join(run.unreachable or ())
        step = f"Check the network and Ansible's login (ansible {hosts} -m ping), and run this again."
        yield Refusal(
            codes.HOST_UNREACHABLE, "no host in the group is reachable", in_order(step, terms.IF_ALL_HOSTS_ARE_LOST)
        )


def _choices(run: Run, hosts: str, members: t.Sequence[MemberData]) -> Text:
    own, leave = next(connected(run), None), f"take {hosts} out of the group"
    if own is None:
        unlimited = ", and run without --limit" if run.play.is_limited else ""
        return in_order(
            f"No host of this run is reachable, so check the network and Ansible's login{unlimited}.",
            terms.IF_ALL_HOSTS_ARE_LOST,
        )
    if own.operation.restores and not own.operation.uses_survivor:
        return f"Or make sure that etcd cannot run there, and {leave}."
    if not member_hosts(run):
        template = "No reachable host has a member. For a new cluster, you can {}. For a lost one, do that and run {}."
        return advise(template, leave, terms.RESTORE)
    recover = advise("recover the cluster from the remaining members ({}).", terms.playbook("recover"))
    if not members:
        template = "No member could be queried. To start stopped ones, {} and run {}. If a majority is lost, {}"
        return advise(template, leave, terms.START, recover)
    names = {options["member_name"] for options in own.options_of.values()}
    urls = {url for options in own.options_of.values() for url in options["peer_urls"]}
    absent = [one for one in members if one["name"] not in names and urls.isdisjoint(one["peer_urls"])]
    dead = [one for one in absent if not one["healthy"]]
    voters = [one for one in members if not one["is_learner"]]
    if not absent:
        return f"The cluster has no member there, so you can also {leave}."
    if not Quorum(len(voters), sum(voter not in dead for voter in voters)).holds:
        return "The other members are no majority. If the loss is permanent, " + recover
    if not Quorum(len(voters), sum(voter["healthy"] for voter in voters)).holds:
        return advise("To restore quorum meanwhile, {} and start the other members ({}).", leave, terms.START)
    if not dead:
        return f"etcd is still healthy there ({', '.join(map(_name, absent))}), so check Ansible's address and login."
    removals = joined("; ", (terms.playbook("remove", member=_name(one)) for one in dead))
    remove = advise("If the loss is permanent, run {}, and then {}.", removals, leave)
    return remove if own.operation.removes_cluster else remove + _replacement(hosts, dead, len(absent))


def _replacement(hosts: str, dead: t.Sequence[MemberData], absent: int) -> Advice:
    """`replace` removes only one member, and only by its name."""
    add = advise(" You can then add a member ({}).", terms.ADD_MEMBER)
    swap = advise(" Or swap {} for a new host in the group, and run {}.", hosts, terms.rebuild(dead[0]["name"]))
    return Advice(swap, foreign=add) if absent == 1 and dead[0]["name"] else add


def _name(member: MemberData) -> str:
    return member["name"] or f"0x{member['id']}"
