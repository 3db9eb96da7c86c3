# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Member lookup is exact and never matches a similar name or address."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import (
    InvalidMemberIDError,
    find,
    parse_member_id,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    healthy,
    id_of,
    identity,
    present,
    promoted,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
)


def lookup(observed, updates_urls=False, **goal):
    """Returns the matching member's name (its first peer URL if unstarted), a refusal code, or None."""
    found = find(observed, identity(**goal), updates_urls)
    if isinstance(found, Refusal):
        return found.code
    if found is None:
        return None
    return found.name or found.peer_urls[0]


THREE = cluster(healthy("m1"), healthy("m2"), healthy("m3"))


@pytest.mark.parametrize("name", ["m1", "m2", "m3"])
def test_lookup_by_name(name):
    assert lookup(THREE, name=name) == name


@pytest.mark.parametrize(
    ("name", "others"),
    [("pg1", ["pg10", "pg11"]), ("pg10", ["pg1", "pg100"]), ("etcd", ["etcd-1", "my-etcd"]), ("m", ["m1", "mm"])],
)
def test_partial_name_does_not_match(name, others):
    similar = [healthy(similar_name, [url(number)]) for number, similar_name in enumerate(others, 1)]
    assert lookup(cluster(*similar), name=name) is None
    assert lookup(cluster(*similar, healthy(name, [url(9)])), name=name) == name


@pytest.mark.parametrize("name", ["M1", " m1", "m1 ", "m1."])
def test_name_comparison_is_exact(name):
    assert lookup(THREE, name=name) is None


@pytest.mark.parametrize(
    ("wanted", "similar"),
    [
        ("http://10.0.0.2:2380", "http://10.0.0.21:2380"),
        ("http://10.0.0.21:2380", "http://10.0.0.2:2380"),
        ("http://10.0.0.2:2380", "http://10.0.0.2:23800"),
        ("http://0.0.0.2:2380", "http://10.0.0.2:2380"),
        ("http://[::1]:2380", "http://[::11]:2380"),
        ("http://[fd00::1]:2380", "http://[fd00::1%25eth0]:2380"),
        ("http://db:2380", "http://db.example:2380"),
        ("http://db:2380", "http://testdb:2380"),
    ],
)
def test_partial_address_does_not_match(wanted, similar):
    assert lookup(cluster(healthy("other", [similar])), peer_urls=[wanted]) is None
    assert lookup(cluster(healthy("other", [similar]), healthy("wanted", [wanted])), peer_urls=[wanted]) == "wanted"


@pytest.mark.parametrize(
    ("stored", "given"),
    [
        ("http://[2001:db8::7]:2380", "http://[2001:0DB8:0:0:0:0:0:7]:2380"),
        ("http://[2001:db8:0:0:0:0:0:7]:2380", "HTTP://[2001:db8::7]:2380/"),
        ("http://[fe80::1%25eth0]:2380", "http://[FE80:0::1%25eth0]:2380"),
        ("http://Db1.Example:2380", "http://db1.example:2380"),
        ("http://10.0.0.1:2380 ", "http://10.0.0.1:2380"),
    ],
)
def test_equivalent_spellings_of_an_address_match(stored, given):
    assert lookup(cluster(healthy("m1", [stored]), healthy("m2")), peer_urls=[given]) == "m1"


def test_several_peer_urls_are_a_set():
    observed = cluster(healthy("m1", [url(1), url(11)]), healthy("m2", [url(2), url(22)]))
    assert lookup(observed, peer_urls=[url(11), url(1)]) == "m1"
    assert lookup(observed, peer_urls=[url(22), url(2)]) == "m2"


@pytest.mark.parametrize(("state", "code"), [(absent, "member_may_remain"), (promoted, "member_not_found")])
@pytest.mark.parametrize("urls", [[url(1)], [url(1), url(11), url(111)], ["https://10.0.0.1:2380"], [url(9), url(11)]])
def test_partial_peer_url_match_is_refused(urls, state, code):
    """Reporting the member as absent would be misleading while one has that address."""
    observed = cluster(healthy("m1", [url(1), url(11)]), healthy("m2"))
    assert verdict(observed, state(peer_urls=urls)) == code
    assert "m1" in module_step(refusal(observed, state(peer_urls=urls)))


