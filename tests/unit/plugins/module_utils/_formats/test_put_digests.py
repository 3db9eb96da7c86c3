# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The puts that are sampled from a database."""

from __future__ import annotations

import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.put_digests import put_digest, read_put_digests
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode

from tests.support.large_databases import write_database


def record(revision, number=0):
    fields = {"key": b"key%d" % number, "create_revision": 2, "mod_revision": revision, "value": b"%d" % revision}
    return struct.pack(">QcQ", revision, b"_", number), encode("KeyValue", fields)


@pytest.mark.parametrize(
    ("records", "revisions"),
    [
        pytest.param([], [], id="no put"),
        pytest.param([record(revision) for revision in range(2, 21)], [2, 3, 4, 6, 9, 13, 19], id="growing steps"),
        pytest.param([record(5), record(8), record(20)], [5, 8], id="compacted"),
        pytest.param([record(2), record(2, 1), record(5), record(5, 1)], [2, 5], id="transactions"),
        pytest.param([record(2), record(3, 1), record(5, 2)], [2], id="transactions without their first put"),
        pytest.param([record(2), (record(3)[0], b"")], [2], id="the record of a restore"),
    ],
)
def test_only_the_first_put_of_a_revision_is_sampled(tmp_path, records, revisions):
    write_database(tmp_path / "db", 20, records)
    content = (tmp_path / "db").read_bytes()

    sampled = read_put_digests(lambda position, size: content[position : position + size], 20)

    assert sampled == [(revision, put_digest(b"key0", b"%d" % revision)) for revision in revisions]
