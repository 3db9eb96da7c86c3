# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds why the program that a unit starts cannot be executed."""

from __future__ import annotations

import os
import re
import stat
import sys

from ..._core.discovery.launch import is_within
from ..._core.records.evidence import BinaryFault
from ..._core.state import binary_faults as faults
from ..._formats.executables import HEAD_BYTES, Executable, read_executable
from ..host.mounts import read_mounts
from ..host.service import Service
from ..host.system_facts import find_user

# systemd's EXIT_EXEC (man systemd.exec).
_EXEC_FAILED = "203"


def binary_fault(service: Service, failing_program: str) -> BinaryFault | None:
    """Returns why the program that a unit starts cannot be executed, or None without proof of a fault.

    `failing_program` is a path that has just failed to print its version. The file alone is no proof: a unit can have
    its own mounts, and the kernel can emulate another architecture.
    """
    exec_start = re.match(r"\{ path=(/.*?) ; argv", service.property_value("ExecStart"))
    if not exec_start:
        return None
    path = exec_start[1]
    kind, detail = _fault_of(path, service)
    has_failed = service.property_value("ExecMainStatus") == _EXEC_FAILED
    # The kernel executes a truncated binary, which then crashes.
    if has_failed or kind == faults.TRUNCATED or (path == failing_program and kind != faults.DENIED):
        return {"path": path, "kind": kind, "detail": detail}
    return None


def _fault_of(path: str, service: Service) -> tuple[str, str]:
    """Returns the kind of fault that would keep a program from running, and a detail such as its size or mode.

    The kind is DENIED if nothing more specific is found.
    """
    try:
        file_stat = os.stat(path)
        if not stat.S_ISREG(file_stat.st_mode):
            return faults.DENIED, ""
        program = _read_header(path)
        is_noexec = os.statvfs(path).f_flag & os.ST_NOEXEC
    except (FileNotFoundError, NotADirectoryError):
        return faults.MISSING, ""
    except OSError:
        return faults.DENIED, ""
    if is_noexec:
        return faults.NOEXEC, _mount_point(path)
    # A fault of the content comes before one of the mode, because a reinstallation also sets the mode.
    if program is None:
        return faults.NO_PROGRAM, str(file_stat.st_size)
    if file_stat.st_size < program.size:
        return faults.TRUNCATED, str(file_stat.st_size)
    if program.machine and _own_machine() not in (0, program.machine):
        return faults.OTHER_MACHINE, os.uname().machine
    if program.interpreter and not os.path.exists(program.interpreter):
        return faults.NO_INTERPRETER, program.interpreter
    if not _may_execute(file_stat, service):
        return faults.NO_PERMISSION, f"{stat.S_IMODE(file_stat.st_mode):04o}"
    return faults.DENIED, ""


def _read_header(path: str) -> Executable | None:
    """Parses the start of an executable file. Returns None if the file is not a program."""
    with open(path, "rb") as file:
        return read_executable(file.read(HEAD_BYTES))


def _own_machine() -> int:
    """Returns the ELF machine of this Python, or 0 if it is unknown."""
    try:
        return (_read_header(sys.executable) or Executable()).machine
    except OSError:
        return 0


def _mount_point(path: str) -> str:
    """Returns the innermost mount point above the file."""
    real = os.path.realpath(path)
    return max((mount.point for mount in read_mounts() if is_within(real, mount.point)), key=len, default="/")


def _may_execute(file_stat: os.stat_result, service: Service) -> bool:
    """Returns whether a file's mode lets the unit's user execute it. For root or an unknown user, any x bit does."""
    user = service.property_value("User") or "0"
    try:
        account = find_user(user)
    except KeyError:
        account = None
    if account is None or account.pw_uid == 0:
        return bool(file_stat.st_mode & (stat.S_IXUSR | stat.S_IXGRP | stat.S_IXOTH))
    if account.pw_uid == file_stat.st_uid:
        return bool(file_stat.st_mode & stat.S_IXUSR)
    if file_stat.st_gid in os.getgrouplist(account.pw_name, account.pw_gid):
        return bool(file_stat.st_mode & stat.S_IXGRP)
    return bool(file_stat.st_mode & stat.S_IXOTH)
