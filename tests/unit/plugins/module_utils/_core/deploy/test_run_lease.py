# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking, renewing and releasing a host lease."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import (
    Holder,
    Instant,
    Lease,
    holder_from_dict,
    holder_to_dict,
    is_fresh,
    lease_from_dict,
    lease_to_dict,
    release,
    renew,
    take,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal

from tests.support.next_steps import playbook_step

ALICE = Holder(
    run_id="alice",
    host="ci-7",
    user="alice",
    playbook="quorum.etcd.restart",
    play="Restart the etcd members of the group one at a time",
    since="2026-11-27 18:40:12 UTC",
    process=4711,
    process_start="3664635",
    boot_id="boot of ci-7",
    pid_namespace="pid:[4026531836]",
)
# Other runs: on the same controller, in a container there, on another controller, and two on systems that report no PID
# namespace.
BESIDE = replace(ALICE, run_id="beside", since="2026-11-27 18:50:00 UTC", process=4800)
IN_A_CONTAINER = replace(BESIDE, run_id="container", pid_namespace="pid:[4026532000]")
BOB = replace(BESIDE, run_id="bob", host="ci-8", user="bob", boot_id="boot of ci-8")
ON_A_MAC, ALSO_ON_A_MAC = (replace(BOB, run_id=name, boot_id="", pid_namespace="") for name in ("mac", "also"))

TTL = 420.0
TAKEN = Instant("boot of n1", 1000.0)
SOON = Instant("boot of n1", 1419.0)
LATE = Instant("boot of n1", 1420.0)
AFTER_A_RESTART = Instant("next boot of n1", 1100.0)
HELD = Lease(ALICE, TTL, TAKEN)
RELEASED = replace(HELD, is_released=True)


@pytest.mark.parametrize(
    ("found", "wanted", "now", "dead_run"),
    [
        pytest.param(None, BOB, SOON, "", id="nobody has it"),
        pytest.param(RELEASED, BOB, SOON, "", id="it was released"),
        pytest.param(HELD, BOB, LATE, "", id="expired, and its holder is elsewhere"),
        pytest.param(HELD, IN_A_CONTAINER, LATE, "", id="expired, and its holder is in another container"),
        pytest.param(HELD, BOB, AFTER_A_RESTART, "", id="the host was booted since"),
        pytest.param(HELD, BESIDE, SOON, "alice", id="its holder was a process here, and is dead"),
        pytest.param(Lease(ON_A_MAC, TTL, TAKEN), ALSO_ON_A_MAC, LATE, "", id="expired, and the controller is unknown"),
    ],
)
def test_a_lease_is_taken(found, wanted, now, dead_run):
    assert take(found, wanted, TTL, now, dead_run) == Lease(wanted, TTL, now)


@pytest.mark.parametrize(
    ("found", "wanted", "now", "dead_run", "way_out"),
    [
        (HELD, BOB, SOON, "", "its lease expires in 1 s"),
        (HELD, IN_A_CONTAINER, TAKEN, "", "its lease expires in 420 s"),
        (HELD, BOB, SOON, "alice", "its lease expires in 1 s"),
        (HELD, BESIDE, SOON, "", "kill process 4711 on ci-7"),
        (HELD, BESIDE, LATE, "", "kill process 4711 on ci-7"),
        (HELD, BESIDE, AFTER_A_RESTART, "", "kill process 4711 on ci-7"),
        (HELD, BESIDE, SOON, "an earlier run", "kill process 4711 on ci-7"),
        (Lease(ON_A_MAC, TTL, TAKEN), ALSO_ON_A_MAC, SOON, "", "its lease expires in 1 s"),
    ],
)
def test_refusal_names_the_lease_holder(found, wanted, now, dead_run, way_out):
    refused = take(found, wanted, TTL, now, dead_run)
    assert isinstance(refused, Refusal)
    assert refused.code == "run_in_progress"
    assert str(found.holder) in refused.message
    assert "etcd_cluster_wait_for_run" in playbook_step(refused)
    assert way_out in playbook_step(refused)


def test_a_run_is_named_by_host_user_playbook_play_process_and_time():
    assert str(ALICE) == (
        'quorum.etcd.restart (play "Restart the etcd members of the group one at a time"), run by alice on ci-7 '
        "since 2026-11-27 18:40:12 UTC as process 4711"
    )


@pytest.mark.parametrize("now", [SOON, LATE, AFTER_A_RESTART])
@pytest.mark.parametrize("ask", [take, renew])
def test_expired_lease_is_renewed_and_keeps_its_start_time(ask, now):
    later = replace(ALICE, since="2026-11-27 18:59:00 UTC", play="The next play")
    assert ask(HELD, later, TTL, now) == Lease(replace(later, since=ALICE.since), TTL, now)


@pytest.mark.parametrize(
    ("age", "ttl", "fresh"),
    [(0, 420, True), (34.9, 420, True), (35, 420, False), (4.9, 60, True), (5, 60, False), (-1, 420, False)],
)
def test_lease_is_fresh_for_a_twelfth_of_its_ttl(age, ttl, fresh):
    assert is_fresh(age, ttl) is fresh


def test_lease_is_renewed_after_a_reboot():
    assert renew(None, ALICE, TTL, AFTER_A_RESTART) == Lease(ALICE, TTL, AFTER_A_RESTART)


@pytest.mark.parametrize("found", [HELD, RELEASED], ids=["in progress", "ended"])
@pytest.mark.parametrize("now", [SOON, LATE])
def test_run_stops_after_losing_its_lease(found, now):
    refused = renew(found, BOB, TTL, now)
    assert isinstance(refused, Refusal)
    assert refused.code == "lease_lost"
    assert str(ALICE) in refused.message
    assert "stopped before its next change" in playbook_step(refused)


@pytest.mark.parametrize(
    ("found", "wanted", "expected"),
    [(HELD, ALICE, RELEASED), (RELEASED, ALICE, RELEASED), (HELD, BOB, None), (RELEASED, BOB, None), (None, BOB, None)],
)
def test_a_run_releases_its_own_lease_and_no_other(found, wanted, expected):
    assert release(found, wanted) == expected


@pytest.mark.parametrize(
    ("lease", "now", "left"),
    [(HELD, SOON, 1.0), (HELD, LATE, 0.0), (HELD, AFTER_A_RESTART, 0.0), (RELEASED, SOON, 0.0)],
)
def test_seconds_left(lease, now, left):
    assert lease.seconds_left(now) == left


@pytest.mark.parametrize("lease", [HELD, RELEASED])
def test_lease_round_trip(lease):
    assert lease_from_dict(lease_to_dict(lease)) == lease
    assert holder_from_dict(holder_to_dict(lease.holder)) == lease.holder


@pytest.mark.parametrize("missing", ["holder", "ttl", "renewed_at", "is_released"])
def test_invalid_lease_data_is_rejected(missing):
    with pytest.raises(KeyError):
        lease_from_dict({name: value for name, value in lease_to_dict(HELD).items() if name != missing})
