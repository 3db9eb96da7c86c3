# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease file: permissions, invalid files and concurrent access."""

from __future__ import annotations

import json
import multiprocessing
import os
import stat
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import Holder, Lease, release, take
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease.lease_file import LeaseProblem, update_lease

ME = Holder("me", "ci-7", "alice", "quorum.etcd.deploy", "Deploy", "2026-11-27 18:40:12 UTC", 1, "1", "boot", "pid:[1]")
OTHER = replace(ME, run_id="other", boot_id="another boot")


def taken_by(directory: Path, holder: Holder, check: bool = False) -> Lease | Refusal | None:
    return update_lease(str(directory), "etcd", lambda found, now: take(found, holder, 60, now), check)


def read_lease(directory: Path) -> Lease | None:
    seen: list[Lease | None] = []

    def record(found: Lease | None, _now: object) -> None:
        seen.append(found)

    update_lease(str(directory), "etcd", record, check=True)
    return seen[0]


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def test_directory_and_file_are_owner_only(tmp_path):
    directory = tmp_path / "quorum-etcd"
    earlier = os.umask(0)
    try:
        taken_by(directory, ME)
    finally:
        os.umask(earlier)
    assert (mode_of(directory), mode_of(directory / "etcd.lease")) == (0o700, 0o600)
    assert [path.name for path in directory.iterdir()] == ["etcd.lease"]


def test_lease_is_held_until_released(tmp_path):
    taken = taken_by(tmp_path / "leases", ME)
    refused = taken_by(tmp_path / "leases", OTHER)
    update_lease(str(tmp_path / "leases"), "etcd", lambda found, _now: release(found, ME))
    then = taken_by(tmp_path / "leases", OTHER)

    assert isinstance(taken, Lease)
    assert taken.holder == ME
    assert isinstance(refused, Refusal)
    assert isinstance(then, Lease)
    assert read_lease(tmp_path / "leases") == then


def test_each_service_has_its_own_lease(tmp_path):
    taken_by(tmp_path / "leases", ME)
    other = update_lease(str(tmp_path / "leases"), "events", lambda found, now: take(found, OTHER, 60, now))
    assert isinstance(other, Lease)


def test_check_mode_creates_and_writes_nothing(tmp_path):
    assert isinstance(taken_by(tmp_path / "leases", ME, check=True), Lease)
    assert not (tmp_path / "leases").exists()
    taken_by(tmp_path / "leases", ME)
    before = (tmp_path / "leases" / "etcd.lease").read_text()
    assert isinstance(taken_by(tmp_path / "leases", OTHER, check=True), Refusal)
    assert (tmp_path / "leases" / "etcd.lease").read_text() == before


def test_leftover_temporary_file_is_replaced(tmp_path):
    taken_by(tmp_path / "leases", ME)
    (tmp_path / "leases" / ".etcd.lease.new").write_text("half a")
    taken_by(tmp_path / "leases", ME)
    assert [path.name for path in (tmp_path / "leases").iterdir()] == ["etcd.lease"]


# Unexpected files


def symlinked_directory(directory: Path, elsewhere: Path) -> None:
    elsewhere.mkdir(mode=0o700)
    directory.symlink_to(elsewhere)


def file_as_directory(directory: Path, elsewhere: Path) -> None:
    directory.write_text("")


def world_writable_directory(directory: Path, elsewhere: Path) -> None:
    directory.mkdir()
    directory.chmod(0o777)


def symlinked_file(directory: Path, elsewhere: Path) -> None:
    elsewhere.write_text("unrelated data")
    directory.mkdir(mode=0o700)
    (directory / "etcd.lease").symlink_to(elsewhere)


@pytest.mark.parametrize(
    ("prepare", "expected"),
    [
        (symlinked_directory, "is not a directory"),
        (file_as_directory, "is not a directory"),
        (world_writable_directory, "writable by other users"),
        (symlinked_file, "Too many levels of symbolic links"),
    ],
)
def test_unsafe_path_is_rejected_and_unchanged(tmp_path, prepare, expected):
    prepare(tmp_path / "leases", tmp_path / "elsewhere")
    before = {path: path.read_text() if path.is_file() else "" for path in sorted(tmp_path.rglob("*"))}
    with pytest.raises(LeaseProblem) as caught:
        taken_by(tmp_path / "leases", ME)
    assert caught.value.refusal.code == "path_unusable"
    assert expected in str(caught.value)
    assert str(tmp_path / "leases") in str(caught.value)
    assert {path: path.read_text() if path.is_file() else "" for path in sorted(tmp_path.rglob("*"))} == before


@pytest.mark.parametrize("content", ['{"holder": {', '{"version": 2}', "[]"])
def test_unreadable_lease_is_refused_and_unchanged(tmp_path, content):
    (tmp_path / "etcd.lease").write_text(content)
    refused = taken_by(tmp_path, ME)
    assert isinstance(refused, Refusal)
    assert refused.code == "record_unreadable"
    assert (tmp_path / "etcd.lease").read_text() == content


def test_a_directory_of_another_user_is_refused(tmp_path, monkeypatch):
    (tmp_path / "leases").mkdir(mode=0o700)
    monkeypatch.setattr(lease_file.os, "geteuid", lambda: os.getuid() + 1)
    with pytest.raises(LeaseProblem, match="writable by other users"):
        taken_by(tmp_path / "leases", ME)


def test_a_directory_without_its_parent_is_refused(tmp_path):
    with pytest.raises(LeaseProblem, match="No such file or directory"):
        taken_by(tmp_path / "missing" / "leases", ME)


# Concurrency

RACES = 60
RACERS = 4


def race(
    directory: str, number: int, barrier: multiprocessing.synchronize.Barrier, wins: multiprocessing.Queue
) -> None:
    """Tries to take each lease at the same moment as the others."""
    holder = replace(ME, run_id=str(number), boot_id=str(number))
    for one in range(RACES):
        barrier.wait(30)
        decision = update_lease(directory, f"race-{one}", lambda found, now: take(found, holder, 60, now))
        if isinstance(decision, Lease):
            wins.put((one, number))


def test_exactly_one_concurrent_run_acquires_the_lease(tmp_path):
    context = multiprocessing.get_context("fork")
    barrier, wins = context.Barrier(RACERS), context.Queue()
    racers = [
        context.Process(target=race, args=(str(tmp_path / "leases"), number, barrier, wins)) for number in range(RACERS)
    ]
    for racer in racers:
        racer.start()
    won = [wins.get(timeout=60) for _ in range(RACES)]
    for racer in racers:
        racer.join(60)

    assert wins.empty()
    assert sorted(one for one, _number in won) == list(range(RACES))
    for one, number in won:
        assert json.loads((tmp_path / "leases" / f"race-{one}.lease").read_text())["holder"]["run_id"] == str(number)


def test_waiting_for_the_lock_times_out(tmp_path, monkeypatch):
    taken_by(tmp_path / "leases", ME)
    monkeypatch.setattr(lease_file, "LOCK_TIMEOUT", 0.1)
    dir_fd = os.open(tmp_path / "leases", os.O_RDONLY)
    lease_file.fcntl.flock(dir_fd, lease_file.fcntl.LOCK_EX)
    try:
        with pytest.raises(LeaseProblem, match="another process has locked"):
            taken_by(tmp_path / "leases", ME)
    finally:
        os.close(dir_fd)
