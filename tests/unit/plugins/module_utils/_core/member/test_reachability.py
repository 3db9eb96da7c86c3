# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Promotions, removals and stops in clusters with broken links, and the next step for what responds at a peer URL."""

from __future__ import annotations

import itertools
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember, plan_moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.move import Move
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns, unverified_links
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import (
    needs_verification,
    peer_urls_to_explain,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import FOLLOWER, LEADER, STOPPABLE, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.reachability import members_to_probe
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    CONTEXTS,
    MODULE,
    PLAYBOOK,
    commands_of,
    wording,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.server import (
    unsettled_refusal,
    with_inactive_peers_as_cause,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import model
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Host
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    BROKEN,
    SUSPECT,
    UNKNOWN,
    UNTESTED,
    WORKING,
    Link,
    Probe,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import quorum_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import ADD_LEARNER, Step
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead_learner,
    healthy,
    id_of,
    identity,
    learner,
    present,
    promoted,
    reached,
    refusal,
    registered,
    unreached,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)

CLIENT_URL = "http://m4:2379"
LISTENERS = (
    *("", model.PEER_PORT, model.CLIENT_PORT, model.OTHER_CLUSTER, model.OTHER_MEMBER, model.OTHER_SERVER),
    *(model.OTHER_SCHEME, model.BAD_CERTIFICATE, model.UNIDENTIFIED),
)


def joining(*states, joiner=None, has_connected=False, **facts):
    """Returns a cluster of three voters, whose links to m4 have these states."""
    joiner = joiner or learner("m4")
    links = tuple(
        Link(id_of(f"m{number}"), joiner.record.member_id, state, has_connected=has_connected)
        for number, state in enumerate(states, 1)
    )
    return cluster(*voters(3), joiner, links=links, **facts)


def with_disconnected(size, *pairs, **facts):
    numbered = tuple(tuple(sorted(id_of(f"m{number}") for number in pair)) for pair in pairs)
    return cluster(*voters(size), disconnected_pairs=numbered, **facts)


def next_step(observed, goal):
    return wording(refusal(observed, goal).next_step, MODULE)


def found_at(address, listener):
    return (Probe(address, False, "it is so: cluster ID 7", listener),)


# Promotion


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        ((WORKING, WORKING, WORKING), "promote m4"),
        ((WORKING, UNKNOWN, WORKING), "promote m4"),
        ((WORKING, BROKEN, WORKING), "peer_url_unreachable"),
        ((UNKNOWN, BROKEN, UNKNOWN), "peer_url_unreachable"),
        ((UNTESTED, WORKING, WORKING), "cluster_unsettled"),
        ((SUSPECT, BROKEN, WORKING), "cluster_unsettled"),
    ],
)
def test_every_voter_must_be_able_to_connect(states, expected):
    assert verdict(joining(*states), promoted("m4")) == expected


def test_the_refusal_names_the_voters_and_the_url_and_can_be_accepted():
    observed = joining(BROKEN, WORKING, BROKEN)
    message = refusal(observed, promoted("m4")).message
    assert [text for text in ("m1", "m2", "m3", url(4)) if text in message] == ["m1", "m3", url(4)]
    assert verdict(observed, promoted("m4", accept=("peer_url_unreachable",))) == "promote m4"


def test_missing_evidence_is_a_warning():
    assert warnings(joining(WORKING, WORKING, WORKING), promoted("m4")) == ()
    (warning,) = warnings(joining(WORKING, UNKNOWN, WORKING), promoted("m4"))
    assert "m2" in warning
    assert url(4) in warning


def test_a_client_url_is_refused_at_once_and_without_metrics_unless_it_works():
    joiner = learner("m4", peer_urls=[CLIENT_URL])
    found = refusal(joining(UNKNOWN, joiner=joiner), promoted("m4"))
    assert (found.code, found.retry_policy) == ("peer_url_unreachable", "final")
    assert refusal(joining(BROKEN), promoted("m4")).retry_policy == "wait"
    assert verdict(joining(WORKING, joiner=joiner), promoted("m4")) == "promote m4"


def test_links_from_the_learner_do_not_prevent_its_promotion():
    observed = replace(joining(), links=(Link(id_of("m4"), id_of("m2"), BROKEN),))
    assert verdict(observed, promoted("m4")) == "promote m4"


