# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make changelog` can be repeated until a release, which then never changes."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from antsibull_changelog.rstcheck import check_rst_content

from tools.changelog import FRAGMENTS, ROOT, WrongVersion, generate, load
from tools.docs import upgrade_notes

MODULE = '''DOCUMENTATION = """
module: {name}
short_description: {summary}
description: Test
version_added: 1.0.0
"""
'''


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def set_version(root: Path, version: str) -> None:
    metadata = yaml.safe_load((ROOT / "galaxy.yml").read_text())
    write(root / "galaxy.yml", yaml.safe_dump({**metadata, "version": version}))


def add_fragment(root: Path, name: str, text: str) -> None:
    write(root / FRAGMENTS / name, yaml.safe_dump({"bugfixes": [text]}))


def fragments(root: Path) -> list[str]:
    return sorted(path.name for path in (root / FRAGMENTS).iterdir())


def changes(root: Path) -> dict[str, Any]:
    return {version: release["changes"] for version, release in load(root).releases.items()}


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """Version 1.0.0 in development, with one fragment and no changelog."""
    set_version(tmp_path, "1.0.0")
    add_fragment(tmp_path, "fix.yml", "first")
    write(tmp_path / upgrade_notes.PAGE, "# Upgrade notes\n")
    shutil.copy(ROOT / "changelogs/config.yaml", tmp_path / "changelogs")
    return tmp_path


def test_a_draft_follows_the_fragments_and_the_upgrade_notes(checkout: Path) -> None:
    generate(checkout, final=False)
    add_fragment(checkout, "fix.yml", "edited")
    add_fragment(checkout, "other.yml", "second")
    write(checkout / upgrade_notes.PAGE, "## 1.0.0\n\n- Set `[]`\n  [now](page.md).\n\n## 0.9.0\n\n- Older.\n")

    generate(checkout, final=False)

    assert changes(checkout) == {"1.0.0": {"bugfixes": ["edited", "second"], "breaking_changes": ["Set ``[]`` now."]}}
    assert fragments(checkout) == ["fix.yml", "other.yml"]
    assert all("Set " in (checkout / name).read_text() for name in ("CHANGELOG.md", "CHANGELOG.rst"))


def test_a_release_deletes_its_fragments_and_never_changes(checkout: Path) -> None:
    generate(checkout, final=True)
    assert fragments(checkout) == []
    generate(checkout, final=False)

    add_fragment(checkout, "fix.yml", "second")
    with pytest.raises(WrongVersion):
        generate(checkout, final=False)
    set_version(checkout, "1.0.1")
    generate(checkout, final=False)

    assert changes(checkout) == {"1.0.0": {"bugfixes": ["first"]}, "1.0.1": {"bugfixes": ["second"]}}


def test_a_newer_version_does_not_repeat_the_previous_draft(checkout: Path) -> None:
    generate(checkout, final=False)
    set_version(checkout, "1.1.0")
    add_fragment(checkout, "other.yml", "second")

    generate(checkout, final=False)

    assert changes(checkout) == {"1.0.0": {"bugfixes": ["first"]}, "1.1.0": {"bugfixes": ["second"]}}
    assert fragments(checkout) == ["other.yml"]


def test_an_invalid_fragment_or_none_leaves_the_draft(checkout: Path) -> None:
    generate(checkout, final=False)
    write(checkout / FRAGMENTS / "fix.yml", "no_such_section: [text]\n")
    with pytest.raises(subprocess.CalledProcessError):
        generate(checkout, final=True)
    (checkout / FRAGMENTS / "fix.yml").unlink()
    with pytest.raises(WrongVersion):
        generate(checkout, final=True)
    assert changes(checkout) == {"1.0.0": {"bugfixes": ["first"]}}


def test_internal_modules_are_not_announced(checkout: Path) -> None:
    for name, summary in (("etcd_member", "Test"), ("role_step", "'Internal: Test'")):
        write(checkout / f"plugins/modules/{name}.py", MODULE.format(name=name, summary=summary))
    generate(checkout, final=False)
    assert [module["name"] for module in load(checkout).releases["1.0.0"]["modules"]] == ["etcd_member"]


def test_the_upgrade_notes_convert_to_valid_restructuredtext() -> None:
    entries = [entry for noted in upgrade_notes.breaking_changes(ROOT).values() for entry in noted]
    assert entries
    assert check_rst_content("\n\n".join(entries)) == []
