# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The query of `check`, which hashes the members' data only if that is safe."""

from __future__ import annotations

import typing as t

from ...module_utils._core.records.cluster import StatusData
from ...module_utils._core.refusals.advice import PLAYBOOK
from ...module_utils._core.role.report.evidence import query_options
from ...module_utils._core.role.report.hashing import reason_not_to_hash
from ...module_utils._core.role.run.group import desired_members
from .._action import Result
from .._step import Call, Step, tolerated


def compared(step: Step) -> Result:
    """The result of etcd_cluster_info. A later task reports any error."""
    found, wanted = _query(step, with_hashes=False), step.run.options["check_hashes"]
    if wanted is False or "concerns" not in found or found["quorum"]["voters"] < 2:
        return found
    # Before 3.4, etcd does not report the size in use.
    size = max(member["db_size_in_use"] or member["db_size"] or 0 for member in found["members"])
    reason = reason_not_to_hash(t.cast(StatusData, found), size, is_required=bool(wanted))
    if reason is None:
        return _query(step, with_hashes=True)
    return {
        **found,
        "concerns": [*found["concerns"], {"code": reason.code, "message": reason.text(PLAYBOOK)}],
        "findings": [*found["findings"], reason.data(PLAYBOOK)],
    }


def _query(step: Step, with_hashes: bool) -> Result:
    desired = desired_members(step.run)
    args = {**query_options(step.run, step.host), "desired_members": desired, "hash": with_hashes}
    return tolerated(step.call(Call("etcd_cluster_info", args, required=False)))
