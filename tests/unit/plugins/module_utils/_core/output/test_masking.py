# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detection of initial member settings that no_log masking would corrupt."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible.module_utils.common.parameters import remove_values
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.masking import is_masked, join_settings_check
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal as codes
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from hypothesis import given
from hypothesis import strategies as st

from ..clusters import cluster, present, unstarted_learner, url, voters

LETTERS = st.text(alphabet='ab"\\ 1', max_size=4)
VALUES = st.recursive(
    st.one_of(st.none(), st.booleans(), st.integers(), st.floats(allow_nan=False), LETTERS),
    lambda inner: st.one_of(st.lists(inner, max_size=3), st.dictionaries(LETTERS, inner, max_size=3)),
    max_leaves=8,
)


@given(VALUES, LETTERS)
def test_masking_matches_ansible(value, secret):
    assert is_masked(value, secret) == (remove_values(value, {secret} if secret else set()) != value)


@pytest.mark.parametrize(
    ("value", "secret", "expected"),
    [
        (["m1", "m2"], "2", True),
        ({"port": 2380}, "23", True),
        ({"port": 2380}, "port", False),
        (True, "True", False),
        (None, "None", False),
        ("m1", "", False),
    ],
)
def test_only_strings_and_numbers_in_values_are_masked(value, secret, expected):
    assert is_masked(value, secret) is expected


def join(name, number, *passwords):
    goal = present(name, [url(number)])
    return replace(goal, check_result=join_settings_check(goal.identity, passwords))


MASKED = [
    (join("m4", 4, "m4"), "m4"),  # its name
    (join("m4", 4, "m"), "m"),  # a part of every name
    (join("m4", 4, "http"), "http"),
    (join("m4", 4, "0.0.2"), "0.0.2"),  # another member's address
    (join("m4", 4, "existing"), "existing"),
    (join("", 4, "beef"), "beef"),  # an id that is not known yet
]


@pytest.mark.parametrize("goal", [goal for goal, _secret in MASKED], ids=[secret for _goal, secret in MASKED])
def test_member_with_masked_settings_is_not_added(goal):
    found = plan(cluster(*voters(3)), goal)
    assert isinstance(found, Refusal)
    assert found.code == codes.MASKED_RESULT


@pytest.mark.parametrize(
    "goal",
    [
        join("m4", 4, ""),
        join("m4", 4, "m44"),
        join("m4", 4, "M4"),
        join("m4", 4, "beef"),
        join("", 4, "beer"),
        join("m3", 3, "m3"),  # already started
    ],
    ids=["none", "longer", "other case", "no id", "no digits of an id", "started"],
)
def test_other_passwords_are_allowed(goal):
    assert isinstance(plan(cluster(*voters(3)), goal), Plan)


def test_masking_is_checked_for_an_unstarted_member():
    observed = cluster(*voters(3), unstarted_learner(4))
    found = plan(observed, join("m4", 4, "m4"))
    assert isinstance(found, Refusal)
    assert found.code == codes.MASKED_RESULT
    assert isinstance(plan(observed, join("m4", 4, "other")), Plan)


def test_every_password_is_checked():
    goal = join("m4", 4, "unrelated", "m4")
    assert plan(cluster(*voters(3)), goal).code == codes.MASKED_RESULT


def test_goal_repr_omits_the_password():
    assert "hunter2" not in repr(join("m4", 4, "hunter2"))
