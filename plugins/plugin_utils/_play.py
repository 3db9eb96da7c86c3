# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the strategy, hosts and keywords of the play that runs the role."""

from __future__ import annotations

import typing as t

from ansible.plugins.loader import strategy_loader

from ..module_utils._core.options.controller import missing_group_refusal
from ..module_utils._core.refusals.refusal import STRATEGY_UNSUPPORTED, Refusal
from ..module_utils._core.role.run.play import check_keywords
from ..module_utils._core.role.run.state import EXCLUDED_HOST
from ._action import IN_PLAYBOOK, ROLE
from ._compat import play_of


def is_in_lockstep(task: t.Any) -> bool:
    """Returns whether the play's hosts wait for each other after each task.

    They do not with the strategy `free` and its subclasses, such as host_pinned and mitogen_free.
    """
    classes = strategy_loader.get(str(play_of(task).strategy), class_only=True).__mro__
    return not any(base.__module__.endswith((".free", "_free")) for base in classes)


def strategy_problems(task: t.Any) -> t.Iterator[Refusal]:
    """Refuses a `run_once` task that the strategy would run on every host."""
    strategy = play_of(task).strategy
    if task.run_once and not is_in_lockstep(task):
        yield Refusal(
            STRATEGY_UNSUPPORTED,
            f"the play runs with strategy {strategy}, which ignores run_once, so every host would apply the plan for "
            "the whole group",
            "Set strategy: linear for this play, or in ansible.cfg.",
        )


def check_task(task: t.Any, task_vars: t.Mapping[str, t.Any], group: str, needs_host: bool) -> Refusal | None:
    """Refuses the role's first task if it does not run on the hosts that the user means.

    Without `needs_host`, the variables describe the host completely, so the task may be delegated.
    """
    host = task_vars["inventory_hostname"]
    groups = task_vars["groups"]
    members = groups.get(group, ())
    # A playbook runs on localhost if its group has no hosts.
    if IN_PLAYBOOK in task_vars and host == "localhost" and host not in members:
        configured_groups = (task_vars["hostvars"][name].get("etcd_cluster_group") for name in groups["all"])
        return missing_group_refusal(group, groups, configured_groups)
    # The role itself inspects the hosts outside --limit in a task that runs once.
    if task_vars.get("ansible_role_name") != ROLE or EXCLUDED_HOST in task_vars:
        return None
    return check_keywords(host, len(members), task.run_once, task.delegate_to if needs_host else None)
