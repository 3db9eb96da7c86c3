# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operation that role_options selects for `restore`, even if a whole restore is confirmed."""

import json
import os
import subprocess
import sys

import pytest

from tests.support.ansible_playbook import ROOT
from tools import ansible_startup

NAME = "etcd_cluster_restore_keys"
VALID = ["/orders/*", ["/orders/*"], "{{ ['/orders/*'] }}"]
BLANK = ["", " ", "\n", None, False, {}, [], "[]", " [ ] ", [""], '[""]', [None], ["/orders/*", ""]]
EVALUATED_TO_NOTHING = ["{{ '' }}", "{{ none }}", "{{ [] }}", "{{ lookup('env', 'QUORUM_ETCD_UNSET') }}"]
UNEVALUABLE = ["{{ missing }}", ["/orders/*", "{{ missing }}"], "{{ unclosed", "{{ missing | default(omit) }}"]
INVALID = [*BLANK, *EVALUATED_TO_NOTHING, *UNEVALUABLE]
MISSPELLED = [{"etcd_cluster_restore_key": "/orders/*"}, {"restore_keys": "/orders/*"}]
INVENTORIES = [{}, *MISSPELLED, *({NAME: value} for value in (*VALID, *INVALID))]
# Ansible must load the collection before anything else imports it, which needs a new process.
PARSE = """
import json, sys
from tests.support import role_options

role_options.init_plugin_loader()
role_options.ENTRY_POINTS["etcd_cluster_restore_from"] = "restore"
role = role_options.Role()
for inventory in role._read(sys.argv[1]):
    result = role._parse({"etcd_cluster_restore_from": "/a.db", "etcd_cluster_forget": "etcd", **inventory})
    print(json.dumps({name: result.get(name) for name in ("refusal", "desired", "restore_keys")}))
"""


@pytest.fixture(scope="module")
def result_of(tmp_path_factory):
    file = tmp_path_factory.mktemp("selection") / "inventories.yml"
    file.write_text(f"---\n{json.dumps(INVENTORIES)}")
    with ansible_startup.shared_cache():
        environment = {
            **os.environ,
            **ansible_startup.environment(),
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".cache" / "collections"),
        }
        lines = subprocess.check_output([sys.executable, "-c", PARSE, file], cwd=ROOT, env=environment).splitlines()
    return lambda inventory: json.loads(lines[INVENTORIES.index(inventory)])


def test_without_the_variable_the_whole_cluster_is_restored(result_of):
    assert result_of({})["desired"]["entry_point"] == "restore"


@pytest.mark.parametrize("value", VALID, ids=repr)
def test_a_pattern_selects_the_key_restore(result_of, value):
    result = result_of({NAME: value})
    assert (result["desired"]["entry_point"], result["restore_keys"]) == ("restore_keys", ["/orders/*"])


@pytest.mark.parametrize("value", INVALID, ids=repr)
def test_a_selection_without_a_pattern_is_refused(result_of, value):
    result = result_of({NAME: value})
    refusal = result["refusal"]
    assert (result["desired"], refusal["code"], NAME in refusal["message"]) == (None, "invalid_variable", True)


@pytest.mark.parametrize("inventory", MISSPELLED, ids=repr)
def test_a_misspelled_selection_is_refused(result_of, inventory):
    assert result_of(inventory)["refusal"]["code"] == "misspelled_variable"
