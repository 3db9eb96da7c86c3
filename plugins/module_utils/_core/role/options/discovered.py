# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the defaults of a host's variables from what discovery has found there."""

from __future__ import annotations

import typing as t

from ...options import entry_points
from ...options.variables import PREFIX, with_prefix
from ...records.discovery import Data, Discovery, InstanceData
from ...records.options import HostFacts, Variables
from ...refusals.refusal import Refusal
from ..existing.adopted_variables import adopted_variables
from ..existing.selection import discovered_variables, host_facts, select_instance, stays_foreign
from ..install.addresses import replaced_address
from ..install.installation import host_defaults
from ..run.operations import OPERATIONS


class Discovered(t.NamedTuple):
    """The result of discovery on one host, and what follows from it for the role's variables."""

    found: Discovery
    # Another tool's instance that the run operates or replaces. Empty if there is none.
    instance: InstanceData
    facts: HostFacts
    # The values that replace the role's defaults, by the full names of their variables.
    defaults: Data
    # The variables that `adopt` would save, without their prefix.
    adoptable: Data
    # The address of the existing member. Empty on a new host.
    address: str
    # The variables to validate, which are fewer on another tool's cluster.
    scope: entry_points.Scope


def interpret(
    discovery: Discovery, variables: Variables, explicit: list[str], entry_point: str
) -> Discovered | Refusal:
    """Selects the host's etcd instance, and derives defaults from it. `explicit` names the variables that are set."""
    instance = select_instance(
        discovery.get("instances", []),
        variables,
        explicit,
        entry_point,
        discovery.get("unknown", []),
        discovery.get("was_uninstalled", False),
    )
    if isinstance(instance, Refusal):
        return instance

    facts = host_facts(discovery, variables.get("service", ""), instance)
    adoptable: Data = {}
    if instance and OPERATIONS[entry_point].takes_over:
        adoptable = adopted_variables(instance, variables)
    values = {
        **host_defaults(variables, facts, entry_point),
        **discovered_variables(instance, entry_point),
        **adoptable,
    }
    defaults = {PREFIX + name: value for name, value in values.items() if name not in explicit}
    address = values.get("address") or discovery.get("address") or replaced_address(instance, discovery)

    if stays_foreign(instance, entry_point):
        scope = entry_points.foreign_scope(entry_point, defaults)
    else:
        scope = entry_points.scope_of(entry_point, with_prefix(variables))
    return Discovered(discovery, instance, facts, defaults, adoptable, address, scope)
