# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading /proc while a process starts or exits."""

from __future__ import annotations

import contextlib
import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.etcd_process import running_settings
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.proc import read_proc, read_stat
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service_environment import (
    marker_variables,
)


@pytest.mark.parametrize("error", [PermissionError, ProcessLookupError])
def test_exiting_process_counts_as_exited_whatever_the_kernel_reports(process, error):
    def read():
        raise error

    with pytest.raises(error):
        read_proc(process.pid, read)
    process.kill()
    os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
    with pytest.raises(FileNotFoundError):
        read_proc(process.pid, read)
    assert (marker_variables(process.pid), running_settings(process.pid)) == ({}, {})


@pytest.mark.parametrize(("then", "is_readable"), [("sleep 0.1; exec sleep 60", True), ("read line", False)])
def test_process_that_systemd_is_starting_is_read_after_it_executes_its_program(then, is_readable):
    script = f"printf '(etcd)' > /proc/self/comm; echo; read line; {then}"
    with subprocess.Popen(["sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as starting:
        starting.stdout.readline()
        signals = iter([b"\n"])

        def read():
            name = Path(f"/proc/{starting.pid}/comm").read_text()
            starting.stdin.write(next(signals, b""))
            if name == "(etcd)\n":
                raise PermissionError
            return name

        try:
            with contextlib.nullcontext() if is_readable else pytest.raises(PermissionError):
                assert read_proc(starting.pid, read) == "sleep\n"
        finally:
            starting.kill()


@pytest.mark.parametrize("name", [b"etcd", b"a b", b"a) Z 1 (b", b"\xff\n)"])
def test_stat_is_read_whatever_the_command_name(tmp_path, name):
    fields = b"S 7 42 42 34816 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 4711 0 0\n"
    (tmp_path / "42").mkdir()
    (tmp_path / "42" / "stat").write_bytes(b"42 (%b) %b" % (name, fields))
    assert read_stat(42, str(tmp_path))._asdict() == {"state": "S", "parent": 7, "terminal": 34816, "start_ticks": 4711}