@pytest.mark.parametrize(
    ("joiner", "otherwise"), [(unstarted_learner(4), "learner_not_started"), (dead_learner("m4"), "learner_not_live")]
)
def test_a_silent_learner_is_unreachable_only_if_the_leader_has_never_connected(joiner, otherwise):
    goal = promoted(peer_urls=[url(4)])
    assert verdict(joining(BROKEN, joiner=joiner), goal) == "peer_url_unreachable"
    assert verdict(joining(BROKEN, joiner=joiner, has_connected=True), goal) == otherwise
    assert verdict(joining(SUSPECT, joiner=joiner), goal) == otherwise
    assert "state: absent" in next_step(joining(BROKEN, joiner=joiner), goal)


def test_a_silent_learner_at_its_client_url_is_unreachable_unless_a_voter_has_connected():
    joiner = replace(learner("m4", peer_urls=[CLIENT_URL]), status=None)
    assert verdict(joining(joiner=joiner), promoted("m4")) == "peer_url_unreachable"
    assert verdict(joining(WORKING, joiner=joiner, has_connected=True), promoted("m4")) == "learner_not_live"


def test_accepting_a_dead_learner_does_not_wait_for_its_links():
    observed = joining(SUSPECT, joiner=dead_learner("m4"))
    assert verdict(observed, promoted("m4", accept=("learner_not_live",))) == "promote m4"


@pytest.mark.parametrize("state", [UNTESTED, BROKEN])
def test_a_plan_leaves_the_links_of_a_learner_to_its_promotion(state):
    wanted = [DesiredMember(f"m{number}", (url(number),)) for number in (1, 2, 3, 4)]
    assert [(move.action, move.refusal) for move in plan_moves(joining(state), wanted)] == [("promote", None)]


# Quorum


def test_the_only_link_between_two_members_is_neither_removed_nor_stopped():
    observed = with_disconnected(3, (2, 3))
    assert quorum_of(observed).fault_tolerance == 0
    for goal in (absent("m1"), absent("m1", move_leader=False), Goal(STOPPABLE, identity("m1"))):
        found = refusal(observed, goal)
        assert (found.code, found.after.healthy, found.after.size) == ("would_lose_quorum", 1, 2)
        assert url(2) in next_step(observed, goal)
        assert url(3) in next_step(observed, goal)


def test_the_disconnected_members_can_be_stopped_removed_and_corrected():
    observed = with_disconnected(3, (2, 3), probes=(Probe(url(9), True),))
    assert verdict(observed, Goal(STOPPABLE, identity("m2"))) == "nothing to do"
    assert verdict(observed, absent("m2")) == "remove m2"
    assert verdict(observed, present("m2", [url(9)])) == "update_peer_urls m2"


def test_a_star_without_any_connected_quorum_can_be_corrected():
    observed = with_disconnected(5, *itertools.combinations((2, 3, 4, 5), 2), probes=(Probe(url(9), True),))
    assert verdict(observed, present("m2", [url(9)])) == "update_peer_urls m2"


def test_a_plan_removes_the_first_member_only_after_a_correction():
    def planned(second_url):
        wanted = [DesiredMember("m2", (second_url,), True), DesiredMember("m3", (url(3),), True)]
        return [
            move.refusal.code if move.refusal else move.action
            for move in plan_moves(with_disconnected(3, (2, 3)), wanted)
        ]

    assert planned(url(2)) == ["would_lose_quorum"]
    assert planned(url(9)) == ["update_peer_urls", "move_leader", "remove"]


@pytest.mark.parametrize(("action", "is_conditional"), [("restart", True), ("update_peer_urls", False)])
def test_a_plan_promises_no_fault_tolerance_that_depends_on_a_broken_link(action, is_conditional):
    hosts = [Host(f"m{number}", (url(number),)) for number in (1, 2, 3)]
    text = plan_text(with_disconnected(3, (2, 3)), hosts, Deployment((Move(action, id_of("m2"), "m2", (url(2),)),)))
    assert text.endswith("tolerates 1\n") != is_conditional


