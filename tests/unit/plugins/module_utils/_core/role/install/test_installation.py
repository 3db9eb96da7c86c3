# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a host's binaries: releases by architecture, and packages by distribution."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import host_facts
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import installation
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.pending import changed_parts

from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import DEBIAN, Run

RELEASE = {"version": "3.7.3", "install_from": "archive", "program_dir": "/usr/local/bin"}


def system(ids, version=""):
    return {**DEBIAN, "ids": ids.split(), "version": version}


@pytest.mark.parametrize(
    ("ids", "version", "packages", "hold"),
    [
        ("debian", "12", ["etcd-server", "etcd-client"], "apt-mark"),
        ("debian", "", ["etcd-server", "etcd-client"], "apt-mark"),
        ("debian", "11", [], "apt-mark"),
        ("ubuntu debian", "24.04", ["etcd-server", "etcd-client"], "apt-mark"),
        ("ubuntu debian", "22.04", [], "apt-mark"),
        ("fedora", "43", ["etcd"], "dnf"),
        ("rocky rhel centos fedora", "9.6", [], "dnf"),
        ("ol fedora", "9", [], "dnf"),
        ("opensuse-leap suse opensuse", "16.0", ["etcd", "etcdctl"], "zypper"),
        ("arch", "", [], None),
    ],
)
def test_each_family_has_its_packages_or_asks_for_a_version(ids, version, packages, hold):
    options = Run(system=system(ids, version)).context().options
    run = Run(system=system(ids, version), **installation.host_defaults(options, options, "main"))
    assert list(installation.check_source(run.context())) == []
    run.make_new()
    found = [(one.code, "etcd_cluster_version" in one.next_step) for one in installation.check_source(run.context())]
    assert found == ([] if packages else [("binary_unavailable", True)])
    assert not packages or run.context().desired["packages"] == packages
    assert next(iter(run.context().desired["hold_command"]), None) == hold


def test_packages_that_the_user_names_are_tried_anywhere():
    run = Run(system=system("rhel"), packages=["etcd-3.5.16", "etcd-tools>=3"], explicit=["packages"])
    run.make_new()
    assert list(installation.check_source(run.context())) == []


def test_each_architecture_is_downloaded_once():
    run = Run(**RELEASE)
    run.of["h2"]["options"]["system"] = {**DEBIAN, "architecture": "aarch64"}
    assert [one["architecture"] for one in installation.release_downloads(run.context())] == ["amd64", "arm64"]
    found = installation.release_downloads(run.context())
    downloads = {"archives": [{"path": one["architecture"], "checksum": "sha256:0", "release": one} for one in found]}
    paths = [installation.host_archive(run.context(host, downloads=downloads))["path"] for host in run.of]
    assert paths == ["amd64", "arm64", "amd64"]
    run.of["h2"] = {}
    assert len(installation.release_downloads(run.context())) == 1


def test_an_architecture_without_a_release_needs_an_archive():
    run = Run(**RELEASE, system={**DEBIAN, "architecture": "riscv64"})
    run.make_new()
    assert installation.release_downloads(run.context()) == []
    assert [one.code for one in installation.check_source(run.context())] == ["binary_unavailable"]


def test_only_the_unit_of_the_role_gives_the_current_directory():
    unit = {
        **instance(),
        "unit_binary": "/opt/etcd",
        "overrides": [],
        "trusted": {},
    }
    found = [host_facts({"instances": [{**unit, "managed": managed}]}, "etcd", {}) for managed in (True, False)]
    assert [(one["is_deployed"], one["unit_binary"]) for one in found] == [(True, "/opt/etcd"), (False, "")]


def test_a_given_archive_is_used_instead_of_the_mirror():
    context = Run(**RELEASE, archive="/own.tar.gz").context()
    assert (installation.release_downloads(context), installation.host_archive(context)["path"]) == ([], "/own.tar.gz")


@pytest.mark.parametrize("entry_point", ["main", "restart", "backup", "upgrade", "downgrade"])
def test_only_a_version_change_moves_a_member_to_another_directory(entry_point):
    run = Run(entry_point, **RELEASE, upgrade_to="3.7.3", downgrade_to="3.7.3")
    moves, options = entry_point.endswith("grade"), run.context().options
    assert installation.host_defaults(options, options, entry_point) == ({} if moves else {"program_dir": "/usr/bin"})
    assert run.context().desired["former_binary"] == ("/usr/bin/etcd" if moves else "")
    assert not moves or changed_parts(run.context()) == ["settings", "unit"]


@pytest.mark.parametrize(("version", "count"), [("", 0), ("3.6.16", 0), ("3.7.3", 1)])
def test_a_different_version_is_reported(version, count):
    run = Run(version=version)
    run.make_new("h3")
    assert len(list(installation.version_difference(run.context()))) == count
