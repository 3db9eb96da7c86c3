# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the summary of `maintain` says about the databases and alarms."""

from __future__ import annotations

import typing as t

from ...records.cluster import Maintained
from ...state.sizes import size_text
from ...state.steps import COMPACT, DEFRAGMENT, DISARM_CORRUPT, DISARM_NOSPACE
from ..run.state import Run, label, unique

_ALARMS = {DISARM_NOSPACE: "NOSPACE", DISARM_CORRUPT: "CORRUPT"}


def _results(run: Run) -> list[Maintained]:
    """Returns the results of etcd_alarm and etcd_defrag that have changed something, or would in check mode."""
    return [result for result in (run.alarms, run.defrag) if result and result.get("changed")]


def changes(run: Run) -> t.Iterator[str]:
    """Yields a sentence for the compaction, for each defragmentation, and for each kind of alarm that was disarmed."""
    if run.alarms and run.alarms["compacted_revision"]:
        yield f"Compacted the history up to revision {run.alarms['compacted_revision']}."
    done: set[str] = set()
    for result in _results(run):
        done.update(step["action"] for step in result["done"])
        for member in result["defragmented"]:
            sizes = f"from {size_text(member['before'])} to {size_text(member['after'])}"
            # Clients may have written more than the defragmentation has freed.
            yield f"Defragmented {member['name']} {sizes}, which freed {size_text(max(member['freed'], 0))}."
    yield from (f"Disarmed the {kind} alarm." for action, kind in _ALARMS.items() if action in done)


def planned_notes(run: Run) -> t.Iterator[str]:
    """Yields what a real run would do."""
    planned = [step for result in _results(run) for step in result["plan"]]
    actions = {step["action"] for step in planned}
    if COMPACT in actions:
        yield "A real run compacts the history, as far as that is safe."
    if DEFRAGMENT in actions:
        names = unique(label(step["member"]) for step in planned if step["action"] == DEFRAGMENT)
        yield f"A real run defragments {', '.join(names)}."
    yield from (f"A real run disarms the {kind} alarm." for action, kind in _ALARMS.items() if action in actions)
    if not planned:
        yield "No database needs maintenance."
