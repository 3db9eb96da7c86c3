# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads digests of the members' databases, for a diagnosis and before a wipe."""

from __future__ import annotations

import typing as t

from ...module_utils._core.diagnosis.observation import Copy
from .._step import Call, Step
from .change import data_paths


def _read_member_data(step: Step, host: str, **args: t.Any) -> dict[str, t.Any]:
    return step.call(Call("member_data", {**data_paths(step.run.of(host)), **args}, required=False, host=host))


def read_digests(step: Step, hosts: t.Sequence[str], revision: int | None = None) -> dict[str, Copy]:
    """Returns digests of each host's keys at `revision`. A host whose database cannot be read has no digests.

    Without `revision`, any two hosts get a digest at the last revision that both have, and the result also says
    whether each database was copied from another member.
    """
    databases = [_read_member_data(step, host).get("data", {}) for host in hosts]
    if revision is None:
        revisions = sorted({database["revision"] for database in databases if database.get("revision")})
    else:
        revisions = [revision]
    request = {
        "compacted": max((database.get("compacted_revision") or 0 for database in databases), default=0),
        "revisions": revisions,
        "origin": revision is None,
    }
    return {host: _copy_from_result(_read_member_data(step, host, digest=request)) for host in hosts}


def _copy_from_result(result: t.Mapping[str, t.Any]) -> Copy:
    digests = {int(revision): digest for revision, digest in result.get("digests", {}).items()}
    return Copy(digests, result.get("damage", ""), result.get("was_copied"))
