# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which the hosts are inspected."""

import pytest

from tests.support.module_results import output, refused
from tests.unit.plugins.module_utils._core.role.instances import POD
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    arguments,
    cluster,
    commands,
    data_of,
    foreign,
    record,
    with_timers,
)
from tests.unit.plugins.plugin_utils._steps.test_plan import ON_HOSTS

MEMBER = {**data_of("h2"), "name": "n2", "peer_urls": ["https://10.0.0.2:2380"]}
CERTIFICATES = [f"/h2/etc/pki/{name}.crt" for name in ("ca", "peer-ca", "server", "peer", "client")]
BRIEF = {
    **MEMBER,
    "client_urls": ["https://10.0.0.2:2379"],
    "service": "kv-h2",
    "program": "/h2/bin/etcd",
    "expiry_files": CERTIFICATES,
    "expires_within_days": 21,
    "backup_timer": "/etc/systemd/system/kv-h2-backup.timer",
    "backup_dir": "/h2/backups",
    "jobs": [
        {
            "name": job,
            "timer": f"/etc/systemd/system/kv-h2-{job}.timer",
            "directory": f"/var/lib/quorum-etcd/kv-h2-{job}",
        }
        for job in ("archive", "maintain", "metrics")
    ],
    "directories": ["/textfiles"],
    "read": ["/h2/etc/pki/ca.crt"],
    "trust_files": [],
    "history_file": "/var/lib/quorum-etcd/kv-h2.history.json",
    "unfinished_file": "/h2/etc/unfinished",
}
CONFIGURATION = {
    "settings_file": "/h2/etc/etcd.env",
    "first_start_file": "/h2/etc/first_start.env",
    "member_files": ["/h2/etc/etcd.env", "/etc/systemd/system/kv-h2.service", "/h2/etc/pki/server.crt"],
}


def inspect(name, run):
    return arguments(record(f"hosts.{name}", run.context("h2")), "host_info", "h2")


def test_brief_inspection_covers_the_member_and_its_jobs():
    args = inspect("inspect_briefly", cluster("maintain", textfile_dir="/textfiles"))
    assert {"/h2/etc/backup.conf", "/h2/etc/maintain.conf", "/h2/etc/metrics.conf"} <= set(args.pop("files"))
    assert args == BRIEF


def test_inspection_of_the_installation_adds_the_files_of_the_member():
    args = inspect("inspect_installation", cluster("uninstall", textfile_dir="/textfiles"))
    assert {"/h2/etc/backup.conf", "/h2/etc/etcd.env", "/h2/etc/change.json"} <= set(args.pop("files"))
    assert args == {**BRIEF, "settings_file": "/h2/etc/etcd.env"}


def test_full_inspection_gets_the_desired_state():
    args = inspect("inspect", cluster(textfile_dir="/textfiles"))
    assert {"/h2/etc/backup.conf", "/h2/etc/etcd.env", "/h2/etc/pki/peer.key"} <= set(args.pop("files"))
    settings = args.pop("settings")
    assert (settings["name"], settings["data-dir"], settings["initial-cluster-state"]) == ("n2", "/h2/data", "existing")
    signers = {certificate["path"]: certificate["ca"] for certificate in args.pop("certificates")}
    assert signers == {
        "/h2/etc/pki/server.crt": "CA",
        "/h2/etc/pki/peer.crt": "PEER CA",
        "/h2/etc/pki/client.crt": "CA",
    }
    assert args == {
        **BRIEF,
        **CONFIGURATION,
        "system_user": "h2-user",
        "system_group": "h2-group",
        "packages": ["kv-server"],
        "replaced_settings": {},
        "environment": {"QUORUM_ETCD_UNIT": "1234", "QUORUM_ETCD_TRUST": "abcd"},
        "directories": [
            "/h2/etc",
            "/h2/data",
            "/h2/log",
            "/h2/etc/pki",
            "/textfiles",
            "/h2/bin/.quorum-etcd",
            "/h2/etc/pki/new",
        ],
        "read": CERTIFICATES,
        "raft_files": False,
    }


def test_upgrade_reads_the_wal():
    assert inspect("inspect", cluster("upgrade", upgrade_to="3.7.3"))["raft_files"] is True


