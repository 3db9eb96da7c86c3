# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of `make release`."""

from __future__ import annotations

from pathlib import Path

import pytest

from tools.release import (
    TESTBED,
    NotReady,
    galaxy,
    git,
    require_all_tests,
    require_ready,
    require_version,
    write_version,
)


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    (tmp_path / "galaxy.yml").write_text("name: etcd\nversion: 0.1.0\n")
    (tmp_path / TESTBED).mkdir(parents=True)
    (tmp_path / TESTBED / "pyproject.toml").write_text('name = "etcd-testbed"\nversion = "0.1.0"\n')
    git("init", "--quiet", root=tmp_path)
    git("config", "user.name", "somebody", root=tmp_path)
    git("config", "user.email", "somebody@example.com", root=tmp_path)
    git("add", "--all", root=tmp_path)
    git("commit", "--quiet", "--message", "all", root=tmp_path)
    return tmp_path


def test_the_next_version_can_be_made_and_a_tagged_one_published(checkout):
    require_ready("0.2.0", False, checkout)
    git("tag", "0.2.0", root=checkout)
    require_ready("0.2.0", True, checkout)


@pytest.mark.parametrize("version", ["", "1.2", "v1.2.3", "1.2.3-rc1"])
def test_invalid_version_is_rejected(checkout, version):
    with pytest.raises(NotReady, match="is not a valid version"):
        require_ready(version, False, checkout)


def test_uncommitted_changes_are_rejected(checkout):
    (checkout / "stray").touch()
    with pytest.raises(NotReady, match="the checkout has changes"):
        require_ready("0.2.0", False, checkout)


def test_a_tag_is_made_once_and_before_anything_is_published(checkout):
    with pytest.raises(NotReady, match=r"has no tag 0\.2\.0"):
        require_ready("0.2.0", True, checkout)
    git("tag", "0.2.0", root=checkout)
    with pytest.raises(NotReady, match="already exists"):
        require_ready("0.2.0", False, checkout)


def test_collection_and_test_bed_have_the_version_of_the_tag(checkout):
    with pytest.raises(NotReady, match=r"galaxy\.yml does not match the tag 0\.2\.0"):
        require_version("0.2.0", checkout)
    write_version("0.2.0", checkout)
    require_version("0.2.0", checkout)
    assert (checkout / "galaxy.yml").read_text() == "name: etcd\nversion: 0.2.0\n"
    assert (checkout / TESTBED / "pyproject.toml").read_text() == 'name = "etcd-testbed"\nversion = "0.2.0"\n'


def test_token_is_passed_in_the_environment(monkeypatch):
    monkeypatch.delenv("ANSIBLE_GALAXY_TOKEN", raising=False)
    with pytest.raises(NotReady, match="ANSIBLE_GALAXY_TOKEN is not set"):
        galaxy()
    monkeypatch.setenv("ANSIBLE_GALAXY_TOKEN", "secret")
    assert "secret" in galaxy().values()


@pytest.mark.parametrize(("failing", "passing"), [("test-all", "molecule"), ("molecule", "test-all")])
def test_a_release_requires_every_part_of_test_all_and_every_scenario(tmp_path, monkeypatch, failing, passing):
    monkeypatch.setenv("PART", "lint")
    monkeypatch.setenv("SCENARIO", "default")
    monkeypatch.delenv("CI", raising=False)
    (tmp_path / "Makefile").write_text(
        f'{passing}:\n{failing}:\n\ttest -z "$(PART)$(SCENARIO)" -a -n "$$CI" -a -e green\n'
    )
    with pytest.raises(NotReady):
        require_all_tests(tmp_path)
    (tmp_path / "green").touch()
    require_all_tests(tmp_path)
