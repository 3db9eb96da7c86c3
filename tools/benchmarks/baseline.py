# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`--baseline COMMIT`: runs the playbooks of the checkout and of another commit in turns."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar
from unittest import mock

from etcd_testbed.session import current
from tests.support.ansible_playbook import COLLECTIONS, INSTALLED, ROOT

CHECKOUT = "the checkout"
Sample = TypeVar("Sample")


def in_turns(commit: str | None, rounds: int, measure: Callable[[str], Sample]) -> dict[str, list[Sample]]:
    """Returns the samples of `commit`, if any, and of CHECKOUT. `measure` gets the side whose playbooks it runs."""
    sides = {commit: _exported(commit)} if commit else {}
    sides[CHECKOUT] = COLLECTIONS
    samples: dict[str, list[Sample]] = {side: [] for side in sides}
    for number in range(rounds):
        order = list(reversed(sides)) if number % 2 else list(sides)
        for side in order:
            with mock.patch.dict(os.environ, {INSTALLED: str(sides[side])}):
                samples[side].append(measure(side))
    return samples


def _exported(commit: str) -> Path:
    """Returns a collections directory with the collection of this commit."""
    directory = current().new_directory()
    export = ["git", "archive", "--prefix=ansible_collections/quorum/etcd/", commit]
    subprocess.run(["tar", "-x"], cwd=directory, input=subprocess.check_output(export, cwd=ROOT), check=True)
    return directory
