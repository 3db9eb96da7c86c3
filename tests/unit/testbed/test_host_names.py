# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a cluster can have any name that etcd accepts."""

from __future__ import annotations

import re

import pytest

from etcd_testbed.docker.host import hostname_of
from etcd_testbed.state import ImpossibleState, State


def test_hosts_beyond_the_given_names_are_numbered():
    assert [State(names=("red", "green")).name_of(number) for number in (1, 2, 3)] == ["red", "green", "etcd3"]


def test_a_partition_takes_the_given_names():
    State(names=("red", "green", "blue"), partitioned=(("blue",),)).check("3.7.0")
    with pytest.raises(ImpossibleState, match="etcd3"):
        State(names=("red", "green", "blue"), partitioned=(("etcd3",),)).check("3.7.0")


@pytest.mark.parametrize("names", [("a", "a"), ("a,b",), ("a=b",)])
def test_names_that_etcd_cannot_tell_apart_are_refused(names):
    with pytest.raises(ImpossibleState, match=names[0]):
        State(names=names).check("3.7.0")


def test_every_name_has_its_own_valid_hostname():
    names = ["etcd1", "db_1.example.com", "my host", "my-host", "my/host", "-x", "ü", "a" * 200, "a" * 201]
    hostnames = [hostname_of(name) for name in names]
    assert (hostnames[:2], len(set(hostnames))) == (names[:2], len(names))
    assert all(re.fullmatch(r"[A-Za-z0-9][\w.-]{0,62}", hostname, re.ASCII) for hostname in hostnames)
