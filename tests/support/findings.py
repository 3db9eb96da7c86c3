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
# A busy or nearly full test machine causes these warnings on a healthy cluster.
MACHINE_WARNINGS = frozenset(("slow_disk", "slow_peer", "leader_changes", "clock_skew", "disk_low"))


def without_machine_warnings(findings):
    return [finding for finding in findings if finding["code"] not in MACHINE_WARNINGS]


def findings_in(tasks):
    """Returns the last list of findings in the tasks' results, and asserts that it has no duplicates."""
    results = [task.result for task in tasks if "findings" in task.result]
    assert results, [task for task in tasks if task.outcome == "failed"]
    findings = results[-1]["findings"]
    assert len({(finding["code"], finding["message"]) for finding in findings}) == len(findings), findings
    return findings


def failures_in(tasks):
    return [finding for finding in findings_in(tasks) if finding["severity"] == "failure"]


def cause_in(tasks, code, *members):
    """Returns the first failure, after asserting that the failures begin with `code` for each of the members.

    Every later failure must be a mere effect on the cluster, such as the loss of quorum.
    """
    failures = failures_in(tasks)
    expected = [(code, member) for member in members or [None]]
    assert [(finding["code"], finding["member"]) for finding in failures[: len(expected)]] == expected, failures
    effects = {"no_quorum", "too_few_healthy", "no_fault_tolerance", "query_failed"}
    assert {finding["code"] for finding in failures[len(expected) :]} <= effects, failures
    return failures[0]


def evidence_of(finding):
    return "\n".join(finding["evidence"])


def follow(finding, shell, failures):
    """Runs the commands in a finding's next step, and returns the names of the playbooks and programs.

    `shell(host, command)` runs a shell command. `failures(playbook, *options)` runs a playbook, and must return [].
    """
    commands = list(_COMMAND.finditer(finding["next_step"].partition("If the CA keys are lost")[0]))
    for command in commands:
        if command["shell"]:
            shell(command["host"], command["shell"])
        else:
            assert failures(command["playbook"], *command["options"].split()) == [], finding
    return [command["playbook"] or command["shell"].split()[0] for command in commands]