def test_new_member_cannot_share_a_peer_address():
    observed = cluster(healthy("m1", [url(1), url(11)]), healthy("m2"))
    assert verdict(observed, present("m3", [url(11), url(3)])) == "peer_url_in_use"
    assert verdict(observed, present("m3", ["https://10.0.0.11:2380"])) == "peer_url_in_use"


def test_peer_urls_of_two_members_are_refused():
    assert verdict(THREE, absent(peer_urls=[url(1), url(2)])) == "member_may_remain"
    assert verdict(THREE, present("m4", [url(1), url(2)])) == "peer_url_in_use"


def test_unstarted_member_is_found_by_peer_urls():
    waiting = cluster(healthy("m1"), healthy("m2"), unstarted(3))
    assert lookup(waiting, peer_urls=[url(3)]) == url(3)
    assert lookup(waiting, name="m3", peer_urls=[url(3)]) == url(3)
    assert lookup(waiting, name="m3", peer_urls=[url(3)], updates_urls=True) == url(3)


def test_unstarted_member_is_not_found_by_name():
    waiting = cluster(healthy("m1"), healthy("m2"), unstarted(3))
    assert lookup(waiting, name="m3") is None
    assert verdict(waiting, absent("m3")) == "member_may_remain"
    assert "10.0.0.3" in refusal(waiting, absent("m3")).message


def test_empty_name_matches_no_member():
    waiting = cluster(healthy("m1"), healthy("m2"), unstarted(3), unstarted_learner(4))
    assert lookup(waiting, name="", peer_urls=[url(5)]) is None


DUPLICATE_NAMES = cluster(healthy("m1"), healthy("m1", [url(2)], member_id=0xB2), healthy("m3"))


def test_duplicate_name_is_ambiguous():
    assert verdict(DUPLICATE_NAMES, absent("m1")) == "ambiguous_identity"
    assert verdict(DUPLICATE_NAMES, present("m1", [url(9)])) == "ambiguous_identity"
    assert "2 members" in refusal(DUPLICATE_NAMES, absent("m1")).message


@pytest.mark.parametrize(
    "more", [{"member_id": "b2"}, {"peer_urls": [url(2)]}, {"member_id": "b2", "peer_urls": [url(2)]}]
)
def test_id_or_url_resolves_a_duplicate_name(more):
    found = find(DUPLICATE_NAMES, identity("m1", **more), updates_urls=False)
    assert getattr(found, "member_id", None) == 0xB2


def test_duplicate_name_with_another_members_id_is_ambiguous():
    assert verdict(DUPLICATE_NAMES, absent("m1", member_id=f"{id_of('m3'):x}")) == "ambiguous_identity"


@pytest.mark.parametrize(
    "agreeing",
    [
        {"name": "m2", "peer_urls": [url(2)]},
        {"name": "m2", "member_id": f"{id_of('m2'):x}"},
        {"peer_urls": [url(2)], "member_id": f"{id_of('m2'):x}"},
        {"name": "m2", "peer_urls": [url(2)], "member_id": f"{id_of('m2'):x}"},
    ],
)
@pytest.mark.parametrize("updates_urls", [False, True])
def test_consistent_name_urls_and_id_match(agreeing, updates_urls):
    assert lookup(THREE, updates_urls, **agreeing) == "m2"


@pytest.mark.parametrize(
    "contradiction",
    [
        {"name": "m1", "member_id": f"{id_of('m2'):x}"},
        {"name": "m9", "member_id": f"{id_of('m2'):x}"},
        {"name": "m1", "member_id": "999"},
        {"peer_urls": [url(1)], "member_id": "999"},
        {"name": "m1", "peer_urls": [url(1)], "member_id": f"{id_of('m2'):x}"},
        {"name": "m9", "peer_urls": [url(1)]},
    ],
)
@pytest.mark.parametrize("state", [absent, promoted, present])
def test_contradictory_name_urls_and_id_are_ambiguous(contradiction, state):
    assert verdict(THREE, state(**contradiction)) == "ambiguous_identity"


@pytest.mark.parametrize(
    "contradiction",
    [
        {"name": "m1", "peer_urls": [url(2)]},
        {"name": "m1", "peer_urls": [url(9)]},
        {"name": "m1", "peer_urls": [url(1), url(9)]},
        {"peer_urls": [url(2)], "member_id": f"{id_of('m1'):x}"},
    ],
)
@pytest.mark.parametrize("state", [absent, promoted])
def test_peer_urls_must_match_for_absent_and_promoted(contradiction, state):
    assert verdict(THREE, state(**contradiction)) == "ambiguous_identity"


