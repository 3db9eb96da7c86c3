# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decorators with which a step of the role declares where it runs and whether it writes. `Step` enforces both."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..module_utils._core.role.data.disposal import decided_disposal
from ..module_utils._core.role.data.former_hosts import leaving_host
from ..module_utils._core.role.run.group import lease_host, other_host, query_host
from ..module_utils._core.role.run.requests import survivor_host
from ..module_utils._core.role.run.state import Run

Function = t.TypeVar("Function", bound=t.Callable[..., t.Any])


class Place(t.NamedTuple):
    """The machine on which a step runs its modules."""

    # Returns the inventory hostname, or None for the controller.
    host: t.Callable[[Run], str | None]
    # With a condition, the task runs on every host to renew its lease, and then does nothing on the others.
    condition: str = ""
    is_ca_host: bool = False
    # The task runs once, and renews the leases of all hosts.
    renews_all: bool = False


EACH_HOST = Place(lambda run: run.host)
MOVE_HOST = Place(lambda run: run.move["host"], "the move concerns this host's member")
MOVE_QUERY_HOST = Place(query_host, renews_all=True)
MOVE_OTHER_HOST = Place(lambda run: other_host(run.of(run.move["host"])), renews_all=True)
CONTROLLER = Place(lambda _run: None)
CA_HOST = Place(lambda run: run.desired["ca_host"] if run.desired["ca_is_remote"] else None, is_ca_host=True)
QUERY_HOST = Place(query_host)
FIRST_HOST = Place(lease_host)
SURVIVOR = Place(survivor_host)
BACKUP_HOST = Place(lambda run: decided_disposal(run)["backup_host"] or query_host(run))
KEYS_HOST = Place(lambda run: run.key_plan["file"]["host"], renews_all=True)
LEAVING_HOST = Place(lambda run: leaving_host(run) or None)
# The current items of loops.
CLIENT = Place(lambda run: run.client["host"])
CA_KEY_HOST = Place(lambda run: run.ca_import["host"])
LEASED_HOST = Place(lambda run: run.leased_host)


@dataclass(frozen=True)
class Scope:
    """A decorator that registers a function as a step, with where it runs and whether it may write."""

    place: Place
    writes: bool
    renews_lease: bool

    def __call__(self, function: Function) -> Function:
        STEPS[f"{function.__module__.rpartition('.')[2]}.{function.__name__}"] = function, self
        return function


# `members.restart` is the function `restart` in _steps/members.py.
STEPS: dict[str, tuple[t.Callable[..., t.Any], Scope]] = {}


def reads(place: Place) -> Scope:
    """Returns the decorator for a step whose modules always run in check mode."""
    return Scope(place, writes=False, renews_lease=False)


def writes(place: Place, renews_lease: bool = True) -> Scope:
    """Returns the decorator for a step that may write, unless the run is read-only or has lost its lease."""
    return Scope(place, writes=True, renews_lease=renews_lease)
