# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults and the validation scope that follow from the etcd on a host."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.options.discovered import interpret

from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run


def interpreted(entry_point, found, **explicit):
    variables = Run(entry_point, **explicit).of["h1"]["options"]
    return interpret(found, variables, list(explicit), entry_point)


@pytest.mark.parametrize("found", [{}, {"instances": [], "address": None}], ids=["unreachable", "new"])
def test_a_host_without_etcd_keeps_the_defaults(found):
    discovered = interpreted("status", found)
    assert (discovered.instance, discovered.defaults, discovered.address) == ({}, {}, "")
    assert not discovered.facts["is_deployed"]


def test_the_roles_own_member_keeps_its_address():
    discovered = interpreted("restart", {"instances": [instance(managed=True, unit_binary="")], "address": "10.0.0.7"})
    assert (discovered.instance, discovered.address) == ({}, "10.0.0.7")
    assert "etcd_cluster_preset" in discovered.scope.checked


def test_another_tools_member_provides_the_variables_that_are_not_set():
    discovered = interpreted("restart", {"instances": [instance("kv")]}, program_dir="/given")
    assert discovered.defaults["etcd_cluster_data_dir"] == "/var/lib/kv"
    assert "etcd_cluster_program_dir" not in discovered.defaults
    assert "etcd_cluster_preset" not in discovered.scope.checked
    assert discovered.adoptable == {}


def test_an_adoption_validates_the_values_that_it_will_save():
    discovered = interpreted("adopt", {"instances": [instance("kv")]})
    assert discovered.adoptable["data_dir"] == "/var/lib/kv"
    assert "etcd_cluster_data_dir" in discovered.scope.checked


def test_one_of_several_instances_must_be_selected():
    found = {"instances": [instance("main"), instance("events", ports=(2381, 2382))]}
    assert interpreted("status", found).code == "ambiguous_identity"
    assert interpreted("status", found, service="events").instance == found["instances"][1]