@pytest.mark.parametrize("pair", [(2, 3), (2, 4), (3, 4)])
def test_leadership_moves_to_a_member_that_reaches_all(pair):
    (free,) = {2, 3, 4} - set(pair)
    observed = with_disconnected(4, pair)
    assert verdict(observed, absent("m1")) == f"move_leader m{free}, remove m1"
    assert verdict(observed, Goal(FOLLOWER, identity("m1"))) == f"move_leader m{free}"
    assert verdict(observed, Goal(LEADER, identity(f"m{pair[0]}"))) == "member_unhealthy"


def test_the_minimum_fault_tolerance_counts_links():
    assert verdict(with_disconnected(5, (2, 3)), absent("m5", min_fault_tolerance=1)) == "below_min_fault_tolerance"
    assert verdict(with_disconnected(5, (2, 3)), absent("m2", min_fault_tolerance=1)) == "remove m2"


@given(st.data(), st.integers(3, 7))
def test_the_fault_tolerance_is_the_most_failures_that_always_leave_a_connected_quorum(data, size):
    cut = data.draw(st.sets(st.sampled_from(list(itertools.combinations(range(2, size + 1), 2)))))
    members = frozenset(range(1, size + 1))
    subsets = []
    for count in range(size + 1):
        subsets.extend(map(frozenset, itertools.combinations(members, count)))
    majorities = [subset for subset in subsets if 2 * len(subset) > size]
    quorums = [majority for majority in majorities if not any(majority.issuperset(pair) for pair in cut)]
    fatal_losses = [lost for lost in subsets if all(lost & quorum for quorum in quorums)]
    fatal = min(len(lost) for lost in fatal_losses)
    assert quorum_of(with_disconnected(size, *cut)).fault_tolerance == max(fatal - 1, 0)


def test_each_unreachable_member_is_a_finding():
    links = tuple(Link(id_of(source), id_of(target), BROKEN) for source, target in (("m2", "m3"), ("m3", "m2")))
    found = find_concerns(with_disconnected(3, (2, 3), links=(*links, Link(id_of("m2"), id_of("m1"), SUSPECT))))
    assert [(finding.code, finding.member) for finding in found] == [
        ("peer_url_unreachable", "m2"),
        ("peer_url_unreachable", "m3"),
        ("no_fault_tolerance", ""),
    ]
    assert "name: m2" in wording(found[0].next_step, MODULE)


@pytest.mark.parametrize(("reverse_is_written", "members"), [(False, ["m3"]), (True, ["m2", "m3"])])
def test_closed_port_is_reported_only_for_its_own_member(reverse_is_written, members):
    inactive = Link(id_of("m3"), id_of("m2"), BROKEN, has_connected=True, loses_messages=True)
    reverse = Link(id_of("m2"), id_of("m3"), BROKEN, has_connected=True, loses_messages=reverse_is_written)
    found = find_concerns(cluster(*voters(3), links=(inactive, reverse)))
    assert [finding.member for finding in found] == members


# Next steps


@pytest.mark.parametrize("listener", LISTENERS)
def test_a_running_learner_joins_again_unless_its_url_is_right(listener):
    advice = next_step(joining(BROKEN, probes=found_at(url(4), listener)), promoted("m4"))
    assert ("state: absent" in advice) == (listener != model.PEER_PORT)
    assert ("firewalls" in advice) == (listener in ("", model.PEER_PORT, model.UNIDENTIFIED))
    assert ("client port" in advice) == (listener == model.CLIENT_PORT)


@pytest.mark.parametrize(("version", "name", "count"), [("3.5.34", "m4", 1), ("3.5.34", "m3", 0), ("3.7.0", "m4", 0)])
def test_the_update_of_a_learner_on_3_5_warns_about_the_upgrade(version, name, count):
    observed = cluster(*voters(3), learner("m4"), version=version, probes=(Probe(url(9), True),))
    if name != "m4":
        observed = replace(observed, members=observed.members[:3])
    assert len(warnings(observed, present(name, [url(9)]))) == count


