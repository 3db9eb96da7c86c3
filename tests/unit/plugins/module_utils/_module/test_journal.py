# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible logs a module's options on the host. File contents must not be among them."""

import pytest

from tests.unit.plugins.module_utils._module.processes import run

TEXT = "Y29udGVudCBvZiBhIGZpbGUu"
FILES = [{"path": "/missing/a", "content": TEXT}, {"path": "/missing/b", "program": TEXT}]
HOST = {"name": "n1", "peer_urls": ["http://127.0.0.1:1"], "data_dir": "/missing"}
ARGUMENTS = {
    "client_files": {"dest": "/missing", "files": {"etcd.env": TEXT}},
    "etcd_ca_info": {"bundles": {"ca": TEXT, "peer_ca": TEXT}},
    "etcd_host_files": {"files": FILES},
    "etcd_host_info": {**HOST, "certificates": [{"path": "/missing/a", "given": TEXT}]},
    "member_change": {"state": "absent", "record": "/missing/change.json", "files": FILES},
    "member_discovery_info": {"documents": {"/missing/a": TEXT}},
    "release_archive": {"version": "3.6.0", "architecture": "amd64", "mirror": f"/{TEXT}", "dest": "/missing"},
}


@pytest.mark.parametrize("module", ARGUMENTS)
def test_an_invocation_is_logged_without_contents(module):
    result, journal = run(module, {**ARGUMENTS[module], "_ansible_check_mode": True})
    assert "Invoked" in journal
    assert TEXT not in journal + str(result.get("invocation"))


def test_other_modules_log_their_options():
    assert TEXT in run("etcd_data_dir_info", {"data_dir": f"/{TEXT}"})[1]
