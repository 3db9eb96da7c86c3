# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A seeded client that sends random requests to one member, and records what that member shows after each."""

from __future__ import annotations

import base64
import contextlib
import random
import struct
import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode, read_varint
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    database_path,
    open_database,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database

from etcd_testbed.gateway import GatewayError
from tests.integration.modules.test_point_in_time import contents

FUTURE_REVISION = 2**40
KEYS = [f"{prefix}/{number}" for prefix in "az" for number in range(4)]
NAMES = ("alice", "bob", "carol")
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}


class State(t.NamedTuple):
    """Each key has its value, create_revision, mod_revision, version and lease, and each user its roles."""

    revision: int
    keys: dict[bytes, tuple[bytes, int, int, int, int]]
    leases: set[int]
    users: dict[str, list[str]]


def text(value):
    return base64.b64encode(value.encode()).decode()


def put(key, value, **fields):
    return {"request_put": {"key": text(key), "value": text(value), **fields}}


def state_in(path):
    """Returns the state in a snapshot file."""
    revision, records, buckets = contents(path)
    keys = {}
    for key, record in records.items():
        fields = decode("KeyValue", record)
        revisions = fields["create_revision"], fields["mod_revision"]
        keys[key] = (fields.get("value", b""), *revisions, _version_in(record), fields.get("lease", 0))
    with open_database(str(path)) as (read_at, _size, _in_use):
        leases = {int.from_bytes(key, "big") for key, _lease in Database(read_at).items(b"lease")}
    users = {
        name.decode(): [role.decode() for role in decode("User", record).get("roles", ())]
        for name, record in buckets[b"authUsers"]
    }
    return State(revision, keys, leases, users)


def _version_in(record):
    """Returns the fourth field of a KeyValue message."""
    size, position = read_varint(record, 1)
    position += size
    for _field in range(3):
        value, position = read_varint(record, position + 1)
    return value


class Observer:
    """`states` has a member's state after each request, by the Raft index of that request."""

    def __init__(self, member):
        self.member = member
        self.states = {}

    def state_at(self, index):
        return self.states[max(recorded for recorded in self.states if recorded <= index)]

    def observe(self, index, users):
        response = self.member.gateway.call("/kv/range", ALL_KEYS, timeout=15)
        keys = {
            base64.b64decode(pair["key"]): (
                base64.b64decode(pair.get("value", "")),
                *(int(pair.get(name, 0)) for name in ("create_revision", "mod_revision", "version", "lease")),
            )
            for pair in response.get("kvs", ())
        }
        leases = {int(lease["ID"]) for lease in self.member.gateway.call("/lease/leases").get("leases", ())}
        self.states[index] = State(int(response["header"]["revision"]), keys, leases, users)
        return self.states[index]


