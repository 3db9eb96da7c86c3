# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_image_binary, from its arguments to the copied binary."""

import io

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.member_image_binary import provide_binary
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import image_binary

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    fake_commands,
    fake_function,
    mode_of,
)


@pytest.fixture(autouse=True)
def commands(tmp_path, monkeypatch):
    """Records the commands of a container engine that has every image."""
    found = []

    def run(command):
        found.append(command)
        if command[1] == "cp":
            write_tree(tmp_path, {command[-1]: b"of the image"})
        return 0, "", ""

    fake_commands(monkeypatch, run)
    return found


def copy(root, **options):
    return call_function(provide_binary, image="etcd:3.6", data_dir=root / "data", dest=root / "etcd", **options)


def test_binary_is_copied_from_the_image_once(tmp_path, commands):
    assert [copy(tmp_path).changed for _run in range(2)] == [True, False]
    assert (read_tree(tmp_path), mode_of(tmp_path / "etcd")) == ({"etcd": b"of the image"}, 0o755)
    assert [command[-2] for command in commands if command[1] == "create"] == ["etcd:3.6"]


def test_binary_of_the_running_member_is_preferred(tmp_path, monkeypatch):
    searches = fake_function(monkeypatch, image_binary, "database_holder", 1)
    fake_function(monkeypatch, image_binary, "open_binary", io.BytesIO(b"running"))
    copy(tmp_path)
    assert read_tree(tmp_path) == {"etcd": b"running"}
    assert [search.data_dir for search in searches] == [str(tmp_path / "data")]


def test_check_mode_copies_nothing(tmp_path, commands):
    assert (copy(tmp_path, check_mode=True).changed, read_tree(tmp_path), commands) == (True, {}, [])
