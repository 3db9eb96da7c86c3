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
from .._step import Call, Step
from .change import data_paths

_ATTEMPTS = 3


def _read_member_data(step: Step, host: str, **args: t.Any) -> dict[str, t.Any]:
    return step.call(Call("member_data", {**data_paths(step.run.of(host)), **args}, required=False, host=host))


def read_digests(step: Step, hosts: t.Mapping[str, Observed], revision: int | None = None) -> dict[str, Copy]:
    """Returns digests of each host's keys at `revision`. A host whose database cannot be read has no digests.

    Without `revision`, any two hosts get a digest at the last revision that both have. The hosts take turns, so that
    only one member's disk is busy.
    """
    # The inspection of the hosts saves a call on each, unless etcd has compacted since.
    request = _request([observed["history"] for observed in hosts.values()], revision)
    for _attempt in range(_ATTEMPTS):
        copies = {host: _copy_from_result(_read_member_data(step, host, digest=request)) for host in hosts}
        if all(copy.digests or copy.damage for copy in copies.values()):
            break
        previous = request
        request = _request([_read_member_data(step, host).get("data", {}) for host in hosts], revision)
        if request["compacted"] == previous["compacted"]:
            break
    return copies


def _request(databases: t.Sequence[t.Mapping[str, t.Any]], revision: int | None) -> dict[str, t.Any]:
    """Returns the option `digest` of member_data that makes the digests of these databases comparable."""
    revisions = sorted({database["revision"] for database in databases if database.get("revision")})
    return {
        "compacted": max((database.get("compacted_revision") or 0 for database in databases), default=0),
        "revisions": revisions if revision is None else [revision],
    }


def compare(step: Step, hosts: t.Mapping[str, Observed]) -> dict[str, Copy]:
    """Returns digests of each host's keys and, if they differ, whether each database was copied from a leader."""
    copies = read_digests(step, hosts)
    if all(digests_match(first, second) for first, second in itertools.combinations(copies.values(), 2)):
        return copies
    return {
        host: copy._replace(was_copied=_read_member_data(step, host, origin=True).get("was_copied"))
        for host, copy in copies.items()
    }


def _copy_from_result(result: t.Mapping[str, t.Any]) -> Copy:
    digests = {int(revision): digest for revision, digest in result.get("digests", {}).items()}
    return Copy(digests, result.get("damage", ""), problem=result.get("problem", result.get("msg", "")))
