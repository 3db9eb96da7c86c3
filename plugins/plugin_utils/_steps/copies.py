# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads digests of the members' databases, for a diagnosis and before a wipe."""

from __future__ import annotations

import itertools
import typing as t

from ...module_utils._core.diagnosis.copies import digests_match
from ...module_utils._core.diagnosis.observation import Copy
from ...module_utils._core.records.hosts import Observed
from ...module_utils._functions import member_data
from .._call import Call
from .._step import Result, Step
from .change import data_paths

_ATTEMPTS = 3


def _read(step: Step, host: str, call: Call[Result]) -> Result:
    return step.call(call.optional().on(host))


def _digest(step: Step, host: str, compacted: int, revisions: list[int]) -> Copy:
    data_dir = step.run.of(host).options["data_dir"]
    result = _read(step, host, Call(member_data.digest, data_dir=data_dir, compacted=compacted, revisions=revisions))
    digests = {int(revision): digest for revision, digest in result.get("digests", {}).items()}
    return Copy(digests, result.get("damage", ""), problem=result.get("problem", result.get("msg", "")))


def read_digests(step: Step, hosts: t.Mapping[str, Observed], revision: int | None = None) -> dict[str, Copy]:
    """Returns digests of each host's keys at `revision`. A host whose database cannot be read has no digests.

    Without `revision`, any two hosts get a digest at the last revision that both have. The hosts take turns, so that
    only one member's disk is busy.
    """
    # The inspection of the hosts saves a call on each, unless etcd has compacted since.
    compacted, revisions = _common_range([observed["history"] for observed in hosts.values()], revision)
    for _attempt in range(_ATTEMPTS):
        copies = {host: _digest(step, host, compacted, revisions) for host in hosts}
        if all(copy.digests or copy.damage for copy in copies.values()):
            break
        previous = compacted
        described = [_read(step, host, Call(member_data.describe, **data_paths(step.run.of(host)))) for host in hosts]
        compacted, revisions = _common_range([result.get("data", {}) for result in described], revision)
        if compacted == previous:
            break
    return copies


def _common_range(databases: t.Sequence[t.Mapping[str, t.Any]], revision: int | None) -> tuple[int, list[int]]:
    """Returns the compacted revision and the revisions that make the digests of these databases comparable."""
    compacted = max((database.get("compacted_revision") or 0 for database in databases), default=0)
    revisions = sorted({database["revision"] for database in databases if database.get("revision")})
    return compacted, revisions if revision is None else [revision]


def compare(step: Step, hosts: t.Mapping[str, Observed]) -> dict[str, Copy]:
    """Returns digests of each host's keys and, if they differ, whether each database was copied from a leader."""
    copies = read_digests(step, hosts)
    if all(digests_match(first, second) for first, second in itertools.combinations(copies.values(), 2)):
        return copies
    origins = {host: _read(step, host, Call(member_data.origin, **data_paths(step.run.of(host)))) for host in copies}
    return {host: copy._replace(was_copied=origins[host].get("was_copied")) for host, copy in copies.items()}
