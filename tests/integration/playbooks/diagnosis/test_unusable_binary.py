# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A binary that cannot be executed gets its own cause, and the next step repairs the host."""

from __future__ import annotations

import hashlib
import tarfile

import pytest

from etcd_testbed import releases
from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES, prepared
from tests.integration.playbooks.incidents import BINARY, cause_of, fails_after, follow
from tests.support.differences import default_release
from tests.support.findings import evidence_of
from tests.support.step_parts import function_task

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    """A cluster that was installed from an archive."""
    folder = tmp_path_factory.mktemp("binary")
    archive = folder / "etcd.tar"
    with tarfile.open(archive, "w", dereference=True) as packed:
        packed.add(releases.find(default_release()).etcd, "release/etcd")
    checksum = f"sha256:{hashlib.sha256(archive.read_bytes()).hexdigest()}"
    with prepared(folder, tls=False, install_from="archive", archive=str(archive), archive_checksum=checksum) as made:
        made.on_all(f"rm {BINARY}")
        made.play("deploy")
        incidents.write_keys(made)
        yield made


def test_empty_binaries_on_all_hosts(site):
    site.on_all(fails_after(f"truncate --size=0 {BINARY}"))
    assert follow(site, cause_of(site, "binary_unusable", *NAMES)) == ["deploy"]


@pytest.mark.parametrize("fault", ["truncate --size=0 {binary}", "echo ETCD_LOG_LEVEL=none >> /etc/etcd/etcd.env"])
def test_a_member_never_runs_at_any_moment_of_a_restart_loop(site, fault):
    """Without a delay between its attempts, the unit has a main process for most of the time."""
    loop = incidents.drop_in("RestartSec=0", "ExecStartPre=")
    site.on_all(f"{incidents.STOP}; {loop}; {fault.format(binary=BINARY)}; {incidents.START}")
    arguments = {"name": "n1", "peer_urls": ["http://127.0.0.1:2380"], "data_dir": "/var/lib/etcd/data"}
    (task,) = site.play_tasks("n1", {**function_task("host_info.describe_host", **arguments), "loop": list(range(15))})
    assert [result["host"]["running"] for result in task.result["results"]] == [False] * 15
    site.play("deploy")
    site.on_all(incidents.REMOVE_DROP_INS)


def test_a_truncated_binary(site):
    """It is executed, and crashes."""
    site.shell("n1", fails_after(f"truncate --size=1M {BINARY}"))
    cause = cause_of(site, "binary_unusable", "n1")
    assert str(2**20) in evidence_of(cause)
    assert follow(site, cause) == ["deploy"]


def test_a_binary_that_only_root_may_execute(site):
    site.shell("n1", fails_after(f"chmod 700 {BINARY}"))
    assert follow(site, cause_of(site, "binary_unusable", "n1")) == ["chmod", "deploy"]
