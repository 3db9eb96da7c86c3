# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads digests of the members' databases, for a diagnosis and before a wipe."""

from __future__ import annotations

import typing as t

from ...module_utils._core.diagnosis.observation import Copy
from .._step import Call, Step
from .change import data_paths


def _call(step: Step, host: str, **args: t.Any) -> dict[str, t.Any]:
    return step.call(Call("member_data", {**data_paths(step.run.of(host)), **args}, required=False, host=host))


def compare(step: Step, hosts: t.Sequence[str], revision: int | None = None) -> dict[str, Copy]:
    """By host. One on which the module fails has no digests.

    Without `revision`, the origins are read too, and each pair has a digest at the last revision that both have.
    """
    stored = [_call(step, host).get("data", {}) for host in hosts]
    request = {
        "compacted": max((one.get("compacted_revision") or 0 for one in stored), default=0),
        "revisions": sorted({one.get("revision") or 0 for one in stored} - {0}) if revision is None else [revision],
        "origin": revision is None,
    }
    return {host: _copy(_call(step, host, digest=request)) for host in hosts}


def _copy(result: t.Mapping[str, t.Any]) -> Copy:
    digests = {int(revision): one for revision, one in result.get("digests", {}).items()}
    return Copy(digests, result.get("damage", ""), result.get("was_copied"))
