# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`replace` removes the member that was named, for a host that takes its place, and nobody else."""

from __future__ import annotations

import pytest
import yaml

from tests.ansible_playbook import run
from tests.parsed_options import PARSE_OPTIONS

REMOVE = {"action": "remove", "member": {"name": "m4"}}
REMOVE_ANOTHER = {"action": "remove", "member": {"name": "m5"}}
START = {"action": "start", "member": {"name": "m2"}}
JOIN = {"action": "start", "member": {"name": "m6"}}
OTHERS = "This would also remove m5."
NO_HOST = "The group etcd has no new host that could take the place of m4."


@pytest.mark.parametrize(
    ("plan", "sequence", "complete", "refused"),
    [
        ([REMOVE, JOIN], [REMOVE, JOIN], True, ""),
        ([REMOVE, JOIN, REMOVE_ANOTHER], [REMOVE, JOIN, REMOVE_ANOTHER], True, OTHERS),
        ([START, REMOVE], [REMOVE], True, NO_HOST),
        ([START], [], False, ""),
    ],
    ids=["a replacement", "another member goes, too", "a start is no new host", "nothing answers yet"],
)
def test_a_plan_that_is_no_replacement_is_refused(tmp_path, plan, sequence, complete, refused):
    tasks = {"name": "quorum.etcd.etcd_cluster", "tasks_from": "common/require_replacement.yml"}
    found = {"plan": plan, "sequence": sequence, "complete": complete, "bootstrap": []}
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [PARSE_OPTIONS, {"ansible.builtin.include_role": tasks}],
        "vars": {"etcd_cluster_member": "m4", "etcd_cluster_address": "127.0.0.1", "etcd_cluster__plan": found},
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    ended = run([str(tmp_path / "play.yml")], tmp_path)
    failures = [task.result["msg"] for task in ended if task.outcome == "failed"]
    assert [message.startswith(refused) for message in failures] == ([True] if refused else [])
