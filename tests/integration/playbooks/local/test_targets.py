# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step reaches another host exactly as a play on that host would, and no connection variable reaches the controller.

All hosts are this machine. Their ssh, sudo and python are scripts that record how they were called.
"""

import json
import shlex
import sys

import pytest
import yaml

from tests.integration.playbooks.local.ca_runs import Controller
from tests.integration.playbooks.local.group import NAMES, failures, inventory
from tests.support.ansible_playbook import run
from tests.support.step_parts import sent_code

pytestmark = pytest.mark.slow

SCRIPTS = {
    "ssh": """export ROUTE="${@: -2:1} $(grep -oE '(Port|User)=\\S+' <<< "$*" | xargs)"; exec sh -c "${@: -1}" """,
    "sudo": 'export ROUTE="$ROUTE sudo ${@: -4:1}"; exec "${@: -3}"',
    "python": f'echo "$ROUTE $0" >> "${{0%/*}}/routes"; tee -a "${{0%/*}}/payloads" | {shlex.quote(sys.executable)}',
}


@pytest.fixture
def templated(tmp_path):
    for name, text in SCRIPTS.items():
        (tmp_path / name).write_text(f"#!/bin/bash\n{text}\n")
        (tmp_path / name).chmod(0o755)
    for host in NAMES:
        (tmp_path / f"python-{host}").symlink_to("python")
    return {
        "ansible_ssh_executable": str(tmp_path / "ssh"),
        "ansible_become_exe": str(tmp_path / "sudo"),
        "ansible_pipelining": True,
        "ansible_host": "127.8.0.{{ inventory_hostname[1] }}",
        "ansible_user": "user-{{ inventory_hostname }}",
        "ansible_become": "{{ inventory_hostname != 'n2' }}",
        "ansible_become_user": "admin-{{ inventory_hostname }}",
        "ansible_python_interpreter": f"{tmp_path}/python-{{{{ inventory_hostname }}}}",
    }


def routes(folder):
    found = (folder / "routes").read_text().splitlines()
    (folder / "routes").unlink()
    return found


@pytest.mark.parametrize("source", ["group", "extra"])
def test_hosts_outside_the_limit_are_reached_with_their_own_variables(tmp_path, templated, source):
    arguments = [inventory(tmp_path, **(templated if source == "group" else {}))]
    arguments += ["-e", json.dumps(templated)] if source == "extra" else []
    group = yaml.safe_load((tmp_path / "hosts.yml").read_text())
    for host in group["etcd"]["hosts"].values():
        del host["ansible_connection"], host["ansible_become"]
    # The others must not inherit these from the host of the task.
    group["etcd"]["hosts"]["n1"].update(ansible_connection="local", ansible_port=1)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(group))
    (tmp_path / "ping.yml").write_text("[{hosts: etcd, gather_facts: false, tasks: [ping: {}]}]")
    assert failures(run([str(tmp_path / "ping.yml"), *arguments], tmp_path)) == []
    expected = set(routes(tmp_path))
    ended = run(["quorum.etcd.plan", *arguments, "--limit=n1"], tmp_path)
    assert [task.result["refusal"]["code"] for task in ended if task.outcome == "failed"] == ["needs_all_hosts"]
    assert (set(routes(tmp_path)), len(expected)) == (expected, 3)


def test_extra_variables_do_not_send_a_controller_step_to_a_host(tmp_path, templated):
    variables = {**templated, "ansible_connection": "ssh", "etcd_cluster_metrics_urls": "http://127.0.0.1:2381"}
    assert Controller(tmp_path).run("quorum.etcd.monitor", "-e", json.dumps(variables)).failures == []
    on_host = sent_code((tmp_path / "payloads").read_text())
    assert (on_host, len(list((tmp_path / "etcd-monitoring").iterdir()))) == ({"host_discovery"}, 3)
