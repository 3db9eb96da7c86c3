# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation, normalisation and comparison of peer URLs."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.peer_urls import (
    InvalidPeerURLError,
    addresses,
    comparable_urls,
    normalise,
    normalise_url,
)

# URLs that etcd accepts (tested with member add on 3.5.30), and their normalised forms.
ACCEPTED = {
    "http://127.0.0.1:2380": "http://127.0.0.1:2380",
    "https://h:2380": "https://h:2380",
    "HTTP://H:2380": "http://h:2380",
    "http://h:08": "http://h:8",
    "http://[::1]:2380": "http://[::1]:2380",
    "http://[fe80::1%25eth0]:2380": "http://[fe80::1%25eth0]:2380",
    "http://h_x:1": "http://h_x:1",
    "  http://h:1  ": "http://h:1",
    "http://h:1\n": "http://h:1",
    "http://etcd-0.etcd.default.svc.cluster.local:2380": "http://etcd-0.etcd.default.svc.cluster.local:2380",
    "http://h:1/": "http://h:1",
    "https://10.0.0.4:65535": "https://10.0.0.4:65535",
    "http://[2001:DB8:0:0:0:0:0:7]:2380": "http://[2001:db8::7]:2380",
}

# etcd accepts these, but other members could not reach them, or etcd would store them in a different form.
STRICTER = [
    "http://h:",
    "http://:2380",
    "http://h:99999",
    "http://h:0",
    "http://h:65536",
    "http://h:1?x=1",
    "http://h:1#f",
    "http://u:p@h:1",
    "http://u@h:1",
    "http://ü:1",
    "unix://foo",
    "unixs:///a/b",
    "unix:/a",
    "unix:a",
    "http://0.0.0.0:2380",
    "http://[::]:2380",
    "http://[0:0::0]:2380",
    "http://10.0.0.256:2380",
    "http://10.0.0:2380",
    "http://010.0.0.1:2380",
    "http://1.2.3.4.5:2380",
    "http://-h:2380",
    "http://h-:2380",
    "http://h..i:2380",
    "http://.:2380",
    "http://" + "h" * 64 + ":2380",
    "http://" + ".".join(["h" * 60] * 5) + ":2380",
]

# etcd's member add rejects these. Its member update accepts them, and then every other member panics on each start.
REFUSED = [
    "",
    "   ",
    "h:2380",
    "127.0.0.1:2380",
    "//h:1",
    "tcp://h:1",
    "http://",
    "http:h:1",
    "http:/h:1",
    "http://h",
    "http://h/",
    "http://[::1]",
    "http://::1:2380",
    "http://h:abc",
    "http://h:-1",
    "http://h:+1",
    "http://h: 1",
    "http://h:1//",
    "http://h:1/p",
    "http://h:1,http://i:1",
    "http://h,i:1",
    "http://h h:1",
    "http://h%41:1",
    "http://h:1:2",
    "http://[::1:2380",
    "http://::1]:2380",
    "http://[]:2380",
    "http://[h]:2380",
    "http://[10.0.0.1]:2380",
    "http://[::1]x:2380",
    "http://[fe80::1%25]:2380",
    "http://[fe80::1%25eth 0]:2380",
    "http://h\n:1",
    "http://h:1\nhttp://i:1",
    "http://h\x00:1",
    "foo",
    "://127.0.0.1:2379",
    "mailto://127.0.0.1:2379",
    "http://127.0.0.1",
    "http://127.0.0.1:2379/path",
    "127.0.0.1:1234",
    "localhost:1234",
]

# Python reads these as addresses or numbers, Go does not.
ONLY_PYTHON = [
    "http://[fe80::1%eth0]:2380",
    "http://[::1%1]:2380",
    "http://h:\u0661\u0662",
    "http://h:1_0",
    "http://h:" + "1" * 5000,
    "http://h:" + "0" * 5000 + "1",
]


@pytest.mark.parametrize(("given", "form"), ACCEPTED.items())
def test_valid_url_is_normalised(given, form):
    assert normalise_url(given) == form
    assert normalise_url(form) == form


@pytest.mark.parametrize("given", [*REFUSED, *STRICTER, *ONLY_PYTHON])
def test_invalid_url_is_rejected(given):
    with pytest.raises(InvalidPeerURLError) as caught:
        normalise([given])
    assert repr(given) in str(caught.value), "the rejected value"
    assert "https://10.0.0.4:2380" in str(caught.value), "a valid example"


