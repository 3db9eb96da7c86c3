# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The targets of `ansible-test integration`: one for each module, and none that has not run counts as passed."""

from __future__ import annotations

from tests.documentation import module_files
from tools.targets import TARGETS, TargetResult, all_targets, parse_results

OUTPUT = """\
Installing requirements for Python 3.11 (controller) [venv]
Running etcd_gate integration test role
ok: [testhost]
Running etcd_leader integration test role
fatal: [testhost]: FAILED!
"""


def test_every_module_has_a_target_and_every_target_a_module():
    assert all_targets() == sorted(path.stem for path in module_files())


def test_ansible_test_finds_each_target():
    """ansible-test reports success for a target without tasks."""
    assert [name for name in all_targets() if not (TARGETS / name / "tasks" / "main.yml").is_file()] == []


def test_failed_target_is_reported_with_its_output():
    assert parse_results(["etcd_gate", "etcd_leader"], {"etcd_gate": 3}, OUTPUT) == [
        TargetResult("etcd_gate", 3),
        TargetResult("etcd_leader", 0, "fatal: [testhost]: FAILED!"),
    ]


def test_a_target_that_was_skipped_has_failed():
    assert parse_results(["etcd_gate"], {}, "WARNING: All targets skipped.\n") == [
        TargetResult("etcd_gate", 0, "WARNING: All targets skipped.")
    ]
