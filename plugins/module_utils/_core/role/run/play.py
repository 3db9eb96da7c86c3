# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that a user's play applies the role to one cluster, and to the hosts that the entry point needs.

Ansible runs a `run_once` task on the first host, with that host's variables, and gives its result to all other hosts.
"""

from __future__ import annotations

import typing as t

from ...options.entry_points import Scope, scope_of
from ...options.variables import with_prefix
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from .reachability import connected_hosts
from .state import Run


def _unsupported_play(cause: str, group: str) -> Refusal:
    step = (
        f"Give the role its own play with hosts: {group}. In a larger play, use ansible.builtin.include_role with "
        f"when: inventory_hostname in groups['{group}']."
    )
    return Refusal(codes.PLAY_UNSUPPORTED, cause, step)


def _scope(run: Run) -> Scope:
    """Returns what the entry point needs: which variables, and whether all hosts of the group."""
    return scope_of(run.operation.name, with_prefix(run.host_options))


def check_keywords(host: str, group_size: int, run_once: bool, delegate_to: str | None) -> Refusal | None:
    """Refuses `run_once` and `delegate_to` on the role, if the cluster has several hosts.

    They would attribute one host's member to the others, which looks like a split brain.
    """
    if group_size < 2:
        return None
    keywords = []
    if run_once:
        keywords.append("run_once")
    if delegate_to and delegate_to != host:
        keywords.append("delegate_to")
    if not keywords:
        return None
    return Refusal(
        codes.PLAY_UNSUPPORTED,
        f"the role's tasks have inherited {' and '.join(keywords)}, but the role must inspect each host itself",
        "Apply the role to all hosts of the group, without run_once and delegate_to. It acts on the cluster only once.",
    )


def needs_lockstep(run: Run) -> bool:
    """Returns whether the run would do harm if its hosts did not wait for each other."""
    return _scope(run).needs_all_hosts or (len(run.group) > 1 and not run.operation.only_reads)


def first_host_skipped(run: Run) -> Refusal:
    """Returns the refusal for a condition that every task has inherited, and that is false on the first host."""
    group = next((host.host_options["group"] for host in connected_hosts(run)), "GROUP")
    cause = (
        f"the role's condition is false on {run.batch[0]}, the first host of the play, so Ansible skips the tasks that "
        "the role runs once for the whole cluster"
    )
    return _unsupported_play(cause, group)


def no_group_host(run: Run) -> Refusal | None:
    """Refuses a play that runs the role on no host of the cluster's group."""
    if not set(run.group).isdisjoint(run.play_hosts):
        return None
    group = run.host_options["group"]
    if not run.group:
        step = "Add the etcd hosts to it, or set etcd_cluster_group to their group."
        return Refusal(codes.INVALID_VARIABLE, f"the inventory has no hosts in the group {group}", step)
    return _unsupported_play(f"the role runs on no host of the group {group}", group)


def check_hosts(run: Run) -> Refusal | None:
    """Refuses a play that mixes clusters, omits required hosts or has the wrong variables. `run` is its first host."""
    return _several_clusters(run) or _omitted_hosts(run) or _outside_variables(run)


def _several_clusters(run: Run) -> Refusal | None:
    """Refuses a play whose hosts belong to different clusters."""
    members = [host for host in connected_hosts(run) if host.host in host.group and host.host in run.batch]
    other_groups = [host.host_options["group"] for host in members if set(host.group) != set(run.group)]
    if not other_groups:
        return None
    cause = (
        f"the role manages one cluster at a time, but etcd_cluster_group is {run.host_options['group']} on {run.host} "
        f"and {other_groups[0]} on other hosts of this play"
    )
    return _unsupported_play(cause, other_groups[0])


def _omitted_hosts(run: Run) -> Refusal | None:
    """Refuses a play that skips the role on some required hosts, whose members would then appear to have no host."""
    omitted = [host for host in run.group if host in run.batch and host not in run.play_hosts]
    if not (omitted and _scope(run).needs_all_hosts):
        return None
    return Refusal(
        codes.NEEDS_ALL_HOSTS,
        f"the play skips the role on {', '.join(omitted)}, but a safe plan requires the whole group "
        + run.host_options["group"],
        run.play.step_to_include(omitted),
    )


def required_dropped_hosts(run: Run) -> list[str]:
    """Returns the group's hosts that Ansible has dropped from the play, if the entry point needs every host."""
    return run.dropped_hosts if _scope(run).needs_all_hosts else []


def dropped_but_reachable(run: Run, hosts: t.Sequence[str]) -> Refusal:
    """Returns the refusal for hosts that Ansible has dropped from the play but can reach, which must stay members."""
    return Refusal(
        codes.NEEDS_ALL_HOSTS,
        f"Ansible can connect to {', '.join(hosts)}, but an earlier task or play has failed or ended there. A safe "
        f"plan requires the whole group {run.host_options['group']}",
        run.play.step_to_include(hosts),
    )


def _outside_variables(run: Run) -> Refusal | None:
    """Refuses a play whose first host is outside the cluster's group, and has other role variables than the group.

    Tasks with `run_once` would use that host's values, for example for the keys that encrypt a backup.
    """
    members = [with_prefix(options) for options in run.options_of.values()]
    if run.host in run.group or not members:
        return None
    own = with_prefix(run.host_options)
    differing = [name for name in _shared_variables(members, _scope(run)) if own.get(name) != members[0].get(name)]
    if not differing:
        return None
    group = run.host_options["group"]
    cause = (
        f"the role would use the variables of {run.host}, the first host of the play, which is not in the group "
        f"{group} and has other values for {', '.join(differing)}"
    )
    return _unsupported_play(cause, group)


def _shared_variables(members: list[dict[str, t.Any]], scope: Scope) -> list[str]:
    """Returns the names of the checked variables that have the same value on all members."""
    return [name for name in scope.checked if all(member.get(name) == members[0].get(name) for member in members)]


def task_skipped(cause: str) -> Refusal:
    """Returns the refusal for a run that lacks the result of one of the role's earlier tasks."""
    step = "Run the whole role, without --start-at-task, --step or ignore_errors. If you did, report this bug."
    return Refusal(codes.PLAY_UNSUPPORTED, cause, step)
