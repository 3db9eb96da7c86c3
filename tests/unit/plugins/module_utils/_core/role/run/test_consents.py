# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following two refusals in a row does not bring the first one back."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.consents import with_earlier_consents

from tests.support.module_results import refused

OPTION = "-e etcd_cluster_accept="


@pytest.mark.parametrize(
    ("step", "accepted", "is_extra", "expected"),
    [
        (terms.accept("b"), [], True, "b"),
        (terms.setting("compact", "true") + " " + terms.accept("b"), ["a"], False, "a,b"),
        (terms.accept("a,b"), ["b"], True, "b,a"),
        (terms.playbook("deploy", accept="b"), ["a"], True, "b"),
        (terms.accept("b"), ["root_password_lost"], True, "root_password_lost,b"),
        (terms.accept("b"), ["root_password_lost"], False, "b"),
    ],
)
def test_a_next_step_keeps_the_accepted_codes(step, accepted, is_extra, expected):
    failed = refused("b", "Use " + step)
    result = render_advice(
        with_earlier_consents(failed, {"accept": accepted, "accept_is_extra": is_extra}, PLAYBOOK), PLAYBOOK
    )
    texts = result["msg"], result["refusal"]["next_step"]
    assert {text.partition(OPTION)[2].rstrip(").") for text in texts} == {expected}
    assert set(result["refusal"]) == {"code", "message", "next_step"}


def test_a_failure_without_a_code_stays_as_it_is():
    assert with_earlier_consents({"msg": "Failed."}, {"accept": ["a"]}, PLAYBOOK) == {"msg": "Failed."}
