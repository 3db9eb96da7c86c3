# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An ansible-core or a Python that is too old gets a refusal, and no Python error."""

from __future__ import annotations

import json
import os
import subprocess

import pytest

from tests.support.ansible_playbook import COLLECTIONS, ROOT
from tests.support.cores import required_pair
from tools.matrix import installed, prepare

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

ROLE = "quorum.etcd.etcd_cluster"
ENTRY_POINTS = sorted(path.stem for path in (ROOT / "roles/etcd_cluster/tasks").glob("*.yml"))


def install(requirement, folder):
    """Returns the Python of a new environment with this version of Ansible."""
    subprocess.run([required_pair("2.14").interpreter, "-m", "venv", folder / "venv"], check=True)
    python = folder / "venv/bin/python"
    subprocess.run([python, "-m", "pip", "install", "--quiet", requirement], check=True)
    return python


def output_of(python, folder, tasks, *options, **variables):
    """Runs the tasks on this machine."""
    hosts = {"n1": {"ansible_connection": "local", **variables}}
    (folder / "hosts.json").write_text(json.dumps({"etcd": {"hosts": hosts}}))
    (folder / "play.yml").write_text(json.dumps([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}]))
    settings = {
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "ANSIBLE_REMOTE_TMP": str(folder / "tmp"),
        "ANSIBLE_LOG_PATH": str(folder / "ansible.log"),
    }
    command = [python.with_name("ansible-playbook"), *options, "--inventory", "hosts.json", "play.yml"]
    done = subprocess.run(
        command, cwd=folder, env={**os.environ, **settings}, input="", capture_output=True, text=True, check=False
    )
    return done.stdout + done.stderr


@pytest.mark.parametrize("requirement", ["ansible-base==2.10.*", "ansible-core==2.13.*"])
def test_every_entry_point_refuses_an_old_ansible(requirement, tmp_path):
    python = install(requirement, tmp_path)
    for entry_point in ENTRY_POINTS:
        tasks = [{"include_role": {"name": ROLE, "tasks_from": entry_point}}]
        output = output_of(python, tmp_path, tasks, "--check", etcd_cluster_member="n1")
        assert output.count("ansible_unsupported") == output.count("fatal: ") == 1, output


@pytest.mark.etcd(size=1)
@pytest.mark.follows("ansible_unsupported")
def test_an_action_works_after_an_upgrade_of_ansible(etcd_cluster, tmp_path):
    tasks = [{"quorum.etcd.etcd_backup": {"endpoints": etcd_cluster.endpoints, "dest": str(tmp_path / "backups")}}]
    python = install("ansible-core==2.13.*", tmp_path)
    assert '"code": "ansible_unsupported"' in output_of(python, tmp_path, tasks)
    python = install("ansible-core", tmp_path / "new")
    output = output_of(python, tmp_path, tasks, ansible_python_interpreter=str(python))
    assert list(tmp_path.glob("backups/*.db")), output


@pytest.mark.follows("python_unsupported")
@pytest.mark.parametrize("version", ["3.6", "3.7"])
def test_the_role_refuses_a_python_that_only_ansible_supports(version, tmp_path):
    old_python = installed().get(version)
    if not old_python:
        pytest.skip(f"Python {version} is not installed")
    python = prepare(required_pair("2.14"))

    def output(entry_point, interpreter):
        tasks = [{"import_role": {"name": ROLE, "tasks_from": entry_point}}]
        variables = {"ansible_python_interpreter": str(interpreter), "etcd_cluster_address": "127.0.0.1"}
        return output_of(python, tmp_path, tasks, "--check", **variables)

    refused = output("main", old_python)
    assert ("python_unsupported" in refused, "failed=1" in refused, "Traceback" in refused) == (True, True, False)
    # This machine is no host for etcd, and `monitor` only reads from it.
    accepted = output("monitor", python)
    assert ("python_unsupported" in accepted, "failed=0" in accepted) == (False, True)
