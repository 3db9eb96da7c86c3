# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which instance a run is about, and which variables follow from it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import (
    discovered_variables,
    reclaim_unit,
    select_instance,
)

from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, POD, instance, packaged, unknown

MAIN, EVENTS = instance(), instance("etcd-events", ports=(2383, 2382))
OWN = instance(managed=True)


def selected(instances, entry_point="status", **given):
    return select_instance(instances, {"service": "etcd", "client_port": 2379, **given}, given, entry_point)


def test_two_instances_are_never_guessed():
    assert selected([MAIN, EVENTS]).code == "ambiguous_identity"


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"service": "etcd"}, MAIN),
        ({"service": "etcd-events"}, EVENTS),
        ({"data_dir": "/var/lib/etcd-events/"}, EVENTS),
        ({"client_port": 2379}, MAIN),
        ({"peer_port": 2382}, EVENTS),
        ({"client_urls": ["https://name:2383"]}, EVENTS),
        ({"service": "etcd", "peer_port": 2382}, {}),
    ],
)
def test_a_variable_selects_one(given, expected):
    assert selected([MAIN, EVENTS], **given) == expected


@pytest.mark.parametrize("entry_point", ["check", "backup", "restore", "adopt"])
@pytest.mark.parametrize(
    ("instances", "given", "expected"),
    [
        ([EVENTS], {}, {}),
        ([EVENTS], {"service": "etcd-events"}, EVENTS),
        ([EVENTS], {"peer_port": 2382}, EVENTS),
        ([MAIN, EVENTS], {}, MAIN),
    ],
)
def test_a_neighbor_does_not_take_the_place_of_an_uninstalled_cluster(entry_point, instances, given, expected):
    options = {"service": "etcd", **given}
    assert select_instance(instances, options, given, entry_point, was_uninstalled=True) == expected


def test_a_pod_is_selected_by_the_name_of_its_manifest():
    assert selected([instance(supervisor=POD), EVENTS], service="etcd")["supervisor"] == POD


def test_a_url_may_lead_through_a_proxy_to_the_only_supervised_instance():
    proxy = {"client_urls": ["https://proxy:443"]}
    assert (selected([MAIN], **proxy), selected([instance(supervisor=NO_SUPERVISOR)], **proxy)) == (MAIN, {})


def test_a_plain_process_counts_only_where_it_is_expected():
    process = instance(supervisor=NO_SUPERVISOR, ports=(4001, 7001))
    options = {"client_urls": ["https://address.invalid:2379"], "data_dir": "/var/lib/etcd"}
    assert select_instance([process, MAIN], options, [], "status") == MAIN
    assert select_instance([process], options, ["data_dir"], "status") == process
    assert selected([instance(supervisor=NO_SUPERVISOR, uid=1000)]) == {}


def test_the_roles_own_member_comes_first():
    assert (selected([OWN, EVENTS]), selected([OWN, EVENTS], client_port=2383)) == ({}, EVENTS)
    assert select_instance([EVENTS], {"service": "etcd"}, [], "status", [unknown(managed=True)]) == {}


@pytest.mark.parametrize(
    ("found", "is_selected"),
    [
        (packaged(running=False, has_keys=False), False),
        (packaged(running=False), True),
        (packaged(running=False, has_keys=False, files=["/etc/systemd/system/etcd.service"]), True),
        (instance(running=False, has_keys=False, enabled=False), True),
    ],
)
def test_a_stopped_instance_counts_unless_it_is_the_unused_default_of_a_package(found, is_selected):
    assert bool(selected([found])) is is_selected


def test_a_disabled_unit_without_data_yields_to_any_other():
    assert selected([instance("old", running=False, has_keys=False, enabled=False), MAIN]) == MAIN


@pytest.mark.parametrize(("entry_point", "is_selected"), [("restore", True), ("adopt", False), ("main", False)])
def test_a_unit_that_only_variables_describe_can_be_operated_but_not_replaced(entry_point, is_selected):
    found = [unknown("other"), instance(problem="a script")]
    assert select_instance([], {"service": "etcd"}, [], entry_point, found) == (found[1] if is_selected else {})


def test_a_deployment_is_only_about_the_unit_that_it_would_replace():
    assert [selected(found, "main") for found in ([MAIN, EVENTS], [EVENTS], [OWN])] == [MAIN, {}, {}]
    assert set(discovered_variables(MAIN, "main")) == {"host_ca_cert", "host_client_cert", "host_client_key"}
    assert discovered_variables({}, "status") == {}


def test_the_stored_peer_urls_identify_the_member():
    moved = instance(flags={"advertise-client-urls": "https://0.0.0.0:2379"}, peer_urls=["https://[fd::9]:2380"])
    found = discovered_variables(moved, "status")
    assert (found["address"], found["client_urls"]) == ("fd::9", ["https://[fd::9]:2379"])


@pytest.mark.parametrize(("entry_point", "host"), [("replace", "10.0.0.1"), ("restart", "localhost")])
def test_a_member_that_first_started_with_defaults_is_rebuilt_at_its_configured_url(entry_point, host):
    found = instance(scheme="http", peer_urls=["http://localhost:2380"])
    assert discovered_variables(found, entry_point)["peer_urls"] == [f"http://{host}:2380"]


def test_an_unknown_binary_leaves_the_program_directory_at_its_default():
    assert "program_dir" not in discovered_variables(instance(binary=""), "status")


def test_a_reclaimed_unit_names_the_settings_that_are_discarded():
    overwritten = instance(started_by_role=True, next_settings={**MAIN["settings"], "snapshot-count": "5"})
    options = {"service": "etcd", "config_dir": "/etc/etcd", "data_dir": "/var/lib/etcd"}
    discovery, (warning,) = reclaim_unit({"instances": [overwritten]}, options, "adopt")
    assert discovery["instances"][0]["managed"]
    assert "snapshot-count" in warning
