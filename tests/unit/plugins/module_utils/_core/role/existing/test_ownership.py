# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards against interfering with another tool's etcd."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import (
    check_ownership,
    unclaimed_data,
)

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, POD, cas, instance, packaged
from tests.unit.plugins.module_utils._core.role.runs import Run

K3S = instance("k3s", supervisor=NO_SUPERVISOR, distribution="k3s")
STOPPED = {"running": False}
UNIT = "[Service]\nEnvironment=QUORUM_ETCD_UNIT=\n"
OTHER_PORTS = {"ports": (2383, 2382)}


def verdict(entry_point, found, has_password=False, **explicit):
    """The code of the refusal, or the warnings, for a run about this instance."""
    options = Run(entry_point).discover(found, **explicit).context().options
    result = check_ownership(options, {"instances": [found]}, has_password, UNIT)
    return getattr(result, "code", result)


def beside(*others, entry_point="main", **options):
    """The same for a run about the role's own member."""
    is_deployed = any(one["managed"] and one["supervisor"]["name"] == "etcd" for one in others)
    result = check_ownership(
        Run(entry_point, is_deployed=is_deployed, **options).context().options, {"instances": others}, False
    )
    return getattr(result, "code", result)


@pytest.mark.parametrize("entry_point", ["status", "check", "backup", "maintain"])
def test_a_distribution_can_be_observed_and_maintained(entry_point):
    assert verdict(entry_point, K3S) == ()


@pytest.mark.parametrize("entry_point", ["monitor", "restart", "remove", "restore", "recover", "adopt"])
def test_the_rest_is_left_to_the_distribution(entry_point):
    assert verdict(entry_point, K3S) == "managed_elsewhere"


@pytest.mark.parametrize(
    "found",
    [
        instance(supervisor=NO_SUPERVISOR),
        instance(supervisor=POD, lacks_kubelet=True),
        instance(flags={"force-new-cluster": "true"}),
        instance(next_settings={"data-dir": "/elsewhere"}),
        instance(start_problem="/etc/etcd.env does not exist"),
    ],
)
def test_a_member_that_would_not_return_is_not_stopped(found):
    assert {verdict(entry_point, found) for entry_point in ("restart", "restore", "recover")} == {"managed_elsewhere"}
    assert verdict("status", found) == verdict("remove", found) == ()


@pytest.mark.parametrize(
    "other",
    [
        K3S,
        instance("kv"),
        instance("kv", managed=True),
        instance("kv", **STOPPED),
        instance("kv", {"listen-client-urls": "https://0.0.0.0:2379"}, **OTHER_PORTS),
        instance(supervisor=POD, enabled=False, **STOPPED, **OTHER_PORTS),
        instance(flags={"data-dir": "/var/lib/etcd/data"}, supervisor=NO_SUPERVISOR, **OTHER_PORTS),
    ],
)
@pytest.mark.parametrize("entry_point", ["main", "plan", "restore", "upgrade"])
def test_a_second_supervisor_of_the_same_data_or_ports_is_refused(other, entry_point):
    assert beside(other, entry_point=entry_point) == "managed_elsewhere"


def test_an_unrelated_or_disabled_instance_does_not_matter():
    assert beside(instance("events", **OTHER_PORTS), instance("old", enabled=False, **STOPPED)) == ()


def test_a_deployed_member_is_blocked_only_by_a_supervisor_of_its_data():
    own = instance(managed=True)
    assert beside(own, instance("kv", **STOPPED)) == ()
    assert beside(own, instance(flags={"data-dir": "/var/lib/etcd/data"}, supervisor=POD)) == "managed_elsewhere"


def test_an_instance_that_no_variable_matches_is_not_queried_with_the_defaults():
    assert beside(instance("kv"), entry_point="status") == "managed_elsewhere"


def test_clients_are_ignored_with_a_warning():
    assert ["etcd_cluster_clients" in one for one in verdict("check", instance(), clients=[{"name": "app"}])] == [True]


def test_a_takeover_keeps_the_directories():
    assert verdict("main", instance()) == "data_dir_changed"
    assert verdict("main", instance(**STOPPED)) == "would_drop_settings"
    assert verdict("main", instance(flags={"wal-dir": "/disk/wal"}), data_dir="/var/lib/etcd") == "wal_dir_changed"


def test_only_the_unused_default_of_a_package_is_replaced_without_a_comparison():
    assert verdict("main", packaged(has_keys=False, **STOPPED)) == verdict("replace", packaged(), member="n1") == ()
    assert verdict("main", instance(has_keys=False, **STOPPED)) == "would_drop_settings"


def test_only_the_member_of_a_unit_is_rebuilt():
    assert (
        verdict("replace", instance(), member="n1") == verdict("replace", instance(image="etcd:3"), member="n1") == ()
    )
    for found in (instance(supervisor=POD), instance(supervisor=NO_SUPERVISOR), K3S):
        assert verdict("replace", found, member="n1") == "managed_elsewhere"


@pytest.mark.parametrize("fields", [{"image": "etcd:3"}, {"overriding_drop_ins": ["/etc/override.conf"]}])
def test_a_takeover_cannot_accept_a_container_or_another_command(fields):
    accepted = {"data_dir": "/var/lib/etcd", "accept": ["would_drop_settings"]}
    assert verdict("main", instance(**fields), **accepted) == "managed_elsewhere"


