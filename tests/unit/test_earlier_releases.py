# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Raising the collection's version requires adding the previous release to the upgrade test."""

from packaging.version import Version

from tests.support.ansible_playbook import ROOT
from tests.support.earlier_releases import COMMITS
from tests.support.fast_yaml import load_yaml


def test_the_upgrade_test_knows_every_earlier_release():
    current = load_yaml((ROOT / "galaxy.yml").read_text())["version"]
    released = load_yaml((ROOT / "changelogs/changelog.yaml").read_text())["releases"]
    known = [version for version in COMMITS if version != current]
    assert known == sorted(released.keys() - {current}, key=Version), "add it to tests/support/earlier_releases.py"
