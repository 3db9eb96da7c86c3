# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role benchmark's timing, its check for stock Ansible, and the order of its runs."""

from __future__ import annotations

from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

from etcd_testbed.docker.lab import Scenario
from tests.ansible_playbook import STOCK, PlaybookBroken
from tools.benchmarks import role
from tools.benchmarks.timing import Timing, timed


def play(directory, tasks):
    file = directory / "play.yml"
    file.write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    return timed([str(file)], directory)


def test_profile_covers_the_whole_process():
    lines = [
        (11, "PLAY [all] **"),
        (12, "TASK [role : One [a]] **"),
        (13, "ok: [n1]"),
        (15, "RUNNING HANDLER [Two] **"),
    ]
    assert Timing.from_output(lines, 10, 19) == Timing(9, 2, [("role : One [a]", 3), ("Two", 4)])


def test_run_without_tasks_is_an_error():
    with pytest.raises(RuntimeError, match="no task"):
        Timing.from_output([(1, "skipping: no hosts matched")], 0, 2)


def test_includes_and_skipped_tasks_are_counted(tmp_path):
    (tmp_path / "more.yml").write_text("- {name: Skipped, ansible.builtin.debug: {}, when: false}")
    timing = play(tmp_path, [{"name": "Include", "ansible.builtin.include_tasks": "more.yml"}])
    assert [name for name, _seconds in timing.tasks] == ["Include", "Skipped"]


def test_only_stock_ansible_passes_the_check(tmp_path, monkeypatch):
    check = [role.STOCK_TASKS[-1]]
    monkeypatch.delenv("PYTHONPATH", raising=False)
    with pytest.raises(PlaybookBroken, match=r'"stderr": "not a stock Python'):
        play(tmp_path, check)
    monkeypatch.setenv(STOCK, "1")
    play(tmp_path, check)


@pytest.mark.parametrize(
    ("only", "expected"),
    [
        (["deploy"], "hosts deploy plain_deploy hosts plain_deploy deploy"),
        (["restart"], "hosts deploy plain_deploy restart plain_restart plain_restart restart"),
        (["no-op-full"], "hosts deploy deploy deploy"),
    ],
)
def test_sides_alternate_and_only_unrepeatable_rows_get_new_hosts(only, expected, tmp_path, monkeypatch):
    events = []

    @contextmanager
    def hosts(_size, setup):
        events.append("hosts")
        yield role.Hosts(Scenario("test", tmp_path, ("etcd1",), {}, "systemd", None), ["etcd1"], setup)

    def record(arguments, _directory):
        events.append(Path(arguments[-1].removeprefix("quorum.etcd.")).stem)
        return Timing(2, 1, [("Task", 1)])

    (tmp_path / "archive.checksum").touch()
    monkeypatch.setattr(role, "_archive", lambda _minor: tmp_path / "archive")
    monkeypatch.setattr(role, "_hosts", hosts)
    monkeypatch.setattr(role, "timed", record)
    role.measure(2, only)
    assert events == expected.split()
