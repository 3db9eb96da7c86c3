# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""An adopted member whose unit the previous tool has overwritten, without restarting it."""

from __future__ import annotations

from ...config.sources import changed_settings
from ...discovery.launch import normal_path
from ...records.discovery import Discovery, InstanceData
from ...records.options import Variables
from ..run.operations import OPERATIONS
from .selection import describe, is_unit


def reclaim_unit(found: Discovery, options: Variables, entry_point: str) -> tuple[Discovery, list[str]]:
    """For `adopt`, such a member is still the role's: nothing in the new unit is in effect. Also returns warnings."""
    for one in found.get("instances", ()) if OPERATIONS[entry_point].takes_over else ():
        if _is_overwritten(one, options):
            own: InstanceData = {
                **one,
                "managed": True,
                "unit_binary": one["binary"],
                "config_dir": options["config_dir"],
            }
            instances = [own if other is one else other for other in found["instances"]]
            return {**found, "instances": instances}, [_warning(one)]
    return found, []


def _is_overwritten(one: InstanceData, options: Variables) -> bool:
    """The inventory must have the variables of the first adoption, because none are discovered."""
    is_meant = is_unit(one, options.get("service", "")) and "config_dir" in options
    has_same_data = one["settings"]["data-dir"] == normal_path(options.get("data_dir", ""))
    is_replaceable = not (one["managed"] or one["overriding_drop_ins"])
    return is_meant and has_same_data and is_replaceable and one["started_by_role"]


def _warning(one: InstanceData) -> str:
    pending = ", ".join(changed_settings(one["settings"], one["next_settings"] or one["settings"]))
    discarded = f" Its values for {pending} are not applied; the inventory decides." if pending else ""
    return f"Another tool has overwritten {describe(one)}. The role's unit replaces that file again.{discarded}"
