# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The membership lock: two runs never hold it together, and neither revokes the other's lease."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.lock import MembershipLock

from ..scripted_cluster import LOST, OK, ScriptedCluster, client_url

REQUEST_TIMEOUT = 5
TTL = 15


@pytest.fixture
def cluster():
    return ScriptedCluster(1)


@pytest.fixture
def endpoint(cluster):
    return cluster.pool().at(client_url(1))


@pytest.fixture
def lock(cluster):
    return MembershipLock(cluster.clock.monotonic, REQUEST_TIMEOUT)


@pytest.fixture
def other(cluster):
    return MembershipLock(cluster.clock.monotonic, REQUEST_TIMEOUT)


def test_lock_is_exclusive_until_it_is_released(endpoint, lock, other):
    assert lock.acquire(endpoint)
    assert not other.acquire(endpoint)
    assert (lock.is_held, other.is_held) == (True, False)
    lock.release(endpoint)
    assert other.acquire(endpoint)
    assert (lock.is_held, other.is_held) == (False, True)


@pytest.mark.parametrize(("request_timeout", "extra_seconds", "ttl"), [(5, 0, 15), (5, 20, 35), (0.5, 0, 5)])
def test_lease_outlasts_the_requests_that_it_protects(cluster, endpoint, request_timeout, extra_seconds, ttl):
    MembershipLock(cluster.clock.monotonic, request_timeout, extra_seconds).acquire(endpoint)
    assert cluster.lease_ends == cluster.clock.now + ttl


@pytest.mark.parametrize(("seconds", "is_held"), [(9.9, True), (10, False)])
def test_lock_is_held_and_revoked_only_while_a_request_ends_before_the_lease(cluster, endpoint, lock, seconds, is_held):
    """A later revocation could arrive after the lease has expired and another run has taken it."""
    lock.acquire(endpoint)
    cluster.clock.sleep(seconds)
    assert lock.is_held == is_held
    lock.release(endpoint)
    assert cluster.is_locked != is_held


def test_time_for_the_grant_counts_against_the_lease(cluster, endpoint, lock):
    cluster.script("lock", lambda: cluster.clock.sleep(4))
    lock.acquire(endpoint)
    cluster.clock.sleep(6)
    assert not lock.is_held


@pytest.mark.parametrize("action", ["release", "renew", "acquire"])
@pytest.mark.parametrize("history", ["expired", "released", "never requested", "response lost", "blocked by an alarm"])
def test_lease_of_another_run_is_never_revoked(cluster, endpoint, lock, other, history, action):
    if history == "response lost":
        cluster.script("lock", LOST)
    if history == "blocked by an alarm":
        cluster.script("lock", errors.NO_SPACE)
    if history != "never requested":
        lock.acquire(endpoint)
    if history == "released":
        lock.release(endpoint)
    else:
        cluster.clock.sleep(TTL)
    assert other.acquire(endpoint)
    cluster.calls.clear()

    getattr(lock, action)(endpoint)

    assert (cluster.count("unlock"), cluster.is_locked) == (0, True)


@pytest.mark.parametrize(("seconds", "remaining"), [(4, TTL - 4), (5, TTL), (9, TTL), (10, TTL - 10)])
def test_lease_is_renewed_while_it_is_held_but_too_short_for_two_requests(cluster, endpoint, lock, seconds, remaining):
    lock.acquire(endpoint)
    cluster.clock.sleep(seconds)
    lock.renew(endpoint)
    assert cluster.lease_ends == cluster.clock.now + remaining


def test_lock_is_lost_if_another_run_takes_it_during_a_renewal(cluster, endpoint, lock):
    lock.acquire(endpoint)
    cluster.clock.sleep(6)
    cluster.script("lock", errors.LEASE_EXISTS)
    lock.renew(endpoint)
    assert not lock.is_held


def test_third_lost_response_in_a_row_is_an_error(cluster, endpoint, lock):
    cluster.script("lock", *[errors.TIMEOUT] * 3)
    assert (lock.acquire(endpoint), lock.acquire(endpoint)) == (False, False)
    assert (lock.is_held, lock.may_be_our_own) == (False, True)
    with pytest.raises(EtcdError):
        lock.acquire(endpoint)


def test_successful_grant_forgets_the_lost_responses(cluster, endpoint, lock):
    cluster.script("lock", errors.TIMEOUT, errors.TIMEOUT, OK, errors.TIMEOUT)
    assert [lock.acquire(endpoint) for _attempt in range(4)] == [False, False, True, False]


@pytest.mark.parametrize("code", [errors.NO_SPACE, errors.CORRUPT_CLUSTER])
def test_alarm_that_blocks_leases_allows_the_change(cluster, endpoint, lock, code):
    cluster.script("lock", code)
    assert (lock.acquire(endpoint), lock.is_held, cluster.is_locked) == (True, True, False)


def test_other_errors_are_not_mistaken_for_contention(cluster, endpoint, lock):
    cluster.script("lock", errors.PERMISSION_DENIED)
    with pytest.raises(EtcdError):
        lock.acquire(endpoint)
    assert not lock.is_held