@pytest.mark.parametrize("scheme", ["http", "https"])
@pytest.mark.parametrize("listener", ["", model.PEER_PORT, model.UNIDENTIFIED, model.OTHER_CLUSTER, model.CLIENT_PORT])
@pytest.mark.parametrize("is_started", [True, False])
def test_source_address_check_is_named_with_tls_unless_a_probe_shows_another_cause(scheme, listener, is_started):
    peer_url = f"{scheme}://10.0.0.4:2380"
    joiner = learner("m4", peer_urls=[peer_url])
    if not is_started:
        joiner = replace(joiner, record=replace(joiner.record, name=""), status=None)
    observed = joining(BROKEN, joiner=joiner, probes=found_at(peer_url, listener))
    advice = next_step(observed, promoted(peer_urls=[peer_url]))
    is_possible = scheme == "https" and listener not in (model.OTHER_CLUSTER, model.CLIENT_PORT)
    assert ("peer-skip-client-san-verification" in advice) == is_possible


def test_peer_certificates_are_suspected_only_with_tls():
    secure = learner("m4", peer_urls=["https://10.0.0.4:2380"])
    assert "certificates" in next_step(joining(BROKEN, joiner=secure), promoted("m4"))
    assert "certificates" not in next_step(joining(BROKEN), promoted("m4"))


@pytest.mark.parametrize("listener", LISTENERS)
@pytest.mark.parametrize("joiner", [unstarted_learner(4), unstarted(4)], ids=["learner", "voter"])
def test_a_member_is_not_simply_told_to_start_on_an_address_that_is_taken(listener, joiner):
    observed = joining(joiner=joiner, probes=found_at(url(4), listener))
    goal = promoted(peer_urls=[url(4)])
    advice = next_step(observed, goal)
    assert advice.startswith("If etcd was started") == (not listener)
    assert advice.startswith("Another cluster") == (listener == model.OTHER_CLUSTER)
    assert ("move its data" in advice) == (listener not in ("", model.CLIENT_PORT, model.OTHER_MEMBER))
    assert peer_urls_to_explain(observed, goal, refusal(observed, goal)) == (url(4),)


@pytest.mark.parametrize("listener", LISTENERS)
def test_a_silent_learner_is_removed_only_if_another_cluster_has_its_address(listener):
    observed = joining(joiner=dead_learner("m4"), probes=found_at(url(4), listener))
    assert ("state: absent" in next_step(observed, promoted("m4"))) == (listener == model.OTHER_CLUSTER)


def test_other_refusals_need_no_probe():
    observed = joining(joiner=learner("m4", lag=2000))
    assert peer_urls_to_explain(observed, promoted("m4"), refusal(observed, promoted("m4"))) == ()


@pytest.mark.parametrize(
    ("old", "new", "listener", "expected"),
    [
        ("http://a:2380", "https://a:2380", model.OTHER_SCHEME, "peer-trusted-ca-file"),
        ("http://a:2380", "https://a.example:2380", model.OTHER_SCHEME, "peer-trusted-ca-file"),
        ("http://a:2380", "https://a:2380", "", "peer-trusted-ca-file"),
        ("https://a:2380", "http://a:2380", model.OTHER_SCHEME, "Keep the peer TLS files"),
        ("http://a:2380", "https://a:2380", model.BAD_CERTIFICATE, "valid peer certificate"),
        ("http://a:2380", "https://a:2380", model.UNIDENTIFIED, "accept: [peer_url_unreachable]"),
        ("http://a:2380", "https://a:2381", model.OTHER_SCHEME, "Correct the scheme"),
        ("http://a:2380", "https://b:2380", "", "listen on the new address"),
        ("http://a:2380", "http://a:2379", model.CLIENT_PORT, "client port"),
        ("http://a:2380", "http://m3:2379", "", "client port"),
        ("http://a:2380", "http://b:2380", model.OTHER_CLUSTER, "Another process"),
    ],
)
def test_the_next_step_for_a_new_peer_url(old, new, listener, expected):
    observed = cluster(*voters(2), healthy("m3", [old]), probes=found_at(new, listener))
    found = refusal(observed, present("m3", [new]))
    assert found.code == "peer_url_unreachable"
    assert expected in wording(found.next_step, MODULE)
    assert all(wording(found.next_step, context) for context in CONTEXTS)


def without_metrics(states=(UNKNOWN, UNKNOWN), **facts):
    links = tuple(Link(id_of(name), id_of("m4"), state) for name, state in zip(("m1", "m2"), states, strict=True))
    return cluster(*voters(2), learner("m4", peer_urls=[url(4), url(44)]), links=links, **facts)


