# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: status_table
short_description: Format the result of etcd_cluster_info as a table
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Formats the members of an etcd cluster as a table. It is at most 80 characters wide, unless names are long or a
    member has two alarms. The storage version and quota columns are omitted if they are empty.
  - If authentication is enabled and the cluster cannot process logins, the table shows the unauthenticated status of
    each endpoint instead.
options:
  _input:
    description:
      - The result of M(quorum.etcd.etcd_cluster_info), even if it failed because the cluster cannot process logins.
    type: dict
    required: true
  hosts:
    description:
      - The results of M(quorum.etcd.etcd_host_info) for the hosts. Expiring certificates from
        RV(quorum.etcd.etcd_host_info#module:expiring) and the latest backup from
        RV(quorum.etcd.etcd_host_info#module:backups) are listed below the table.
    type: list
    elements: dict
    default: []
  backup_dir:
    description:
      - The destination directory of M(quorum.etcd.etcd_backup) on the controller. The rehearsal and off-site copy
        results recorded there are included in the report.
    type: str
    default: ""
  findings:
    description:
      - Further messages to show below the table.
    type: list
    elements: str
    default: []
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    endpoints:
      - http://10.0.0.1:2379
  register: cluster

- name: Show the cluster status as a table
  quorum.etcd.show:
    text: "{{ cluster | quorum.etcd.status_table }}"
"""

RETURN = r"""
_value:
  description: The table as a multi-line string.
  type: str
"""

import textwrap
import typing as t

from ansible.errors import AnsibleFilterError

COLUMNS = 80
HEAD = ("MEMBER", "ROLE", "VERSION", "STORAGE", "DB SIZE", "IN USE", "QUOTA", "LAG", "STATE")
ENDPOINTS_HEAD = ("ENDPOINT", "VERSION", "STORAGE", "STATE")
# Numeric columns are right-aligned.
RIGHT = frozenset(("DB SIZE", "IN USE", "QUOTA", "LAG"))
# Omitted when empty: older etcd versions and unresponsive members do not report these.
OPTIONAL = frozenset(("STORAGE", "QUOTA"))
UNKNOWN = "-"
GAP = "  "

Found = t.Mapping[str, t.Any]
Row = t.Tuple[str, ...]


def status_table(
    cluster: t.Any, hosts: t.Sequence[Found] = (), backup_dir: str = "", findings: t.Sequence[str] = ()
) -> str:
    """See DOCUMENTATION. Raises AnsibleFilterError unless the input is a result of etcd_cluster_info."""
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import (
        backup_problems,
        backup_summary,
        backups_on,
    )
    from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import expiring_on, expiry_lines
    from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import (
        controller_backups,
    )

    try:
        if "endpoints" in cluster:
            return "\n".join(_endpoints(cluster)) + "\n"
        messages = [*findings, *(concern["message"] for concern in cluster["concerns"])]
        messages += expiry_lines(one for host in hosts for one in expiring_on(host))
        backups = [one for host in hosts for one in backups_on(host)] + controller_backups(backup_dir)
        summary = backup_summary(backups)
        messages += backup_problems(backups)
        return (
            "\n".join(
                [
                    *_head(cluster),
                    "",
                    *_table([HEAD, *map(_row, cluster["members"])]),
                    *_figures(cluster["members"]),
                    *(["", *summary] if summary else []),
                    *_concerns(messages),
                ]
            )
            + "\n"
        )
    except (AttributeError, KeyError, TypeError) as error:
        raise AnsibleFilterError(
            f"status_table received invalid input ({error}). Pass the result of quorum.etcd.etcd_cluster_info."
        ) from error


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
    yield from _concerns([failed["refusal"]["next_step"]])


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
    from ansible_collections.quorum.etcd.plugins.module_utils._core.state.sizes import size_text

    return UNKNOWN if number is None else size_text(number)


def _table(rows: list[Row]) -> list[str]:
    columns = [column for column in zip(*rows) if column[0] not in OPTIONAL or set(column[1:]) != {UNKNOWN}]
    lines = zip(*(_column(column) for column in columns))
    return [GAP.join(cells).rstrip() for cells in lines]


def _column(cells: t.Sequence[str]) -> list[str]:
    width = max(map(len, cells))
    return [cell.rjust(width) if cells[0] in RIGHT else cell.ljust(width) for cell in cells]


def _concerns(messages: t.Sequence[str]) -> t.Iterator[str]:
    if messages:
        yield ""
    for message in messages:
        yield from textwrap.wrap(
            "! " + message, COLUMNS, subsequent_indent="  ", break_long_words=False, break_on_hyphens=False
        )


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"status_table": status_table}
