# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Key pairs for encrypted backups."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest


class Key(NamedTuple):
    identity: Path
    recipient: str

    @property
    def secret(self) -> str:
        return self.identity.read_text().split()[-1]


def new_key(path: Path) -> Key:
    if not shutil.which("age-keygen"):
        (pytest.fail if os.environ.get("CI") else pytest.skip)("age is missing: install it, or run .ci/machine")
    subprocess.run(["age-keygen", "--output", path], check=True, capture_output=True)
    return Key(path, subprocess.check_output(["age-keygen", "-y", path], text=True).strip())
