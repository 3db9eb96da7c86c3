# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last message of a playbook names the files and variables that the user needs next."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.summary import summary

from tests.unit.plugins.module_utils._core.role.runs import Run

BACKUP = {"path": "/backups/1.db"}
RESTORED = {"cluster_id": "c2", "snapshot_revision": 7}


@pytest.mark.parametrize("rehearsed", [False, True])
@pytest.mark.parametrize("existing", ["", "/backups/1.db"])
def test_backup(existing, rehearsed):
    text = summary(Run("backup", rehearse_from=existing).context(backup=BACKUP, backup_run={"rehearsed": rehearsed}))
    assert BACKUP["path"] in text
    assert len(text.splitlines()) == 1 + rehearsed


def test_restore():
    run = Run("restore", restore_from="/old.db")
    assert "etcd_cluster_restore_again" in summary(run.context())
    run.plan["restore"] = ["n1"]
    text = summary(run.context(restored=RESTORED, backup=BACKUP))
    assert all(word in text for word in ("c2", "/old.db", BACKUP["path"]))


@pytest.mark.parametrize("unreachable", [[], ["h3"]])
def test_a_recovery_names_the_hosts_that_it_could_not_stop(unreachable):
    text = summary(
        Run("recover").context(
            recovery={"survivor": "n1", "database_only": False},
            snapshot={"snapshot": {**BACKUP, "revision": 7}},
            restored=RESTORED,
            unreachable=unreachable,
        )
    )
    assert BACKUP["path"] in text
    assert ("h3" in text) is bool(unreachable)


@pytest.mark.parametrize(("name", "changed", "named"), [("n2", True, True), ("h2", False, True), ("n4", True, False)])
def test_remove_names_a_listed_member_or_the_likely_one(name, changed, named):
    text = summary(Run("remove", member=name).context(removal={"changed": changed}))
    assert ("n2" in text, "endpoints" in text) == (named, changed)


def test_rotation():
    run = Run("rotate_certificates", rotate_ca=True)
    assert summary(run.context(ca_requests={"results": []})) == ""
    assert summary(run.context())
    run.ca["stage"] = "new_ca_trusted"
    assert "/etc/etcd/pki/ca.crt" in summary(run.context())
    run.ca["stage"] = "new_ca_signs"
    assert "/ca/new-signing" in summary(run.context())


def test_version_change():
    run = Run("upgrade", upgrade_to="3.7.3")
    run.plan["text"] = "plan\n"
    plan, backup = summary(run.context(backup=BACKUP)).splitlines()
    assert plan == "plan"
    assert BACKUP["path"] in backup
