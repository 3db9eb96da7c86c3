# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Masked units and unreachable hosts, on a foreign and on a managed cluster. The tests run in order."""

import re

import pytest
import yaml

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import CLOSED_PORT, Site, codes, hosts_with_systemd
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def foreign(tmp_path_factory):
    with origin("debian", tmp_path_factory.mktemp("foreign")) as cluster:
        cluster.put("kept", "yes")
        yield cluster


@pytest.fixture(scope="module")
def managed(tmp_path_factory):
    folder = tmp_path_factory.mktemp("managed")
    with hosts_with_systemd(folder, "n1", "n2", "n3") as hosts:
        yield Site(folder, hosts)


def advice(cluster, code, playbook, *options):
    (failure,) = cluster.failures(playbook, *options)
    print(failure["msg"])
    assert codes([failure]) == {code}
    return step_of(failure)


def found_by_check(cluster):
    return [one["code"] for one in cluster.failures("check")[-1]["findings"]]


def offered(step):
    return set(re.findall(r"quorum\.etcd\.(\w+)", step))


def unmask(cluster, step):
    command, host = re.search(r"(systemctl unmask \w+) on (\w+)", step).groups()
    cluster.shell(host, command)


def disconnect(cluster, *names):
    inventory = yaml.safe_load(cluster.inventory.read_text())
    inventory["etcd"]["hosts"].update(dict.fromkeys(names, CLOSED_PORT))
    cluster.inventory.write_text(yaml.safe_dump(inventory))


@pytest.mark.follows("unit_masked", foreign=True)
@pytest.mark.parametrize("mask", sample(["mask", "mask --now"]))
def test_a_masked_foreign_member(foreign, mask):
    foreign.shell("node1", f"systemctl {mask} etcd")
    assert "unit_masked" in found_by_check(foreign)
    unmask(foreign, advice(foreign, "unit_masked", "restart"))
    day_two.succeeds(foreign, "restart", members=["node1"])
    foreign.wait_healthy(3)


@pytest.mark.follows("host_unreachable", foreign=True)
def test_a_dead_foreign_host_is_removed(foreign):
    disconnect(foreign, "node1")
    foreign.shell("node1", "systemctl stop etcd")
    foreign.wait_healthy(2)
    step = advice(foreign, "host_unreachable", "restart", "--limit", "node2")
    assert offered(step) == {"remove"}
    foreign.run("remove", *arguments_in(step, "remove"))
    assert (sorted(foreign.members()), foreign.get("kept")) == (["node2", "node3"], "yes")


def test_a_masked_unit_on_an_empty_managed_host(managed):
    managed.shell("n2", "systemctl mask etcd")
    unmask(managed, advice(managed, "unit_masked", "deploy"))
    assert managed.failures("deploy") == []
    managed.shell("n1", "etcdctl.sh put kept yes")


@pytest.mark.parametrize("before", sample(["true", "systemctl stop etcd"]))
def test_a_mask_in_place_of_the_managed_unit(managed, before):
    managed.shell("n1", f"{before}; rm /etc/systemd/system/etcd.service; systemctl mask etcd")
    assert "unit_masked" in found_by_check(managed)
    unmask(managed, advice(managed, "unit_masked", "deploy"))
    assert managed.failures("deploy") + managed.failures("check") == []
