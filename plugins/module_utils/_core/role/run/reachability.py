# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choices when an operation needs every host of the group, and Ansible cannot connect to some."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Advice, Text, advise, in_order, join_advice
from ...refusals.refusal import Refusal
from ...state.quorum import Quorum
from .state import Run

_ERROR_LENGTH = 500


def connection_errors(run: Run) -> dict[str, str]:
    """Returns the error of each host to which the role's first task could not connect."""
    results = {host: run.of(host).read("options", shared=False) or {} for host in (*run.play_hosts, *run.excluded)}
    return {host: result["connection_error"] for host, result in results.items() if "connection_error" in result}


def connected_hosts(run: Run) -> t.Iterator[Run]:
    """Yields the state of each host in the play that the role could reach. The task's own host may be missing."""
    return (host for host in map(run.of, run.play_hosts) if host.maybe_options)


def outside_limit(run: Run) -> list[str]:
    """Returns the group's hosts that --limit excludes, or an empty list if no host of the play is reachable."""
    return next((host.outside_limit for host in connected_hosts(run)), [])


def member_hosts(run: Run) -> list[Run]:
    """Returns the reachable hosts that have a member, and from which the cluster can therefore be queried."""
    hosts = (*connected_hosts(run), *(host for host in map(run.of, run.excluded) if host.maybe_options))
    return [host for host in hosts if host.options["is_deployed"] or host.options["instance"]]


def host_unreachable(run: Run, errors: t.Mapping[str, str], members: t.Sequence[MemberData]) -> Refusal:
    """Returns the refusal for unreachable hosts, with the user's choices.

    `errors` has the connection error of each host. `members` is empty if the cluster could not be queried.
    """
    hosts = ", ".join(errors)
    evidence = "; ".join(
        f"{host}: {' '.join(error.split())[:_ERROR_LENGTH].rstrip('.')}" for host, error in errors.items()
    )
    wait = f"Wait for {hosts} to return or repair the connection, then run this again. "
    return Refusal(
        codes.HOST_UNREACHABLE,
        f"this playbook needs every host of the group, but Ansible cannot connect to {hosts} ({evidence})",
        wait + _choices(run, hosts, members),
    )


def check_any_reachable(run: Run, responding: t.Sequence[str]) -> t.Iterator[Refusal]:
    """Refuses `recover` if no host has responded to a ping. One reachable host is enough to continue."""
    if not responding:
        hosts = ",".join(run.unreachable or ())
        step = f"Check the network and Ansible's login (ansible {hosts} -m ping), and run this again."
        yield Refusal(
            codes.HOST_UNREACHABLE, "no host in the group is reachable", in_order(step, terms.IF_ALL_HOSTS_ARE_LOST)
        )


def _choices(run: Run, hosts: str, members: t.Sequence[MemberData]) -> Text:
    """Returns what the user can do other than wait for the unreachable `hosts`, given the cluster's `members`."""
    host_run = next(connected_hosts(run), None)
    leave = f"take {hosts} out of the group"
    if host_run is None:
        unlimited = ", and run without --limit" if run.play.is_limited else ""
        return in_order(
            f"No host of this run is reachable, so check the network and Ansible's login{unlimited}.",
            terms.IF_ALL_HOSTS_ARE_LOST,
        )
    if host_run.operation.restores and not host_run.operation.uses_survivor:
        return f"Or make sure that etcd cannot run there, and {leave}."
    if not member_hosts(run):
        template = "No reachable host has a member. For a new cluster, you can {}. For a lost one, do that and run {}."
        return advise(template, leave, terms.RESTORE)
    recover = advise("recover the cluster from the remaining members ({}).", terms.playbook("recover"))
    if not members:
        template = "No member could be queried. To start stopped ones, {} and run {}. If a majority is lost, {}"
        return advise(template, leave, terms.START, recover)
    absent = _members_without_host(host_run, members)
    dead = [member for member in absent if not member["healthy"]]
    voters = [member for member in members if not member["is_learner"]]
    if not absent:
        return f"The cluster has no member there, so you can also {leave}."
    if not Quorum(len(voters), sum(voter not in dead for voter in voters)).holds:
        return "The other members are no majority. If the loss is permanent, " + recover
    if not Quorum(len(voters), sum(voter["healthy"] for voter in voters)).holds:
        return advise("To restore quorum meanwhile, {} and start the other members ({}).", leave, terms.START)
    if not dead:
        return f"etcd is still healthy there ({', '.join(map(_name, absent))}), so check Ansible's address and login."
    removals = join_advice("; ", (terms.playbook("remove", member=_name(member)) for member in dead))
    remove = advise("If the loss is permanent, run {}, and then {}.", removals, leave)
    if host_run.operation.removes_cluster:
        return remove
    return remove + _replacement_advice(hosts, dead, len(absent))


def _members_without_host(run: Run, members: t.Sequence[MemberData]) -> list[MemberData]:
    """Returns the members whose name and peer URLs match no reachable host."""
    names = set()
    urls: set[str] = set()
    for options in run.options_of.values():
        names.add(options["member_name"])
        urls.update(options["peer_urls"])
    return [member for member in members if member["name"] not in names and urls.isdisjoint(member["peer_urls"])]


def _replacement_advice(hosts: str, dead: t.Sequence[MemberData], absent_count: int) -> Advice:
    """Returns how to replace the dead members. `absent_count` is the number of members without a reachable host."""
    add = advise(" You can then add a member ({}).", terms.ADD_MEMBER)
    swap = advise(" Or swap {} for a new host in the group, and run {}.", hosts, terms.rebuild(dead[0]["name"]))
    # `replace` removes only one member, and only by its name.
    if absent_count == 1 and dead[0]["name"]:
        return Advice(swap, foreign=add)
    return add


def _name(member: MemberData) -> str:
    """Returns the member's name, or its hexadecimal ID if it has no name."""
    return member["name"] or f"0x{member['id']}"
