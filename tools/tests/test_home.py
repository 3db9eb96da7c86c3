# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make home` sets the project URLs consistently."""

from __future__ import annotations

import pytest
import yaml

from tools import home
from tools.home import METADATA, InvalidLinks, check_links, main, with_links

FORK = "https://git.example.org/team/etcd-collection"
OURS = METADATA.read_text(encoding="utf-8")


def test_all_addresses_move_with_the_repository():
    there = yaml.safe_load(with_links(OURS, FORK))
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
def test_default_and_explicit_site(repository, site, address):
    metadata = with_links(OURS, repository, site)
    assert yaml.safe_load(metadata)["documentation"] == address
    check_links(metadata)


def test_repository_alone_is_valid():
    check_links(f"repository: {FORK}")


def test_second_run_replaces_the_links_of_the_first(tmp_path, monkeypatch):
    first = "https://github.com/team/etcd"
    files = {"METADATA": OURS, "README": "[site](https://team.github.io/etcd/)", "TESTBED_README": f"git+{first}"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
        monkeypatch.setattr(home, name, tmp_path / name)
    assert main([first]) == main([FORK]) == 0
    assert home.METADATA.read_text() == with_links(OURS, FORK)
    assert home.README.read_text() == f"[site]({FORK}/tree/main/docs)"
    assert home.TESTBED_README.read_text() == f"git+{FORK}"


def test_nothing_else_changes():
    kept = [line for line in OURS.splitlines() if "https://" not in line and "placeholder" not in line]
    assert [line for line in with_links(OURS, FORK).splitlines() if "https://" not in line] == kept


def test_stale_link_is_reported():
    with pytest.raises(InvalidLinks, match=r"issues: https://old\.example/issues"):
        check_links(with_links(OURS, FORK).replace(f"{FORK}/issues", "https://old.example/issues"))


@pytest.mark.parametrize("address", ["", "git@host:team/name.git", "https://host", "https://host/team/"])
def test_invalid_url_changes_nothing(address, capsys):
    assert main([address]) == 2
    assert f"{address!r} is not a repository URL" in capsys.readouterr().err
    assert METADATA.read_text(encoding="utf-8") == OURS
