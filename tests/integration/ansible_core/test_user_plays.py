# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role in a user's play has the same results before ansible-core 2.17 as after it, and warns of a newer one."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from tests.integration.playbooks.deployment import NAMES, deployed
from tests.support.ansible_playbook import COLLECTIONS
from tests.support.cores import artifact_on, required_pair

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

ROLE = "quorum.etcd.etcd_cluster"


def fail_on(host):
    return {"name": "Fail", "ansible.builtin.fail": {}, "when": f"inventory_hostname == '{host}'"}


def role(entry_point, how="include_role"):
    return {how: {"name": ROLE, "tasks_from": entry_point}}


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("plays"), tls=False) as made:
        yield made


@pytest.fixture(params=["2.14", "2.16", "2.17"])
def site(request, shared, tmp_path):
    with artifact_on(required_pair(request.param), tmp_path):
        yield shared


def failures(tasks):
    return [(task.name.rpartition(" : ")[2], task.host) for task in tasks if task.outcome == "failed"]


@pytest.mark.parametrize(("host", "how"), [("n1", "import_role"), ("n2", "include_role")])
def test_status_runs_in_always_after_a_failure_on_one_host(site, host, how):
    tasks = site.run(site.write_play(tasks=[{"block": [fail_on(host)], "always": [role("status", how)]}]))
    assert failures(tasks) == [("Fail", host)]
    (members,) = (task.result["members"] for task in tasks if "findings" in task.result)
    assert sorted(member["name"] for member in members if member["healthy"]) == list(NAMES)
    assert sorted(task.host for task in tasks if "disks" in task.result) == list(NAMES)


def test_a_failure_in_the_role_still_stops_the_others_in_always(site):
    """n2 has failed before, so only the place of its second failure tells the two apart."""
    backup = {**role("backup"), "vars": {"etcd_cluster_backup_keep": "{{ -1 if inventory_hostname == 'n2' else 1 }}"}}
    cleanup = {"block": [backup], "always": [{"ansible.builtin.debug": {}}]}
    tasks = site.run(site.write_play(tasks=[{"block": [fail_on("n2")], "always": [cleanup]}]))
    assert ("Check the options", "n2") in failures(tasks)
    assert [task.host for task in tasks if "disks" in task.result] == []


def test_a_newer_ansible_core_gets_one_warning(shared):
    program = (
        "from ansible import release; release.__version__ = '2.99.0'; from ansible.cli.playbook import main; main()"
    )
    arguments = shared.arguments(shared.write_play(tasks=[role("status"), role("check")]))
    script = shared.folder / "ansible-playbook"
    script.write_text(program)
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS)}
    command = [sys.executable, script, *arguments]
    done = subprocess.run(command, env=environment, input="", capture_output=True, text=True, check=True)
    assert (done.stdout + done.stderr).count("2.99.0") == 1
