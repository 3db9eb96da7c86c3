# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Causes precede their symptoms, which give no next step of their own."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.health.causes import FOLLOWS, causes_first
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding, Symptom

EVEN = Finding("even_size", "", "Add one.")
UNHEALTHY = Finding("member_unhealthy", "", "Start it.", "n2")
SLOW = Finding("slow_disk", "", "Replace the disk.", "n2")


def test_a_warning_precedes_the_failure_that_it_explains():
    cause = SLOW._replace(explains=(Symptom("member_unhealthy", "n2"),))
    assert causes_first([EVEN, UNHEALTHY, cause]) == [cause, UNHEALTHY._replace(next_step=FOLLOWS), EVEN]


def test_a_cause_does_not_explain_the_symptom_of_another_member():
    cause = SLOW._replace(explains=(Symptom("member_unhealthy", "n3"),))
    assert causes_first([cause, UNHEALTHY]) == [UNHEALTHY, cause]


def test_a_symptom_without_a_member_selects_all():
    assert SLOW._replace(explains=(Symptom("member_unhealthy"),)).is_cause_of(UNHEALTHY)
