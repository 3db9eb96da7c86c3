# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a module that has no recorded one: the samples of its RETURN block, for a healthy cluster."""

from __future__ import annotations

from tests.support.documentation import _returns
from tests.unit.plugins.module_utils._core.role.runs import member

_MEMBERS = [member(number) for number in (1, 2, 3)]
_DATA = {
    "directories": ["/data/member"],
    "cluster_id": "c1",
    "member_id": "a3",
    "member_ids": ["a1", "a2", "a3"],
    "revision": 9,
    "compacted_revision": 0,
    "past_revisions": [],
    "raft_index": 20,
    "size": 4096,
    "v2_keys": [],
    "modified": 1.0,
    "authentication": False,
}
_HEALTHY = {
    **{name: [] for name in ("plan", "sequence", "concerns", "findings", "unknown", "backup_units", "expiring")},
    "cluster_id": "c1",
    "rejection": None,
    "data": _DATA,
    "digests": {"9": "digest"},
    "damage": "",
}
_ONLY_ON_FAILURE = ("refusal", "error", "permission_denied", "offsite_error", "endpoints")


def sample(module):
    returns = _returns(module)
    result = {name: _HEALTHY.get(name, one.get("sample")) for name, one in returns.items()}
    if module in ("etcd_cluster_info", "etcd_cluster_plan"):
        details = {**result["members"][0], "db_size_in_use": 4096, "revision": 9} if result["members"] else {}
        result["members"] = [{**details, **one} for one in _MEMBERS]
    kept = {name: one for name, one in result.items() if name not in _ONLY_ON_FAILURE or module == "client_files"}
    return {"changed": False, **kept}
