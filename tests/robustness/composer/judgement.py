# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the assertions that the commands declare against the output of the Antithesis SDK."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from antithesis.catalog import AssertionKind, scan_tree

HOLDS_ALWAYS = (AssertionKind.ALWAYS, AssertionKind.ALWAYS_OR_UNREACHABLE)


@dataclass(frozen=True)
class Verdict:
    """The result of one assertion. The SDK logs each outcome once per process, so the counts are of commands."""

    message: str
    kind: AssertionKind
    held: int
    failed: int
    details: str = ""
    """The details of the first failure."""

    @property
    def problem(self) -> str | None:
        """The reason why the assertion failed, or None if it passed."""
        if self.kind is AssertionKind.UNREACHABLE:
            return "was reached" if self.held + self.failed else None
        if self.kind in HOLDS_ALWAYS and self.failed:
            return f"did not hold: {self.details}"
        if self.kind.must_hit and not self.held + self.failed:
            return "was never checked"
        return "was never true" if self.kind is AssertionKind.SOMETIMES and not self.held else None

    def __str__(self) -> str:
        return f"{self.held:6}{self.held + self.failed:7}  {self.kind.value.lower():10}{self.message}"


def judge(sources: Path, output: Iterable[str]) -> list[Verdict]:
    """Returns a verdict for each assertion that is declared in `sources` or appears in the SDK's output."""
    kinds = {declared.message: declared.kind for declared in scan_tree(str(sources))}
    held: Counter[str] = Counter()
    failed: Counter[str] = Counter()
    details: dict[str, str] = {}
    for hit in hits(output):
        message = hit["message"]
        kinds.setdefault(message, AssertionKind(hit["display_type"]))
        (held if hit["condition"] else failed)[message] += 1
        if not hit["condition"]:
            details.setdefault(message, json.dumps(hit.get("details")))
    return [
        Verdict(message, kind, held[message], failed[message], details.get(message, ""))
        for message, kind in sorted(
            kinds.items(), key=lambda message_and_kind: (message_and_kind[1].value, message_and_kind[0])
        )
    ]


def hits(output: Iterable[str]) -> Iterator[dict[str, Any]]:
    """Yields the evaluated assertions in the SDK's output."""
    for line in output:
        assertion = json.loads(line).get("antithesis_assert")
        if assertion and assertion["hit"]:
            yield assertion


def is_set_up(output: Iterable[str]) -> bool:
    """Returns whether the SDK's output contains the signal that the setup is complete."""
    return any("antithesis_setup" in json.loads(line) for line in output)
