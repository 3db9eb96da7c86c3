# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inexact reference to a member changes nothing, and the message names the likely member."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.defragmentation import (
    Threshold,
    plan_defragmentation,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import target_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import InvalidMemberIDError
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import (
    ABSENT,
    FOLLOWER,
    LEADER,
    PRESENT,
    PROMOTED,
    RUNNING,
    STOPPABLE,
    Goal,
    Plan,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.next_steps import module_step

from ..clusters import (
    absent,
    cluster,
    healthy,
    id_of,
    identity,
    refusal,
    unstarted_learner,
    url,
    verdict,
    warnings,
)

ID = 0x8E9E05C52164694D
CLUSTER = cluster(
    healthy("etcd1", [url(1)]),
    healthy("etcd2", [url(2), "https://[fd00::2]:2380", "http://host-b.example.com:2380"], ID),
    healthy("node.east.example.com", [url(21)]),
    healthy("db11", [url(4)]),
)
FORMS_OF_ETCD2 = [
    *(f"{ID:x}", f"{ID:X}", f"{ID:#x}", str(ID), "8e9e05c5"),
    *("ETCD2", " etcd2 ", "etcd 2", "etcd-2", "etcd02", "'etcd2'", "etcd2,etcd3", f"etcd2={url(2)}"),
    *("etcd2.example.com", "host-b", "HOST-B.example.com."),
    *("10.0.0.2", "10.0.0.2:2380", "https://10.0.0.2:2380/", "http://10.0.0.2", "http://etcd2:2379", "fd00::2"),
]


def meant(goal, observed=CLUSTER):
    """The members whose removal the refusal of an inexact removal offers."""
    found = refusal(observed, goal)
    assert found.code == "member_may_remain"
    return [member.name for member in observed.members if f'"0x{member.member_id:x}"' in module_step(found)]


def suggested(text, observed=CLUSTER):
    question = text.partition("Did you mean")[2].partition("?")[0]
    return [member.name for member in observed.members if f"{member.member_id:x}" in question]


@pytest.mark.parametrize(
    ("goal", "likely"),
    [
        *((absent(name), ["etcd2"]) for name in FORMS_OF_ETCD2),
        (absent("node"), ["node.east.example.com"]),
        (absent("etcd1, etcd2"), ["etcd1", "etcd2"]),
        (absent(member_id="db11"), ["db11"]),
        (absent(member_id="8e9e05c5"), ["etcd2"]),
        (absent(peer_urls=["http://etcd2:2379"]), ["etcd2"]),
        *((absent(peer_urls=[form]), ["etcd1"]) for form in ("https://10.0.0.1:2380", "http://10.0.0.1:2381")),
        (absent(peer_urls=["http://host-b:2380"]), ["etcd2"]),
    ],
)
def test_inexact_removal_is_refused_unless_accepted(goal, likely):
    assert meant(goal) == likely
    assert verdict(CLUSTER, replace(goal, accept=frozenset(["member_may_remain"]))) == "nothing to do"


def test_removal_by_the_host_of_a_client_url_is_refused():
    record = replace(CLUSTER.members[0], client_urls=("https://front.example.com:2379",))
    assert meant(absent("front"), replace(CLUSTER, members=(record, *CLUSTER.members[1:]))) == [record.name]


def test_removal_without_the_suffix_of_k3s_is_refused():
    observed = cluster(healthy("m1"), healthy("server-2-0b7e44aa", [url(2)]))
    assert meant(absent("server-2"), observed) == ["server-2-0b7e44aa"]
    assert verdict(observed, absent("server-2-11112222")) == "nothing to do"


@pytest.mark.parametrize("remaining", [1, 2])
@pytest.mark.parametrize("name", ["", "m3"])
def test_repeated_removal_on_a_shared_host_changes_nothing(name, remaining):
    members = [healthy(f"m{number}", [f"http://10.0.0.1:{number}2380"]) for number in range(1, remaining + 1)]
    assert verdict(cluster(*members), absent(name, ["http://10.0.0.1:32380"])) == "nothing to do"


@pytest.mark.parametrize("removed", ["etcd1", "etcd2", "etcd10"])
def test_repeated_removal_among_numbered_members_changes_nothing(removed):
    urls = {name: [f"http://{name}.example.com:2380"] for name in ("etcd1", "etcd2", "etcd10")}
    observed = cluster(*(healthy(name, urls[name], len(name) + int(name[4:])) for name in urls if name != removed))
    for goal in (absent(removed), absent(removed, urls[removed]), absent(peer_urls=urls[removed])):
        assert verdict(observed, goal) == "nothing to do"


def with_host(host, member_id=0xB2):
    """The member `db1` runs elsewhere, and `m2` on this host."""
    named = healthy("db1", [url(1)])
    named = replace(named, record=replace(named.record, client_urls=("http://10.0.0.1:2379",)))
    return cluster(named, healthy("m2", [f"http://{host}:2380"], member_id), healthy("m3"))


@pytest.mark.parametrize("observed", [with_host("db1"), with_host("DB1.example.com"), with_host("other", 0xDB1)])
@pytest.mark.parametrize("state", [ABSENT, PRESENT, PROMOTED, STOPPABLE, RUNNING, LEADER, FOLLOWER])
def test_a_name_that_is_also_the_host_or_id_of_another_member_is_refused(state, observed):
    goal = Goal(state, identity("db1"))
    assert (verdict(observed, goal), target_of(observed, goal)) == ("ambiguous_name", None)
    assert ("accept" in module_step(refusal(observed, goal))) == (state not in (LEADER, FOLLOWER))


@pytest.mark.parametrize(
    "goal", [absent("db1", [url(1)]), absent("db1", member_id=id_of("db1")), absent("db1", accept=("ambiguous_name",))]
)
def test_an_ambiguous_name_is_settled_by_urls_id_or_consent(goal):
    assert target_of(with_host("db1"), goal).name == "db1"


def test_a_member_that_is_named_after_a_shared_host_is_unambiguous():
    observed = cluster(healthy("db1", ["http://db1:2380"]), healthy("m2", ["http://db1:12380"]))
    assert target_of(observed, absent("db1")).name == "db1"


def test_defragmentation_refuses_a_name_with_two_meanings():
    twins = cluster(healthy("db1", [url(1)], 1), healthy("db1", [url(2)], 2))
    assert plan_defragmentation(twins, ["db1"], Threshold()).code == "ambiguous_identity"
    assert plan_defragmentation(with_host("db1"), ["m3", "db1"], Threshold()).code == "ambiguous_name"
    assert isinstance(plan_defragmentation(with_host("db1"), ["db1"], Threshold(), ["ambiguous_name"]), Plan)


@pytest.mark.parametrize(
    "goal",
    [
        *map(absent, ("etcd3", "etcd", "etcd20", "etcd3.example.com", "node.west.example.com", "db1-1", "db1")),
        *map(absent, ("10", "10.0.0.3", "10.0.0.2:12380", "8e", "-")),
        absent("etcd3", ["http://10.0.0.2:12380"]),
        absent("etcd3", ["http://host-b.example.com:12380"]),
        absent("etcd3", ["http://etcd2.example.com:12380"]),
        absent(member_id=ID + 1),
        absent(peer_urls=[url(3)]),
        absent(peer_urls=[url(210)]),
    ],
)
def test_repeated_removal_does_not_warn(goal):
    assert warnings(CLUSTER, goal) == ()


ROUNDED = [
    "10276657743932975000",  # jq 1.6 and JavaScript
    "10276657743932980000",  # 15 digits
    str(int(float(ID))),
    f"{int(float(ID)):x}",
    *(str(float(ID)), f"{ID:.14e}", f"{ID:.15E}", f"{ID:.20e}", f"{ID:.1f}"),
]


@pytest.mark.parametrize("rounded", ROUNDED)
@pytest.mark.parametrize("state", [ABSENT, PRESENT, PROMOTED, LEADER, FOLLOWER])
def test_rounded_id_is_refused_with_the_near_match(state, rounded):
    found = refusal(CLUSTER, Goal(state, identity(member_id=rounded)))
    code = "ambiguous_identity" if state == ABSENT else "member_not_found"
    assert (found.code, suggested(module_step(found))) == (code, ["etcd2"])


@pytest.mark.parametrize("rounded", ROUNDED)
def test_rounded_id_as_a_name_is_a_near_match(rounded):
    assert meant(absent(rounded)) == ["etcd2"]


@pytest.mark.parametrize("member_id", [ID, *ROUNDED])
def test_id_of_a_removed_member_is_absent(member_id):
    assert warnings(cluster(healthy("etcd1")), absent(member_id=member_id)) == ()


@given(st.integers(1 << 53, (1 << 64) - 4096))
def test_no_rounded_id_is_absent(member_id):
    observed = cluster(healthy("m1"), healthy("m2"), healthy("m3", member_id=member_id))
    printed = int(Decimal(repr(float(member_id))))
    expected = "remove m3" if printed == member_id else "ambiguous_identity"
    assert verdict(observed, absent(member_id=printed)) == expected


def test_inexact_float_is_not_an_id():
    with pytest.raises(InvalidMemberIDError):
        identity(member_id="1.02767e+19")


def test_unstarted_member_is_suggested_by_address():
    observed = cluster(healthy("m1"), unstarted_learner(2))
    assert meant(absent("10.0.0.2"), observed) == [""]
    assert suggested(module_step(refusal(observed, Goal(PROMOTED, identity("10.0.0.2")))), observed) == [""]


@pytest.mark.parametrize("state", [PRESENT, PROMOTED, STOPPABLE, RUNNING, LEADER, FOLLOWER])
def test_refusal_suggests_the_member(state):
    found = refusal(CLUSTER, Goal(state, identity("ETCD2")))
    assert (found.code, suggested(module_step(found))) == ("member_not_found", ["etcd2"])


def test_defragmentation_suggests_the_member():
    found = plan_defragmentation(CLUSTER, ["etcd1", f"{ID:x}"], Threshold())
    assert (found.code, suggested(module_step(found))) == ("member_not_found", ["etcd2"])
