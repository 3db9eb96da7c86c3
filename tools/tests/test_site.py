# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On the documentation site, links to source code lead to the repository."""

from __future__ import annotations

import pytest

from tools.lint.site import link_source_code


@pytest.mark.parametrize(
    ("target", "expected"),
    [
        ("../plugins/modules/etcd_member.py", "https://example.org/etcd/tree/main/plugins/modules/etcd_member.py"),
        ("../molecule/default", "https://example.org/etcd/tree/main/molecule/default"),
        ("tutorial.md", "tutorial.md"),
        ("tutorial.md#hosts", "tutorial.md#hosts"),
        ("missing.md", "missing.md"),
    ],
)
def test_only_links_to_files_outside_the_site_are_redirected(tmp_path, target, expected):
    page = tmp_path / "docs" / "tutorial.md"
    page.parent.mkdir()
    page.write_text(f"[text]({target})")

    link_source_code(page, tmp_path, "https://example.org/etcd")

    assert page.read_text() == f"[text]({expected})"
