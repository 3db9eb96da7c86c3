# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the first puts of a cluster from a WAL that begins with entry 1, for a member whose database is lost."""

from __future__ import annotations

from ..bbolt.put_digests import FIRST_PUT_REVISION, put_digest
from ..wire_format import Fields, decode, encode
from .committed import CommittedReader, is_write
from .continuation import data_request
from .origin import EntryReached

_MAX_PUTS = 100


class FirstPutsReader(CommittedReader):
    """A WAL reader that collects `put_digests`, as a database would have them.

    Only a put without options is certain to create the next revision, and only until another write, which may enable
    authentication or raise an alarm. The reader raises EntryReached there.
    """

    def __init__(self) -> None:
        super().__init__(0, self._add_put)
        self.put_digests: list[tuple[int, int]] = []

    def _add_put(self, entry: Fields) -> None:
        if not is_write(entry):
            return
        request = (data_request(entry) or {}).get("put", b"")
        put = decode("PutRequest", request)
        is_plain = "key" in put and "lease" not in put and encode("PutRequest", put) == request
        if not is_plain or len(self.put_digests) == _MAX_PUTS:
            raise EntryReached
        revision = FIRST_PUT_REVISION + len(self.put_digests)
        self.put_digests.append((revision, put_digest(put["key"], put.get("value", b""))))
