# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Room for a defragmentation, and the keys that fill a database."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.compaction import HELD_BACK
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.key_usage import MAX_PREFIXES, KeyUsage
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.space import (
    Room,
    Space,
    failed_defragmentation_step,
    rooms_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import COMPACT, DEFRAGMENT, Step

from ..clusters import cluster, voters

MB = 1_000_000
THREE = cluster(*voters(3))
FULL = replace(THREE, statuses=tuple(replace(one, db_size_in_use=90 * MB) for one in THREE.statuses))
STEPS = tuple(Step(DEFRAGMENT, one.member_id, one.name) for one in FULL.members)
ROOMS = [Room("m1", "/data", 200 * MB), Room("m2", "/data", 200 * MB), Room("m3", "/data", 8 * MB)]


def usage_of(sizes, is_complete=True):
    usage = KeyUsage()
    usage.is_complete = is_complete
    for key, size in sizes.items():
        usage.add(key, size)
    return usage


def test_any_member_without_room_refuses_the_whole_plan():
    assert Space(ROOMS).check_plan(Plan(STEPS), FULL, ()).code == "disk_full"
    assert Space(ROOMS).check_plan(Plan(STEPS[:2]), FULL, ()) == Plan(STEPS[:2])
    assert Space(None).check_plan(Plan(STEPS), FULL, ()) == Plan(STEPS)


@pytest.mark.parametrize("space", [Space(ROOMS, accept=["disk_full"]), Space(ROOMS[:2])])
def test_an_accepted_or_unknown_disk_is_a_warning(space):
    assert len(space.check_plan(Plan(STEPS), FULL, ()).warnings) == 1


@pytest.mark.parametrize(
    ("live", "is_complete", "compacts", "fits"),
    [(MB, True, True, True), (9 * MB, True, True, False), (MB, False, True, False), (MB, True, False, False)],
)
def test_history_that_is_compacted_needs_no_room(live, is_complete, compacts, fits):
    space = Space(ROOMS, lambda: usage_of({b"k": live}, is_complete))
    assert isinstance(space.check_plan(Plan(STEPS), FULL, [Step(COMPACT)] * compacts), Plan) == fits


def test_history_needs_room_if_the_compaction_was_held_back():
    space = Space(ROOMS, lambda: usage_of({b"k": MB}))
    assert space.check_plan(Plan(STEPS), FULL, [Step(COMPACT), HELD_BACK]).code == "disk_full"


def test_a_disk_without_inodes_has_no_room_and_that_of_the_wal_is_ignored():
    disk = {"path": "/data", "free": MB, "free_inodes": 0, "database_size": 1, "leftovers": {}}
    assert [room.free for room in rooms_of("m1", [disk, {**disk, "database_size": None}])] == [0]


def test_a_failure_names_the_space():
    assert "102 MB" in wording(failed_defragmentation_step(FULL, STEPS[0], "no space left on device"), MODULE)


def test_only_a_full_quota_names_the_prefixes():
    space = Space(None, lambda: usage_of({b"/a/1": 1}))
    found = (space.check_plan(Refusal(code, "", ""), FULL, ()) for code in ("space_not_freed", "no_quorum"))
    assert ["/a/" in one.message for one in found] == [True, False]


@pytest.mark.parametrize(
    ("sizes", "prefixes"),
    [
        ({}, []),
        ({b"/r/pods/a": 30, **{b"/r/events/%d/x" % n: 2 for n in range(50)}}, ["/r/events/", "/r/pods/"]),
        ({b"session-1": 5, b"session-2": 5, b"user:7": 1}, ["session-", "user:"]),
        ({b"/a/b/c/d/e": 1}, ["/a/b/c/"]),
        ({b"\xff\n/token": 1}, [r"\xff\n/"]),
        ({**{b"%d/x" % n: 1 for n in range(MAX_PREFIXES + 9)}, b"late/x": MB}, ["late/"]),
    ],
)
def test_prefixes(sizes, prefixes):
    assert usage_of(sizes).text().split("'")[1::2] == prefixes


def test_evenly_spread_keys_name_no_prefix_and_are_not_called_unreadable():
    text = usage_of({b"%d/x" % number: 1 for number in range(200)}).text()
    assert "/" not in text
    assert text != usage_of({}).text()
