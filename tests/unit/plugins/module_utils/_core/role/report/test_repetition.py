# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which suggested playbooks repeat the run that was refused."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import Offer
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.repetition import after_refusal, repeats_run

from tests.unit.plugins.module_utils._core.diagnosis.incidents import NO_RESPONSE, Incident

from ..runs import Run


@pytest.mark.parametrize(
    ("entry_point", "options", "playbook", "variables", "expected"),
    [
        ("main", {}, "deploy", {}, True),
        ("main", {}, "recover", {}, False),
        ("main", {}, "deploy", {"wipe_stale_data": "true"}, False),
        ("main", {"wipe_stale_data": True}, "deploy", {"wipe_stale_data": "true"}, True),
        ("main", {"accept": ["data_lost", "v2_keys"]}, "deploy", {"accept": "data_lost"}, True),
        ("main", {"accept": ["v2_keys"]}, "deploy", {"accept": "data_lost"}, False),
        ("replace", {"member": "n2"}, "replace", {"member": "n2"}, True),
        ("replace", {"member": "n2"}, "replace", {"member": "n3"}, False),
        ("restart", {}, "restart", {"members": "n2"}, False),
        ("restart", {"members": ["n2"]}, "restart", {"members": "n2"}, True),
        ("restart", {"members": ["n2"]}, "restart", {}, False),
    ],
)
def test_a_new_variable_makes_another_command(entry_point, options, playbook, variables, expected):
    assert repeats_run(Run(entry_point, **options).context(), Offer(playbook, tuple(variables.items()))) == expected


def test_the_same_playbook_is_no_repetition_after_another_command_or_without_the_limit():
    assert not repeats_run(Run().context(), Offer("deploy", is_prepared=True))
    assert not repeats_run(Run().limit("h1").context(), Offer("deploy"))


@pytest.mark.parametrize(
    ("result", "is_resumable"),
    [
        ({"refusal": {"code": "no_quorum", "message": "", "next_step": ""}}, False),
        ({"refusal": {"code": "cluster_unsettled", "message": "", "next_step": ""}}, True),
        (NO_RESPONSE, True),
    ],
)
def test_only_a_lasting_refusal_keeps_a_run_from_resuming(result, is_resumable):
    assert after_refusal(Incident().seen(is_resumable=True), result).is_resumable == is_resumable
