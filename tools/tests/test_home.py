# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fork says once where it lives, and galaxy.yml and both READMEs name no other place."""

from __future__ import annotations

import re

import pytest
import yaml

from tools import home
from tools.home import METADATA, NotOneHome, main, moved, require_one

FORK = "https://git.example.org/team/etcd-collection"
OURS = METADATA.read_text(encoding="utf-8")


def test_all_addresses_move_with_the_repository():
    there = yaml.safe_load(moved(OURS, FORK))
    assert {there["repository"], there["homepage"]} == {FORK}
    assert there["issues"] == f"{FORK}/issues"


@pytest.mark.parametrize(
    ("repository", "site", "address"),
    [
        ("https://github.com/team/etcd", "", "https://team.github.io/etcd/"),
        ("https://github.com/team/etcd", "https://etcd.example.org", "https://etcd.example.org"),
        (FORK, "", f"{FORK}/tree/main/docs"),
    ],
)
def test_the_site_is_where_the_forge_shows_it_unless_another_is_named(repository, site, address):
    metadata = moved(OURS, repository, site)
    assert yaml.safe_load(metadata)["documentation"] == address
    require_one(metadata, f"See [the site]({address}).")
    with pytest.raises(NotOneHome, match=r"README\.md has no link to the documentation"):
        require_one(metadata, "See [the site](https://elsewhere.example).")


def test_a_move_takes_the_links_of_both_readmes_along(tmp_path, monkeypatch):
    for name in ("METADATA", "README", "README_OF_THE_TESTBED"):
        copy = tmp_path / name
        copy.write_text(getattr(home, name).read_text(encoding="utf-8"), encoding="utf-8")
        monkeypatch.setattr(home, name, copy)
    assert main([FORK]) == 0
    require_one(home.METADATA.read_text(encoding="utf-8"), home.README.read_text(encoding="utf-8"))
    readme = home.README_OF_THE_TESTBED.read_text(encoding="utf-8")
    assert re.findall(r"git\+(\S+)#subdirectory=tests/testbed", readme) == [FORK]
    assert yaml.safe_load(OURS)["repository"] not in readme


def test_nothing_else_changes():
    kept = [line for line in OURS.splitlines() if "https://" not in line]
    assert [line for line in moved(OURS, FORK).splitlines() if "https://" not in line] == kept


def test_an_address_that_was_left_behind_is_named():
    with pytest.raises(NotOneHome, match=r"issues: https://old\.example/issues"):
        require_one(moved(OURS, FORK).replace(f"{FORK}/issues", "https://old.example/issues"), "")


@pytest.mark.parametrize("address", ["", "git@host:team/name.git", "https://host", "https://host/team/"])
def test_what_is_no_address_changes_nothing(address, capsys):
    assert main([address]) == 2
    assert f"{address!r} is no address of a repository" in capsys.readouterr().err
    assert METADATA.read_text(encoding="utf-8") == OURS
