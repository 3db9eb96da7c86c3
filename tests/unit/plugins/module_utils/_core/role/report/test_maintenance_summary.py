# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the summary of `maintain` claims."""

import pytest

from ..runs import Run, summarized


@pytest.mark.parametrize(
    ("done", "verbs"),
    [
        (["compact", "defragment"], ["Freed"]),
        (["disarm_corrupt"], ["Disarmed"]),
        (["defragment", "disarm_nospace"], ["Freed", "Disarmed"]),
    ],
)
def test_only_the_steps_that_were_taken_are_reported(done, verbs):
    run = Run("maintain")
    run.shared["alarms"] = {"changed": True, "done": done}
    assert [line.split()[0] for line in summarized(run.context())["changes"]] == verbs
