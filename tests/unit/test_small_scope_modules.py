# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules' next steps lead out of every small cluster, and the search notices if they do not."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import advised_tasks, alarms, concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding

from tests.small_scope.modules.search import CIRCLE, DEAD_END, REFUSED, search


@pytest.mark.parametrize("size", [1, 2, 3, pytest.param(4, marks=pytest.mark.slow)])
def test_each_advised_task_succeeds_and_none_leads_in_a_circle(size):
    found = search(size)
    assert not found.violations, str(found)
    assert {"add", "disarm", "defragment", "cancel_downgrade", "rerun"} <= set(found.followed)


def grow_or_shrink(cluster):
    step = terms.ADD_MEMBER if len(cluster.members) == 1 else terms.removal(cluster.members[-1])
    return [Finding("even_size", "", step)]


@pytest.mark.parametrize(
    ("module", "name", "fault", "rule"),
    [
        (advised_tasks, "_possible_step", lambda _cluster, step, *_options: step, REFUSED),
        (alarms, "_learner_remedy", lambda _cluster, _learner: terms.START, DEAD_END),
        (concerns, "_FINDERS", (grow_or_shrink,), CIRCLE),
    ],
)
def test_a_planted_fault_is_found(monkeypatch, module, name, fault, rule):
    monkeypatch.setattr(module, name, fault)
    assert any(violation.rule.startswith(rule) for violation in search(2).violations)
