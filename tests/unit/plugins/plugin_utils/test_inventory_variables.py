# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables that an adoption saves in the files of an inventory."""

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.plugin_utils._inventory_variables import save_variables

from tests.support.trees import read_tree, write_tree


class Tagged(str):
    """Stands for the types of Ansible's own strings."""


EXISTING = {"group_vars/etcd.yml": b"kept: old\n"}
GROUPS = {"etcd": {"kept": "new", "added": 1}}
HOSTS = {"h1": {"name": Tagged("n1")}}


@pytest.fixture
def add(tmp_path):
    write_tree(tmp_path, EXISTING)
    return lambda check_mode=False: save_variables(str(tmp_path), GROUPS, HOSTS, check_mode)["changed"]


def test_only_new_variables_are_appended(tmp_path, add):
    assert [add(), add()] == [True, False]
    assert {name: yaml.safe_load(text) for name, text in read_tree(tmp_path).items()} == {
        "group_vars/etcd.yml": {"kept": "old", "added": 1},
        "host_vars/h1.yml": {"name": "n1"},
    }


def test_check_mode_writes_nothing(tmp_path, add):
    assert (add(check_mode=True), read_tree(tmp_path)) == (True, EXISTING)


def test_without_a_directory_the_variables_can_only_be_shown():
    assert save_variables("", {}, HOSTS, check_mode=True)["text"] == "# host_vars/h1.yml\nname: n1\n"
    with pytest.raises(Refused, match="not from a single inventory"):
        save_variables("", {}, HOSTS, check_mode=False)


def test_a_directory_that_cannot_be_created_is_refused(tmp_path, add):
    (tmp_path / "host_vars").touch()
    with pytest.raises(Refused, match="cannot save the variables"):
        add()