class Workload(Observer):
    """A client of one member. `state` is what it has read last."""

    def __init__(self, member, seed):
        super().__init__(member)
        self.draw = random.Random(seed)
        self.compacted = 0
        self._watchers = []
        self.state = self.observe(0, self._users())

    def watch(self, member):
        """Returns an observer of another member, which records its state after each request too."""
        self._watchers.append(Observer(member))
        return self._watchers[-1]

    def call(self, path, body=None):
        """Sends a request, which etcd may reject. Returns the response, or None."""
        response = None
        with contextlib.suppress(GatewayError):
            response = self.member.gateway.call(path, body, timeout=15)
        index = self.member.gateway.status(timeout=15)["index"]
        users = self._users() if "/auth/" in path else self.state.users
        self.state = self.observe(index, users)
        for watcher in self._watchers:
            watcher.observe(index, users)
        return response

    def _users(self):
        call = self.member.gateway.call
        names = call("/auth/user/list").get("users", ())
        return {name: call("/auth/user/get", {"name": name}).get("roles", []) for name in names}

    def _value(self):
        return f"{self.draw.getrandbits(32):x}"

    def put(self, key=None):
        self.call("/kv/put", put(key or self.draw.choice(KEYS), self._value())["request_put"])

    def update(self, key=None, age=0):
        """Replaces a key if it has the revision that was read, as Kubernetes does. With an `age`, that fails."""
        key = key or self.draw.choice(KEYS)
        _value, _created, modified, *_rest = self.state.keys.get(key.encode(), (b"", 0, 0))
        compare = {"key": text(key), "target": "MOD", "mod_revision": modified - age}
        read = {"request_range": {"key": text(key)}}
        self.call("/kv/txn", {"compare": [compare], "success": [put(key, self._value())], "failure": [read]})

    def update_too_late(self):
        self.update(age=1)

    def delete(self):
        key = self.draw.choice(KEYS)
        self.call(
            "/kv/deleterange", {"key": text(key), "range_end": text(self.draw.choice([key + "\0", key[0] + "0"]))}
        )

    def recreate(self):
        """Deletes the keys from `z/` on and puts two of them again, which a compaction at this revision would lose."""
        deletion = {"request_delete_range": {"key": text("z/"), "range_end": text("\0")}}
        self.call("/kv/txn", {"success": [deletion, put("z/0", self._value()), put("z/1", self._value())]})

    def put_with_rejected_read(self, key=None):
        """Before 3.7, only the member that serves this transaction rejects it."""
        revision = self.draw.choice([FUTURE_REVISION, *([1] if self.compacted > 1 else [])])
        read = {"request_range": {"key": text("a/0"), "revision": revision}}
        assert self.call("/kv/txn", {"success": [put(key or self.draw.choice(KEYS), self._value()), read]}) is None

    def put_twice(self):
        """Makes the member apply a put again after a restart, as after a crash that has lost its Raft index."""
        self.put()
        stored = struct.pack(">Q", max(self.states) - 1)
        self.member.stop()
        with edit_database(database_path(str(self.member.data_dir))) as database:
            database.replace(b"meta", {**database.values(b"meta"), b"consistent_index": stored})
        self.member.restart()
        self.put()

    def grant_lease(self):
        self.call("/lease/grant", {"ID": self.draw.randint(1, 4), "TTL": 3600})

    def put_with_lease(self):
        self.call("/kv/put", put(self.draw.choice(KEYS), self._value(), lease=self.draw.randint(1, 4))["request_put"])

    def revoke_lease(self):
        self.call("/lease/revoke", {"ID": self.draw.randint(1, 4)})

    def change_user(self):
        name, role = self.draw.choice(NAMES), self.draw.choice(("read", "write"))
        requests = [
            ("user/add", {"name": name, "password": self._value()}),
            ("user/changepw", {"name": name, "password": self._value()}),
            ("user/grant", {"user": name, "role": role}),
            ("user/delete", {"name": name}),
            ("role/add", {"name": role}),
        ]
        ((path, body),) = self.draw.choices(requests, weights=(3, 1, 2, 1, 2))
        self.call(f"/auth/{path}", body)

    def write_during_alarm(self):
        alarm = {"memberID": str(self.member.member_id), "alarm": "NOSPACE"}
        self.call("/maintenance/alarm", {**alarm, "action": "ACTIVATE"})
        for request in self.draw.sample([self.put, self.update, self.delete, self.grant_lease], 2):
            request()
        self.call("/maintenance/alarm", {**alarm, "action": "DEACTIVATE"})

    def compact(self):
        # The last revision may be one that etcd cannot compact.
        self.put()
        self.compacted = self.state.revision
        self.call("/kv/compaction", {"revision": self.compacted, "physical": True})

    def send_any(self):
        """Sends a random request that all members treat alike."""
        weights = {
            self.put: 4,
            self.update: 10,
            self.update_too_late: 2,
            self.delete: 2,
            self.recreate: 1,
            self.grant_lease: 2,
            self.put_with_lease: 2,
            self.revoke_lease: 1,
            self.change_user: 3,
            self.write_during_alarm: 1,
            self.compact: 1,
        }
        self.draw.choices(list(weights), list(weights.values()))[0]()