@pytest.mark.parametrize("entry_point", ["restart", "remove", "replace", "restore", "recover", "adopt"])
def test_another_tools_unit_is_not_taken_for_the_roles_when_no_variable_matches_it(entry_point):
    assert beside(instance(), entry_point=entry_point) == "managed_elsewhere"
    assert beside(packaged(has_keys=False, **STOPPED), entry_point=entry_point) == ()


@pytest.mark.parametrize(("entry_point", "is_refused"), [("main", True), ("restart", False)])
def test_a_schedule_does_not_replace_the_backup_units_of_another_tool(entry_point, is_refused):
    units = {"backup_units": ["/lib/systemd/system/etcd-backup.timer"], "entry_point": entry_point}
    assert beside(backup_schedule="daily", **units) == ("managed_elsewhere" if is_refused else ())
    assert beside(**units) == beside(backup_schedule="daily", service="kv", **units) == ()


@pytest.mark.parametrize(
    ("flags", "variables", "is_dropped"),
    [
        ({"quota-backend-bytes": "8589934592"}, {}, True),
        ({"quota-backend-bytes": "8589934592"}, {"settings": {"ETCD_QUOTA_BACKEND_BYTES": 1}}, False),
        ({"quota-backend-bytes": "8589934592"}, {"settings": {"quota-backend-bytes": None}}, False),
        ({"auto-compaction-retention": "8"}, {"preset": "ssd"}, False),
        ({"experimental-compaction-batch-limit": "5"}, {"settings": {"compaction-batch-limit": 5}}, False),
        ({"feature-gates": "InitialCorruptCheck=true"}, {"settings": {"feature-gates": "LeaseCheckpoint=true"}}, True),
        ({"feature-gates": "InitialCorruptCheck=true"}, {"settings": {"feature-gates": None}}, False),
        (
            {"experimental-initial-corrupt-check": "true"},
            {"settings": {"feature-gates": "InitialCorruptCheck=true"}},
            False,
        ),
        ({"listen-metrics-urls": "http://127.0.0.1:2381"}, {}, True),
        ({"proxy": "off", "auto-tls": "false", "config-file": "/c", "initial-cluster": "x"}, {}, False),
        ({}, {"tls": False}, True),
    ],
)
def test_a_takeover_drops_no_setting(flags, variables, is_dropped):
    found, variables = instance(flags=flags), {"data_dir": "/var/lib/etcd", **variables}
    for accept in ([], all_codes_but("would_drop_settings")):
        assert verdict("main", found, accept=accept, **variables) == ("would_drop_settings" if is_dropped else ())
    assert len(verdict("main", found, accept=["would_drop_settings"], **variables)) == is_dropped
    assert verdict("upgrade", found, upgrade_to="3.6.16", **variables) == ()


@pytest.mark.parametrize(
    "found",
    [
        instance(supervisor=POD),
        instance(binary="/opt/etcd-3.5"),
        instance(overriding_drop_ins=["/etc/override.conf"]),
        instance(flags={"wal-dir": "/disk/log"}),
        instance(flags={"wal-dir": "/disk/wal"}, shares_wal_parent=True),
        instance(flags={"listen-client-http-urls": "https://127.0.0.1:2382"}),
        instance(flags={"listen-client-urls": "https://10.0.0.1:2379,unix://socket:0"}),
        instance(image="etcd:3"),
        instance(directives=[["Service", "RootDirectory", "/jail"]]),
        instance(flags={"force-new-cluster": "true"}),
        instance(authentication=True),
        instance(cas=cas(text="")),
    ],
)
def test_what_the_role_cannot_reproduce_is_not_adopted(found):
    assert verdict("adopt", found) == "not_adoptable"


def test_unsupported_directive_is_only_a_dropped_setting_if_the_inventory_has_unit_settings():
    found = instance(directives=[["Service", "RootDirectory", "/jail"]])
    assert verdict("adopt", found, unit_settings={"Nice": 1}) == "would_drop_settings"


def test_everything_else_is_adopted():
    flags = {"wal-dir": "/disk/wal", "quota-backend-bytes": "1", "feature-gates": "InitialCorruptCheck=true"}
    assert verdict("adopt", instance(flags=flags, authentication=True), has_password=True) == ()
    assert verdict("adopt", instance(scheme="http", directives=[["Service", "Restart", "always"]])) == ()
    assert verdict("adopt", instance(flags={"peer-cert-allowed-cn": "etcd"}), certificates="given") == ()


@pytest.mark.parametrize("found", [instance(flags={"peer-cert-allowed-cn": "etcd"}), instance(cas=cas(signs=False))])
def test_a_private_ca_is_refused_only_if_the_user_insists_on_it(found):
    assert verdict("adopt", found, certificates="private_ca") == "not_adoptable"
    assert verdict("adopt", found) == verdict("adopt", found, certificates="host") == ()


def test_data_is_unclaimed_unless_an_instance_uses_it():
    instances = [instance("events"), instance("old", enabled=False, **STOPPED)]
    with_keys = ["/var/lib/events", "/var/lib/etcd", "/var/lib/etcd/data"]
    assert unclaimed_data({"data_dir": "/var/lib/etcd/data/"}, instances, with_keys) == [
        "/var/lib/etcd",
        "/var/lib/old",
    ]
