# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets the etcd versions in the documentation's examples to the recommended release of their minor version."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions

from .sections import DOCS

SOURCES = (
    "README.md",
    "docs/**/*.md",
    "extensions/awx/surveys/*.yml",
    "plugins/filter/*.py",
    "plugins/modules/*.py",
    "roles/*/README.md",
    "roles/*/meta/argument_specs.yml",
)
_LEAD_INS = (
    r"(?:such as|for example) (?:[VC]\(|`|V\(3\.\d+\) or V\()?v?",
    r"(?:etcd_cluster_(?:version|upgrade_to|downgrade_to)| release| version)(?:: |=)",
    r"etcd-(?:v|server=|client=)",
    r"`v(?=[\d.]+/)",
    r"n\d +(?:voter|leader) +",
)
"""What precedes an example. Any other version is a fact, such as the release of a measurement or of a fix."""
_EXAMPLE = re.compile(rf"({'|'.join(_LEAD_INS)})(3\.\d+\.[1-9]\d*)(?![\d+])")
_RETURN_VALUES = "\nRETURN = "
"""The samples after this line of a plugin are recorded output."""


def files() -> dict[Path, str]:
    """The expected text of each file that has an example."""
    paths = sorted(path for pattern in SOURCES for path in DOCS.parent.glob(pattern))
    texts = {path: path.read_text(encoding="utf-8") for path in paths}
    return {path: updated(text) for path, text in texts.items() if _EXAMPLE.search(text)}


def updated(text: str) -> str:
    examples, separator, rest = text.partition(_RETURN_VALUES)
    return _EXAMPLE.sub(lambda match: match[1] + _recommended(match[2]), examples) + separator + rest


def _recommended(version: str) -> str:
    advice = versions.RECOMMENDED_VERSIONS.get(versions.minor_of(version) or (0, 0))
    return advice.release if advice else version
