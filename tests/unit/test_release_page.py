# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated sections of the reference pages match their sources."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions

from tests.robustness import track_record_page
from tools.docs import moves_page, release_page
from tools.docs.sections import render

BEGIN, END = "<!-- BEGIN GENERATED a -->", "<!-- END GENERATED a -->"


@pytest.mark.parametrize("generator", [moves_page, release_page, track_record_page])
def test_generated_sections_are_current(generator):
    expected = render(generator.PAGE, generator.sections())
    assert generator.PAGE.read_text(encoding="utf-8") == expected, "run `make generate`"


def test_only_the_marked_section_is_replaced(tmp_path):
    page = tmp_path / "page.md"
    page.write_text(f"before\n{BEGIN}\nold\n{END}\nafter\n")
    assert render(page, {"a": "new"}) == f"before\n{BEGIN}\n\nnew\n\n{END}\nafter\n"


@pytest.mark.parametrize("text", [BEGIN, END, END + BEGIN])
def test_missing_marker_is_an_error(tmp_path, text):
    page = tmp_path / "page.md"
    page.write_text(text)
    with pytest.raises(ValueError, match="marker"):
        render(page, {"a": "new"})


def test_issue_lists_affected_versions():
    row = f"| {versions.ADD_NEEDS_EVERY_VOTER.summary} | all 3.4, 3.5.0 to 3.5.29, 3.6.0 to 3.6.10 |"
    assert row in release_page.sections()["issues"]


def test_every_upgrade_requirement_is_described():
    fields = set(versions.UpgradeRequirements.__dataclass_fields__) - {"rules", "first"}
    assert fields == set(release_page.REQUIREMENTS)
