# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Member names that differ from the inventory's. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.support.next_steps import arguments_in
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

# The first member has the name of the second host.
MEMBER_NAMES = {"n1": "n2", "n2": "m2", "n3": "m3"}
STARTS = "systemctl show --property=InvocationID etcd"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("names")
    with hosts_with_systemd(folder, *MEMBER_NAMES) as hosts:
        made = Site(folder, hosts, tls=False, allow_plaintext=True)
        for host, name in MEMBER_NAMES.items():
            made.hostvars[host]["etcd_cluster_member_name"] = name
        made.play("deploy")
        yield made


def members(site):
    return sorted(line.split(", ")[2] for line in site.shell("n1", "etcdctl.sh member list").splitlines())


@pytest.mark.follows("ambiguous_name")
def test_the_name_of_one_member_and_of_the_host_of_another_needs_consent(site):
    before = site.on_all(STARTS)
    for playbook in ("remove", "replace"):
        assert site.failure(playbook, member="n2")["refusal"]["code"] == "ambiguous_name"
    refusal = site.failure("restart", members="n2")["refusal"]
    assert (refusal["code"], site.on_all(STARTS)) == ("ambiguous_name", before)

    site.play("restart", *arguments_in(refusal["next_step"]), members="n2")
    assert [host for host, start in site.on_all(STARTS).items() if start != before[host]] == ["n1"]


def test_a_removal_by_the_name_of_the_host_is_refused_until_its_member_has_left(site):
    assert site.failure("remove", member="m3.example.org")["refusal"]["code"] == "member_may_remain"
    site.shell("n3", "systemctl stop etcd")
    refusal = site.failure("remove", member="n3")["refusal"]
    assert (refusal["code"], members(site)) == ("member_may_remain", ["m2", "m3", "n2"])

    site.play("remove", *arguments_in(refusal["next_step"], "remove"))
    site.play("remove", member="n3")
    assert members(site) == ["m2", "n2"]
