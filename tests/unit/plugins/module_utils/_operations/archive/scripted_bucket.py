# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three scripted hosts that upload to one bucket, each to its own directory."""

from __future__ import annotations

import struct
import tempfile
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.listing import Location
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.states import replayed_state
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import resolve_restore_target
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_content import ORIGIN_KEY
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import BUMP, InitialMember
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket import Bucket
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import archived_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.known_state import named_state
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.history_check import read_ending

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._operations.archive.scripted_host import (
    ORIGINAL,
    START,
    TERM,
    ScriptedHost,
    values_in,
)

NAMES = ("n1", "n2", "n3")


class ScriptedBucket:
    """A cluster that starts with the entries `ab`. Each job takes ten seconds of the shared clock `now`."""

    def __init__(self, folder, monkeypatch, entries="ab", now=START, lineage=ORIGINAL, has_old_names=False, **settings):
        self.folder = folder
        self.root = folder / "download"
        self.now = now
        self.entries = entries
        self.has_old_names = has_old_names
        self.skews = {}
        self.identity = ""
        self.hosts = {}
        own = Path(tempfile.mkdtemp(dir=folder))
        for number, name in enumerate(NAMES, lineage.first_member):
            (self.root / name).mkdir(parents=True, exist_ok=True)
            options = {"offsite_command": ["cp", "{path}", str(self.root / name)], **settings}
            self.hosts[name] = ScriptedHost(own / name, monkeypatch, entries, number, len(NAMES), lineage, **options)
            self.hosts[name].has_old_names = has_old_names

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

    def add_backup(self, entries, directory="other", first_member=7, is_restored=False, removed=(), origin="", **name):
        """Adds a backup without increments or a record. By default, the cluster has the ID of its only member.

        `origin` is the record of its restore, and `name` has other parts for its BackupName.
        """
        self.now += 10
        keys = [put_record(revision, value=value.encode()) for revision, value in enumerate(values_in(entries), 2)]
        index = len(entries)
        revision = len(keys) + 1
        if is_restored or origin:
            index += BUMP
            revision = index + 2
            keys.append(put_record(revision, b"new"))
        parts = BackupName(utc_text(self.now).replace(":", "-"))
        if not self.has_old_names:
            member_id = f"{first_member:x}"
            parts = BackupName(parts.time, member_id, member_id, TERM, index, revision, 0, f"h{first_member:08x}")
        path = self.root / directory / f"{parts._replace(**name).stem}.db"
        path.parent.mkdir(exist_ok=True)
        member = InitialMember(first_member, "m", ("http://127.0.0.1:1",))
        members = [(b"%x" % first_member, member.record.encode())]
        meta = [(b"consistent_index", struct.pack(">Q", index))]
        if origin:
            meta.append((ORIGIN_KEY, origin.encode()))
        former = [(b"%x" % member_id, b"removed") for member_id in removed]
        path.write_bytes(
            DatabaseTree({"key": keys, "members": members, "members_removed": former, "meta": meta}).content
        )
        append_checksum(str(path))
        return path

    def open(self, label="", backup=""):
        identity = Identity(str(self.identity), lambda path: Path(path).read_text())
        return Bucket(Location(str(self.root), label), identity, tempfile.mkdtemp(dir=self.folder), str(backup))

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

    def result(self):
        """Returns the state to which a restore of `selected` to its end leads."""
        selected = self.selected
        return replayed_state(named_state(selected.path, selected.snapshot), selected.archive)

    def lacking(self):
        return later_states(self.result(), self.selected.states)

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


def with_early_death(bucket):
    bucket.back_up()
    bucket.save("cd")
    bucket.back_up("n1")
    bucket.save("ef")
    bucket.save("gh", "n2", "n3")
    return bucket


def restored_from(replaces, cluster_id="7"):
    """Returns the record of a restore that has known the clusters in `replaces` up to their entries there."""
    return Origin(cluster_id, "main", next(iter(replaces)), replaces).text


def damage(*paths):
    for path in paths:
        path.write_bytes(path.read_bytes()[:-40])
