# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host whose jobs are real, while the test writes its member's WAL and sets its clock."""

from __future__ import annotations

import copy
import os
import shutil
import struct
import time
import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_content import ORIGIN_KEY
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import InitialMember
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode, encode
from ansible_collections.quorum.etcd.plugins.module_utils._module import job, scheduled_archive, scheduled_backup
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import capture
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import archived_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import store_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import time_text
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import raft_index_of

from tests.support.archives import ArchivingHost, collect_for
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._formats.log_bytes import METADATA, LogBytes

# 2027-01-15T08:00:00Z
START = 1_800_000_000
TERM = 2
# In the entries of a host, this stands for a login, and any other character for a put of that value.
LOGIN = "."
# This stands for a new password in clear text, as etcd 3.4 logs it.
PASSWORD = "!"


def request(value):
    if value == LOGIN:
        return encode("InternalRaftRequest", {"header": b"\x08\x07", "authenticate": b"hunter2"})
    if value == PASSWORD:
        return encode("InternalRaftRequest", {"header": b"\x08\x07", "user_add": {"password": b"hunter2"}})
    return encode("InternalRaftRequest", {"put": encode("PutRequest", {"key": b"k", "value": value.encode()})})


def values_in(entries):
    return entries.replace(LOGIN, "").replace(PASSWORD, "")


class Lineage(t.NamedTuple):
    """What tells a cluster apart: its ID, the first of its consecutive member IDs, and the record of its restore."""

    cluster_id: int = 2
    first_member: int = 1
    origin: str = ""


ORIGINAL = Lineage()


def database(entries, term=TERM, size=1, lineage=ORIGINAL):
    meta = [(b"consistent_index", struct.pack(">Q", len(entries))), (b"term", struct.pack(">Q", term))]
    if lineage.origin:
        meta.insert(1, (ORIGIN_KEY, lineage.origin.encode()))
    keys = [put_record(revision, value=value.encode()) for revision, value in enumerate(values_in(entries), 2)]
    members = [
        (b"%x" % number, InitialMember(number, f"n{number}", (f"http://127.0.0.1:{number}",)).record.encode())
        for number in range(lineage.first_member, lineage.first_member + size)
    ]
    auth = [(b"authRevision", struct.pack(">Q", 1))]
    return DatabaseTree({"auth": auth, "key": keys, "members": members, "members_removed": [], "meta": meta}).content


class MemberLog(LogBytes):
    def __init__(self, member_id, cluster_id=ORIGINAL.cluster_id):
        self._metadata = encode("Metadata", {"NodeID": member_id, "ClusterID": cluster_id})
        super().__init__()

    def _record(self, kind, data):
        super()._record(kind, self._metadata if kind == METADATA else data)


