# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The README and the guides: their tasks are valid and their links resolve."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.support.documentation import action_of, errors_of_arguments

ROOT = Path(__file__).resolve().parents[2]
PAGES = {
    str(page.relative_to(ROOT)): page.read_text()
    for page in (ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")))
}


def yaml_blocks(text: str) -> list[Any]:
    return [yaml.safe_load(block) for block in re.findall(r"^```yaml\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)]


def collection_tasks(found: Any) -> Iterator[dict[str, Any]]:
    """Tasks that use this collection, at any depth."""
    if isinstance(found, list):
        for part in found:
            yield from collection_tasks(part)
    elif isinstance(found, dict):
        if any(key.startswith("quorum.etcd.") for key in found):
            yield found
        for key, part in found.items():
            # A rulebook's sources are not tasks.
            if key != "sources":
                yield from collection_tasks(part)


def anchors(place: Path) -> set[str]:
    """The heading anchors that GitHub generates."""
    text = place.read_text()
    headings = re.findall(r"^#+ (.*)$", text, re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading).strip().lower().replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", PAGES)
def test_tasks_pass_argument_validation(page):
    for task in collection_tasks(yaml_blocks(PAGES[page])):
        name = action_of(task).rpartition(".")[2]
        assert errors_of_arguments(name, task[f"quorum.etcd.{name}"]) == [], task


@pytest.mark.parametrize("client", ["kubernetes", "patroni"])
def test_a_client_guide_shows_the_inventory_of_the_scenario(client):
    inventory = yaml.safe_load((ROOT / f"tests/integration/real_clients/{client}.yml").read_text())
    assert inventory in yaml_blocks(PAGES[f"docs/integrations/{client}.md"])


@pytest.mark.parametrize("page", PAGES)
def test_links_resolve(page):
    for target in re.findall(r"\]\(([^)]+)\)", PAGES[page]):
        if target.startswith("https://"):
            continue
        file, _hash, anchor = target.partition(' "')[0].partition("#")
        place = (ROOT / page).parent / file if file else ROOT / page
        assert place.exists(), f"{page}: {target}"
        assert not anchor or anchor in anchors(place), f"{page}: {target}"
