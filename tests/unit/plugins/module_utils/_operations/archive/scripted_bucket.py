# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three scripted hosts that upload to one bucket, each to its own directory."""

from __future__ import annotations

import struct
import tempfile
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.listing import Location
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import resolve_restore_target
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import BUMP, InitialMember
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket import Bucket
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import archived_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.history_check import read_ending

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._operations.archive.scripted_host import START, ScriptedHost, values_in

NAMES = ("n1", "n2", "n3")


class ScriptedBucket:
    """A cluster that starts with the entries `ab`. Each job takes ten seconds of the shared clock `now`."""

    def __init__(self, folder, monkeypatch, entries="ab", now=START, **settings):
        self.folder = folder
        self.root = folder / "download"
        self.now = now
        self.entries = entries
        self.skews = {}
        self.identity = ""
        self.hosts = {}
        own = Path(tempfile.mkdtemp(dir=folder))
        for number, name in enumerate(NAMES, 1):
            (self.root / name).mkdir(parents=True, exist_ok=True)
            options = {"offsite_command": ["cp", "{path}", str(self.root / name)], **settings}
            self.hosts[name] = ScriptedHost(own / name, monkeypatch, entries, number, len(NAMES), **options)

    def _run(self, names, job):
        for name in names:
            host = self.hosts[name]
            host.now = self.now + self.skews.get(name, 0)
            host.uptime = self.now - START
            job(host)
            self.now += 10

    def back_up(self, *names):
        self._run(names or NAMES, ScriptedHost.back_up)

    def write(self, values):
        self.entries += values
        for host in self.hosts.values():
            host.write(values)

    def save(self, values, *names):
        """Writes the values, and runs the archive on these hosts."""
        self.write(values)
        self._run(names or NAMES, ScriptedHost.archive)

    def backups(self, name="*"):
        return sorted(self.root.glob(f"{name}/*.db*"), key=lambda path: path.name)

    def increments(self, name="*"):
        return sorted(self.root.glob(f"{name}/*.increment*"), key=lambda path: path.name)

    def add_backup(self, entries, directory="other", first_member=7, is_restored=False, removed=()):
        """Adds a backup of any cluster, without increments or a record."""
        self.now += 10
        path = self.root / directory / f"{utc_text(self.now).replace(':', '-')}.db"
        path.parent.mkdir(exist_ok=True)
        keys = [put_record(revision, value=value.encode()) for revision, value in enumerate(values_in(entries), 2)]
        index = len(entries)
        if is_restored:
            index += BUMP
            keys.append(put_record(index + 2, b"new"))
        member = InitialMember(first_member, "m", ("http://127.0.0.1:1",))
        members = [(b"%x" % first_member, member.record.encode())]
        meta = [(b"consistent_index", struct.pack(">Q", index))]
        former = [(b"%x" % member_id, b"removed") for member_id in removed]
        path.write_bytes(
            DatabaseTree({"key": keys, "members": members, "members_removed": former, "meta": meta}).content
        )
        append_checksum(str(path))
        return path

    def open(self, label=""):
        identity = Identity(str(self.identity), lambda path: Path(path).read_text())
        return Bucket(Location(str(self.root), label), identity, tempfile.mkdtemp(dir=self.folder))

    def restored(self, until="end", label=""):
        """Returns the values that a restore has, or the code of its refusal. Sets `selected` and `warnings`."""
        if not isinstance(until, str):
            until = utc_text(until)
        try:
            bucket = self.open(label)
            self.selected = bucket.select(until)
        except Refused as refused:
            self.refusal = refused.refusal
            return refused.refusal.code
        self.warnings = bucket.warnings
        archive = self.selected.archive
        target = resolve_restore_target(until, archive)
        if isinstance(target, Refusal):
            return target.code
        last_index = archive["known_index"] if target == "end" else int(target)
        if last_index > archive["last_index"]:
            return "wal_incomplete"
        return self._values(last_index)

    def _values(self, last_index):
        with open(self.selected.snapshot.path, "rb") as file:
            content = file.read()
        database = Database(lambda position, size: content[position : position + size])
        values = [decode("KeyValue", record) for _revision, record in database.items(b"key")]
        start = read_ending(self.selected.snapshot.path).raft_index
        if self.selected.archive["count"]:
            for entry in archived_writes(self.selected.bundle, start, last_index):
                values.append(decode("PutRequest", decode("InternalRaftRequest", entry["Data"])["put"]))
        return "".join(fields["value"].decode() for fields in values if fields["key"] == b"k")


def damage(*paths):
    for path in paths:
        path.write_bytes(path.read_bytes()[:-40])
