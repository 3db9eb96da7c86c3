# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed packages that an entry stands for, and their holds, from the output of the package managers."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_packages import describe_packages
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import packages

from tests.unit.plugins.module_utils._module.host_tasks import fake_commands

DPKG = """\
etcd-server install installed etcd (= 3.5.16), kv-store
etcd-client:amd64 hold installed\x20
etcd-docs deinstall config-files\x20
etcd-3.6 install half-configured\x20
"""
KV, CLIENT = "kv 0:3.6.1-1.el9", "kv-3-client 2:3.6.1-1.el9"
URL = "https://mirror.example/file.rpm"
# By the arguments of `rpm --query`.
RPM = {
    **dict.fromkeys(("kv", "kv-3.6.1", "kv.x86_64", "--whatprovides etcd", "--file /opt/etcd"), KV),
    **dict.fromkeys(("kv-3-client", "--whatprovides /usr/bin/etcdctl"), CLIENT),
    "--all kv*": f"{KV}\n{CLIENT}",
    f"--package {URL}": "kv-3-client 0:3.7.0-1",
    "file": "file 0:5.39-1",
}


def fake_host(monkeypatch, distribution, locks="", rpm=RPM):
    def run(command):
        _env, _locale, program, *arguments = command
        if program == "rpm":
            return 0, rpm.get(" ".join(arguments[3:]), "package x is not installed"), ""
        if "--search" in arguments:
            return 0, "diversion by other from: /opt/etcd\netcd-server: /opt/etcd\n", ""
        return 0, DPKG if program == "dpkg-query" else locks, ""

    monkeypatch.setattr(packages, "describe_system", lambda: {"ids": [distribution]})
    fake_commands(monkeypatch, run)


@pytest.mark.parametrize(
    ("distribution", "entry", "expected"),
    [
        *(
            ("debian", entry, ["etcd-server"])
            for entry in ("etcd-server=3.5*", "etcd-server/trixie", "etcd", "kv-store")
        ),
        ("debian", "etcd-client:amd64>=3", ["etcd-client:amd64"]),
        ("debian", "etcd-3.6", ["etcd-3.6"]),
        ("debian", "etcd-*", ["etcd-3.6", "etcd-client:amd64", "etcd-server"]),
        ("debian", "etcd-docs", []),
        *(("rhel", entry, ["kv"]) for entry in ("kv", "kv.x86_64", "kv-3.6.1", "kv-3.7.*", "kv>=3", "etcd")),
        ("rhel", "kv-3-client-3.7.0-1.el9.x86_64", ["kv-3-client"]),
        ("rhel", "/usr/bin/etcdctl", ["kv-3-client"]),
        ("rhel", "kv*", ["kv", "kv-3-client"]),
        ("rhel", "/gone/kv-3.7.0-1.el9.x86_64.rpm", ["kv"]),
        ("rhel", "https://mirror.example/kv-3.7.0-1.el9.x86_64.rpm?token=1", ["kv"]),
        ("rhel", URL, ["kv-3-client"]),
        *(("rhel", entry, []) for entry in ("/gone/file.rpm", "kv-4-client", "@group")),
    ],
)
def test_an_entry_stands_for_installed_packages(monkeypatch, distribution, entry, expected):
    fake_host(monkeypatch, distribution)
    assert describe_packages(packages=[entry], program="etcd")["requested"] == expected


def test_the_header_of_a_file_names_its_package(monkeypatch, tmp_path):
    file = tmp_path / "kv-3.7.0-1.x86_64.rpm"
    file.touch()
    fake_host(monkeypatch, "rhel", rpm={**RPM, f"--package {file}": "kv-3-client 0:3.7.0-1"})
    assert describe_packages(packages=[str(file)], program="etcd")["requested"] == ["kv-3-client"]


def test_an_inspection_downloads_nothing(monkeypatch):
    fake_host(monkeypatch, "rhel")
    assert packages.installed_packages([URL], "etcd")["requested"] == []


@pytest.mark.parametrize(
    ("distribution", "entries", "not_held"),
    [
        ("debian", ["etcd-client"], ["etcd-server"]),
        ("rhel", ["@group"], ["kv"]),
        ("arch", ["kv"], []),
        ("rhel", [], []),
    ],
)
def test_the_package_with_the_binary_needs_a_hold_too(monkeypatch, distribution, entries, not_held):
    fake_host(monkeypatch, distribution)
    assert describe_packages(packages=entries, program="/opt/etcd")["not_held"] == not_held


@pytest.mark.parametrize(
    ("listing", "is_held"),
    [
        ("", False),
        ("Last metadata expiration check: 0:01:00 ago\nkv-0:3.6.1-1.el9.*\nkv-3-client-0:1-1.*\n", True),
        ("kv-0:3.5.0-1.el9.*\n", False),
        ("kv-0:3.6.1-1.el9.*\nkv-3.*\n", False),
        ("!kv-0:3.6.1-1.el9.*\n", False),
        ("# Added today\nPackage name: kv\nevr = 3.6.1-1.el9\n\nPackage name: other\nevr = 1-1\n", True),
        ("Package name: kv\nevr = 3.6.1-1.el9\n\nPackage name: kv\nevr < 4\n", False),
        ("Package name: kv-3-client\nevr = 3.6.1-1.el9\n", False),
        ("# | Name | Type    | Repository\n--+------+---------+-----------\n1 | kv   | package | (any)\n", True),
        ("1 | kv-3-client | package | (any)\n", False),
    ],
)
def test_a_lock_holds_only_if_it_allows_no_other_version(monkeypatch, listing, is_held):
    fake_host(monkeypatch, "fedora", listing)
    assert describe_packages(packages=["kv"], program="etcd")["not_held"] == ([] if is_held else ["kv"])
