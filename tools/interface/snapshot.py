# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the snapshot of the public interface, and finds the changes that would break its users."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

Interface = dict[str, dict[str, Any]]
SNAPSHOT = Path(__file__).with_name("snapshot.json")
CHANGED_DEFAULTS = Path(__file__).with_name("changed_defaults.yml")


def load() -> Interface:
    return json.loads(SNAPSHOT.read_text())


def save(interface: Interface) -> None:
    """Writes one entry per line, sorted."""
    lines = (f"{json.dumps(name)}: {json.dumps(interface[name], sort_keys=True)}" for name in sorted(interface))
    SNAPSHOT.write_text("{\n" + ",\n".join(lines) + "\n}\n")


def with_changed_defaults(recorded: Interface) -> Interface:
    """The snapshot with the deliberate changes of changed_defaults.yml applied."""
    changes = yaml.safe_load(CHANGED_DEFAULTS.read_text())
    return {
        name: entry | {"default": changes[name]["default"]} if name in changes else entry
        for name, entry in recorded.items()
        # A variable of Ansible keeps working after a role has dropped its default.
        if not (name in changes and " variable ansible_" in name)
    }


def breaking_changes(recorded: Interface, current: Interface) -> Iterator[tuple[str, str]]:
    """Each name that breaks, with `removed` or the property that changed."""
    # An entry point lists only the variables that it requires. The role has an entry for each of them too.
    requirements = {name: re.sub(r" entry_point \w+ variable ", " variable ", name) for name in recorded}
    required = {variable for name, variable in requirements.items() if variable != name}
    for name, old in recorded.items():
        if requirements[name] != name:
            continue
        if name not in current:
            yield name, "removed"
            continue
        new = current[name]
        # A required option may become optional and get a default.
        fixed = ("type", "elements") if old.get("required") or name in required else ("type", "elements", "default")
        # The type raw accepts every value.
        changed = (key for key in fixed if old.get(key) != new.get(key) and (key, new.get(key)) != ("type", "raw"))
        yield from ((name, key) for key in changed)
        if "choices" in new and not ("choices" in old and set(old["choices"]) <= set(new["choices"])):
            yield name, "choices"
    for name, new in current.items():
        parent = name.rsplit(" ", 2)[0]
        if new.get("required") and parent in recorded and not recorded.get(name, {}).get("required"):
            yield name, "required"


def extended(recorded: Interface, current: Interface) -> Interface:
    """The snapshot with the compatible changes of `current`. No entry is dropped, and no breaking change recorded."""
    broken = {name for name, _ in breaking_changes(recorded, current)}
    return recorded | {name: entry for name, entry in current.items() if name not in broken}


def report(recorded: Interface, current: Interface) -> list[str]:
    """One line for each breaking change."""
    return [
        f"{name}: removed"
        if change == "removed"
        else f"{name}: {change} was {recorded.get(name, {}).get(change)!r}, is {current[name].get(change)!r}"
        for name, change in breaking_changes(with_changed_defaults(recorded), current)
    ]
