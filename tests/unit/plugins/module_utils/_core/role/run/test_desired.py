# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The desired state that follows from the options."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.environment import settings_for
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import desired_state, discovery_query

from tests.unit.plugins.module_utils._core.role.runs import PKI, Run


def desired(entry_point="main", check_mode=False, **options):
    return Run(entry_point, check_mode, **options).context().desired


@pytest.mark.parametrize(
    ("entry_point", "options", "read_only"),
    [
        ("main", {}, False),
        ("main", {"check_mode": True}, True),
        ("plan", {}, True),
        ("status", {}, True),
        ("recover", {}, True),
        ("recover", {"recover_from": "n1"}, False),
    ],
)
def test_read_only_runs(entry_point, options, read_only):
    assert desired(entry_point, **options)["read_only"] is read_only


@pytest.mark.parametrize("entry_point", ["restore", "recover", "restart", "rotate_certificates"])
def test_only_deployments_manage_authentication(entry_point):
    assert desired()["manages_authentication"]
    assert not desired(entry_point)["manages_authentication"]


def test_a_member_never_bootstraps_from_its_permanent_settings():
    assert desired()["settings"]["initial-cluster-state"] == "existing"


def test_tls_requires_client_certificates_on_both_ports():
    settings = desired()["settings"]
    assert settings["client-cert-auth"] is settings["peer-client-cert-auth"] is True
    assert settings["peer-trusted-ca-file"] == f"{PKI}/peer-ca.crt"
    assert PKI not in str(
        {key: value for key, value in desired(tls=False).items() if key not in ("pki", "member_files")}
    )


@pytest.mark.parametrize("version", ["3.5.34", "3.6.16"])
@pytest.mark.parametrize("name", ["snapshot-catchup-entries", "experimental-snapshot-catchup-entries"])
def test_a_setting_overrides_the_preset_under_either_name(version, name):
    settings = settings_for(desired(preset="wan", settings={name: 7})["settings"], version)
    assert [value for key, value in settings.items() if "catchup" in key] == ["7"]


def test_a_wipe_covers_the_wal_disk_and_staged_data_but_no_mount_point():
    assert set(desired(data_dir="/data", wal_dir="/log")["data_paths"]) == {
        "/data/member",
        "/data/member.new",
        "/log/wal",
        "/log/wal.new",
    }


@pytest.mark.parametrize(("source", "is_managed"), [("package", True), ("archive", False)])
def test_the_directory_of_debians_package_belongs_to_the_service_user(source, is_managed):
    paths = [directory["path"] for directory in desired(install_from=source)["directories"]]
    assert ("/var/lib/etcd" in paths) is is_managed


def test_the_firewall_stays_closed_for_loopback_listeners():
    urls = ["http://127.0.0.1:2381", "http://[::1]:2382", "http://0.0.0.0:2383/"]
    assert desired(metrics_urls=urls)["firewall_ports"] == ["2380", "2379", "2383"]


def test_the_backup_before_a_restore_deletes_no_other():
    backup = desired("restore", backup_keep=1, backup_keep_days=1)["backup"]
    assert backup["keep"] is None
    assert not backup["keep_days"]


def test_only_the_backup_playbook_rehearses_an_existing_file():
    assert desired("backup", rehearse_from="/old.db")["backup"]["src"] == "/old.db"
    assert desired("upgrade", upgrade_to="3.7.3", rehearse_from="/old.db")["backup"]["src"] == ""


def test_unparsed_options_do_not_hide_their_own_error():
    assert desired_state({}, "status", check_mode=False)["entry_point"] == "status"
    assert discovery_query({}, True, "main") == {}


@pytest.mark.parametrize(("source", "certificate"), [("private_ca", f"{PKI}/server.crt"), ("given", None)])
def test_only_an_issued_certificate_reveals_the_address(source, certificate):
    assert discovery_query(Run(certificates=source).context().options, True, "status").get("certificate") == certificate


def test_data_is_searched_for_next_to_the_data_directory():
    query = discovery_query(Run(data_dir="/srv/kv/data").context().options, False, "main")
    assert {"/srv/kv", "/var/lib/etcd"} <= set(query["data_dirs"])
    assert ("urls" in query, query["lease"]) == (False, "etcd")


@pytest.mark.parametrize(("explicit", "expected"), [([], None), (["data_dir"], "/var/lib/etcd/data")])
def test_only_the_user_describes_a_unit_that_is_not_understood(explicit, expected):
    assert discovery_query(Run().context().options, False, "restore", explicit).get("data_dir") == expected