def test_adoption_compares_the_settings_of_the_previous_tool():
    assert inspect("inspect", foreign("adopt"))["replaced_settings"]["cert-file"] == "/ssl/member.cert"


def test_certificates_on_the_host_are_watched_for_new_cas():
    assert inspect("inspect", cluster(**ON_HOSTS))["trust_files"] == ["/ssl/ca.cert", "/ssl/peer_ca.cert"]


@pytest.mark.parametrize(
    ("name", "entry_point"),
    [
        ("inspect", "restart"),
        ("inspect_briefly", "maintain"),
        ("inspect_briefly", "status"),
        ("inspect_installation", "maintain"),
    ],
)
def test_inspection_of_a_static_pod_names_its_supervisor(name, entry_point):
    assert inspect(name, foreign(entry_point, supervisor=POD))["supervisor"] == POD


def test_diagnosis_of_a_failure_inspects_each_host_with_its_own_paths():
    state = cluster(textfile_dir="/textfiles").context("h3", move={"host": "h3"})
    step = record("members.stop", state, etcd_gate=refused("no_quorum"))
    (args,) = [call.args for call in step.all("host_info") if call.host == "h2"]
    evidence = args.pop("evidence")
    assert (evidence["unit"], evidence["probe_urls"]) == ("kv-h2", ["https://10.0.0.1:2380", "https://10.0.0.3:2380"])
    assert "/h2/etc/backup.conf" in args.pop("files")
    assert args == {**BRIEF, **CONFIGURATION}


def test_check_with_invalid_variables_still_compares_the_tls_settings():
    step = record("drift.compare_host", cluster("check", problems=["A variable is wrong."]).context("h2"))
    args = arguments(step, "host_info", "h2")
    settings = args.pop("settings")
    assert settings["trusted-ca-file"] == "/h2/etc/pki/ca.crt"
    assert "data-dir" not in settings
    assert args == {**MEMBER, "service": "kv-h2", "program": "/h2/bin/etcd"}


def test_check_reads_the_configuration_of_an_outdated_job():
    run = with_timers(foreign("check", {"backup_schedule": "daily", "config_dir": "/h2/etc"}), "h2")
    run.observed("h2")["files"] = dict.fromkeys(run.observed("h2")["files"], "other checksum")
    assert arguments(record("drift.compare_host", run.context("h2")), "probes read_file", "h2") == {
        "path": "/h2/etc/backup.conf"
    }


@pytest.mark.parametrize("check_mode", [False, True])
def test_options_are_parsed_again_with_the_selected_address(check_mode):
    run = cluster("replace", check_mode, peer_urls=["https://member.example:2380"])
    run.make_new("h2")
    addressing = run.of["h2"]["options"]["addressing"]
    addressing.update(follows="peer_urls", must_be_local=True)
    addressing["host"]["interfaces"] = {
        "addresses": [{"address": "10.1.0.2/24", "interface": "eth0", "label": "eth0", "secondary": False}],
        "routes": [{"destination": "10.1.0.0/24", "interface": "eth0", "gateway": "", "source": "", "metric": 0}],
        "local": [],
    }
    step = record("hosts.select_address", run.context("h2", unreachable=["h4"]), getent=output("10.1.0.1 STREAM"))
    assert "getent ahosts member.example" in commands(step)
    assert arguments(step, "role_options", "h2") == {
        "entry_point": "replace",
        "unreachable": ["h4"],
        "selected_address": "10.1.0.2",
        "check_mode": check_mode,
    }


@pytest.mark.parametrize(("inventories", "directory"), [(["/a"], "/inventory"), (["/a", "/b"], "")])
def test_adopted_variables_are_saved_only_to_a_single_inventory(inventories, directory):
    run = cluster("adopt", adopted={"preset": {"value": "wan", "is_default": False}})
    step = record("transition.save_variables", run.context("h2", inventory_dirs=inventories))
    assert arguments(step, "inventory_variables", "localhost") == {
        "directory": directory,
        "groups": {"etcd": {"etcd_cluster_preset": "wan"}},
        "hosts": {"h1": {}, "h2": {}, "h3": {}},
    }
