# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The removal of saved increments that have a password in clear text, before an unencrypted upload."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.passwords import remove_with_passwords

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree
from tests.unit.plugins.module_utils._operations.archive.scripted_host import PASSWORD, ScriptedHost


@pytest.mark.parametrize(
    ("cluster_version", "is_removed"), [(b"3.4.0", True), (b"", True), (b"3.5.0", False), (b"3.6.0", False)]
)
def test_increment_with_a_password_is_removed_unless_etcd_has_hashed_it(
    tmp_path, monkeypatch, cluster_version, is_removed
):
    host = ScriptedHost(tmp_path, monkeypatch, offsite_command=[])
    backup = host.backups / host.back_up().name
    host.save("c", PASSWORD)
    backup.write_bytes(DatabaseTree({"cluster": [(b"clusterVersion", cluster_version)], "meta": []}).content)
    without_password, with_password = sorted(host.backups.glob("*.increment"))

    remove_with_passwords(str(host.backups), [without_password.name, with_password.name])

    assert (without_password.exists(), with_password.exists()) == (True, not is_removed)
