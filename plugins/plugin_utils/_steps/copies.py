# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reads digests of the members' databases, for a diagnosis and before a wipe."""

from __future__ import annotations

import typing as t

from ...module_utils._core.diagnosis.observation import Copy
from .._step import Call, Step
from .change import data_paths


def _call(step: Step, host: str, **args: t.Any) -> dict[str, t.Any]:
    return step.call(Call("member_data", {**data_paths(step.run.of(host)), **args}, required=False, host=host))


def digest(step: Step, host: str, compacted: int, revisions: t.Iterable[int], origin: bool = False) -> Copy:
    """A host on which the module fails has no digests."""
    found = _call(step, host, digest={"compacted": compacted, "revisions": sorted(set(revisions)), "origin": origin})
    digests = {int(revision): one for revision, one in found.get("digests", {}).items()}
    return Copy(digests, found.get("damage", ""), found.get("was_copied"))


def compare(step: Step, hosts: t.Sequence[str]) -> dict[str, Copy]:
    """By member name. Each pair of databases has a digest at the last revision that both have."""
    found = [_call(step, host).get("data", {}) for host in hosts]
    compacted = max((one.get("compacted_revision") or 0 for one in found), default=0)
    revisions = [one["revision"] for one in found if one.get("revision")]
    return {step.run.of(host).member_name: digest(step, host, compacted, revisions, origin=True) for host in hosts}
