# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparing the key histories of databases that have been restored."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.key_history import histories_differ

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record


def database(*records):
    content = DatabaseTree({"key": list(records), "meta": []}).content
    return lambda offset, size: content[offset : offset + size]


def revision_bump(revision):
    return put_record(revision)[0], b""


@pytest.mark.parametrize(("key", "differs"), [(b"same", False), (b"another", True)])
def test_creations_are_compared_across_revision_bumps(key, differs):
    older = database(put_record(2, b"same"), revision_bump(100))
    # Compaction has left only a later put of a key that was created at revision 2.
    later_put = (put_record(101)[0], put_record(2, key)[1])
    assert histories_differ(older, database(later_put, revision_bump(200))) == differs
