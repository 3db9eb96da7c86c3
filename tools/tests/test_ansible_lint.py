# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-lint is skipped only outside CI, and only if it has passed on the same inputs."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from tests.support.trees import write_tree
from tools.lint import ansible_lint
from tools.lint.gate import GateFailed, GateSkipped

TASKS = "roles/etcd_cluster/tasks/main.yml"


@pytest.fixture
def checkout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A checkout that has passed. Its linter runs the script `.cache/linter`."""
    write_tree(tmp_path, {TASKS: b"---\n", ".gitignore": b".cache/\n", ".cache/linter": b""})
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    subprocess.run(["git", "add", "--all"], cwd=tmp_path, check=True)
    monkeypatch.setattr(ansible_lint, "COMMAND", ("sh", ".cache/linter"))
    monkeypatch.delenv("CI", raising=False)
    assert runs(tmp_path)
    return tmp_path


def runs(checkout: Path) -> bool:
    try:
        ansible_lint.check_shipped(checkout, checkout)
    except GateSkipped:
        return False
    return True


@pytest.mark.parametrize(
    ("name", "is_input"),
    [
        (TASKS, True),
        ("roles/etcd_cluster/templates/new.j2", True),
        ("plugins/module_utils/_module/arguments.py", True),
        (".ansible-lint", True),
        ("tests/requirements.txt", True),
        ("tests/sanity/ignore-2.22.txt", True),
        ("README.md", False),
        ("changelogs/fragments/new.yml", False),
        ("tests/unit/test_new.py", False),
    ],
)
def test_it_runs_once_after_an_input_has_changed(checkout: Path, name: str, is_input: bool) -> None:
    write_tree(checkout, {name: b"changed"})
    assert [runs(checkout), runs(checkout)] == [is_input, False]


def test_it_runs_after_an_input_was_deleted(checkout: Path) -> None:
    (checkout / TASKS).unlink()
    assert runs(checkout)


def test_it_always_runs_in_ci(checkout: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CI", "true")
    assert runs(checkout)


def test_a_failure_is_repeated(checkout: Path) -> None:
    write_tree(checkout, {TASKS: b"wrong", ".cache/linter": b"exit 2"})
    for _attempt in range(2):
        with pytest.raises(GateFailed):
            runs(checkout)


def test_a_run_during_an_edit_does_not_count(checkout: Path) -> None:
    write_tree(checkout, {TASKS: b"unchecked", ".cache/linter": f"echo edited > {TASKS}".encode()})
    assert runs(checkout)
    write_tree(checkout, {TASKS: b"unchecked"})
    assert runs(checkout)