@pytest.mark.parametrize(
    ("given", "reason"),
    {
        "": "it is empty",
        "10.0.0.4:2380": "no scheme",
        "unix://etcd": "the scheme is 'unix'",
        "tcp://h:1": "the scheme is 'tcp'",
        "http://10.0.0.4": "no port",
        "http://10.0.0.4/": "no port",
        "http://h:2380/members": "'/members'",
        "http://h:2380?x": "'?x'",
        "http://u:p@h:1": "user information",
        "http://:2380": "no host",
        "http://h:99999": "'99999' is not a number from 1 to 65535",
        "http://10.0.0.300:1": "not an IPv4 address",
        "http://h%41:1": "neither a host name nor an address",
        "http://0.0.0.0:1": "wildcard listen address",
        "http://[::]:1": "wildcard listen address",
        "http://[::g]:1": "not an IPv6 address",
        "http://::1:2380": "must be in brackets",
        "http://fe80::1:2380": "must be in brackets",
    }.items(),
)
def test_error_names_the_cause(given, reason):
    with pytest.raises(InvalidPeerURLError) as caught:
        normalise_url(given)
    assert reason in str(caught.value)


@pytest.mark.parametrize("given", [None, 2380, ["http://h:1"], {"url": "http://h:1"}, b"http://h:1"])
def test_non_string_is_rejected(given):
    with pytest.raises(InvalidPeerURLError):
        normalise([given])


def test_empty_list_is_rejected():
    with pytest.raises(InvalidPeerURLError) as caught:
        normalise([])
    assert "empty" in str(caught.value)


@pytest.mark.parametrize(
    "twice",
    [
        ["http://h:1", "http://h:1"],
        ["http://h:1", "HTTP://H:1/"],
        ["http://h:1", "http://i:1", "http://h:01"],
        ["http://[::1]:1", "http://[0:0:0:0:0:0:0:1]:1"],
    ],
)
def test_duplicate_url_is_rejected(twice):
    with pytest.raises(InvalidPeerURLError) as caught:
        normalise(twice)
    assert "twice" in str(caught.value)


def test_a_list_is_sorted_as_etcd_stores_it():
    assert normalise(["http://i:1", "https://h:1", "http://h:2"]) == ("http://h:2", "http://i:1", "https://h:1")


SAME = [
    (["http://h:1"], ["HTTP://H:1/"]),
    (["http://h:1", "http://i:1"], ["http://i:1", "http://h:1"]),
    (["http://[2001:db8::1]:1"], ["http://[2001:DB8:0:0::0:1]:1"]),
    (["http://h:1", "http://h:1"], ["http://h:1"]),  # etcd stores duplicates
    ([" http://h:1"], ["http://h:1"]),  # a member update stores spaces
    (["unix://x"], ["unix://x "]),  # an invalid URL still equals itself
]
DIFFERENT = [
    (["http://10.0.0.2:2380"], ["http://10.0.0.21:2380"]),
    (["http://10.0.0.2:2380"], ["http://10.0.0.2:23800"]),
    (["http://10.0.0.2:2380"], ["http://110.0.0.2:2380"]),
    (["http://pg1:1"], ["http://pg10:1"]),
    (["http://h:1"], ["https://h:1"]),
    (["http://h:1"], ["http://h:1", "http://i:1"]),
    (["http://h:1"], ["http://h.example:1"]),
    (["http://localhost:1"], ["http://127.0.0.1:1"]),
    (["http://[::1]:1"], ["http://[::11]:1"]),
    (["unix://x"], ["unix://X"]),
]


@pytest.mark.parametrize(("one", "other"), SAME)
def test_equivalent_urls_compare_equal(one, other):
    assert comparable_urls(one) == comparable_urls(other)


@pytest.mark.parametrize(("one", "other"), DIFFERENT)
def test_different_urls_compare_unequal(one, other):
    assert comparable_urls(one) != comparable_urls(other)


def test_http_and_https_are_two_urls_at_one_address():
    assert addresses(["http://h:1"]) == addresses(["https://H:1/"]) == {"h:1"}
    assert not addresses(["http://h:1"]) & addresses(["http://h:11"])
