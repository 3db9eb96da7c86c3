# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Runs member_discovery_info, and parses the YAML files that it finds."""

from __future__ import annotations

import json
import typing as t

import yaml

Result = t.Dict[str, t.Any]


def discover(execute: t.Callable[[str, Result], Result], options: t.Mapping[str, t.Any]) -> Result:
    """A manifest can name a configuration file, so the module may ask more than once."""
    documents: Result = {}
    while True:
        result = execute("quorum.etcd.member_discovery_info", {**options, "documents": documents})
        result.pop("invocation", None)
        if not result.get("unparsed"):
            return result
        documents.update({path: _parse(text) for path, text in result["unparsed"].items()})


def _parse(text: str) -> t.Any:
    """etcd and the kubelet cannot start with an invalid file either, so it counts as empty."""
    try:
        return json.loads(json.dumps(yaml.safe_load(text.encode()), default=str))
    except (yaml.YAMLError, TypeError, ValueError):
        return None
