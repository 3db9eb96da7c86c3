# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a scheduled backup records and keeps when one of its steps fails."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_jobs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run

from etcd_testbed import waiting
from tests.unit.plugins.module_utils._operations.backup.test_snapshot import blobs
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedEndpoint


@pytest.fixture
def back_up(tmp_path, connections):
    """Runs a backup with keep=1, and returns the exit code, the status, and the number of backups."""

    def run(**given):
        settings = {"directory": str(tmp_path), "keep": 1, "keep_days": 0, "connection": {"endpoints": []}, **given}
        (tmp_path / "backup.conf").write_text(json.dumps(settings))
        code = scheduled_jobs.main([str(tmp_path / "backup.conf")])
        return code, read_last_run(str(tmp_path)), len(list(tmp_path.glob("*.db")))

    assert run()[0] == 0
    return run


def test_failed_rehearsal_suspends_retention(back_up):
    code, status, count = back_up(rehearse_with="/bin/false")
    assert (code, status["error"], count) == (1, None, 2)
    assert status["newest"]["path"] in status["rehearsal_error"]
    code, status, count = back_up()
    assert (code, set(status), count) == (0, {"error", "newest", "etcd_version"}, 1)


@pytest.mark.parametrize("damaged", [1, 3])
def test_damaged_copies_are_never_kept_or_uploaded(back_up, snapshot, monkeypatch, tmp_path, damaged):
    good, (previous,) = snapshot.read_bytes()[:-32], tmp_path.glob("*.db")
    copies = iter([good[:8192].ljust(len(good), b"\0")] * damaged + [good] * 2)
    monkeypatch.setattr(ScriptedEndpoint, "snapshot", lambda *_: blobs(next(copies)))
    code, status, count = back_up(offsite_command=["cp", "{path}", f"{tmp_path}/uploaded"])
    if damaged == 3:
        assert (code, count, previous.exists(), (tmp_path / "uploaded").exists()) == (1, 1, True, False)
    else:
        assert (code, count, len(status["damaged_members"])) == (0, 1, 1)
        assert (tmp_path / "uploaded").read_bytes() == snapshot.read_bytes()


def test_offsite_arguments_reach_the_program_unchanged(back_up, tmp_path):
    code, status, _count = back_up(offsite_command=["cp", "{path}", str(tmp_path) + "/{name} $HOME;{a,b}"])
    assert code == 0
    assert Path(status["newest"]["path"] + " $HOME;{a,b}").is_file()


@pytest.mark.parametrize(
    ("command", "cause"), [(["sh", "-c", "seq 99999; exit 3", "secret"], "99999"), (["/missing", "secret"], "/missing")]
)
def test_failed_offsite_command_is_recorded(back_up, command, cause):
    code, status, count = back_up(offsite_command=[*command, "{path}"])
    assert (code, status["error"], count) == (1, None, 1)
    assert cause in status["offsite_error"][:1000]
    assert "secret" not in status["offsite_error"]


def test_offsite_timeout_kills_child_processes(back_up, tmp_path):
    command = ["sh", "-c", f"sleep 600 & echo $! > {tmp_path}/pid; wait", "{path}"]
    assert back_up(offsite_command=command, offsite_timeout=1)[1]["offsite_error"]
    child = Path("/proc", (tmp_path / "pid").read_text().strip(), "exe")
    waiting.until("the child to end", lambda: "it runs" if child.exists() else None, waiting.DEADLINE_SECONDS)


@pytest.mark.parametrize("name", ["ALRM", "TERM"])
def test_interrupted_backup_records_an_error(back_up, name):
    code, status, count = back_up(offsite_command=["sh", "-c", f"kill -{name} $PPID", "{path}"])
    assert (code, bool(status["error"]), "deadline" in status, count) == (1, True, False, 2)


@pytest.fixture
def age(tmp_path, monkeypatch):
    """A program that prepends age's header. The integration tests use the real one."""
    program = tmp_path / "bin" / "age"
    program.parent.mkdir()
    program.write_text('#!/bin/sh\necho age-encryption.org/v1; cat "$3"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(program.parent), prepend=":")
    return program


@pytest.mark.parametrize("works", [True, False])
def test_nothing_is_uploaded_without_encryption(back_up, age, tmp_path, works):
    if not works:
        age.write_text("#!/bin/sh\nexit 1\n")
    code, status, count = back_up(recipients=["age1"], offsite_command=["cp", "{path}", f"{tmp_path}/uploaded"])
    assert (code, "offsite_error" in status, count, (tmp_path / ".uploading").exists()) == (
        not works,
        not works,
        1,
        False,
    )
    assert [path.read_bytes()[:3] for path in tmp_path.glob("uploaded")] == [b"age"] * works
