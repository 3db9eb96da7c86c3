# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which accounts, archives and packages are installed."""

import pytest

from tests.support.module_results import STAGING as UPLOAD
from tests.support.module_results import error, output
from tests.unit.plugins.module_utils._core.role.runs import move
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import arguments, cluster, commands, data_of, record
from tests.unit.plugins.plugin_utils._steps.states import at_move

STAGING = "/h2/bin/.quorum-etcd"
UNPACKING = {"archive": UPLOAD, "checksum": "sha256:00", "staging_dir": STAGING}
APT = {"name": ["kv-server"], "state": "present", "install_recommends": False}
INSTALLED = {"version": "3.7.3"}


@pytest.fixture
def archive(tmp_path):
    """The options that install an archive from the controller."""
    path = tmp_path / "etcd.tar.gz"
    path.touch()
    return {"install_from": "archive", "archive": str(path), "archive_checksum": "sha256:00"}


def install(manager="apt", **options):
    run = cluster(**options)
    run.make_new("h2")
    return record(
        "install.host",
        run.context("h2"),
        host_info=INSTALLED,
        host_packages=[{"not_held": ["kv"]}, {}],
        setup={"ansible_facts": {"ansible_pkg_mgr": manager}},
    )


def changing_version(entry_point="upgrade", **options):
    run = cluster(entry_point, **{f"{entry_point}_to": "3.7.3"}, **options)
    run.moves(move(entry_point, 2))
    run.plan[entry_point] = ["n2"]
    return run


def download(run):
    found = [output("1"), output(""), output("h2/bin/etcd")]
    return record("install.stage_version", run.context("h2"), find=found, host_info=INSTALLED)


def assert_prepares_host(args):
    assert args["account"] == {"user": "h2-user", "group": "h2-group", "home": "/h2"}
    assert [directory["path"] for directory in args["directories"]] == ["/h2/etc", "/h2/data", "/h2/log", "/h2/etc/pki"]
    assert [file["path"] for file in args["files"]] == ["/h2/etc/unfinished"]


def test_release_is_downloaded_once_for_each_architecture():
    run = changing_version(
        install_from="archive", mirror="https://mirror.example", download_dir="/cache", archive_checksum="sha256:00"
    )
    run.of["h3"]["options"]["system"] = {"architecture": "aarch64"}
    step = record("install.download", run.context("h2"))
    release = {"version": "3.7.3", "mirror": "https://mirror.example", "checksum": "sha256:00", "dest": "/cache"}
    assert [call.args for call in step.calls] == [
        {**release, "architecture": "amd64"},
        {**release, "architecture": "arm64"},
    ]


def test_archive_is_installed_on_a_new_host(archive):
    step = install(version="3.7.3", **archive)
    args = arguments(step, "member_binaries", "h2")
    assert step.all("member_binaries")[0].upload == archive["archive"]
    assert_prepares_host(args.pop("host_files"))
    assert args == {**UNPACKING, "version": "3.7.3", "dest": "/h2/bin"}


def test_archive_of_an_upgrade_is_only_staged(archive):
    run = changing_version(unit_binary="/former/etcd", **archive)
    run.observed("h2")["access"][STAGING] = "root:root 0700"
    step = record("install.stage_version", run.context("h2"))
    assert step.args("host_cleanup") == {"paths": [STAGING]}
    assert arguments(step, "member_binaries", "h2") == {**UNPACKING, "version": "3.7.3"}
    assert step.all("member_binaries")[0].upload == archive["archive"]
    staged = step.args("member_change")
    assert staged["program"] == "/former/etcd"
    assert staged["renames"] == [
        {"path": f"/h2/bin/{name}", "source": f"{STAGING}/unpacked/{name}"} for name in ("etcdctl", "etcd")
    ]


@pytest.mark.parametrize(("holds", "expected"), [(True, ["apt-mark hold kv"]), (False, [])])
def test_apt_installs_without_starting_a_unit(holds, expected):
    step = install(hold_packages=holds)
    assert_prepares_host(step.args("host_files"))
    assert step.args("setup") == {"gather_subset": ["!all", "!min", "pkg_mgr"]}
    assert step.args("systemd_service") == {"name": "etcd.service", "masked": True}
    assert arguments(step, "apt", "h2") == {
        **APT,
        "allow_change_held_packages": holds,
        "allow_downgrade": False,
        "update_cache": True,
        "cache_valid_time": 3600,
        "policy_rc_d": 101,
    }
    assert commands(step) == expected
    queries = [(call.host, call.args) for call in step.all("host_packages")]
    assert queries == [("h2", {"packages": ["kv-server"], "program": "/h2/bin/etcd"})] * 2 * holds


