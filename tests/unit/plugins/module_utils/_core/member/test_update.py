# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and refusals for updating a member's peer URLs."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import (
    baseline_peer_url,
    peer_urls_to_probe,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Probe

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    healthy,
    id_of,
    learner,
    present,
    reached,
    refusal,
    unreached,
    unstarted_learner,
    url,
    verdict,
    voters,
)


@pytest.mark.parametrize(("baseline_reason", "expected"), [("", "peer_url_unreachable"), ("so", "update_peer_urls m2")])
def test_new_address_is_verified_as_fully_as_existing_ones(baseline_reason, expected):
    """`baseline_reason` is the reason why m1 was only partly verified."""
    probes = (Probe(url(22), True, "its certificate is not known"), Probe(url(1), True, baseline_reason))
    assert verdict(cluster(*voters(3), probes=probes), present("m2", [url(22)])) == expected


def test_baseline_url_comes_from_another_responding_voter():
    observed = cluster(dead("m1"), healthy("m2"), healthy("m3"))
    assert baseline_peer_url(observed, id_of("m2"), (url(22),)) == url(3)
    assert baseline_peer_url(observed, id_of("m2"), (url(22).replace("http:", "https:"),)) == ""
    assert baseline_peer_url(observed, id_of("m2"), (url(3),)) == ""
    assert baseline_peer_url(observed, id_of("m2"), ()) == ""


def test_http_becomes_https_one_member_at_a_time():
    https = ["https://10.0.0.1:2380"]
    assert verdict(cluster(*voters(3), probes=reached(*https)), present("m1", https)) == "update_peer_urls m1"


def test_unreachable_peer_url_is_refused():
    found = refusal(cluster(*voters(3), probes=unreached(url(22))), present("m2", [url(22)]))
    assert found.code == "peer_url_unreachable"
    assert "refuses connections" in found.message


def test_unprobed_peer_url_is_refused():
    found = refusal(cluster(*voters(3)), present("m2", [url(22)]))
    assert found.code == "peer_url_unreachable"
    assert "not probed" in found.message


@pytest.mark.parametrize("verified", [[], [url(2)], [url(22)]])
def test_unchanged_peer_urls_must_also_be_verified(verified):
    assert (
        verdict(cluster(*voters(3), probes=reached(*verified)), present("m2", [url(2), url(22)]))
        == "peer_url_unreachable"
    )
    assert (
        verdict(cluster(*voters(3), probes=reached(url(2), url(22))), present("m2", [url(2), url(22)]))
        == "update_peer_urls m2"
    )


def test_dropping_the_only_working_peer_url_is_refused():
    """m2 advertises .2 and .22. If .2 is dead, dropping .22 disconnects it."""
    observed = cluster(healthy("m1"), healthy("m2", [url(2), url(22)]), healthy("m3"))
    assert peer_urls_to_probe(observed, present("m2", [url(2)])) == (url(2),)
    assert verdict(observed, present("m2", [url(2)])) == "peer_url_unreachable"


def test_only_updates_of_started_members_are_probed():
    observed = cluster(*voters(3), unstarted_learner(4))
    assert peer_urls_to_probe(observed, present("m2", [url(2)])) == ()
    assert peer_urls_to_probe(observed, present("m9", [url(9)])) == ()
    assert peer_urls_to_probe(observed, present(peer_urls=[url(44)], member_id=f"{id_of('unstarted 4'):x}")) == ()
    assert peer_urls_to_probe(observed, absent("m2")) == ()
    assert peer_urls_to_probe(observed, present("m2", [url(22)])) == (url(22),)


def test_unstarted_member_url_can_be_corrected():
    observed = cluster(*voters(3), unstarted_learner(4), version="3.7.0")
    assert verdict(observed, present(peer_urls=[url(44)], member_id=f"{id_of('unstarted 4'):x}")).startswith(
        "update_peer_urls "
    )


def test_the_only_voter_gets_a_new_address():
    assert verdict(cluster(healthy("m1"), probes=reached(url(11))), present("m1", [url(11)])) == "update_peer_urls m1"
    unverified = cluster(healthy("m1"), probes=unreached(url(11)))
    assert verdict(unverified, present("m1", [url(11)])) == "peer_url_unreachable"
    assert verdict(unverified, present("m1", [url(11)], accept=("peer_url_unreachable",))) == "update_peer_urls m1"


def test_learner_update_is_refused_on_affected_versions():
    found = refusal(
        cluster(*voters(3), learner("m4"), version="3.5.30", probes=reached(url(44))), present("m4", [url(44)])
    )
    assert found.code == "version_bug"
    assert "state: absent" in module_step(found)
