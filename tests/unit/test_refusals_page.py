# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/reference/refusals.md agrees with the code on which refusals can be overridden, and which are waited for."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import CODES, ELECTION, WAIT

PAGE = (Path(__file__).resolve().parents[2] / "docs/reference/refusals.md").read_text()


def test_codes_that_can_be_overridden():
    sections = re.findall(r"^### `(\w+)`\n(.*?)(?=^##|\Z)", PAGE, re.MULTILINE | re.DOTALL)
    documented = {code for code, text in sections if "**Accept:**" in text}
    assert documented == {code for code, rule in CODES.items() if rule.acceptable}


@pytest.mark.parametrize(("row", "retry_policy"), [("| 5 s", ELECTION), ("| `wait_timeout`", WAIT)])
def test_codes_that_are_waited_for(row, retry_policy):
    (line,) = (line for line in PAGE.splitlines() if line.startswith(row))
    documented = set(re.findall(r"`(\w+)`", line.split("|")[2]))
    assert documented == {code for code, rule in CODES.items() if rule.retry_policy == retry_policy}
