# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which instance a run is about, and which variables follow from it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.selection import (
    adopted_variables,
    discovered_variables,
    select_instance,
)

from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, POD, instance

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


@pytest.mark.parametrize(
    ("fields", "is_selected"),
    [
        ({"peer_urls": ["http://localhost:2380"]}, False),
        ({"enabled": False}, False),
        ({"enabled": False, "has_keys": True}, True),
        ({"enabled": False, "supervisor": POD}, True),
        ({}, True),
    ],
)
def test_a_stopped_instance_counts_unless_it_was_never_used(fields, is_selected):
    assert bool(selected([instance(**{"running": False, "has_keys": False, **fields})])) is is_selected


def test_a_deployment_is_only_about_the_unit_that_it_would_replace():
    assert [selected(found, "main") for found in ([MAIN, EVENTS], [EVENTS], [OWN])] == [MAIN, {}, {}]
    assert set(discovered_variables(MAIN, "main")) == {"host_ca_cert", "host_client_cert", "host_client_key"}
    assert discovered_variables({}, "status") == {}


def test_the_stored_peer_urls_identify_the_member():
    moved = instance(flags={"advertise-client-urls": "https://0.0.0.0:2379"}, peer_urls=["https://[fd::9]:2380"])
    found = discovered_variables(moved, "status")
    assert (found["address"], found["client_urls"]) == ("fd::9", ["https://[fd::9]:2379"])


def test_adoption_keeps_every_flag_without_a_variable_of_its_own():
    flags = {"quota-backend-bytes": "8589934592", "pre-vote": "false", "snapshot-count": "010", "proxy": "off"}
    found = adopted_variables(instance(flags={**flags, "client-cert-auth": "true", "log-outputs": "stderr,/log/etcd"}))
    assert found["settings"] == {
        "quota-backend-bytes": 8589934592,
        "pre-vote": False,
        "snapshot-count": "010",
        "log-outputs": "stderr,/log/etcd",
        "peer-client-cert-auth": False,
    }
    assert (found["unit_settings"], found["certificate_names"]) == ({"ReadWritePaths": ["/log"]}, ["lb"])


def test_adoption_keeps_plaintext_and_ports():
    found = adopted_variables(instance(scheme="http", ports=(4001, 7001)))
    assert [found[name] for name in ("tls", "allow_plaintext", "client_port", "settings")] == [False, True, 4001, {}]
