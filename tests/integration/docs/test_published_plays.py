# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs each published play of etcd_member against each state of its target. Success must mean that its goal holds.

The target is n4, beside three healthy members. etcdctl gives the verdict.
"""

from __future__ import annotations

import json
import re

import pytest
import yaml

from etcd_testbed import waiting
from tests.integration.docs.member_site import NETWORK, ROOT, failures
from tests.integration.docs.readme import MEMBERS_GUIDE, files
from tests.support.documentation import tasks_in

OTHERS = ["n1", "n2", "n3"]
TARGET = "n4"
EVERYONE = [*OTHERS, TARGET]
NEW_PEER_PORT = 2381
# Without this, etcd rejects changes for the first five seconds.
AT_ONCE = {"ETCD_STRICT_RECONFIG_CHECK": "false"}
SHORT_TIMEOUTS = {"wait_timeout": 3, "stall_timeout": 3}


def absent(site):
    site.bootstrap(OTHERS, **AT_ONCE)


def never_started(site):
    absent(site)
    site.register(TARGET, learner=True)


def never_started_voter(site):
    absent(site)
    site.register(TARGET, learner=False)


def learner(site):
    never_started(site)
    waiting.until("all members to list the learner", lambda: _members_without_target(site), waiting.DEADLINE_SECONDS)
    site.start(TARGET, EVERYONE, ETCD_INITIAL_CLUSTER_STATE="existing", **listen_on_both_ports(site))
    waiting.until("the learner's name", lambda: None if _target(site).get("name") else "none", waiting.DEADLINE_SECONDS)


def healthy(site):
    for host in OTHERS:
        site.start(host, EVERYONE, **AT_ONCE)
    site.start(TARGET, EVERYONE, **AT_ONCE, **listen_on_both_ports(site))
    for host in EVERYONE:
        site.wait_until_healthy(host)


def stopped(site):
    healthy(site)
    site.kill(TARGET)
    waiting.for_answer("a write", lambda: site.gateway.put("key", "value"))


def emptied(site):
    healthy(site)
    site.wipe(TARGET)
    waiting.for_answer("a write", lambda: site.gateway.put("key", "value"))


def member_in_own_cluster(site):
    emptied(site)
    site.start_alone(TARGET)


def stranger_in_own_cluster(site):
    absent(site)
    site.start_alone(TARGET)


STATES = {
    state.__name__: state
    for state in (
        absent,
        never_started,
        never_started_voter,
        learner,
        healthy,
        stopped,
        emptied,
        member_in_own_cluster,
        stranger_in_own_cluster,
    )
}
UNNAMED = {"never_started", "never_started_voter"}
JOINABLE = {"absent", "learner", "healthy", "stopped", *UNNAMED}


def listen_on_both_ports(site):
    return {"ETCD_LISTEN_PEER_URLS": f"{site.peer_url(TARGET)},http://{site.address(TARGET)}:{NEW_PEER_PORT}"}


def _members_without_target(site):
    behind = [host for host in OTHERS if len(site.etcdctl(host, "member", "list")["members"]) < len(EVERYONE)]
    return ", ".join(behind) or None


def _target(site):
    """The target's entry in the member list, or None."""
    members = site.etcdctl("n1", "member", "list")["members"]
    return next((member for member in members if f"//{site.address(TARGET)}:" in member["peerURLs"][0]), None)


def assert_healthy_voter(site):
    member = _target(site)
    assert (member["name"], member.get("isLearner", False)) == (TARGET, False)
    # A linearizable read, from the member itself.
    header = site.etcdctl(TARGET, "get", "key")["header"]
    assert header["member_id"] == member["ID"]
    assert header["cluster_id"] == site.etcdctl("n1", "get", "key")["header"]["cluster_id"]


def assert_moved(site):
    assert_healthy_voter(site)
    assert _target(site)["peerURLs"] == [f"http://{site.address(TARGET)}:{NEW_PEER_PORT}"]


def assert_gone(site):
    assert _target(site) is None
    assert site.voters() == set(OTHERS)


def from_guide(name):
    return lambda _site: yaml.safe_load(files(MEMBERS_GUIDE)[name])


def from_examples(name):
    return lambda _site: yaml.safe_load((ROOT / "examples" / name).read_text())


def from_readme(site):
    return [{"hosts": TARGET, "tasks": yaml.safe_load(_for_target(files()["tasks.yml"], site))}]


def from_readme_join(site):
    return [{"hosts": TARGET, "tasks": yaml.safe_load(_for_target(files()["join.yml"], site))}]


def from_test_guide(site):
    return [site.replacement_play()]


def module_examples():
    source = (ROOT / "plugins/modules/etcd_member.py").read_text()
    return re.search(r'^EXAMPLES = r"""(.*?)"""', source, re.MULTILINE | re.DOTALL).group(1)


