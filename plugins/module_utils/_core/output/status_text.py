# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text reports of the `status` and `check` playbooks."""

from __future__ import annotations

import textwrap
import typing as t

from ..archive.health import archive_summary
from ..backup.backups import backup_summary
from ..diagnosis.observation import Observation
from ..refusals import refusal as codes
from ..refusals.advice import wording
from ..state.finding import FAILURE, OTHER, Finding
from ..state.sizes import size_text
from .lines import labeled_lines, table, wrap

COLUMNS = 80
HEAD = ("MEMBER", "ROLE", "VERSION", "STORAGE", "DB SIZE", "IN USE", "QUOTA", "LAG", "STATE")
ENDPOINTS_HEAD = ("ENDPOINT", "VERSION", "STORAGE", "STATE")
# Numeric columns are right-aligned.
RIGHT_ALIGNED = frozenset(("DB SIZE", "IN USE", "QUOTA", "LAG"))
# Omitted when empty: older etcd versions and unresponsive members do not report these.
OPTIONAL_COLUMNS = frozenset(("STORAGE", "QUOTA"))
UNKNOWN = "-"
# These findings say that the run's variables do not describe the cluster, and nothing about its health.
_ABOUT_VARIABLES = frozenset(
    (codes.VARIABLES_NOT_LOADED, codes.CLUSTER_NAME_MISMATCH, codes.DATA_DIR_CHANGED, codes.WAL_DIR_CHANGED)
)

Data = t.Mapping[str, t.Any]
Row = t.Tuple[str, ...]


def status_text(observation: Observation, findings: t.Sequence[Finding]) -> str:
    """Returns the report of the `status` playbook: the cluster's state, its backups and its problems."""
    state = _cluster_lines(observation, findings)
    backups = backup_summary(observation.backups, observation.wals)
    backups += archive_summary(observation.results, observation.archives, observation.context)
    return _paragraphs(state, backups, *(_finding_lines(finding, observation.context) for finding in findings)) + "\n"


def check_text(observation: Observation, findings: t.Sequence[Finding]) -> str:
    """Returns the report of the `check` playbook: its verdict, the problems, and a summary of the backups."""
    if any(finding.severity == FAILURE for finding in findings):
        verdict = "The cluster needs attention."
    else:
        verdict = "There are only warnings." if findings else "All is well."
    backups = backup_summary(observation.backups)
    backups += archive_summary(observation.results, observation.archives, observation.context)
    return _paragraphs([verdict], *(_finding_lines(finding, observation.context) for finding in findings), backups)


def _paragraphs(*sections: t.Sequence[str]) -> str:
    return "\n\n".join("\n".join(lines) for lines in sections if lines)


def _cluster_lines(observation: Observation, findings: t.Sequence[Finding]) -> list[str]:
    """Returns the cluster's health and a table of its members, or what is known if the query failed."""
    cluster = observation.cluster
    if "endpoints" in cluster:
        return list(_endpoint_lines(cluster))
    if "msg" in cluster and "members" not in cluster:
        return ["etcd cluster: CANNOT BE QUERIED"]
    lines = [*_summary_lines(cluster), ""]
    lines += _table_lines([HEAD, *map(_member_row, cluster["members"])])
    lines += _quota_and_gate_lines(cluster["members"])
    # etcd can serve requests with a full disk, or with data that differs.
    failures = {finding.code for finding in findings if finding.severity == FAILURE}
    if observation.hosts and cluster["healthy"] and failures - _ABOUT_VARIABLES:
        lines[0] += ", but NEEDS ATTENTION"
    return lines


def _finding_lines(finding: Finding, context: str) -> list[str]:
    """Returns a finding's message, evidence and next step as lines. `context` selects the wording of the next step."""
    sections: dict[str, t.Sequence[str]] = {"  Evidence": finding.evidence}
    next_step = wording(finding.next_step, context)
    if next_step:
        sections["  Next"] = [next_step]
    headline = finding.message if finding.code == OTHER else f"{finding.message} [{finding.code}]"
    prefix = "! " if finding.severity == FAILURE else "! Warning: "
    return [*wrap(headline, prefix, "  "), *labeled_lines(sections)]


