# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that remove the rule on later writes. The short run of seeded disasters must catch them by itself."""

from __future__ import annotations

from .fault import Fault

RULE_FAULTS = (
    Fault(
        "plugins/module_utils/_core/backup/later_writes/rule.py",
        "no file shows a later write",
        "        if _is_relevant(state, identified, known, name) and",
        "        if False and",
    ),
    Fault(
        "plugins/module_utils/_core/backup/recovery.py",
        "a recovery ignores later writes",
        "    if not later:\n        return None\n    accept",
        "    if later is not None:\n        return None\n    accept",
    ),
    Fault(
        "plugins/plugin_utils/_steps/later_writes.py",
        "a restore ignores later writes",
        "    if not later:\n",
        "    if later is not None:\n",
    ),
)
