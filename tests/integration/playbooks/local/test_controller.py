# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role does on the controller: where it writes, and as whom."""

from __future__ import annotations

import getpass
import json
import sys

import pytest
import yaml

from tests.integration.playbooks.local.ca_runs import Controller
from tests.support.step_parts import sent_code

pytestmark = [pytest.mark.slow, pytest.mark.expensive]


def ca_directories(folder):
    return [str(path.parent.relative_to(folder)) for path in folder.rglob("peer-ca.key")]


@pytest.mark.parametrize("listed_in", ["inventory", "inventory/production"])
def test_nothing_is_written_into_an_inventory_directory(tmp_path, listed_in):
    controller, inventory = Controller(tmp_path), tmp_path / "inventory"
    hosts = tmp_path / listed_in / "hosts.yml"
    hosts.parent.mkdir(parents=True)
    hosts.write_text(yaml.safe_dump({"etcd": {"hosts": {"n1": {}}, "vars": controller.facts()}}))
    source = ("-i", f"{inventory}/")
    assert controller.run("", *source).failures == []
    assert (
        controller.run("quorum.etcd.monitor", *source, "-eetcd_cluster_metrics_urls=http://127.0.0.1:2381").failures
        == []
    )
    assert [path for path in inventory.rglob("*") if path.is_file()] == [hosts]
    assert (ca_directories(tmp_path), (tmp_path / "etcd-monitoring").is_dir()) == (["etcd-ca/orders"], True)

    (tmp_path / "etcd-ca").rename(hosts.parent / "etcd-ca")
    assert controller.run("", *source).failures == []
    assert ca_directories(tmp_path) == [f"{listed_in}/etcd-ca/orders"]


@pytest.fixture
def sudo(tmp_path):
    """A program for `become` that runs the command as the same user, and appends its input to `sudo.log`."""
    program = tmp_path / "sudo"
    program.write_text(f'#!/bin/bash\ntee -a {tmp_path}/sudo.log | "${{@: -3}}"\n')
    program.chmod(0o755)
    return {"ansible_become_exe": str(program), "ansible_become_user": getpass.getuser()}


def escalated_modules(folder):
    return sent_code((folder / "sudo.log").read_text())


@pytest.mark.parametrize("source", ["inventory", "extra_vars", "option"])
def test_no_task_escalates_privileges_on_the_controller(tmp_path, sudo, source):
    controller = Controller(tmp_path, variables={"ansible_become": None})
    controller.environment["ANSIBLE_BECOME_ALLOW_SAME_USER"] = "true"
    variables = {**sudo, **({} if source == "option" else {"ansible_become": True})}
    (tmp_path / "all.yml").write_text(yaml.safe_dump({"all": {"vars": {"ansible_pipelining": True, **variables}}}))
    arguments = ["-i", str(controller.inventory), "-i", str(tmp_path / "all.yml")]
    arguments += {"extra_vars": ["-e", json.dumps(variables)], "option": ["--become"]}.get(source, [])
    if source == "inventory":
        controller.variables["ansible_become"] = True
    assert controller.run("", *arguments).failures == []
    assert (
        controller.run("quorum.etcd.monitor", *arguments, "-eetcd_cluster_metrics_urls=http://127.0.0.1:2381").failures
        == []
    )
    assert escalated_modules(tmp_path) == {"host_discovery", "host_info", "member_change"}


def test_another_ca_host_keeps_its_connection_and_privileges(tmp_path, sudo):
    controller = Controller(tmp_path, environment={"ANSIBLE_BECOME_ALLOW_SAME_USER": "true"})
    (tmp_path / "ca.yml").write_text(
        yaml.safe_dump({"all": {"hosts": {"vault": {**sudo, "ansible_python_interpreter": sys.executable}}}})
    )
    arguments = ["-i", str(controller.inventory), "-i", str(tmp_path / "ca.yml"), "--connection=local"]
    assert controller.run("", *arguments, etcd_cluster_ca_host="vault").failures == []
    assert {"ca_info", "member_certificates"} <= escalated_modules(tmp_path)