def test_started_name_with_an_unstarted_id_is_ambiguous():
    observed = cluster(healthy("m1"), healthy("m2"), unstarted(3))
    (number,) = (member.member_id for member in observed.members if not member.name)
    assert lookup(observed, name="m1", member_id=f"{number:x}") == "ambiguous_identity"


def test_duplicate_peer_urls_are_ambiguous():
    assert lookup(cluster(healthy("m1", [url(9)]), healthy("m2", [url(9)])), peer_urls=[url(9)]) == "ambiguous_identity"


def test_hex_prefix_resolves_an_ambiguous_id():
    observed = cluster(healthy("m1", member_id=12345), healthy("m2", member_id=0x12345), healthy("m3"))
    assert lookup(observed, member_id="12345") == "ambiguous_identity"
    assert lookup(observed, member_id="0x12345") == "m2"


def test_present_allows_new_peer_urls():
    assert lookup(THREE, updates_urls=True, name="m1", peer_urls=[url(9)]) == "m1"
    assert verdict(THREE, present("m1", [url(2)])) == "peer_url_in_use"


def test_old_id_does_not_match_a_replacement_member():
    """The replacement has the same name but a new ID."""
    assert verdict(THREE, absent("m3", member_id="abc123")) == "ambiguous_identity"


def test_dead_members_name_with_its_replacements_url_is_ambiguous():
    observed = cluster(healthy("m1"), healthy("m2"), healthy("m4"), dead("m3"), unstarted_learner(9))
    assert lookup(observed, name="m3", peer_urls=[url(9)]) == "ambiguous_identity"
    assert lookup(observed, peer_urls=[url(9)]) == url(9)


@pytest.mark.parametrize(
    ("text", "readings"),
    {
        "8e9e05c52164694d": (0x8E9E05C52164694D,),
        "8E9E05C52164694D": (0x8E9E05C52164694D,),
        "0x8e9e05c52164694d": (0x8E9E05C52164694D,),
        " 8e9e05c52164694d\n": (0x8E9E05C52164694D,),
        "10276657743932975437": (10276657743932975437,),  # 20 digits are too many for hexadecimal
        "12345": (12345, 0x12345),
        "0x12345": (0x12345,),
        "7": (7,),
        "18446744073709551615": ((1 << 64) - 1,),
        "ffffffffffffffff": ((1 << 64) - 1,),
    }.items(),
)
def test_member_id_parsing(text, readings):
    assert parse_member_id(text) == readings


@pytest.mark.parametrize(
    "text",
    [
        "",
        " ",
        "m1",
        "0x",
        "xyz",
        "-1",
        "1.5",
        "18446744073709551616",
        "1ffffffffffffffff",
        "8e9e 05c5",
        "٣",
        "1_0",
        "9" * 5000,
    ],
)
def test_invalid_member_id_is_rejected(text):
    with pytest.raises(InvalidMemberIDError) as caught:
        parse_member_id(text)
    assert "is not a member ID" in str(caught.value)


@pytest.mark.parametrize("spelling", [str(0xAB12), "ab12", "0xab12", "AB12", "000000000000ab12"])
def test_every_id_format_matches_the_member(spelling):
    assert lookup(cluster(healthy("m1", member_id=0xAB12), healthy("m2")), member_id=spelling) == "m1"


def test_id_matching_two_members_is_ambiguous():
    """1234 matches one member as decimal and another as hexadecimal."""
    assert (
        verdict(
            cluster(healthy("m1", member_id=1234), healthy("m2", member_id=0x1234), healthy("m3")),
            absent(member_id="1234"),
        )
        == "ambiguous_identity"
    )


def test_id_prefix_does_not_match():
    assert lookup(cluster(healthy("m1", member_id=0xAB12), healthy("m2")), member_id="ab1") is None


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ({"name": "m1"}, "m1"),
        ({"name": "m1", "peer_urls": [url(1)]}, "m1"),
        ({"peer_urls": [url(1), url(2)]}, f"{url(1)}, {url(2)}"),
        ({"member_id": "0xab12"}, "ID ab12"),
        ({"name": "m1", "member_id": "ab12"}, "m1 ID ab12"),
    ],
)
def test_identity_description(given, words):
    assert str(identity(**given)) == words
