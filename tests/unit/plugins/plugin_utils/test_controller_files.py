# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the role looks for the files that its variables name."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleError
from ansible_collections.quorum.etcd.plugins.plugin_utils._controller_files import describe_controller


@pytest.fixture
def controller(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path / "files"))
    (tmp_path / "files").mkdir()
    for path in ("files/both.pem", "both.pem", "working.pem"):
        (tmp_path / path).touch()

    def search(directory, path):
        if not (tmp_path / directory / path).exists():
            raise AnsibleError(path)
        return str(tmp_path / directory / path)

    task_vars = {"inventory_hostname": "h1", "groups": {}}
    task_vars.update({f"ansible_play_{name}": ["h1"] for name in ("hosts_all", "hosts", "batch")})
    return describe_controller(task_vars, ["h2"], search, {"former_ca_dirs": ["files", "missing"]}.get)


@pytest.mark.parametrize(
    ("given", "found"),
    [("both.pem", "files/both.pem"), ("working.pem", "working.pem"), ("~/both.pem", "files/both.pem")],
)
def test_ansibles_search_path_precedes_the_working_directory(controller, tmp_path, given, found):
    assert controller.find_file(given) == str(tmp_path / found)


@pytest.mark.parametrize("given", ["", "missing.pem", "files"])
def test_only_a_regular_file_is_found(controller, given):
    assert controller.find_file(given) == ""


def test_only_existing_ca_directories_are_suggested(controller):
    assert controller.former_ca_dirs() == ["files"]
