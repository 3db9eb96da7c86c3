# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No playbook stops a member whose database ends before its Raft snapshot, until a write has repaired it."""

from __future__ import annotations

import pytest

from etcd_testbed import archives, catalogue
from tests.integration.playbooks.deployment import prepared
from tests.support import snapshot_gap
from tests.support.next_steps import step_of
from tests.support.site import VARIABLES, codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(600)]

SETTINGS = {
    **VARIABLES["etcd_cluster_settings"],
    "quota-backend-bytes": snapshot_gap.QUOTA,
    "snapshot-count": snapshot_gap.SNAPSHOT_COUNT,
}


def release(folder, version):
    """The variables that install a release from an archive."""
    archive = archives.pack(folder, version)
    checksum = archive.with_name(f"{archive.name}.checksum").read_text()
    return {"install_from": "archive", "version": version, "archive": str(archive), "archive_checksum": checksum}


@pytest.mark.follows("would_not_start")
def test_the_printed_write_allows_a_larger_quota_and_the_upgrade(tmp_path):
    new = release(tmp_path, catalogue.exact("3.5"))
    with prepared(tmp_path, tls=False, settings=SETTINGS) as deployment:
        for name in deployment.group:
            deployment.copy_release(snapshot_gap.RELEASE, name, "/opt/etcd/bin")
        deployment.play("deploy", accept=["version_bug"])
        snapshot_gap.write_to_full_database(deployment.cluster.live[0].gateway)
        pids = deployment.pids
        deployment.run("status")
        assert "would_not_start" in deployment.output
        larger = {**SETTINGS, "quota-backend-bytes": 32 * snapshot_gap.QUOTA}
        for playbook, variables in ("restart", {}), ("reboot", {}), ("deploy", {"settings": larger}):
            failures = deployment.failures(playbook, **variables)
            assert (codes(failures), deployment.pids) == ({"would_not_start"}, pids), playbook

        deployment.shell("n1", snapshot_gap.printed_command(step_of(failures[0])))
        deployment.variables["settings"] = larger
        # It ends with the alarm, which only maintain disarms.
        deployment.run("deploy")
        assert all(pid not in ("0", pids[name]) for name, pid in deployment.pids.items())
        deployment.play("maintain")
        deployment.play("upgrade", **new)
        assert [member.gateway.status()["version"] for member in deployment.cluster.live] == [new["version"]] * 3
