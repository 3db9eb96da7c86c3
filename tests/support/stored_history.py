# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a database with the history that etcd would store for some requests."""

import struct

from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree


class StoredHistory:
    """Keys are text, and `revision` is that of the last request. Only the `leases` exist at the end."""

    def __init__(self):
        self.revision = 1
        self.keys = {}
        self.leases = set()
        self._records = []
        self._meta = {}

    def put(self, *keys, value=b"value", lease=0):
        """Writes each key in a request of its own."""
        for key in keys:
            self.transaction({key: value}, lease)

    def delete(self, *keys):
        """Deletes each key in a request of its own."""
        for key in keys:
            self.transaction({key: None})

    def delete_prefix(self, prefix):
        self.transaction(dict.fromkeys(sorted(key for key in self.keys if key.startswith(prefix))))

    def transaction(self, writes, lease=0):
        """Applies a value, or None for a deletion, to each key at one revision."""
        self.revision += 1
        for number, (key, value) in enumerate(writes.items()):
            name = struct.pack(">QcQ", self.revision, b"_", number)
            if value is not None:
                created = self.keys.setdefault(key, self.revision)
                fields = {"create_revision": created, "mod_revision": self.revision, "value": value, "lease": lease}
                self._records.append((name, key, fields))
            elif self.keys.pop(key, None):
                self._records.append((name + b"t", key, {}))

    def compact(self, is_finished=True):
        """Compacts at the last revision. An unfinished compaction has not removed any record yet."""
        revision = struct.pack(">QcQ", self.revision, b"_", 0)
        self._meta[b"scheduledCompactRev"] = revision
        if is_finished:
            self._meta[b"finishedCompactRev"] = revision
            newest = {key: (name, key, fields) for name, key, fields in self._records}
            self._records = [newest[key] for key in self.keys]

    def save(self, path):
        """Writes the database, and returns its path as text."""
        records = [(name, encode("KeyValue", {"key": key.encode(), **fields})) for name, key, fields in self._records]
        leases = [(struct.pack(">q", lease), b"") for lease in self.leases]
        path.write_bytes(DatabaseTree({"key": records, "lease": leases, "meta": list(self._meta.items())}).content)
        return str(path)
