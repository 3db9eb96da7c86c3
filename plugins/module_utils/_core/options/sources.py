# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Distinguishes a role variable that the user has deleted from one that Ansible has not loaded in this run.

A deployment records which variables were set, and the invocations of ansible-playbook that have loaded them. Only names
are compared and recorded.
"""

from __future__ import annotations

import typing as t

from ..records.hosts import Inputs, Invocation
from .variables import VARIABLES

RECORDED = tuple(name for name, variable in VARIABLES.items() if not variable.per_run)

INVENTORY = "inventory"
# The play, the role's parameters, or group_vars and host_vars beside the playbook.
PLAYBOOK = "playbook"
EXTRA_FILE = "extra_file"
# -e NAME=VALUE is meant for one run.
COMMAND_LINE = "command_line"


class Definitions(t.NamedTuple):
    """The variable definitions that Ansible has loaded for one host. Templates are not evaluated."""

    effective: t.Mapping[str, t.Any]
    defaults: t.Mapping[str, t.Any]
    # The variables of the host and of each of its groups.
    inventory: t.Sequence[t.Mapping[str, t.Any]]
    # The names of all extra variables, and of those that come from files.
    extra: t.Container[str]
    in_files: t.Container[str]


class Sources(t.NamedTuple):
    """The playbooks, inventories and extra-vars files of a run, and the origin of each role variable that it sets."""

    origins: t.Mapping[str, str]
    # How often the inventory defines each variable.
    in_inventory: t.Mapping[str, int]
    playbooks: t.Sequence[str]
    inventories: t.Sequence[str]
    # The name of each file of extra variables, with the variables that it defines.
    extra_files: t.Sequence[tuple[str, t.Sequence[str]]]
    # The variables that `adopt` may save with another value than the default.
    adoptable: t.Sequence[str] = ()

    def after_saving(self, saved: t.Container[str]) -> Sources:
        """Returns the sources as they will be once `adopt` has saved these variables in the inventory."""
        saved_origins = {name: INVENTORY for name in self.adoptable if name in saved}
        return self._replace(origins={**self.origins, **saved_origins})


def origins_of(definitions: Definitions, is_same: t.Callable[[t.Any, t.Any], bool]) -> dict[str, str]:
    """Returns where each role variable is set: INVENTORY, PLAYBOOK, EXTRA_FILE or COMMAND_LINE."""
    origins = {}
    for name in RECORDED:
        if name not in definitions.effective:
            continue
        value = definitions.effective[name]
        # A variable with its default value counts as unset, because nothing is lost without it.
        is_default = is_same(value, definitions.defaults.get(name))
        if not is_default and any(name in layer and is_same(value, layer[name]) for layer in definitions.inventory):
            origins[name] = INVENTORY
        elif name in definitions.extra and name not in definitions.in_files:
            origins[name] = COMMAND_LINE
        elif not is_default:
            origins[name] = EXTRA_FILE if name in definitions.extra else PLAYBOOK
    return origins


def names_not_loaded(recorded: Inputs, sources: Sources) -> list[str]:
    """Returns the variables that an earlier deployment has recorded, and that this run seems not to have loaded.

    The result is empty if the run has every source that has provided them: the user has then deleted the missing ones.
    """
    if any(_has_sources_of(sources, invocation) for invocation in recorded["invocations"]):
        return []
    return [name for name in recorded["variables"] if not _is_loaded(name, recorded, sources)]


def _is_loaded(name: str, recorded: Inputs, sources: Sources) -> bool:
    """Returns whether this run has a definition for a variable that an earlier deployment has recorded."""
    if name in recorded["overrides"] and sources.origins.get(name) == INVENTORY:
        # The inventory's value may be the one that was overridden, unless the inventory has gained a definition.
        return sources.in_inventory[name] > recorded["overrides"][name]
    return name in sources.origins


def _has_sources_of(sources: Sources, invocation: Invocation) -> bool:
    """Returns whether this run has the playbook, inventories and extra-vars files of an earlier invocation."""
    if invocation["playbooks"] and not any(name in sources.playbooks for name in invocation["playbooks"]):
        return False
    # Generated inventories and files have other names in each run, so their number is enough.
    if len(sources.inventories) < len(invocation["inventories"]):
        return False
    if _directory_count(sources.inventories) < _directory_count(invocation["inventories"]):
        return False
    files = [name for name, _variables in sources.extra_files]
    earlier_files = invocation["extra_files"]
    has_same_files = all(files.count(name) >= earlier_files.count(name) for name in earlier_files)
    return has_same_files or len(_extra_files_defining(sources, sources.origins)) >= len(earlier_files)


def _directory_count(inventories: t.Iterable[str]) -> int:
    """Returns how many of the inventories are directories, whose recorded names end with a slash."""
    return sum(name.endswith("/") for name in inventories)


def _extra_files_defining(sources: Sources, names: t.Container[str]) -> list[str]:
    return [file for file, variables in sources.extra_files if any(name in names for name in variables)]


def inputs_to_record(recorded: Inputs | None, sources: Sources) -> Inputs | None:
    """Returns what to record after a deployment: the role variables that are set, and the invocations that load them.

    `recorded` is the previous record, if any. The result is None if there is nothing to record.
    """
    previous = recorded or Inputs(variables=[], overrides={}, invocations=[])
    # A value from `-e NAME=VALUE` lasts for one run, and hides whether the variable is still defined elsewhere.
    hidden = {name for name in previous["variables"] if sources.origins.get(name) == COMMAND_LINE}
    if hidden and not any(_has_sources_of(sources, invocation) for invocation in previous["invocations"]):
        return recorded
    origins = {name: origin for name, origin in sources.origins.items() if origin != COMMAND_LINE or name in hidden}
    if not origins:
        return None

    outside_inventory = {name for name, origin in origins.items() if origin != INVENTORY}
    # A hidden variable overrides the inventory only if it did so before.
    overriding = (outside_inventory - hidden) | hidden.intersection(previous["overrides"])
    overrides = {name: count for name, count in sorted(sources.in_inventory.items()) if name in overriding}
    needed_playbooks = []
    if hidden or PLAYBOOK in origins.values():
        needed_playbooks = list(sources.playbooks)
    current = Invocation(
        playbooks=needed_playbooks,
        inventories=list(sources.inventories),
        extra_files=_extra_files_defining(sources, outside_inventory),
    )
    if set(origins) <= set(previous["variables"]) and set(overrides) <= set(previous["overrides"]):
        invocations = _merge_invocations(previous["invocations"], current, sources)
    else:
        # It is unknown whether the other invocations load a new variable.
        invocations = [current]
    return Inputs(variables=sorted(origins), overrides=overrides, invocations=invocations)


def _merge_invocations(recorded: t.Iterable[Invocation], current: Invocation, sources: Sources) -> list[Invocation]:
    """Returns the invocations of ansible-playbook that are known to load all role variables after this run.

    A recorded invocation is dropped if variables have moved to a source that it lacks. `current` is added unless this
    run, which `sources` describes, has all the sources of a remaining invocation.
    """
    kept = []
    for invocation in recorded:
        is_outdated = _has_sources_of(sources, invocation) and _needs_more_sources(current, invocation)
        if not is_outdated:
            kept.append(invocation)
    if any(_has_sources_of(sources, invocation) for invocation in kept):
        return kept
    return [*kept, current]


def _needs_more_sources(current: Invocation, earlier: Invocation) -> bool:
    """Returns whether variables have moved to a playbook or an extra-vars file that an earlier invocation lacks."""
    has_more_files = len(current["extra_files"]) > len(earlier["extra_files"])
    return has_more_files or bool(current["playbooks"] and not earlier["playbooks"])


def command_of(invocation: Invocation) -> str:
    """Returns the arguments of ansible-playbook that repeat a recorded invocation."""
    inventories = [f"-i {name}" for name in invocation["inventories"]]
    extra_files = [f"-e @{name}" for name in invocation["extra_files"]]
    return " ".join([*inventories, *extra_files, *invocation["playbooks"][:1]])