def test_other_package_manager_installs_without_starting_a_unit():
    (call,) = install("dnf").all("package")
    assert call.args == {"name": ["kv-server"], "state": "present", "use": "dnf"}
    assert call.environment == {"SYSTEMD_OFFLINE": "1", "NEEDRESTART_SUSPEND": "1"}


@pytest.mark.parametrize(
    ("entry_point", "holds", "flag"),
    [("upgrade", True, "--allow-change-held-packages"), ("downgrade", False, "--allow-downgrades")],
)
def test_download_allows_only_what_the_run_needs(entry_point, holds, flag):
    step = download(changing_version(entry_point, hold_packages=holds))
    (call,) = step.all("apt-get")
    assert call.text == f"apt-get --download-only --yes --no-install-recommends install {flag} kv-server"
    assert call.environment["APT_CONFIG"] == f"{STAGING}/apt.conf"
    assert [call.args for call in step.all("apt")] == [
        {"update_cache": True},
        {**APT, "allow_change_held_packages": holds, "allow_downgrade": entry_point == "downgrade"},
    ]


def test_packages_are_unpacked_and_tested_in_the_staging_directory():
    step = download(changing_version())
    assert step.args("host_cleanup") == {"paths": [STAGING]}
    assert step.args("host_files") == {
        "directories": [
            {"path": STAGING, "mode": "0700"},
            {"path": f"{STAGING}/packages"},
            {"path": f"{STAGING}/unpacked"},
        ],
        "files": [{"path": f"{STAGING}/apt.conf", "content": f'Dir::Cache::archives "{STAGING}/packages/";\n'}],
    }
    assert commands(step)[1:] == [
        f"find {STAGING}/packages -name *.deb -exec dpkg-deb --field {{}} Installed-Size ;",
        f"find {STAGING}/packages -name *.deb ! -exec dpkg-deb --extract {{}} {STAGING}/unpacked ; -print",
        f"find {STAGING}/unpacked -type f -executable ! -path {STAGING}/unpacked/etc/* -printf %P\\n",
    ]
    assert step.args("probes free_space") == {"directory": "/h2/bin"}
    assert step.args("host_info") == {
        **data_of("h2"),
        "name": "n2",
        "peer_urls": ["https://10.0.0.2:2380"],
        "program": f"{STAGING}/unpacked/h2/bin/etcd",
    }


def test_failed_download_deletes_only_the_staging_directory():
    step = record("install.stage_version", changing_version().context("h2"), apt=error("timeout"), probes={"free": 0})
    assert [path for call in step.all("host_cleanup") for path in call.args["paths"]] == [STAGING, STAGING]


def test_installed_packages_are_verified_and_their_download_is_deleted():
    step = record(
        "members.restart", at_move(changing_version(), "upgrade", 2), etcd_restart=INSTALLED, host_info=INSTALLED
    )
    assert step.args("host_info")["program"] == "/h2/bin/etcd"
    assert [path for call in step.all("host_cleanup") for path in call.args["paths"]] == [
        f"{STAGING}/unpacked",
        STAGING,
    ]


@pytest.mark.parametrize(
    ("check_mode", "firewalld", "ufw"),
    [(False, "--add-port", "ufw allow"), (True, "--query-port", "ufw --dry-run allow")],
)
def test_port_is_opened_in_each_active_firewall(check_mode, firewalld, ufw):
    run = cluster(check_mode=check_mode, manage_firewall=True, listen_client_urls=["https://127.0.0.1:2379"])
    step = record("firewall.open_ports", run.context("h2"), ufw=output("Status: active"))
    assert commands(step) == [
        "firewall-cmd --state",
        "ufw status",
        f"firewall-cmd --permanent {firewalld}=2380/tcp",
        f"firewall-cmd {firewalld}=2380/tcp",
        f"{ufw} 2380/tcp",
    ]
