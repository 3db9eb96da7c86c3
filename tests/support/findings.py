# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the findings of a run, and runs the commands that their next steps name."""

from __future__ import annotations

import re

_COMMAND = re.compile(
    r"(?P<shell>(?:systemctl|kill|chown|chmod|mount) .*?) on (?P<host>\w+)"
    r"|quorum\.etcd\.(?P<playbook>\w+)(?P<options>(?: -e \w+=[\w,]+)*)"
)


def findings_in(tasks):
    results = [task.result for task in tasks if "findings" in task.result]
    assert results, [task for task in tasks if task.outcome == "failed"]
    found = results[-1]["findings"]
    assert len({(one["code"], one["message"]) for one in found}) == len(found), found
    return found


def failures_in(tasks):
    return [one for one in findings_in(tasks) if one["severity"] == "failure"]


def cause_in(tasks, code, *members):
    """The first finding. These members have this cause, and every other failure is its effect on the cluster."""
    found = failures_in(tasks)
    expected = [(code, member) for member in members or [None]]
    assert [(one["code"], one["member"]) for one in found[: len(expected)]] == expected, found
    effects = {"no_quorum", "too_few_healthy", "no_fault_tolerance", "query_failed"}
    assert {one["code"] for one in found[len(expected) :]} <= effects, found
    return found[0]


def evidence_of(finding):
    return "\n".join(finding["evidence"])


def follow(finding, shell, failures):
    """Calls `shell(host, command)` or `failures(playbook, *options)` for each command. Returns their names."""
    commands = list(_COMMAND.finditer(finding["next_step"].partition("If the CA keys are lost")[0]))
    for one in commands:
        if one["shell"]:
            shell(one["host"], one["shell"])
        else:
            assert failures(one["playbook"], *one["options"].split()) == [], finding
    return [one["playbook"] or one["shell"].split()[0] for one in commands]
