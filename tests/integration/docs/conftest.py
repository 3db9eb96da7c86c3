# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from etcd_testbed.session import current
from tests.integration.docs.member_site import Site
from tests.integration.docs.molecule_shell import activate, shell
from tests.integration.docs.readme import SCENARIO
from tools.bare_machine import checkout


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    """A clean clone of the working tree."""
    repository, clone = tmp_path / "origin.git", tmp_path / "clone"
    checkout.store(repository)
    subprocess.run(["git", "clone", "--quiet", str(repository), str(clone)], check=True)
    return clone


@pytest.fixture(scope="module")
def readme_packages(tmp_path_factory):
    """A virtual environment with only the packages that the README names."""
    venv = tmp_path_factory.mktemp("readme-packages") / "venv"
    exit_code, output = shell(["python3 -m venv venv", activate(venv), SCENARIO[0]], venv.parent)
    assert exit_code == 0, output
    return venv


@pytest.fixture
def site():
    site = Site(current().new_directory())
    with site.starter:
        yield site
    site.kill_all()
