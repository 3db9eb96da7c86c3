# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States of the exhaustive check are built on real hosts, and repaired by running only what `status` prints."""

from __future__ import annotations

import os
from functools import cache
from random import Random

import pytest

from tests.integration.next_steps.broken_sites import broken_site, can_build
from tests.integration.next_steps.printed_steps import follow
from tests.small_scope.advice.states import DAMAGED, HEALTHY, UNSTARTED, VOTER, Node, State, states
from tests.support.findings import failures_in
from tests.support.sampling import SEED

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1500)]

ROUNDS = 12


def can_regain_quorum(state):
    voters = [node for node in state.nodes if node.role == VOTER]
    return 2 * sum(node.has_good_copy for node in voters) > len(voters)


@cache
def drawn(is_foreign):
    """Returns five states. Most states need a recovery, so three are drawn from those that do not."""
    random = Random(f"{os.environ.get(SEED, '0')} {is_foreign}")
    broken = [
        state for state in states(5) if state.is_foreign == is_foreign and can_build(state) and not state.is_healthy
    ]
    return [
        *random.sample([state for state in broken if can_regain_quorum(state)], 3),
        *random.sample([state for state in broken if not can_regain_quorum(state)], 2),
    ]


def repair(folder, state):
    """Returns the commands that have repaired the cluster."""
    commands = []
    print(state)
    with broken_site(folder, state) as broken:
        for _round in range(ROUNDS):
            failures = failures_in(broken.run("status"))
            if not failures:
                break
            print(f"{failures[0]['code']}: {failures[0]['next_step']}")
            commands += follow(broken, failures[0]["next_step"])
        assert failures == []
        running = [host for host in broken.group if broken.site.shell(host, "pgrep -x etcd; true")]
        assert running
        for host in running:
            keys = broken.etcdctl(host, "get a c --keys-only --consistency=s").split()
            assert keys == (["after", "before"] if state.has_usable_data else ["before"])
        accepts_write = f"{broken.etcdctl_command} put written 1 2>&1; true"
        assert "OK" in broken.site.on_all(accepts_write, running).values()
    return commands


@pytest.mark.parametrize("number", range(5))
@pytest.mark.parametrize("is_foreign", [False, True], ids=["own", "foreign"])
def test_a_drawn_state_is_repaired(tmp_path, is_foreign, number):
    assert repair(tmp_path, drawn(is_foreign)[number])


@pytest.mark.parametrize(("is_foreign", "playbook"), [(False, "deploy"), (True, "recover")])
def test_a_voter_that_never_started_has_cost_the_quorum(tmp_path, is_foreign, playbook):
    state = State((Node(HEALTHY), Node(UNSTARTED, is_listed=False, is_blank=True)), is_foreign)
    assert repair(tmp_path, state)[-1] == f"quorum.etcd.{playbook}"


def test_deploy_waits_for_the_slow_first_start_of_a_voter(tmp_path):
    state = State((Node(HEALTHY), Node(UNSTARTED, is_blank=True)), is_foreign=False)
    with broken_site(tmp_path, state) as broken:
        site = broken.site
        listens = f"systemctl is-active etcd | grep -q activating && : </dev/tcp/{site.address('node2')}/2380"
        pause = "systemctl kill -s STOP etcd && sleep 25 && touch /run/paused; systemctl kill -s CONT etcd"
        site.shell("node2", f"systemd-run bash -c 'until {listens}; do sleep 0.2; done; {pause}'")

        site.play("deploy")

        site.shell("node2", "test -e /run/paused")
        assert broken.etcdctl("node2", "get after --print-value-only").strip() == "1"


def test_a_recovery_without_a_survivor_is_not_offered(tmp_path):
    (command,) = repair(tmp_path, State((Node(DAMAGED),), is_foreign=True))
    assert command.startswith("quorum.etcd.restore")