@pytest.mark.parametrize(
    ("probes", "expected"),
    [
        ((*reached(url(1), url(2)), *unreached(url(4), url(44))), "peer_url_unreachable"),
        ((*reached(url(1)), *unreached(url(2), url(4), url(44))), "peer_url_unreachable"),
        (unreached(url(1), url(2), url(4), url(44)), "promote m4"),
        ((*reached(url(1), url(2), url(44)), *unreached(url(4))), "promote m4"),
        (reached(url(1), url(2)), "promote m4"),
    ],
    ids=["closed", "a voter is closed too", "all are closed to this host", "one URL works", "no result"],
)
def test_without_metrics_the_probes_of_this_host_decide(probes, expected):
    observed = without_metrics(probes=probes)
    assert verdict(observed, promoted("m4")) == expected
    assert any(url(4) in warning for warning in warnings(observed, promoted("m4", accept=("peer_url_unreachable",))))


def test_a_voter_that_connects_outweighs_the_probe():
    observed = without_metrics((WORKING, UNKNOWN), probes=(*reached(url(1)), *unreached(url(4), url(44))))
    assert (verdict(observed, promoted("m4")), members_to_probe(observed, observed.learners[0])) == ("promote m4", ())


@pytest.mark.parametrize(
    ("hosts", "silent", "expected"),
    [(voters(3), "m2 m3", ["links_unverified"]), (voters(3), "m1 m2", []), (voters(4, 1), "m2 m3", [])],
    ids=["followers", "one follower has metrics", "no tolerance"],
)
def test_a_fault_tolerance_that_rests_on_unknown_links_is_reported(hosts, silent, expected):
    pairs = itertools.permutations(("m1", "m2", "m3"), 2)
    links = tuple(
        Link(id_of(source), id_of(target), UNKNOWN if source in silent else WORKING) for source, target in pairs
    )
    assert [finding.code for finding in unverified_links(cluster(*hosts, links=links))] == expected


def test_a_learner_is_not_verified_in_a_split_cluster():
    """The verification writes a raft entry, which can crash a member that has a copy."""
    observed = without_metrics()
    assert needs_verification(observed, promoted("m4"))
    assert not needs_verification(replace(observed, rival_leader_ids=(1, 2)), promoted("m4"))


@pytest.mark.parametrize(
    ("state", "has_heartbeats", "has_record", "expected"),
    [
        (UNTESTED, True, True, "promote m4"),
        (SUSPECT, True, True, "promote m4"),
        (UNTESTED, False, True, "cluster_unsettled"),
        (UNTESTED, True, False, "cluster_unsettled"),
        (BROKEN, True, True, "peer_url_unreachable"),
    ],
)
def test_heartbeats_confirm_only_the_peer_urls_with_which_a_learner_was_registered(
    state, has_heartbeats, has_record, expected
):
    joiner = learner("m4")
    observed = cluster(
        *voters(3), joiner, links=(Link(id_of("m1"), id_of("m4"), state, has_heartbeats=has_heartbeats),)
    )
    assert verdict(registered(observed, joiner, "m4") if has_record else observed, promoted("m4")) == expected


def mistaken(source, target):
    return Link(id_of(source), id_of(target), WORKING, has_wrong_gauge=True)


@pytest.mark.parametrize(
    ("size", "links", "variables"),
    [
        (2, [mistaken("m1", "m2"), mistaken("m2", "m1")], {"members": "m2", "accept": "would_lose_quorum"}),
        (3, [mistaken("m1", "m3"), mistaken("m3", "m1")], {"members": "m3"}),
        (3, [mistaken("m1", "m3"), Link(id_of("m2"), id_of("m3"), BROKEN)], None),
        (3, [mistaken("m1", "m4")], None),
        (3, [], None),
    ],
)
def test_an_unhealthy_cluster_needs_a_restart_if_only_the_gauges_are_wrong(size, links, variables):
    observed = cluster(*voters(size), learner("m4"), links=tuple(links))
    found = with_inactive_peers_as_cause(observed, unsettled_refusal(Step(ADD_LEARNER), observed, "unhealthy cluster"))
    restarts = [dict(command.variables) for command in commands_of(found.next_step, PLAYBOOK)]
    assert (found.code, restarts) == ("cluster_unsettled", [variables] if variables else [])
