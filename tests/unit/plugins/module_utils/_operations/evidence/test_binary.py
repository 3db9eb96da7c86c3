# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a unit's program cannot be executed, from real files."""

import os
import pwd
import struct
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence.binary import binary_fault
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service

PROGRAM = Path("/bin/true").read_bytes()
ELF_SPARC = struct.pack("=H", 43)
DAMAGED = {
    "empty": (b"", "no_program"),
    "zeroed": (bytes(len(PROGRAM)), "no_program"),
    "only_header": (PROGRAM[:40], "no_program"),
    "truncated": (PROGRAM[: len(PROGRAM) // 4], "truncated"),
    "other_architecture": (PROGRAM[:18] + ELF_SPARC + PROGRAM[20:], "other_machine"),
    "missing_loader": (PROGRAM.replace(b"/ld-", b"/no-", 1), "no_interpreter"),
    "missing_shell": (b"#! /missing/sh -e\n", "no_interpreter"),
    "windows_line_ends": (b"#!/bin/sh\r\n", "no_interpreter"),
}


def unit(path, status=203, user=""):
    start = f"ExecStart={{ path={path} ; argv[]={path} --name n1 ; ignore_errors=no }}"
    return Service(state="failed", properties=(start, f"ExecMainStatus={status}", f"User={user}"))


def kind_of(service, failing_program=""):
    fault = binary_fault(service, str(failing_program))
    return fault and fault["kind"]


def executes(path):
    try:
        return subprocess.run([path], check=False).returncode == 0
    except OSError:
        return False


@pytest.fixture
def path(tmp_path):
    made = tmp_path / "etcd"
    made.write_bytes(PROGRAM)
    made.chmod(0o755)
    return made


@pytest.mark.parametrize("name", DAMAGED)
def test_damaged_file(path, name):
    content, kind = DAMAGED[name]
    path.write_bytes(content)
    assert (executes(path), kind_of(unit(path))) == (False, kind)
    assert kind_of(unit(path, status=0), failing_program=path) == kind


def test_intact_file_is_a_fault_only_if_systemd_could_not_execute_it(path):
    assert kind_of(unit(path)) == "denied"
    assert kind_of(unit(path, status=1), failing_program=path) is None


def test_missing_file_is_no_fault_without_a_failure_because_the_unit_may_have_its_own_root(path):
    path.unlink()
    assert (kind_of(unit(path)), kind_of(unit(path, status=0), failing_program="/other/etcd")) == ("missing", None)


def test_truncated_file_needs_no_failed_execution(path):
    path.write_bytes(DAMAGED["truncated"][0])
    assert kind_of(unit(path, status=7)) == "truncated"


def test_file_that_cannot_be_read_is_not_missing(path):
    path.unlink()
    path.symlink_to(path)
    assert (kind_of(unit(path)), kind_of(unit(path.parent))) == ("denied", "denied")


def test_without_a_unit_nothing_is_known(path):
    assert kind_of(Service(), failing_program=path) is None


def test_unreadable_python_does_not_make_the_binary_missing(path, monkeypatch):
    monkeypatch.setattr(sys, "executable", "")
    assert kind_of(unit(path)) == "denied"


@pytest.mark.parametrize(
    ("user", "mode", "kind"),
    [
        ("", 0o644, "no_permission"),
        ("", 0o700, "denied"),
        ("in_group", 0o750, "denied"),
        ("in_group", 0o705, "no_permission"),
        ("stranger", 0o750, "no_permission"),
        ("stranger", 0o755, "denied"),
    ],
)
def test_mode_is_judged_for_the_user_of_the_unit(path, monkeypatch, user, mode, kind):
    group = path.stat().st_gid + (user == "stranger")
    monkeypatch.setattr(pwd, "getpwnam", lambda name: SimpleNamespace(pw_name=name, pw_uid=54321, pw_gid=group))
    path.chmod(mode)
    assert kind_of(unit(path, user=user)) == kind


def test_noexec_mount_is_named(path, monkeypatch):
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_flag=os.ST_NOEXEC))
    fault = binary_fault(unit(path), "")
    assert (fault["kind"], path.is_relative_to(fault["detail"])) == ("noexec", True)
