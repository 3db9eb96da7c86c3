# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the subjects of a test: the modules and playbooks that its file refers to."""

from __future__ import annotations

import functools
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CLIENT = "connection to etcd"
INVENTORY = "inventory `etcd_members`"
DIRECTORY_SUBJECTS = {"tests/integration/client": CLIENT, "tests/integration/inventory_plugin": INVENTORY}
"""Directories whose tests all have the same subject."""
DRIVER_FUNCTIONS = {"ensure": "etcd_member", "join": "etcd_member"}
"""Test driver functions, and the module that each runs."""
RUN_BY_PLAYBOOKS = {"etcd_backup": {"backup", "recover"}}
"""Modules that the tests run only through these playbooks."""
PLAYBOOK_CALL = re.compile(
    r'(?:[\[(]"quorum\.etcd\.|"tasks_from": "|\b(?:run|plays?|failures?|refusals|succeeds)\((?:\w+, )?")([a-z_]+)"'
)
"""A playbook in a command, as an entry point, or as the argument of a test helper. A mere mention does not match."""


@functools.cache
def modules() -> tuple[str, ...]:
    return tuple(sorted(path.stem for path in (ROOT / "plugins" / "modules").glob("etcd_*.py")))


@functools.cache
def playbooks() -> tuple[str, ...]:
    return tuple(sorted(path.stem for path in (ROOT / "playbooks").glob("*.yml")))


def order() -> list[str]:
    """All subjects, as the page lists them."""
    return [*map(_module, modules()), INVENTORY, *map(_playbook, playbooks()), CLIENT]


@functools.cache
def of_file(path: str) -> frozenset[str]:
    """The subjects of a test file, if any."""
    if directory := next(
        (subject for directory, subject in DIRECTORY_SUBJECTS.items() if path.startswith(f"{directory}/")), None
    ):
        return frozenset((directory,))
    text = (ROOT / path).read_text()
    called = {
        module
        for word, module in DRIVER_FUNCTIONS.items()
        if re.search(rf"\b{word}\(", text) and ".driver import" in text
    }
    run = set(PLAYBOOK_CALL.findall(text)) & set(playbooks())
    called |= {module for module, callers in RUN_BY_PLAYBOOKS.items() if callers & run}
    return _modules_in(text) | frozenset(map(_module, called)) | frozenset(map(_playbook, run))


@functools.cache
def of_scenario(name: str) -> frozenset[str]:
    """The subjects of a Molecule scenario, from its own files and the shared files that it uses."""
    directory = ROOT / "molecule"
    text = "".join(path.read_text() for path in sorted((directory / name).rglob("*.yml")))
    shared = [path for path in sorted((directory / "shared").glob("*.yml")) if f"shared/{path.name}" in text]
    text += "".join(path.read_text() for path in shared)
    run = set(re.findall(r"quorum\.etcd\.([a-z_]+)", text)) & set(playbooks())
    return _modules_in(text) | frozenset(map(_playbook, run))


def _modules_in(text: str) -> frozenset[str]:
    return frozenset(map(_module, set(re.findall(r"\betcd_[a-z_]+", text)) & set(modules())))


def _module(name: str) -> str:
    return f"module `{name}`"


def _playbook(name: str) -> str:
    return f"playbook `{name}`"
