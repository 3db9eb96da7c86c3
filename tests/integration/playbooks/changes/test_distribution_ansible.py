# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role runs on the distribution's own ansible-core package, which is 2.14 on Debian 12."""

from __future__ import annotations

import json

import pytest

from tests.support.ansible_playbook import run
from tests.support.cores import artifact_with, assert_refused_once, distribution_python
from tests.support.site import Site, hosts_with_systemd
from tests.support.step_parts import function_task

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]


@pytest.fixture(scope="module", autouse=True)
def _distribution_ansible(tmp_path_factory):
    with artifact_with(distribution_python(), tmp_path_factory.mktemp("artifact")):
        yield


def test_the_role_deploys_backs_up_and_refuses(tmp_path):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts)
        assert site.changes("deploy")
        assert "https://" in site.shell("n1", "etcdctl.sh member list")
        site.play("backup")
        assert list(tmp_path.glob("etcd-backups/*/*.db"))
        assert_refused_once("uninstall_unconfirmed", site.arguments("uninstall"), tmp_path)


def action(name, folder, **keywords):
    """A task that runs one of the collection's actions as a task of the role."""
    return {
        "name": name,
        **function_task("probes.free_space", directory=str(folder)),
        "vars": {"ansible_role_name": "quorum.etcd.etcd_cluster"},
        **keywords,
    }


@pytest.mark.parametrize("has_rescue", [False, True])
def test_a_failure_on_one_host_stops_the_others_but_not_the_cleanup(tmp_path, has_rescue):
    failure = {"name": "fail", "ansible.builtin.fail": {}, "when": "inventory_hostname == 'n2'"}
    operation = {
        "any_errors_fatal": True,
        "block": [action("before", tmp_path), failure, action("after", tmp_path)],
        "always": [action("cleanup", tmp_path, any_errors_fatal=False)],
    }
    if has_rescue:
        operation = {"block": [operation], "rescue": [action("rescue", tmp_path, any_errors_fatal=True)]}
    playbook = tmp_path / "play.yml"
    playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [operation]}]))

    tasks = run(["--inventory=n1,n2,n3", "--connection=local", str(playbook)], tmp_path)

    succeeded = {(task.name, task.host) for task in tasks if task.outcome == "ok"}
    expected = ["before", "cleanup", "rescue"] if has_rescue else ["before", "cleanup"]
    assert succeeded == {(name, host) for name in expected for host in ("n1", "n2", "n3")}
