# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following two refusals in a row does not bring the first one back."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.consents import with_earlier_consents

OPTION = "-e etcd_cluster_accept="


@pytest.mark.parametrize(
    ("step", "accepted", "is_extra", "expected"),
    [
        (f"Use {OPTION}b.", [], True, "b"),
        (f"Use ({OPTION}b).", ["a"], False, "a,b"),
        (f"Use {OPTION}a,b", ["b"], True, "b,a"),
        (f"Run quorum.etcd.deploy -e x=y {OPTION}b.", ["a"], True, "b"),
        (f"Use {OPTION}b.", ["root_password_lost"], True, "root_password_lost,b"),
        (f"Use {OPTION}b.", ["root_password_lost"], False, "b"),
    ],
)
def test_a_next_step_keeps_the_accepted_codes(step, accepted, is_extra, expected):
    failed = {"msg": f"Refused. {step}", "refusal": {"next_step": step}}
    result = with_earlier_consents(failed, {"accept": accepted, "accept_is_extra": is_extra})
    texts = result["msg"], result["refusal"]["next_step"]
    assert {text.partition(OPTION)[2].rstrip(").") for text in texts} == {expected}
