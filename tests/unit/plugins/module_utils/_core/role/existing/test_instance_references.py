# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every operation works on the selected instance of a host, or is refused."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import (
    host_facts,
    reclaim_unit,
    select_instance,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS

from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, instance, packaged
from tests.unit.plugins.module_utils._core.role.runs import DEFAULTS, Run

SAVED = {"data_dir": "/var/lib/etcd", "config_dir": "/etc/main"}
MAIN = instance(managed=True, config_dir="/etc/main")
EVENTS = instance("events", ports=(2383, 2382))
OWN_EVENTS = {**EVENTS, "managed": True, "config_dir": "/etc/events"}
SECOND = {"service": "events", "data_dir": "/var/lib/events", "config_dir": "/etc/events"}
SECOND |= dict.fromkeys(("client_urls", "listen_client_urls"), ("https://10.0.0.1:2383",))
SECOND |= dict.fromkeys(("peer_urls", "listen_peer_urls"), ("https://10.0.0.1:2382",))
OFF = {"running": False, "enabled": False}
WRONG = {
    "saved variables": ([MAIN, EVENTS], {**SAVED, "service": "events"}),
    "saved variables, stopped": ([MAIN, {**EVENTS, **OFF}], {**SAVED, "service": "events"}),
    "saved configuration directory": ([MAIN, EVENTS], {**SECOND, "config_dir": "/etc/main/"}),
    "misspelled service": ([MAIN], {**SAVED, "service": "ectd"}),
    "misspelled service of another tool": ([instance(), EVENTS], {"service": "event"}),
    "default ports": ([MAIN, OWN_EVENTS], {"service": "events", "data_dir": "/var/lib/events"}),
    "data directory": ([MAIN, OWN_EVENTS], {**SECOND, "data_dir": "/var/lib/etcd"}),
    "data of a disabled member": ([{**MAIN, **OFF}, OWN_EVENTS], {**SECOND, "data_dir": "/var/lib/etcd"}),
    "WAL directory": ([instance(flags={"wal-dir": "/disk/wal"}), OWN_EVENTS], {**SECOND, "wal_dir": "/disk"}),
    "endpoints": ([MAIN, OWN_EVENTS], {**SECOND, "endpoints": ["https://10.0.0.1:2379"]}),
    "port at a host name": ([MAIN, OWN_EVENTS], {**SECOND, "client_urls": ["https://h1:2379"]}),
}
RIGHT = {
    "adopted cluster": ([MAIN, EVENTS], SAVED),
    "second cluster": ([MAIN, OWN_EVENTS], SECOND),
    "new second cluster": ([MAIN], SECOND),
    "remote endpoint": ([MAIN, OWN_EVENTS], {**SECOND, "endpoints": ["https://proxy:2379"]}),
    "previous unit": ([MAIN, instance("old", {"data-dir": "/var/lib/etcd"}, **OFF)], SAVED),
    "new host": ([], SAVED),
}


def refusal(entry_point, instances, given):
    variables = {**DEFAULTS, **given}
    selected = select_instance(instances, variables, given, entry_point)
    run = Run(entry_point, explicit=list(given), **given)
    options = (run.discover(selected, **given) if selected else run).context().options
    found = {"instances": [{**one, "unit_binary": ""} for one in instances]}
    options["is_deployed"] = host_facts(found, variables["service"], selected)["is_deployed"]
    return getattr(check_ownership(options, {"instances": instances}, False), "code", None)


@pytest.mark.parametrize("situation", WRONG)
@pytest.mark.parametrize("entry_point", OPERATIONS)
def test_variables_of_another_instance_are_refused(entry_point, situation):
    assert refusal(entry_point, *WRONG[situation]) in ("managed_elsewhere", "data_dir_changed")


@pytest.mark.parametrize("situation", RIGHT)
@pytest.mark.parametrize("entry_point", OPERATIONS)
def test_separate_variables_are_accepted(entry_point, situation):
    assert refusal(entry_point, *RIGHT[situation]) is None


@pytest.mark.parametrize(
    ("instances", "given"),
    [
        ([MAIN, EVENTS], {"service": "events"}),
        ([packaged()], SAVED),
        ([instance("kv", managed=True)], {}),
        ([instance(supervisor=NO_SUPERVISOR, uid=1000)], {}),
    ],
)
def test_a_report_needs_no_complete_inventory(instances, given):
    assert refusal("status", instances, given) is None


@pytest.mark.parametrize(
    ("entry_point", "fields", "given", "is_reclaimed"),
    [
        ("adopt", {}, SAVED, True),
        ("adopt", {"started_by_role": False}, SAVED, False),
        ("adopt", {"overriding_drop_ins": ["/etc/override.conf"]}, SAVED, False),
        ("adopt", {}, {}, False),
        ("restart", {}, SAVED, False),
    ],
)
def test_adopt_reclaims_a_member_that_the_role_has_started(entry_point, fields, given, is_reclaimed):
    overwritten = instance(**{"started_by_role": True, **fields})
    found, warnings = reclaim_unit({"instances": [EVENTS, overwritten]}, {**DEFAULTS, **given}, entry_point)
    assert ([one["managed"] for one in found["instances"]], len(warnings)) == ([False, is_reclaimed], is_reclaimed)


@pytest.mark.parametrize(
    ("found", "code"), [(instance(), "managed_elsewhere"), (packaged(has_keys=False, **OFF), None)]
)
def test_uninstall_leaves_the_selected_unit_of_another_tool(found, code):
    assert refusal("uninstall", [found], {}) == code
