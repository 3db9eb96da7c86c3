# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a variable that was deleted from one that Ansible has not loaded. Only names are compared and recorded."""

from __future__ import annotations

import typing as t

from ..records.hosts import Inputs, Invocation
from .variables import VARIABLES

RECORDED = tuple(name for name, one in VARIABLES.items() if not one.per_run)

INVENTORY = "inventory"
# The play, the role's parameters, or group_vars and host_vars beside the playbook.
PLAYBOOK = "playbook"
EXTRA_FILE = "extra_file"
# -e NAME=VALUE is meant for one run.
COMMAND_LINE = "command_line"


class Definitions(t.NamedTuple):
    """What Ansible has loaded for one host. Templates are not evaluated."""

    effective: t.Mapping[str, t.Any]
    defaults: t.Mapping[str, t.Any]
    # The variables of the host and of each of its groups.
    inventory: t.Sequence[t.Mapping[str, t.Any]]
    # The names of all extra variables, and of those that come from files.
    extra: t.Container[str]
    in_files: t.Container[str]


class Sources(t.NamedTuple):
    """Where a run has its variables from."""

    origins: t.Mapping[str, str]
    # How often the inventory defines each variable.
    in_inventory: t.Mapping[str, int]
    playbooks: t.Sequence[str]
    inventories: t.Sequence[str]
    # The name of each file of extra variables, with the variables that it defines.
    extra_files: t.Sequence[tuple[str, t.Sequence[str]]]
    # The variables that `adopt` may save with another value than the default.
    adoptable: t.Sequence[str] = ()

    def saving(self, saved: t.Container[str]) -> Sources:
        """As it is once these variables are in the inventory."""
        return self._replace(origins={**self.origins, **{name: INVENTORY for name in self.adoptable if name in saved}})


def origins_of(found: Definitions, is_same: t.Callable[[t.Any, t.Any], bool]) -> dict[str, str]:
    """A variable with its default value counts as unset, because nothing is lost without it."""
    origins = {}
    for name in (name for name in RECORDED if name in found.effective):
        value = found.effective[name]
        is_default = is_same(value, found.defaults.get(name))
        if not is_default and any(name in one and is_same(value, one[name]) for one in found.inventory):
            origins[name] = INVENTORY
        elif name in found.extra and name not in found.in_files:
            origins[name] = COMMAND_LINE
        elif not is_default:
            origins[name] = EXTRA_FILE if name in found.extra else PLAYBOOK
    return origins


def unloaded(recorded: Inputs, sources: Sources) -> list[str]:
    """The recorded variables that the run lacks, unless it has every source that has provided them."""
    if any(_repeats(sources, one) for one in recorded["invocations"]):
        return []
    return [name for name in recorded["variables"] if not _is_loaded(name, recorded, sources)]


def _is_loaded(name: str, recorded: Inputs, sources: Sources) -> bool:
    """The inventory's value may be the one that was overridden, unless the inventory has gained a definition."""
    if name in recorded["overrides"] and sources.origins.get(name) == INVENTORY:
        return sources.in_inventory[name] > recorded["overrides"][name]
    return name in sources.origins


def _repeats(sources: Sources, invocation: Invocation) -> bool:
    """Generated inventories and files have other names in each run, so their number is enough."""
    files = [name for name, _variables in sources.extra_files]
    has_files = all(files.count(name) >= invocation["extra_files"].count(name) for name in invocation["extra_files"])
    has_as_many = len(_files_with(sources, sources.origins)) >= len(invocation["extra_files"])
    return (
        (not invocation["playbooks"] or any(name in sources.playbooks for name in invocation["playbooks"]))
        and len(sources.inventories) >= len(invocation["inventories"])
        and _directories(sources.inventories) >= _directories(invocation["inventories"])
        and (has_files or has_as_many)
    )


def _directories(inventories: t.Iterable[str]) -> int:
    return sum(name.endswith("/") for name in inventories)


def _files_with(sources: Sources, names: t.Container[str]) -> list[str]:
    return [file for file, variables in sources.extra_files if any(name in names for name in variables)]


def next_inputs(recorded: Inputs | None, sources: Sources) -> Inputs | None:
    """The record after a deployment. None if there is nothing to record."""
    old = recorded or Inputs(variables=[], overrides={}, invocations=[])
    # A value for one run hides whether the variable is still defined elsewhere.
    hidden = {name for name in old["variables"] if sources.origins.get(name) == COMMAND_LINE}
    if hidden and not any(_repeats(sources, one) for one in old["invocations"]):
        return recorded
    origins = {name: origin for name, origin in sources.origins.items() if origin != COMMAND_LINE or name in hidden}
    if not origins:
        return None
    outside = {name for name, origin in origins.items() if origin != INVENTORY}
    overrides = {
        name: count
        for name, count in sorted(sources.in_inventory.items())
        if name in (old["overrides"] if name in hidden else outside)
    }
    needed = Invocation(
        playbooks=list(sources.playbooks) if hidden or PLAYBOOK in origins.values() else [],
        inventories=list(sources.inventories),
        extra_files=_files_with(sources, outside),
    )
    # It is unknown whether the other invocations load a new variable.
    has_new = not (set(origins) <= set(old["variables"]) and set(overrides) <= set(old["overrides"]))
    kept = [one for one in old["invocations"] if not (has_new or (_repeats(sources, one) and _needs_more(needed, one)))]
    invocations = kept if any(_repeats(sources, one) for one in kept) else [*kept, needed]
    return Inputs(variables=sorted(origins), overrides=overrides, invocations=invocations)


def _needs_more(needed: Invocation, earlier: Invocation) -> bool:
    """Whether variables have moved to a source that the earlier invocation lacks."""
    has_more_files = len(needed["extra_files"]) > len(earlier["extra_files"])
    return has_more_files or bool(needed["playbooks"] and not earlier["playbooks"])


def command_of(invocation: Invocation) -> str:
    """The arguments of ansible-playbook."""
    options = [
        *(f"-i {one}" for one in invocation["inventories"]),
        *(f"-e @{one}" for one in invocation["extra_files"]),
    ]
    return " ".join([*options, *invocation["playbooks"][:1]])
