# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a run lacks some hosts of its group, and how to include them."""

from __future__ import annotations

import typing as t


class PlayHosts(t.NamedTuple):
    """The hosts of the current Ansible play."""

    # The hosts that the play's pattern and the limit select.
    selected: t.Sequence[str] = ()
    # Those of them that Ansible has not dropped after a failure, and those in the current batch.
    active: t.Sequence[str] = ()
    batch: t.Sequence[str] = ()
    is_limited: bool = False

    @property
    def dropped(self) -> list[str]:
        """The hosts that were unreachable, or have failed or ended, in an earlier task or play."""
        return [host for host in self.selected if host not in self.active]

    def step_to_include(self, absent: t.Iterable[str]) -> str:
        """Returns advice on including the absent hosts in the run. It names only the causes that apply to this run."""
        return " ".join(dict.fromkeys(map(self._step_for, absent)))

    def _step_for(self, host: str) -> str:
        """Returns advice on including an absent host, depending on the point at which Ansible has excluded it."""
        if host in self.batch:
            return "Remove run_once from the role, and give it a condition that is true on all hosts of the group."
        if host in self.active:
            return "Run the role in a play without serial."
        if host in self.selected:
            return "Correct the earlier failure on those hosts, or run the collection's playbook instead of this one."
        if self.is_limited:
            return "Run without --limit, in a play that has the whole group."
        return "Run the role in a play that has the whole group."


def play_hosts_of(variables: t.Mapping[str, t.Any]) -> PlayHosts:
    """Reads the hosts of the play from the variables of a task."""
    return PlayHosts(
        selected=list(variables["ansible_play_hosts_all"]),
        active=list(variables["ansible_play_hosts"]),
        batch=list(variables["ansible_play_batch"]),
        is_limited="ansible_limit" in variables,
    )