class ScriptedHost(ArchivingHost):
    """It starts with the entries `ab`. Ten seconds pass before each job. Its cluster has `size` members."""

    def __init__(self, folder, monkeypatch, entries="ab", member_id=1, size=1, lineage=ORIGINAL, **settings):
        super().__init__(folder, {"endpoints": ["http://127.0.0.1:1"]}, folder / "data", **settings)
        self.member_id = member_id
        self.size = size
        self.lineage = lineage
        # Releases up to 0.7.0 named a backup only after its time.
        self.has_old_names = False
        self.now = START
        self.uptime = 0
        self.has_quorum = True
        self.term = TERM
        # Empty while the member is down.
        self.version = "3.6.1"
        # The number of entries that are written while a backup runs.
        self.backup_lag = 0
        self.wal_dir = self.data_dir / "member/wal"
        self.wal_dir.mkdir(parents=True)
        (self.data_dir / "member/snap").mkdir()
        self.create_cluster(entries)
        self._monkeypatch = monkeypatch
        self._patch_jobs()

    @property
    def cluster_id(self):
        return f"{self.lineage.cluster_id:x}"

    def _patch_jobs(self):
        monkeypatch = self._monkeypatch
        monkeypatch.setattr(time, "time", lambda: self.now)
        monkeypatch.setattr(time, "monotonic", lambda: self.uptime)
        monkeypatch.setattr(capture, "_PAUSE_SECONDS", 0)
        monkeypatch.setattr(job.Job, "limit_time", lambda *_seconds: None)
        monkeypatch.setattr(scheduled_archive, "query_commit", self._commit)
        monkeypatch.setattr(scheduled_archive, "query_version", lambda _pool: self.version)

        def take_snapshot(backup_job):
            return self._take(backup_job)

        monkeypatch.setattr(scheduled_backup.Backup, "_take_snapshot", take_snapshot)

    def create_cluster(self, entries):
        self.log = MemberLog(self.member_id, self.lineage.cluster_id)
        self.entries = ""
        self._first_indexes = {0: 0}
        self.write(entries)

    def write(self, values):
        """As in etcd, the WAL does not record the commit of the last entry."""
        for value in values:
            self.log.entry(len(self.entries) + 1, request(value), self.term)
            self.log.state(len(self.entries), self.term)
            self.entries += value
        self.flush()

    def cut(self, purge=False):
        self.log.cut()
        if purge:
            self._first_indexes.clear()
        self._first_indexes[len(self.log.segments) - 1] = len(self.entries) + 1

    def receive_snapshot(self, values):
        self.entries += values
        self.log.snapshot(len(self.entries), self.term)
        self.log.state(len(self.entries), self.term)
        self.flush()

    def snapshot_machine(self):
        """Returns a snapshot of the whole host, for `revert`."""
        folder = self.folder / f"machine-{len(list(self.folder.glob('machine-*')))}"
        for directory in (self.backups, self.state_dir):
            shutil.copytree(directory, folder / directory.name)
        return folder, copy.deepcopy((self.log, self.entries, self.term, self._first_indexes))

    def revert(self, snapshot, with_jobs=True):
        """Returns to a snapshot, with or without the backups and the state of the jobs. The clock goes on."""
        folder, member = snapshot
        self.log, self.entries, self.term, self._first_indexes = copy.deepcopy(member)
        self.flush()
        for directory in (self.backups, self.state_dir) if with_jobs else ():
            shutil.rmtree(directory)
            shutil.copytree(folder / directory.name, directory)

    def restart(self):
        """Starts a new term, whose first entry is no write."""
        self.term += 1
        self.write(LOGIN)

    def flush(self):
        for path in self.wal_dir.iterdir():
            path.unlink()
        for number, index in self._first_indexes.items():
            (self.wal_dir / f"{number:016x}-{index:016x}.wal").write_bytes(self.log.segments[number] + bytes(1024))
        (self.data_dir / "member/snap/db").write_bytes(database(self.entries, self.term, self.size, self.lineage))

    def save(self, *batches, exit_code=0):
        """Runs the archive after each batch of values, and returns its last status."""
        for values in batches:
            self.write(values)
            status = self.archive(exit_code)
        return status

    def config(self, job):
        self.now += 10
        self.uptime += 10
        self._patch_jobs()
        return super().config(job)

    def collect(self, backup, until="end", identity=None):
        return collect_for(backup, self.folder / "bundle", until, identity)

    def replayed(self, backup, identity=None):
        """Returns the values that the increments add to the backup. There must be no gap."""
        archive = self.collect(backup, identity=identity)
        assert archive["gap"] == ""
        writes = archived_writes(str(self.folder / "bundle"), raft_index_of(str(backup)), archive["last_index"])
        puts = (decode("InternalRaftRequest", entry["Data"]).get("put") for entry in writes)
        return "".join(decode("PutRequest", put)["value"].decode() if put else PASSWORD for put in puts)

    def _commit(self, _pool):
        if not self.has_quorum:
            raise EtcdError("timeout", "no leader")
        return capture.Commit(self.cluster_id, self.term, len(self.entries), self.now, len(values_in(self.entries)) + 1)

    def _take(self, backup_job):
        backup_job.result["etcd_version"] = self.version or "3.6.1"
        path = self.backups / "etcd-backup.db"
        path.write_bytes(
            database(self.entries[: len(self.entries) - self.backup_lag], self.term, self.size, self.lineage)
        )
        append_checksum(str(path))
        os.utime(path, (self.now, self.now))
        snapshot = read_snapshot(str(path))._replace(
            cluster_id=self.cluster_id,
            member=f"n{self.member_id}",
            taken_at=time_text(self.now),
            is_stale=not self.has_quorum,
        )
        if self.has_old_names:
            name = BackupName(snapshot.taken_at.replace(":", "-"))
            return store_snapshot(snapshot._replace(is_stale=None), str(self.backups), name=name)
        return backup_job._store(snapshot)