def from_module(index):
    """One block of the module's examples, without TLS."""

    def load(site):
        text = _for_target(module_examples(), site).replace("https://", "http://")
        text = re.sub(r"^ +(ca_cert|client_cert|client_key): .*\n", "", text, flags=re.MULTILINE)
        return [{"hosts": TARGET, "tasks": [yaml.safe_load(text)[index]]}]

    return load


def _for_target(text, site):
    """Replaces the member, the addresses and the paths of an example."""
    text = text.replace("/usr/local/bin/start-etcd", json.dumps(site.starter.command(TARGET)))
    text = text.replace("/var/lib/etcd/default", '"{{ data_dir }}"')
    text = re.sub(r"10\.0\.0\.[29]:(238\d)", r"10.0.0.4:\1", text)
    return text.replace("name: n2", f"name: {TARGET}").replace(NETWORK, site.network)


REMOVABLE_BY_NAME = set(STATES) - UNNAMED
# The play, the check of its goal, and the states in which it succeeds.
PLAYS = {
    "guide join": (from_guide("join.yml"), assert_healthy_voter, JOINABLE),
    "examples join": (from_examples("join.yml"), assert_healthy_voter, JOINABLE),
    "readme join": (from_readme_join, assert_healthy_voter, JOINABLE),
    "module join": (from_module(0), assert_healthy_voter, JOINABLE),
    # Another member's join blocks the removal with which this play begins.
    "test guide replace": (from_test_guide, assert_healthy_voter, {"absent", "healthy", "stopped"}),
    "guide remove": (from_guide("remove.yml"), assert_gone, REMOVABLE_BY_NAME),
    "examples remove": (from_examples("remove.yml"), assert_gone, REMOVABLE_BY_NAME),
    "readme remove": (from_readme, assert_gone, REMOVABLE_BY_NAME),
    "module remove": (from_module(1), assert_gone, REMOVABLE_BY_NAME),
    "module remove by url": (from_module(2), assert_gone, set(STATES)),
    "module update": (from_module(3), assert_moved, {"healthy"}),
}


def run_play(site, name, *arguments, module_options=None, stop_after=None):
    """Runs a play for the target, or that many of its tasks, and returns the messages of those that have failed."""
    (play,) = PLAYS[name][0](site)
    play.setdefault("vars", {}).update(
        peer_url=site.peer_url(TARGET),
        start_etcd=site.starter.command(TARGET),
    )
    for task in tasks_in(play["tasks"]):
        for module in ("quorum.etcd.etcd_member", "quorum.etcd.etcd_gate"):
            task.get(module, {}).update(module_options or {})
    if stop_after is not None:
        for task in list(tasks_in(play["tasks"]))[stop_after:]:
            task["when"] = False
    site.install("play.yml", yaml.safe_dump([play], sort_keys=False))
    ended = site.play_once("play.yml", "--limit", f"{TARGET},localhost", *arguments)
    assert ended
    return failures(ended)


def test_every_example_of_the_module_and_of_the_directory_is_run():
    assert len(yaml.safe_load(module_examples())) == sum(name.startswith("module ") for name in PLAYS)
    assert {f"examples {path.stem}" for path in (ROOT / "examples").glob("*.yml")} <= set(PLAYS)


@pytest.mark.parametrize("state", STATES)
@pytest.mark.parametrize("name", PLAYS)
def test_success_means_that_the_goal_holds(site, name, state):
    _load, assert_goal, succeeds_in = PLAYS[name]
    STATES[state](site)

    if state in succeeds_in:
        assert run_play(site, name, "-e", f"member={TARGET}") == []
        assert_goal(site)
    else:
        assert run_play(site, name, "-e", f"member={TARGET}", module_options=SHORT_TIMEOUTS)
    if state == "emptied":
        assert not site.is_started(TARGET)


@pytest.mark.parametrize("check_mode", [(), ("--check",)], ids=["run", "preview"])
def test_reimaged_host_joins_after_the_removal_that_the_play_names(site, check_mode):
    emptied(site)
    old_id = _target(site)["ID"]

    (message,) = run_play(site, "guide join", *check_mode)
    member_id = re.search(r'member_id: "(\w+)"', message).group(1)

    assert run_play(site, "guide remove", "-e", f"member_id={member_id}") == []
    assert run_play(site, "guide join") == []
    assert_healthy_voter(site)
    assert _target(site)["ID"] != old_id


@pytest.mark.parametrize("state", ["never_started", "stopped"])
def test_member_that_the_name_misses_is_removed_by_the_id_that_the_play_names(site, state):
    STATES[state](site)

    (message,) = run_play(site, "guide remove", "-e", "member=server-4")
    member_id = re.search(r'member_id: "(\w+)"', message).group(1)

    # The second run finds nothing to remove.
    for _run in range(2):
        assert run_play(site, "guide remove", "-e", f"member_id={member_id}") == []
        assert_gone(site)
