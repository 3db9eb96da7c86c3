# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether kube-apiserver can give a node port or a cluster IP to a new Service."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.kubernetes.allocations import Allocation
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.kubernetes.reservations import Allocators

# Each has reserved its first and its tenth value.
BITMAPS = [
    {"range": "30000-32767", "data": b"\x02\x01"},
    {"range": "10.0.0.0/24", "data": b"\x02\x01"},
    {"range": "fd00::/112", "data": "AgE="},
]
CIDRS = [{"spec": {"cidrs": ["10.0.0.0/24", "fd00::/112"]}}, {"spec": {"cidrs": ["10.1.0.0/24"]}}]


def allocation(value):
    return Allocation("node port" if value.isdecimal() else "cluster IP", value, b"service")


@pytest.mark.parametrize(
    ("value", "is_free"),
    [
        *((reserved, False) for reserved in ("30000", "30009", "10.0.0.1", "10.0.0.10", "fd00::1", "fd00::a")),
        *((free, True) for free in ("30001", "30008", "32767", "10.0.0.2", "10.0.0.254", "fd00::2")),
        *((outside, False) for outside in ("29999", "32768", "10.0.0.0", "10.0.1.1", "fd01::2")),
    ],
)
def test_a_value_is_free_if_a_bitmap_covers_it_and_lacks_its_bit(value, is_free):
    assert Allocators(BITMAPS, []).is_free(allocation(value), has_ip_address=True) is is_free


@pytest.mark.parametrize(
    ("value", "has_ip_address", "is_free"),
    [
        ("10.0.0.1", False, True),
        ("10.0.0.2", True, False),
        ("fd00::1", False, True),
        ("10.1.0.1", False, True),
        ("10.2.0.1", False, False),
        ("30000", False, False),
        ("30001", False, True),
    ],
)
def test_with_service_cidrs_only_an_ip_address_reserves_a_cluster_ip(value, has_ip_address, is_free):
    assert Allocators(BITMAPS, CIDRS).is_free(allocation(value), has_ip_address) is is_free


@pytest.mark.parametrize("value", ["30001", "10.0.0.2"])
def test_without_an_allocator_nothing_is_given_away(value):
    assert Allocators([], []).is_free(allocation(value), has_ip_address=False) is False


@pytest.mark.parametrize(
    ("allocators", "value"),
    [
        (Allocators([{}], []), "30001"),
        (Allocators([{"range": "many"}], []), "30001"),
        (Allocators([{"range": "30000-32767", "data": 1}], []), "30001"),
        (Allocators(BITMAPS, [{}]), "10.0.0.1"),
    ],
)
def test_an_unreadable_allocator_gives_no_answer(allocators, value):
    assert allocators.is_free(allocation(value), has_ip_address=False) is None
