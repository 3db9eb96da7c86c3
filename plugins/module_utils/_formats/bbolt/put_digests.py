# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples the puts at fixed revisions, so that two states can be compared without reading their files together.

The samples are part of task results, so a digest has one byte. That tells histories apart, but identifies no value.
"""

from __future__ import annotations

import hashlib
import typing as t

from .database import ReadAt
from .key_history import first_put_up_to

FIRST_PUT_REVISION = 2
_GROWTH = 1.5


def put_digest(key: bytes, value: bytes) -> int:
    return hashlib.sha256(b"%d %b%b" % (len(key), key, value)).digest()[0]


def read_put_digests(read_at: ReadAt, revision: int) -> list[tuple[int, int]]:
    """Returns the revision and a digest of each sampled put in a database. Raises InvalidDatabase and ValueError."""
    puts = filter(None, (first_put_up_to(read_at, sampled) for sampled in _sampled_revisions(revision)))
    return sorted(
        {(put.get("mod_revision", 0), put_digest(put.get("key", b""), put.get("value", b""))) for put in puts}
    )


def _sampled_revisions(last: int) -> t.Iterator[int]:
    """Yields revisions up to `last`, in steps that grow."""
    revision = FIRST_PUT_REVISION
    while revision <= last:
        yield revision
        revision = int(revision * _GROWTH)
