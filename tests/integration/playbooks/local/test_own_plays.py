# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The usual ways to apply the role to some hosts of a larger play. Each gets one plan, or a refusal with a code.

All hosts are names of this machine, on which nothing was installed. Only `monitor` runs without check mode.
"""

from __future__ import annotations

import json
import re

import pytest
import yaml

from tests.integration.playbooks.local.group import NAMES, codes, failures, inventory, own_play, plans
from tests.support.ansible_playbook import run

ROLE = "quorum.etcd.etcd_cluster"
IN_GROUP = {"when": "'etcd' in group_names"}
INCLUDE = {"include_role": {"name": ROLE}}
IMPORT = {"import_role": {"name": ROLE}}
MONITOR = {"name": ROLE, "tasks_from": "monitor"}
UNSUPPORTED = "play_unsupported"


@pytest.fixture
def apply(tmp_path):
    """Runs a play. The inventory also has the host web, a cluster in the group events, and a role that needs etcd."""
    hosts = inventory(tmp_path)
    content = yaml.safe_load((tmp_path / "hosts.yml").read_text())
    shared = yaml.safe_load((tmp_path / "group_vars/etcd.yml").read_text())
    other = {**content["etcd"]["hosts"]["n1"], **shared, "etcd_cluster_address": "127.8.0.9"}
    content["servers"] = {"hosts": {"web": other}}
    content["events"] = {"hosts": {"e1": {**other, "etcd_cluster_group": "events", "etcd_cluster_name": "events"}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(content))
    (tmp_path / "roles/store/meta").mkdir(parents=True)
    (tmp_path / "roles/store/meta/main.yml").write_text(yaml.safe_dump({"dependencies": [ROLE]}))

    def applied(*options, **keywords):
        return run([own_play(tmp_path, **{"roles": [], **keywords}), hosts, "--check", *options], tmp_path)

    return applied


def planned_members(ended):
    assert failures(ended) == []
    return [tuple(move["member"]["name"] for move in plan.result["plan"]) for plan in plans(ended)]


def suggested_include(ended):
    step = next(task.result["refusal"]["next_step"] for task in ended if task.outcome == "failed")
    module, condition = re.search(r"(\S+) with when: (.*)\.", step).groups()
    return {module: {"name": ROLE}, "when": condition}


@pytest.mark.follows("play_unsupported")
def test_a_condition_that_is_false_on_the_first_host_needs_include_role(apply):
    ended = apply(hosts="web:etcd", roles=[{"role": ROLE, **IN_GROUP}])
    assert (plans(ended), codes(ended)) == ([], {UNSUPPORTED})
    assert planned_members(apply(hosts="web:etcd", tasks=[suggested_include(ended)])) == [NAMES]


@pytest.mark.expensive
def test_each_cluster_needs_its_own_use_of_the_role(apply):
    ended = apply(hosts="etcd:events", roles=[ROLE])
    assert (plans(ended), codes(ended)) == ([], {UNSUPPORTED})
    tasks = [{**INCLUDE, **IN_GROUP}, suggested_include(ended)]
    assert planned_members(apply(hosts="etcd:events", tasks=tasks)) == [NAMES, ("e1",)]


@pytest.mark.expensive
@pytest.mark.parametrize(
    ("options", "keywords"),
    [
        pytest.param([], {"hosts": "etcd:web", "roles": [{"role": ROLE, **IN_GROUP}]}, id="group first"),
        pytest.param([], {"hosts": "web:etcd", "tasks": [{"block": [INCLUDE], **IN_GROUP}]}, id="block"),
        pytest.param([], {"roles": ["store"]}, id="dependency"),
        pytest.param([], {"roles": [ROLE], "order": "reverse_sorted"}, id="order"),
        pytest.param(["--tags=etcd"], {"roles": [{"role": ROLE, "tags": ["etcd"]}]}, id="tags"),
        pytest.param(["--limit=etcd"], {"hosts": "all", "roles": [ROLE]}, id="limit"),
        pytest.param(
            [],
            {
                "hosts": "web:etcd",
                "pre_tasks": [{"meta": "end_host", "when": "'etcd' not in group_names"}],
                "roles": [ROLE],
            },
            id="end_host",
        ),
    ],
)
def test_the_group_gets_one_plan(apply, options, keywords):
    assert planned_members(apply(*options, **keywords)) == [NAMES]


@pytest.mark.expensive
@pytest.mark.parametrize(
    ("keywords", "code"),
    [
        pytest.param({"hosts": "web:etcd", "roles": [ROLE]}, "invalid_variable", id="no condition"),
        pytest.param({"hosts": "web:etcd", "tasks": [{**IMPORT, **IN_GROUP}]}, UNSUPPORTED, id="import"),
        pytest.param({"hosts": "web:etcd", "roles": [{"role": "store", **IN_GROUP}]}, UNSUPPORTED, id="dependency"),
        pytest.param({"tasks": [{**IMPORT, "run_once": True}]}, UNSUPPORTED, id="import once"),
        pytest.param({"tasks": [{**IMPORT, "delegate_to": "n1"}]}, UNSUPPORTED, id="delegated"),
        pytest.param({"tasks": [{**INCLUDE, "run_once": True}]}, "needs_all_hosts", id="include once"),
        pytest.param({"tasks": [{**IMPORT, "when": "inventory_hostname != 'n3'"}]}, "needs_all_hosts", id="part"),
    ],
)
def test_a_play_that_cannot_work_is_refused(apply, keywords, code):
    ended = apply(**keywords)
    assert (plans(ended), codes(ended)) == ([], {code})
    assert "etcd_cluster__" not in "".join(failures(ended))


def test_the_results_of_an_earlier_use_do_not_stand_in_for_a_skipped_host(apply):
    ended = apply(tasks=[INCLUDE, {**INCLUDE, "when": "inventory_hostname != 'n3'"}])
    assert (len(plans(ended)), codes(ended)) == (1, {"needs_all_hosts"})


@pytest.mark.expensive
def test_a_run_that_starts_within_the_role_is_refused(apply):
    ended = apply("--start-at-task=Inspect the host", roles=[ROLE])
    assert codes(ended) == {UNSUPPORTED}
    assert "etcd_cluster__" not in "".join(failures(ended))


@pytest.mark.expensive
@pytest.mark.parametrize(
    "keywords",
    [
        pytest.param({"serial": 1, "tasks": [{"include_role": MONITOR}]}, id="serial include"),
        pytest.param({"serial": 2, "order": "reverse_sorted", "tasks": [{"import_role": MONITOR}]}, id="serial import"),
        pytest.param({"strategy": "free", "tasks": [{"import_role": MONITOR}]}, id="free"),
        pytest.param({"tasks": [{"import_role": MONITOR, "delegate_to": "localhost"}]}, id="delegated"),
        pytest.param(
            {"tasks": [{**IMPORT, "check_mode": True}, {"include_role": MONITOR, "run_once": True}]},
            id="once after deploy",
        ),
    ],
)
def test_monitor_writes_the_target_of_every_host(tmp_path, keywords):
    arguments = [own_play(tmp_path, roles=[], **keywords), inventory(tmp_path), "-eansible_become=false"]
    assert failures(run(arguments, tmp_path)) == []
    entries = json.loads((tmp_path / "etcd-monitoring/targets-etcd.json").read_text())
    assert [entry["targets"] for entry in entries] == [[f"127.8.0.{number}:2579"] for number in (1, 2, 3)]
