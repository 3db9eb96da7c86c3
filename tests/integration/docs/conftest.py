# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from etcd_testbed.session import current
from tests.integration.docs.member_site import Site
from tools.bare_machine import checkout


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    """A clean clone of the working tree."""
    repository, clone = tmp_path / "origin.git", tmp_path / "clone"
    checkout.store(repository)
    subprocess.run(["git", "clone", "--quiet", str(repository), str(clone)], check=True)
    return clone


@pytest.fixture
def site():
    site = Site(current().new_directory())
    with site.starter:
        yield site
    site.kill_all()
