# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the deprecation and YAML warnings that fail a test or a scenario.

They are read from Ansible's log file, which also receives those of nested runs and of runs whose output is discarded.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

LOG_VARIABLE = "QUORUM_ETCD_ANSIBLE_LOG"
RECORD_START = re.compile(r"^[\d-]+ [\d:,]+ p=\d+ [^|\n]*\| ", re.MULTILINE)
UNWANTED = re.compile(r"\[DEPRECATION WARNING\]|\[WARNING\].*duplicate (mapping|dict) key")
"""A duplicate key is the only warning of Ansible's YAML loader that is not a deprecation."""
THIRD_PARTY = re.compile(
    r"(Origin:|mapping from) [^:]*/site-packages/"
    # Molecule runs `ansible-config dump`, which loads these callbacks.
    r"|: (oneline|tree) has been deprecated"
    r"|Use of strategy plugins not included in ansible.builtin"
    # ansible-core 2.16 warns of its own task that validates a role's arguments. Later versions use other words.
    r"|Using a mapping for `action` is deprecated\..* removed in version 2\.23"
)
"""A warning counts as ours unless it matches. Add the text of a third party's warning that names no file."""
ABOUT_ANSIBLE = re.compile(r"Deprecation warnings can be disabled|running the development version of Ansible")


def logging_to(log: Path) -> dict[str, str]:
    """The environment variables that make Ansible write its warnings to `log`."""
    return {LOG_VARIABLE: str(log), "ANSIBLE_LOG_PATH": str(log), "ANSIBLE_DEPRECATION_WARNINGS": "true"}


def inherited() -> dict[str, str]:
    """The variables of `logging_to` that are in effect, for a process that gets a new environment."""
    log = os.environ.get(LOG_VARIABLE)
    return logging_to(Path(log)) if log else {}


def take(log: Path) -> list[str]:
    """Empties the log, and returns the warnings that we cause."""
    if not log.exists():
        return []
    warnings = _warnings(log.read_text(errors="replace"))
    os.truncate(log, 0)
    return [text for text in warnings if UNWANTED.match(text) and not THIRD_PARTY.search(text)]


def printed(log_text: str) -> list[str]:
    """Returns every warning in a part of a log, except for those about third parties and Ansible itself."""
    return [text for text in _warnings(log_text) if not (THIRD_PARTY.search(text) or ABOUT_ANSIBLE.search(text))]


def _warnings(log_text: str) -> list[str]:
    messages = (text for record in RECORD_START.split(log_text) for text in _messages(record))
    # ansible-core 2.18 wraps the lines of a warning, also after a hyphen.
    unwrapped = {" ".join(text.replace("-\n", "-").split()) for text in messages}
    return sorted(text for text in unwrapped if text.startswith(("[WARNING]", "[DEPRECATION WARNING]")))


def _messages(record: str) -> Iterator[str]:
    """The record itself or, for an event of the jsonl callback, the warnings that it leaves in the task's result."""
    if not record.startswith('{"_event":"v2_runner_on_'):
        yield record
        return
    try:
        event = json.loads(record)
    except ValueError:
        return  # The run was killed while it wrote the record.
    for result in event["hosts"].values():
        origin = f"Origin: {event['task'].get('path')}"
        for warning in result.get("warnings", ()):
            yield f"[WARNING]: {warning} {origin}"
        for one in result.get("deprecations", ()):
            yield f"[DEPRECATION WARNING]: {one['msg']} (to be removed from {one.get('collection_name')}) {origin}"
