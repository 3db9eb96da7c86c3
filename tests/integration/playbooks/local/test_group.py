# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plan is made for the whole group, once: whatever an inventory, a play or an ansible.cfg says.

The hosts are three names of this machine, on which nothing was installed. All runs are in check mode.
"""

from __future__ import annotations

import re
import shlex
import sys

import pytest
import yaml

from tests.integration.playbooks.local.group import codes, failures, inventory, own_play, plans
from tests.support.ansible_playbook import run

STRANGE = {
    "ANSIBLE_STRATEGY": "host_pinned",
    "ANSIBLE_HASH_BEHAVIOUR": "merge",
    "ANSIBLE_INJECT_FACT_VARS": "false",
    "ANSIBLE_FORKS": "1",
}


def test_the_playbook_makes_one_plan_whatever_ansible_cfg_says(tmp_path):
    ended = run(["quorum.etcd.deploy", inventory(tmp_path), "--check"], tmp_path, STRANGE)
    assert failures(ended) == []
    (plan,) = plans(ended)
    assert [move["action"] for move in plan.result["plan"]] == ["bootstrap"] * 3


@pytest.mark.follows("strategy_unsupported")
@pytest.mark.parametrize("strategy", ["free", "derived"])
def test_a_play_in_which_every_host_would_make_the_whole_plan_is_refused(tmp_path, strategy):
    (tmp_path / "strategy_plugins").mkdir()
    (tmp_path / "strategy_plugins/derived.py").write_text(
        "from ansible.plugins.strategy import free\nclass StrategyModule(free.StrategyModule): pass\n"
    )
    arguments = inventory(tmp_path), "--check"
    ended = run([own_play(tmp_path, strategy=strategy), *arguments], tmp_path)
    assert (plans(ended), codes(ended)) == ([], {"strategy_unsupported"})
    ended = run([own_play(tmp_path, strategy="linear"), *arguments], tmp_path)
    assert (len(plans(ended)), failures(ended)) == (1, [])


@pytest.mark.parametrize(
    ("keywords", "absent", "named"),
    [
        pytest.param({"serial": 1}, "n2, n3", ["serial"], id="serial"),
        pytest.param({"hosts": "n1:n2"}, "n3", [], id="pattern"),
        pytest.param({"pre_tasks": [{"fail": {}, "when": "inventory_hostname == 'n3'"}]}, "n3", [], id="failure"),
    ],
)
def test_a_part_of_the_group_gets_no_plan(tmp_path, keywords, absent, named):
    """With a plan for n1 alone, n1 would be a cluster of its own, and n2 and n3 members too many."""
    variables = {"etcd_cluster_remove_unlisted": True}
    ended = run([own_play(tmp_path, **keywords), inventory(tmp_path, **variables), "--check"], tmp_path)
    assert plans(ended) == []
    refusal = next(task.result["refusal"] for task in ended if "refusal" in task.result)
    assert (refusal["code"], absent in refusal["message"]) == ("needs_all_hosts", True)
    assert re.findall("--limit|serial", refusal["next_step"]) == named


@pytest.mark.parametrize("playbook", ["deploy", "status"])
def test_a_group_that_only_its_hosts_know_is_no_success_that_did_nothing(tmp_path, playbook):
    ended = run([f"quorum.etcd.{playbook}", inventory(tmp_path, "store", etcd_cluster_group="store")], tmp_path)
    (message,) = failures(ended)
    assert codes(ended) == {"invalid_variable"}
    assert "-e etcd_cluster_group=store" in message


def test_a_group_that_the_run_names_is_found(tmp_path):
    arguments = ["quorum.etcd.plan", inventory(tmp_path, "store"), "--extra-vars=etcd_cluster_group=store"]
    ended = run(arguments, tmp_path)
    assert failures(ended) == []
    assert len(plans(ended)) == 1


def test_an_inventory_without_the_group_is_told(tmp_path):
    (message,) = failures(run(["quorum.etcd.deploy", inventory(tmp_path, "store")], tmp_path))
    assert "-e etcd_cluster_group=NAME" in message


@pytest.mark.parametrize(
    ("variables", "environment", "sent_as_files"),
    [
        ({}, {}, {"ping"}),
        ({"ansible_pipelining": False}, {}, {"ping", "host_functions"}),
        ({}, {"ANSIBLE_PIPELINING": "false"}, {"ping", "host_functions"}),
    ],
)
def test_only_the_role_uses_pipelining_unless_the_user_has_set_it(tmp_path, variables, environment, sent_as_files):
    python, asked = tmp_path / "python", tmp_path / "asked"
    python.write_text(f'#!/bin/sh\necho "$*" >> {asked}\nexec {shlex.quote(sys.executable)} "$@"\n')
    python.chmod(0o755)
    hosts = inventory(tmp_path, ansible_python_interpreter=str(python), **variables)
    tasks = [{"import_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "plan"}}, {"ping": {}}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}]))
    assert failures(run([str(tmp_path / "play.yml"), hosts], tmp_path, environment)) == []
    assert set(re.findall(r"AnsiballZ_(\w+)\.py", asked.read_text())) & {"ping", "host_functions"} == sent_as_files
