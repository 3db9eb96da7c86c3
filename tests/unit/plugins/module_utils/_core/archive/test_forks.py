# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.forks import Conflict, fork_of, of_same_lifetime
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Base, Header

BASE = Base("day2", 10, "", 100)


def increment(history, first, last, saved_at, **fields):
    digests = f"{history}{first - 1}", f"{history}{last}"
    return Header(BASE, "c1", "a1", first, last, *digests, 0, saved_at, clock_stepped_back=False)._replace(**fields)


SHARED = increment("shared", 11, 20, 110)
OWN = [increment("own", 21, 30, 200), increment("own", 31, 40, 300)]
CHAIN = [SHARED, *OWN]


def test_no_conflict_is_no_fork():
    assert fork_of(CHAIN, [], [increment("own", 51, 60, 150)]) is None


@pytest.mark.parametrize(("saved_at", "is_resolved"), [(199, True), (200, False), (201, False)])
def test_other_history_must_have_ended_before_the_own_began(saved_at, is_resolved):
    others = [increment("other", 21, 25, 150), increment("other", 26, 35, saved_at)]

    fork = fork_of(CHAIN, map(Conflict, OWN, others))

    assert (fork.is_resolved, fork.newer) == (is_resolved, [] if is_resolved else others[1:])
    assert (fork.own, fork.first_end) == (OWN, 25)
    assert OWN[-1].name.text in fork.text
    assert others[-1].name.text in fork.text


def test_each_history_is_compared_where_it_has_parted():
    others = [increment("first", 21, 25, 150), increment("second", 31, 35, 250)]

    assert fork_of(CHAIN, map(Conflict, OWN, others)).is_resolved


def test_clock_that_has_stepped_back_resolves_nothing():
    other = increment("other", 21, 25, 150, clock_stepped_back=True)

    assert not fork_of(CHAIN, [Conflict(OWN[0], other)]).is_resolved


@pytest.mark.parametrize(
    ("later", "is_other"),
    [
        (increment("other", 46, 50, 400), True),
        (increment("unknown", 61, 70, 160), True),
        (increment("unknown", 61, 70, 400), False),
    ],
)
def test_later_increment_is_of_another_history_if_it_continues_one_or_is_older(later, is_other):
    fork = fork_of(CHAIN, [Conflict(OWN[0], increment("other", 21, 45, 150))], [later])

    assert (later in fork.others) is is_other


@pytest.mark.parametrize("chain", [[], CHAIN])
def test_history_without_the_backup_is_never_resolved(chain):
    other = increment("other", 5, 8, 400)

    fork = fork_of(chain, [Conflict(None, other)])

    assert (fork.is_resolved, fork.own, fork.first_end) == (False, chain, 8)
    assert other.name.text in fork.text


def test_text_names_a_limited_number_of_files():
    others = [increment("other", index, index, 400) for index in range(21, 1000)]

    assert fork_of(CHAIN, [Conflict(OWN[0], other) for other in others]).text.count(".increment") < 60


@pytest.mark.parametrize("chain", [[], CHAIN])
@pytest.mark.parametrize(
    ("base", "saved_at", "previous_digest", "expected"),
    [
        pytest.param(Base("day1", 5, "", 10), 50, "", False, id="saved before the backup"),
        pytest.param(Base("day1", 5, "", 10), 400, "", True, id="reverted to an earlier series"),
        pytest.param(Base("day3", 4, "", 350), 400, "", False, id="created again"),
        pytest.param(Base("day3", 4, "", 350), 400, "earlier", True, id="backup without a gap"),
        pytest.param(Base("day3", 11, "", 350), 400, "", True, id="gap at a later entry"),
    ],
)
def test_clusters_with_the_same_ids_are_told_apart(chain, base, saved_at, previous_digest, expected):
    header = increment("other", 21, 25, saved_at, base=base, previous_digest=previous_digest)

    assert (header in of_same_lifetime([header], chain, 10, 100)) is expected


def test_later_backups_of_a_new_cluster_are_of_that_cluster():
    first = increment("new", 5, 9, 400, base=Base("day3", 4, "", 350), previous_digest="")
    later = increment("new", 26, 30, 500, base=Base("day4", 25, "", 450))

    assert of_same_lifetime([first, later], CHAIN, 10, 100) == set()


def test_increment_for_the_same_backup_counts_whatever_its_time():
    header = increment("other", 21, 25, 50)

    assert of_same_lifetime([header], CHAIN, 10, 100) == {header}