def _summary_lines(cluster: Data) -> list[str]:
    """Returns the first lines of the status report: the cluster's health, its quorum and its version."""
    quorum = cluster["quorum"]
    if cluster["healthy"]:
        health = "healthy"
    elif cluster["has_quorum"]:
        health = "NOT HEALTHY"
    else:
        health = "WITHOUT QUORUM"
    failures = "1 more failure" if quorum["fault_tolerance"] == 1 else f"{quorum['fault_tolerance']} more failures"
    return [
        "etcd cluster {}: {}".format(cluster["cluster_id"], health),
        "{healthy} of {voters} voters healthy, quorum {size}, tolerates {failures}".format(failures=failures, **quorum),
        *_version_lines(cluster),
    ]


def _version_lines(cluster: Data) -> t.Iterator[str]:
    """Yields a line with the cluster version and a downgrade in progress, if the cluster reports either."""
    details = []
    version = cluster.get("cluster_version")
    if version:
        details.append(f"cluster version {_minor_text(version)}")
    downgrade = cluster.get("downgrade") or {}
    if downgrade.get("enabled"):
        details.append(f"a downgrade to {_minor_text(downgrade['target_version'])} is in progress")
    if details:
        yield ", ".join(details)


def _minor_text(version: str | None) -> str:
    """Shortens `3.6.0` to `3.6`: cluster and storage versions have no meaningful patch number."""
    if not version:
        return UNKNOWN
    return ".".join(version.split(".")[:2])


def _endpoint_lines(failed_result: Data) -> t.Iterator[str]:
    """Yields the status lines of a cluster that cannot process logins, with a table of its endpoints."""
    if failed_result["refusal"]["code"] == "no_quorum":
        yield "etcd cluster: WITHOUT QUORUM"
    else:
        yield "etcd cluster: TOO BUSY TO PROCESS LOGINS"
    yield "login is unavailable, so only the unauthenticated status is shown"
    yield ""
    yield from _table_lines([ENDPOINTS_HEAD, *map(_endpoint_row, failed_result["endpoints"])])


def _endpoint_row(health: Data) -> Row:
    """Returns an endpoint's cells for the status table, in the order of ENDPOINTS_HEAD."""
    state = "DOWN"
    if health["answers"]:
        state = health["reason"] or "healthy"
    state += "".join(f", {check} failed" for check in health["failed_checks"])
    return (health["endpoint"], health["version"] or UNKNOWN, _minor_text(health["storage_version"]), state)


def _quota_and_gate_lines(members: t.Sequence[Data]) -> t.Iterator[str]:
    """Yields lines that list each quota and each set of feature gates, with the members that have it."""
    quotas = _names_by_value(members, _quota_text)
    gates = _names_by_value(members, lambda member: ", ".join(member.get("feature_gates") or ()))
    lines = [f"quota {value}: {', '.join(names)}" for value, names in quotas.items()]
    lines += [f"feature gates {value}: {', '.join(names)}" for value, names in gates.items()]
    if lines:
        yield ""
    for line in lines:
        yield from textwrap.wrap(line, COLUMNS, subsequent_indent="  ")


def _quota_text(member: Data) -> str:
    if not member.get("db_size_quota"):
        return ""
    return size_text(member["db_size_quota"])


def _names_by_value(members: t.Sequence[Data], value_of: t.Callable[[Data], str]) -> dict[str, list[str]]:
    """Groups the members' names by `value_of(member)`. Members with an empty value are left out."""
    names: dict[str, list[str]] = {}
    for member in members:
        value = value_of(member)
        if value:
            names.setdefault(value, []).append(member["name"] or member["id"])
    return names


def _member_row(member: Data) -> Row:
    """Returns a member's cells for the status table, in the order of HEAD."""
    return (
        member["name"] or member["id"],
        member["role"],
        member["version"] or UNKNOWN,
        _minor_text(member.get("storage_version")),
        _size_cell(member["db_size"]),
        _size_cell(member["db_size_in_use"]),
        _number_cell(member.get("db_quota_used"), suffix=" %"),
        _number_cell(member["raft_lag"]),
        _member_state(member),
    )


def _member_state(member: Data) -> str:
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
    if member["progress"] is None:
        return "healthy"
    return f"{int(member['progress'])} % caught up"


def _number_cell(number: int | None, suffix: str = "") -> str:
    return UNKNOWN if number is None else f"{number}{suffix}"


def _size_cell(number: int | None) -> str:
    return UNKNOWN if number is None else size_text(number)


def _table_lines(rows: list[Row]) -> list[str]:
    """Returns aligned lines for rows that start with the headings. An optional column without values is omitted."""
    columns = [column for column in zip(*rows) if column[0] not in OPTIONAL_COLUMNS or set(column[1:]) != {UNKNOWN}]
    return table(zip(*columns), indent="", right_aligned=RIGHT_ALIGNED)
