# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that sort files into clusters, in cases that scripted hosts do not produce."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.histories import (
    History,
    clusters_of,
    histories_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.listing import listing_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin

from tests.unit.plugins.module_utils._core.archive.test_choice import LOCATION, series


def backup(taken_at, index, taker="", **name):
    file_name = BackupName(str(taken_at), taker=taker, **name)
    return series(taken_at, index)._replace(member_id="", stem="", file_name=file_name)


LOWER_INDEXES = {
    "same host": (backup(100, 50, "h00000001"), backup(200, 5, "h00000001"), 2),
    "same host, known by its increments": (series(100, 5, (6, 50, 150)), backup(200, 5, "h00000001"), 2),
    "controller": (backup(100, 50, "h00000001"), backup(200, 5, "c12345678"), 2),
    "unknown hosts": (backup(100, 50), backup(200, 5), 2),
    "earlier term": (backup(100, 5, term=4), backup(200, 50, term=2), 2),
    "other host": (backup(100, 50, "h00000001"), backup(10**8, 5, "h00000002"), 1),
    "stale member": (backup(100, 50, "h00000001"), backup(200, 5, "h00000001", is_stale=True), 1),
    "during the earlier backup": (backup(100, 50, "h00000001"), backup(102, 5, "h00000001"), 1),
}


@pytest.mark.parametrize(("earlier", "later", "count"), LOWER_INDEXES.values(), ids=LOWER_INDEXES)
def test_lower_index_starts_another_history_unless_a_clock_or_a_stale_member_explains_it(earlier, later, count):
    assert len(histories_of([earlier, later])) == count


def history(cluster_id, **replaces):
    """Returns a history that ends with entry 9."""
    origin = Origin(cluster_id, "main", min(replaces), replaces).text if replaces else ""
    found = series(100, 9)._replace(cluster_id=cluster_id, member_ids=frozenset([f"{cluster_id}1"]), origin_text=origin)
    return History(cluster_id, [found])


DESCENTS = {
    "chain, in any order": ([history("c", a=9, b=9), history("b", a=9), history("a")], ["abc"]),
    "known by a member": ([history("a"), history("b", a1=9)], ["ab"]),
    "entries after the restore": ([history("a"), history("b", a=8)], ["a", "b"]),
    "second restore has known them": ([history("a"), history("b", a=8), history("c", a=9, b=9)], ["abc"]),
    "two restores of one cluster": ([history("a"), history("b", a=9), history("c", a=9)], ["ab", "c"]),
    "expired predecessor": ([history("b", a=9)], ["b"]),
}


@pytest.mark.parametrize(("histories", "expected"), DESCENTS.values(), ids=DESCENTS)
def test_history_follows_those_that_its_restore_has_replaced(histories, expected):
    assert ["".join(part.label for part in cluster) for cluster in clusters_of(histories)] == expected


def test_listing_names_an_expired_predecessor():
    assert "f00d" in listing_text([[history("b", f00d=9)]], LOCATION, str)
