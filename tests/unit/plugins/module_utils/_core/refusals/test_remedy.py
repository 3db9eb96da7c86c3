# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remedies keep their commands until they are printed, and each can be dropped alone."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    FOREIGN,
    MODULE,
    PLAYBOOK,
    advise,
    commands_of,
    either,
    in_order,
    remedies_of,
    render_advice,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import drop_remedies, format_remedies
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding, Symptom, finding_of

STEP = in_order("Look.", either("Start it.", "Remove it.", "Upgrade."), "", "Look.", "Retry.")


@pytest.mark.parametrize(
    ("dropped", "text"),
    [
        ([], "Look. Start it, or remove it, or upgrade. Retry."),
        (["Start it."], "Look. Remove it, or upgrade. Retry."),
        (["Remove it."], "Look. Start it, or upgrade. Retry."),
        (["Look.", "Start it.", "Remove it."], "Upgrade. Retry."),
    ],
)
def test_the_remaining_remedies_are_whole_sentences(dropped, text):
    assert format_remedies(drop_remedies(remedies_of(STEP, PLAYBOOK), lambda remedy: remedy.text in dropped)) == text


def test_a_command_keeps_its_data_within_a_sentence():
    name = "a. Stop {} quorum.etcd.restore"
    (command,) = commands_of("First. " + advise("Rebuild {} ({}).", name, terms.rebuild(name)), PLAYBOOK)
    assert command[1:] == ("replace", (name,), (("member", name),), True)


@pytest.mark.parametrize(
    ("step", "discards"),
    [
        (terms.START, False),
        (terms.accept("version_bug"), False),
        (terms.accept("version_bug,data_lost"), True),
        (terms.setting("survivor", "n1"), True),
        (terms.playbook("deploy", wipe_stale_data="true"), True),
        (terms.START + " and then " + terms.RECOVER, True),
    ],
)
def test_a_remedy_knows_whether_it_discards_data(step, discards):
    assert [remedy.discards for remedy in remedies_of(step, PLAYBOOK)] == [discards]


@pytest.mark.parametrize("context", [PLAYBOOK, FOREIGN])
def test_the_role_gets_the_remedies_and_symptoms_of_a_module(context):
    finding = Finding("slow_disk", "", either(terms.START, terms.rebuild("n1")), explains=(Symptom("lag", "n1"),))
    sent = json.dumps(render_advice(finding.module_data(context), context, keeps_remedies=True))
    received = finding_of(json.loads(sent))
    assert remedies_of(received.next_step, context) == remedies_of(finding.next_step, context)
    assert received.explains == finding.explains


def test_the_user_of_a_module_gets_no_private_keys():
    finding = Finding("lag", "", terms.START, explains=(Symptom("lag"),))
    assert finding.module_data(MODULE) == finding.data(MODULE)
