# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that have, or had, the same name."""

from __future__ import annotations

import pytest

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    healthy,
    present,
    promoted,
    reached,
    unstarted_learner,
    url,
    verdict,
)


def cluster_with_names(*names, others=(), **facts):
    return cluster(*(healthy(name, [url(number)], number) for number, name in enumerate(names, 1)), *others, **facts)


NOTHING = verdict(cluster_with_names("m1"), absent("m9"))


@pytest.mark.parametrize("goal", [{"peer_urls": [url(9)]}, {"member_id": "ab"}])
@pytest.mark.parametrize(
    "names", [("default",) * 3, ("default",), ("default", "m2"), ("etcd", "etcd", "m3"), ("etcd",)], ids="+".join
)
def test_a_repeated_removal_changes_nothing(names, goal):
    assert verdict(cluster_with_names(*names), absent(names[0], **goal)) == NOTHING


def test_a_unique_name_with_other_peer_urls_is_still_a_contradiction():
    assert verdict(cluster_with_names("m1", "m2"), absent("m1", [url(9)])) == "ambiguous_identity"


@pytest.mark.parametrize(
    ("goal", "expected"),
    [
        (absent("default"), "ambiguous_identity"),
        (present("default", [url(9)]), "ambiguous_identity"),
        (present("m9", [url(9)]), "add_learner m9"),
        (present("default", [url(9)], member_id="2"), "update_peer_urls default"),
        (present("default", [url(2)]), NOTHING),
        (promoted("default", [url(2)]), NOTHING),
        (promoted("default", [url(9)]), "member_not_found"),
    ],
)
def test_a_shared_name_selects_nothing(goal, expected):
    assert verdict(cluster_with_names(*["default"] * 3, probes=reached(url(9))), goal) == expected


def test_the_only_member_named_default_is_updated_by_name_but_does_not_hide_a_learner():
    assert (
        verdict(cluster_with_names("default", probes=reached(url(9))), present("default", [url(9)]))
        == "update_peer_urls default"
    )
    joining = cluster_with_names("default", others=[unstarted_learner(9)])
    assert verdict(joining, present("default", [url(9)])) == NOTHING
    assert verdict(joining, promoted("default", [url(9)])) == "learner_not_started"
