# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which failures of a host the discovery tolerates, and when it gathers facts."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import (
    BACKUP,
    DEPLOY,
    MONITOR,
    STATUS,
)
from ansible_collections.quorum.etcd.plugins.plugin_utils._host_discovery import HostDiscovery
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_variables import DEFAULT_ADDRESS

FAILED = {"failed": True, "msg": "sudo: a password is required"}
REFUSED = {
    "failed": True,
    "msg": "too large",
    "refusal": {"code": "limit_exceeded", "message": "too large", "next_step": "Replace it."},
}
ROUTE = {"ansible_facts": {"ansible_default_ipv4": {"address": "10.0.0.9"}}}


def target(result):
    return mock.Mock(
        variables={"inventory_hostname": "h1", DEFAULT_ADDRESS: ""},
        run=mock.Mock(side_effect=[result]),
        call=mock.Mock(side_effect=[result if isinstance(result, Exception) else [result]]),
    )


class Variables:
    """Evaluates the default address: the one that Ansible connects to, or else that of the default route."""

    def __init__(self, login):
        self.login = login

    def evaluate(self, _name, values):
        route = values.get("ansible_facts", {}).get("default_ipv4", {})
        return values.get("ansible_host", self.login) or route.get("address", "")


def test_discovery_runs_in_check_mode_without_unset_arguments():
    host = target({"instances": []})
    assert HostDiscovery(host).instances({"service": "kv", "urls": None}, DEPLOY, True) == {"instances": []}
    arguments = {"service": "kv", "documents": {}}
    host.call.assert_called_once_with(
        [{"name": "host_discovery.discover", "args": arguments, "check_mode": True, "required": True}]
    )


def test_an_unreachable_host_fails_only_if_it_is_required():
    assert HostDiscovery(target(AnsibleConnectionFailure("down"))).instances({}, STATUS, is_required=False) == {}
    with pytest.raises(AnsibleConnectionFailure):
        HostDiscovery(target(AnsibleConnectionFailure("down"))).instances({}, DEPLOY, is_required=True)


def test_an_unreadable_host_does_not_count_as_one_without_etcd():
    with pytest.raises(AnsibleActionFail):
        HostDiscovery(target(FAILED)).instances({}, BACKUP, is_required=False)


@pytest.mark.parametrize(("result", "code"), [(FAILED, None), (REFUSED, "limit_exceeded")])
def test_a_diagnosis_keeps_the_failure_for_its_report(result, code):
    discovery = HostDiscovery(target(result))
    assert discovery.instances({}, STATUS, is_required=False) == {}
    assert result["msg"] in discovery.failure["msg"]
    assert discovery.failure.get("refusal", {}).get("code") == code


def test_monitor_continues_without_privilege_escalation():
    host = target(FAILED)
    assert HostDiscovery(host).instances({}, MONITOR, is_required=False) == {"address": None}
    host.connection.set_become_plugin.assert_called_once_with(None)


@pytest.mark.parametrize(
    ("login", "found", "needs_address", "address", "calls"),
    [
        ("", {"address": None}, True, "10.0.0.9", 1),
        ("10.0.0.1", {"address": None}, True, "10.0.0.1", 0),
        ("", {"address": None}, False, "", 0),
        ("", {}, True, "", 0),
    ],
)
def test_facts_are_gathered_only_as_the_last_source_of_an_address(login, found, needs_address, address, calls):
    host = target(ROUTE)
    network = HostDiscovery(host).network(Variables(login), found, needs_address)
    assert (network.default_address(must_be_local=True), host.run.call_count) == (address, calls)
