# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of `status` and `check`."""

from __future__ import annotations

import textwrap
import typing as t

from ..archive.health import archive_summary
from ..backup.backups import backup_summary
from ..diagnosis.observation import Observation
from ..refusals import refusal as codes
from ..refusals.advice import wording
from ..state.finding import FAILURE, Finding
from ..state.sizes import size_text
from .lines import labeled, wrap

COLUMNS = 80
HEAD = ("MEMBER", "ROLE", "VERSION", "STORAGE", "DB SIZE", "IN USE", "QUOTA", "LAG", "STATE")
ENDPOINTS_HEAD = ("ENDPOINT", "VERSION", "STORAGE", "STATE")
# Numeric columns are right-aligned.
RIGHT = frozenset(("DB SIZE", "IN USE", "QUOTA", "LAG"))
# Omitted when empty: older etcd versions and unresponsive members do not report these.
OPTIONAL = frozenset(("STORAGE", "QUOTA"))
UNKNOWN = "-"
GAP = "  "
# These findings say that the run's variables do not describe the cluster, and nothing about its health.
_ABOUT_VARIABLES = frozenset(
    (codes.VARIABLES_NOT_LOADED, codes.CLUSTER_NAME_MISMATCH, codes.DATA_DIR_CHANGED, codes.WAL_DIR_CHANGED)
)

Found = t.Mapping[str, t.Any]
Row = t.Tuple[str, ...]


def status_text(seen: Observation, findings: t.Sequence[Finding]) -> str:
    cluster = seen.cluster
    if "endpoints" in cluster:
        state = list(_endpoints(cluster))
    elif "msg" in cluster and "members" not in cluster:
        state = ["etcd cluster: CANNOT BE QUERIED"]
    else:
        state = [*_head(cluster), "", *_table([HEAD, *map(_row, cluster["members"])]), *_figures(cluster["members"])]
        # etcd can serve requests with a full disk, or with data that differs.
        failures = {finding.code for finding in findings if finding.severity == FAILURE}
        if seen.hosts and cluster["healthy"] and failures - _ABOUT_VARIABLES:
            state[0] += ", but NEEDS ATTENTION"
    backups = backup_summary(seen.backups, seen.wals) + archive_summary(seen.results)
    problems = [line for one in findings for line in _finding(one, seen.context)]
    return "\n\n".join("\n".join(part) for part in (state, backups, problems) if part) + "\n"


def check_text(seen: Observation, findings: t.Iterable[Finding]) -> str:
    lines = []
    for one in findings:
        lines.append(f"{one.severity.upper()}: {one.text(seen.context)}")
        lines += [f"  {one.code}: {'; '.join(one.evidence)}"] if one.evidence else []
    return "\n".join([*(lines or ["All is well."]), *backup_summary(seen.backups), *archive_summary(seen.results)])


def _finding(one: Finding, context: str) -> list[str]:
    step = wording(one.next_step, context)
    details = labeled({"  Evidence": one.evidence, "  Next": [step] if step else []})
    return [*wrap(f"{one.message} [{one.code}]" if details else one.message, "! ", "  "), *details]


def _head(cluster: Found) -> list[str]:
    quorum = cluster["quorum"]
    health = "healthy" if cluster["healthy"] else "NOT HEALTHY" if cluster["has_quorum"] else "WITHOUT QUORUM"
    failures = "1 more failure" if quorum["fault_tolerance"] == 1 else f"{quorum['fault_tolerance']} more failures"
    return [
        "etcd cluster {}: {}".format(cluster["cluster_id"], health),
        "{healthy} of {voters} voters healthy, quorum {size}, tolerates {failures}".format(failures=failures, **quorum),
        *_versions(cluster),
    ]


def _versions(cluster: Found) -> t.Iterator[str]:
    version, downgrade = cluster.get("cluster_version"), cluster.get("downgrade") or {}
    details = [f"cluster version {_minor(version)}"] if version else []
    if downgrade.get("enabled"):
        details.append(f"a downgrade to {_minor(downgrade['target_version'])} is in progress")
    if details:
        yield ", ".join(details)


def _minor(version: str | None) -> str:
    """Shorten `3.6.0` to `3.6`: cluster and storage versions have no meaningful patch number."""
    return ".".join(version.split(".")[:2]) if version else UNKNOWN


def _endpoints(failed: Found) -> t.Iterator[str]:
    """The status of a cluster that cannot process logins."""
    is_lost = failed["refusal"]["code"] == "no_quorum"
    yield f"etcd cluster: {'WITHOUT QUORUM' if is_lost else 'TOO BUSY TO PROCESS LOGINS'}"
    yield "login is unavailable, so only the unauthenticated status is shown"
    yield ""
    yield from _table([ENDPOINTS_HEAD, *map(_endpoint_row, failed["endpoints"])])


def _endpoint_row(found: Found) -> Row:
    state = (found["reason"] or "healthy") if found["answers"] else "DOWN"
    state += "".join(f", {check} failed" for check in found["failed_checks"])
    return (found["endpoint"], found["version"] or UNKNOWN, _minor(found["storage_version"]), state)


def _figures(members: t.Sequence[Found]) -> t.Iterator[str]:
    """Quotas and feature gates, each with the members that have it."""
    quotas = _by_value(members, lambda member: _bytes(member["db_size_quota"]) if member.get("db_size_quota") else "")
    gates = _by_value(members, lambda member: ", ".join(member.get("feature_gates") or ()))
    lines = [f"quota {value}: {', '.join(names)}" for value, names in quotas.items()]
    lines += [f"feature gates {value}: {', '.join(names)}" for value, names in gates.items()]
    if lines:
        yield ""
    for line in lines:
        yield from textwrap.wrap(line, COLUMNS, subsequent_indent="  ")


def _by_value(members: t.Sequence[Found], value_of: t.Callable[[Found], str]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for member in members:
        if value_of(member):
            found.setdefault(value_of(member), []).append(member["name"] or member["id"])
    return found


def _row(member: Found) -> Row:
    return (
        member["name"] or member["id"],
        member["role"],
        member["version"] or UNKNOWN,
        _minor(member.get("storage_version")),
        _bytes(member["db_size"]),
        _bytes(member["db_size_in_use"]),
        UNKNOWN if member.get("db_quota_used") is None else f"{member['db_quota_used']} %",
        UNKNOWN if member["raft_lag"] is None else str(member["raft_lag"]),
        _state(member),
    )


def _state(member: Found) -> str:
    if member.get("receiving_snapshot"):
        return "receiving snapshot"
    if not member["started"]:
        return "not started"
    if not member["reachable"]:
        return "DOWN"
    if member["alarms"]:
        return "ALARM " + " ".join(member["alarms"])
    if not member["healthy"]:
        return "unhealthy"
    return "healthy" if member["progress"] is None else f"{int(member['progress'])} % caught up"


def _bytes(number: int | None) -> str:
    return UNKNOWN if number is None else size_text(number)


def _table(rows: list[Row]) -> list[str]:
    columns = [column for column in zip(*rows) if column[0] not in OPTIONAL or set(column[1:]) != {UNKNOWN}]
    lines = zip(*(_column(column) for column in columns))
    return [GAP.join(cells).rstrip() for cells in lines]


def _column(cells: t.Sequence[str]) -> list[str]:
    width = max(map(len, cells))
    return [cell.rjust(width) if cells[0] in RIGHT else cell.ljust(width) for cell in cells]
