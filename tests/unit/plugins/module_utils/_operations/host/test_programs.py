# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs are found outside of PATH, which still takes precedence."""

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.commands import runner_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import programs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.user_command import run_user_command


def test_the_local_directories_follow_a_secure_path(monkeypatch):
    monkeypatch.setenv("PATH", "/sbin:/bin:/usr/sbin:/usr/bin")
    assert programs.search_path().startswith("/sbin:/bin:/usr/sbin:/usr/bin:/usr/local/sbin:/usr/local/bin:")


@pytest.mark.parametrize("path", ["", "/nowhere"])
def test_modules_and_user_commands_find_a_program_outside_of_path(tmp_path, monkeypatch, path):
    (tmp_path / "ctr").write_text("#!/bin/sh\necho found\n")
    (tmp_path / "ctr").chmod(0o755)
    monkeypatch.setenv("PATH", path)
    monkeypatch.setattr(programs, "_DIRECTORIES", (str(tmp_path),))
    monkeypatch.setattr(AnsibleModule, "_load_params", lambda module: setattr(module, "params", {}))

    assert runner_of(AnsibleModule({}, no_log=True))(["ctr"]) == (0, "found\n", "")
    assert run_user_command(["ctr"], 60, "") is None
