# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The initial cluster settings of a joining member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.join import (
    environment,
    initial_cluster,
    initial_cluster_names,
)

from tests.unit.plugins.module_utils._core.clusters import (
    cluster,
    dead,
    healthy,
    id_of,
    learner,
    unstarted,
    unstarted_learner,
    url,
)


def joining(observed, host_number, name):
    """Returns the environment for the member at `url(host_number)`, started as `name`."""
    joiner = next(member for member in observed.members if url(host_number) in member.peer_urls)
    return environment(observed, joiner, name)


def test_environment_lists_every_member():
    observed = cluster(healthy("m1"), healthy("m2"), dead("m3"), unstarted_learner(4))
    assert joining(observed, 4, "m4") == {
        "ETCD_NAME": "m4",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": url(4),
        "ETCD_INITIAL_CLUSTER": f"m1={url(1)},m2={url(2)},m3={url(3)},m4={url(4)}",
        "ETCD_INITIAL_CLUSTER_STATE": "existing",
    }


def test_several_peer_urls_are_listed_one_by_one():
    observed = cluster(healthy("m1", [url(1), url(2)]), unstarted_learner(4))
    assert joining(observed, 4, "m4")["ETCD_INITIAL_CLUSTER"] == f"m1={url(1)},m1={url(2)},m4={url(4)}"


def test_joiner_advertises_all_its_peer_urls():
    observed = cluster(healthy("m1"), unstarted(4, [url(4), url(44)]))
    assert joining(observed, 4, "m4")["ETCD_INITIAL_ADVERTISE_PEER_URLS"] == f"{url(4)},{url(44)}"


def test_another_member_that_has_not_started_is_named_after_its_id():
    observed = cluster(healthy("m1"), healthy("m2"), unstarted(3), unstarted_learner(4))
    generated_name = f"member-{id_of('unstarted 3'):x}"
    assert (
        joining(observed, 4, "m4")["ETCD_INITIAL_CLUSTER"]
        == f"m1={url(1)},m2={url(2)},m4={url(4)},{generated_name}={url(3)}"
    )


def test_unnamed_joiner_is_named_after_its_id():
    observed = cluster(healthy("m1"), unstarted_learner(4))
    assert joining(observed, 4, "")["ETCD_NAME"] == f"member-{id_of('unstarted 4'):x}"


def test_a_member_that_has_started_keeps_its_own_name():
    observed = cluster(healthy("m1"), learner("m4"))
    assert joining(observed, 4, "other")["ETCD_NAME"] == "m4"


def test_joiner_keeps_a_duplicate_name():
    """etcd requires distinct names, but compares only the joining member's name with its configuration."""
    observed = cluster(healthy("m1"), healthy("m3"), unstarted_learner(4))
    settings = joining(observed, 4, "m3")
    assert settings["ETCD_NAME"] == "m3"
    assert settings["ETCD_INITIAL_CLUSTER"] == f"m1={url(1)},m3={url(4)},member-{id_of('m3'):x}={url(3)}"


def test_duplicate_names_are_made_unique():
    observed = cluster(healthy("m1"), healthy("m1", [url(2)], member_id=0xB2), unstarted_learner(4))
    names = initial_cluster_names(observed)
    assert names[0xB2] == "m1"
    assert names[id_of("m1")] == f"member-{id_of('m1'):x}"


@pytest.mark.parametrize("swapped", [False, True])
def test_generated_name_avoids_existing_names(swapped):
    unnamed = unstarted(3)
    same_name = healthy(f"member-{id_of('unstarted 3'):x}", [url(2)], member_id=1 if swapped else 1 << 63)
    members = [unnamed, same_name]
    if swapped:
        members.reverse()
    observed = cluster(healthy("m1"), healthy("m4"), *members)
    names = list(initial_cluster_names(observed).values())
    assert len(set(names)) == len(names) == 4


def test_generated_name_avoids_the_joiners_name():
    observed = cluster(healthy("m1"), healthy("m2"), unstarted(3), unstarted_learner(4))
    names = initial_cluster_names(observed, observed.learners[0], f"member-{id_of('unstarted 3'):x}")
    assert len(set(names.values())) == 4


@pytest.mark.parametrize("name", ["a,b", "a=b", "a b"])
def test_unparsable_name_is_replaced(name):
    observed = cluster(healthy("m1"), healthy(name, [url(2)], member_id=0xB2), unstarted_learner(4))
    assert joining(observed, 4, "m4")["ETCD_INITIAL_CLUSTER"] == f"m1={url(1)},m4={url(4)},member-b2={url(2)}"


def test_the_order_of_the_list_does_not_matter():
    hosts = [healthy("m2"), healthy("m1"), healthy("m1", [url(7)], member_id=0xB2), unstarted_learner(4)]
    observed = cluster(*hosts)
    reordered = cluster(*reversed(hosts))
    assert initial_cluster(observed, initial_cluster_names(observed)) == initial_cluster(
        reordered, initial_cluster_names(reordered)
    )
