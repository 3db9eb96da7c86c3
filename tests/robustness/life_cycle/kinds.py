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
    """`choices` returns the possible values of each option. If one has none, the step is not possible."""

    act: Callable[..., object]
    category: str
    weight: float
    choices: Callable[[Life], Mapping[str, Iterable]]
    changes: int = 0
    """About how many results of the playbook report a change. It is killed after one of them."""
    modes: tuple[str, ...] = ()
    codes: tuple[str, ...] = ()
    """`check` must name the fault with one of these, if it is the only one."""


KINDS: dict[str, Kind] = {}


def step(category: str, weight: float = 1, choices=lambda life: {}, **options):
    def register(act):
        KINDS[act.__name__] = Kind(act, category, weight, choices, **options)
        return act

    return register


def only_if(condition: object) -> dict[str, list]:
    return {} if condition else {"impossible": []}


def reachable(life: Life) -> list[str]:
    return [host for host in life.site.group if host not in life.site.lost]


def with_data(life: Life) -> list[str]:
    return [
        host for host in reachable(life) if life.state.hosts[host]["data"] and not life.state.hosts[host]["is_full"]
    ]


def serving(life: Life) -> list[str]:
    return [host for host, one in life.state.serving(life.ledger.cluster_id).items() if one["password"]]
