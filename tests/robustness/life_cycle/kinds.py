# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of the kinds of steps, and the hosts from which a step can choose."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from .life import Life

PLAYBOOK, INVENTORY, FAULT, OTHER = "playbook", "inventory", "fault", "other"


@dataclass(frozen=True)
class Kind:
    """A kind of step: its function, and the weight and options with which the generator draws it."""

    act: Callable[..., object]
    category: str
    weight: float
    choices: Callable[[Life], Mapping[str, Iterable]]
    """A function that returns the possible values of each option. If an option has none, the step is impossible."""
    changes: int = 0
    """The approximate number of task results that report a change. The mode `kill` ends the run after one of them."""
    modes: tuple[str, ...] = ()
    codes: tuple[str, ...] = ()
    """The finding codes for this fault. If there is no other fault, `check` must report one of them first."""


KINDS: dict[str, Kind] = {}


def step(category: str, weight: float = 1, choices=lambda life: {}, **options):
    """Returns a decorator that registers a function in KINDS under its own name."""

    def register(act):
        KINDS[act.__name__] = Kind(act, category, weight, choices, **options)
        return act

    return register


def only_if(condition: object) -> dict[str, list]:
    """Returns choices that make a step impossible unless the condition holds."""
    return {} if condition else {"impossible": []}


def reachable_hosts(life: Life) -> list[str]:
    return [host for host in life.site.group if host not in life.site.lost]


def hosts_with_data(life: Life) -> list[str]:
    """Returns the group's reachable hosts that have etcd data and whose disk is not full."""
    return [
        host
        for host in reachable_hosts(life)
        if life.state.hosts[host]["data"] and not life.state.hosts[host]["is_full"]
    ]


def serving_hosts(life: Life) -> list[str]:
    """Returns the hosts whose member serves the current cluster and accepts a known root password."""
    return [host for host, member in life.state.serving(life.ledger.cluster_id).items() if member["password"]]
