# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything in another tool's unit is carried over, unused, or a loss."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.flags import FLAGS
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.contents import contents_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.evidence import HostProcess, Process
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import Host, find_instances
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import Launch
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.overrides import (
    overrides_of,
    overriding_drop_ins,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import ROLE_HEADER, Unit

from tests.unit.plugins.module_utils._core.discovery.files import FakeFiles

HOOK = "[Service]\nExecStartPre=/bin/mkdir $ETCD_BACKUPS\n"


def contents(files=None, known=FLAGS, processes=(), neighbors=(), **fields):
    unit, files = Unit("etcd", **{"command": "/usr/bin/etcd $ARGS", **fields}), FakeFiles(files or {})
    (found,) = find_instances(Host(processes, [unit], neighbors=neighbors), files)
    return contents_of(found, unit, files, known)


def fate(found):
    return {"kept": len(found.variables), "unused": len(found.unused), "lost": len(found.losses)}


@pytest.mark.parametrize(
    ("path", "line", "text", "expected"),
    [
        ("/private", "NO_PROXY=a,b", "", "kept"),
        ("/public", "OTEL_SERVICE_NAME=x", "", "kept"),
        ("/public", "ETCD_UNSUPPORTED_ARCH=arm64", "", "kept"),
        ("/public", "ETCDCTL_CERT=/c", HOOK, "kept"),
        ("/public", "ETCDCTL_PASSWORD=secret", "", "unused"),
        ("/public", "ETCD_BACKUPS=/b", "", "unused"),
        ("/public", "ARGS=--name=a", "", "unused"),
        ("/public", "ETCD_BACKUPS=/b", HOOK, "lost"),
        ("/private", "OTEL_SERVICE_NAME=secret", "", "lost"),
        ("/public", "API_TOKEN=secret", "", "lost"),
        ("/public", "HTTPS_PROXY=http://user:secret@proxy", "", "lost"),
    ],
)
def test_each_variable_is_accounted_for_without_a_secret(path, line, text, expected):
    found = contents({path: f"ETCD_NAME=a\n{line}"}, environment_files=(path,), text=text)
    assert fate(found) == {"kept": 0, "unused": 0, "lost": 0, expected: 1}
    assert "secret" not in str(found)


def test_a_file_without_settings_stays_in_the_unit():
    files = {"/private": "TOKEN=secret", "/settings": "ETCD_NAME=a", "/empty": ""}
    found = contents(files, environment_files=("-/private", "/settings", "/empty"), text="[Unit]\nNew=1\nExecStart=x")
    assert (found.directives, *found[1:]) == (
        (("Unit", "New", "1"), ("Service", "EnvironmentFile", "-/private")),
        {},
        (),
        (),
    )


def test_a_variable_of_a_drop_in_stays_there_unless_the_unit_overrides_it():
    fields = {"environment": {"GOGC": "1"}, "drop_ins": {"/a.conf": "[Service]\nEnvironment=GOGC=1"}}
    assert not any(fate(contents(**fields)).values())
    assert fate(contents({"/f": "ETCD_NAME=a\nGOGC=2"}, environment_files=("/f",), **fields))["lost"] == 1


def test_a_computed_variable_is_lost_unless_it_is_the_default_of_go():
    found = contents(command="/bin/sh -c GOMAXPROCS=$(nproc) GOGC=$(gc) etcd")
    assert fate(found) == {"kept": 0, "unused": 1, "lost": 1}


def test_a_script_and_the_other_programs_of_its_unit_are_losses():
    running = Process(7, group="/etcd.service", launch=Launch((), {"GOGC": "1", "SHLVL": "1"}))
    neighbors = [HostProcess(8, "/etcd.service", ("tee",))]
    found = contents(command="/opt/run", control_group="/etcd.service", processes=[running], neighbors=neighbors)
    assert (found.variables, len(found.losses)) == ({"GOGC": "1"}, 2)


def test_a_key_without_a_flag_is_a_loss_and_a_setting_without_an_effect_is_unused():
    document = {"client-transport-security": {"allowed-cn": ["app"]}, "enable-v2": True, "discovery-config": {"a": 1}}
    environment = {"ETCD_CONFIG_FILE": "/c", "ETCD_NAME": "ignored"}
    found = contents({"/c": document}, set(FLAGS) - {"enable-v2"}, environment=environment)
    assert fate(found) == {"kept": 0, "unused": 2, "lost": 1}


def test_an_unknown_variable_may_be_a_flag_of_an_unknown_version():
    assert fate(contents(known=None, environment={"ETCD_FUTURE": "1"}))["lost"] == 1


def test_drop_ins_and_further_files_can_override_the_role():
    files = FakeFiles({"/own": "ETCD_NAME=a", "/more": "ETCD_MAX_WALS=1\nETCD_DISCOVERY_PASSWORD=secret\nGOGC=1"})
    drop_ins = {"/a.conf": "[Service]\nEnvironment=ETCD_CONFIG_FILE=/c A=1\nEnvironmentFile=/more"}
    expected = [
        ("/a.conf", "ETCD_CONFIG_FILE", None),
        ("/more", "ETCD_MAX_WALS", "1"),
        ("/more", "ETCD_DISCOVERY_PASSWORD", ""),
    ]
    assert overrides_of(Unit("etcd", environment_files=("/own", "/more"), drop_ins=drop_ins), files) == expected
    managed = Unit("etcd", environment_files=("/own", "-/first", "/missing", "/more"), text=ROLE_HEADER)
    assert overrides_of(managed, files) == expected[1:]


@pytest.mark.parametrize(
    ("line", "overrides"),
    [("ExecStart=", True), ("Type=simple", True), ("Environment=", True), ("Type=notify", False), ("Nice=1", False)],
)
def test_a_drop_in_can_replace_the_command(line, overrides):
    assert bool(overriding_drop_ins(Unit("etcd", drop_ins={"/a.conf": f"[Service]\n{line}"}))) is overrides
