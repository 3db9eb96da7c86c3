# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore playbook over a running cluster."""

import gzip
import hashlib
import re

import pytest

from tests.integration.modules.restoring import small_snapshot
from tests.integration.playbooks.deployment import deployed
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

DATA = "/var/lib/etcd/data"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("restore"), tls=False) as deployment:
        yield deployment


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


def restore(site, path, **variables):
    return site.failures("restore", restore_from=str(path), forget="etcd", **variables)


def test_damaged_page_stops_no_member(site, snapshot, tmp_path):
    content = bytearray(snapshot.read_bytes()[:-32])
    for match in re.finditer(b"key150", bytes(content)):
        content[match.start() : match.start() + 512] = bytes(512)
    (tmp_path / "bad.db").write_bytes(content + hashlib.sha256(content).digest())
    pids = site.pids
    assert codes(restore(site, tmp_path / "bad.db")) == {"snapshot_damaged"}
    assert site.pids == pids


def test_failed_rehearsal_on_one_host_stops_no_member(site, snapshot):
    pids = site.pids
    script = '#!/bin/sh\n[ "$1" = --version ] && exec /usr/bin/etcd --version'
    site.shell("n2", f"cd /opt/etcd/bin; mv etcd real; echo '{script}' > etcd; chmod +x etcd")
    try:
        assert codes(restore(site, snapshot)) == {"rehearsal_failed"}
    finally:
        site.shell("n2", "cd /opt/etcd/bin; mv real etcd")
    assert site.pids == pids
    assert site.failures("deploy") == []


@pytest.mark.follows("restore_interrupted")
def test_compressed_database_copy_and_power_cut_between_renames(site, snapshot, tmp_path):
    archive = tmp_path / "db copy.gz"
    archive.write_bytes(gzip.compress(snapshot.read_bytes()[:-32]))
    assert codes(restore(site, archive)) == {"snapshot_damaged"}
    consent = {"restore_skip_hash_check": True}
    assert codes(restore(site, archive, restore_max_size="4KiB", **consent)) == {"snapshot_too_large"}
    assert restore(site, archive, **consent) == []
    site.on_all(f"systemctl stop etcd; mv {DATA}/member {DATA}/member.new")
    assert codes(site.failures("deploy", forget="etcd")) == {"restore_interrupted"}
    assert set(site.pids.values()) == {"0"}
    assert restore(site, archive, **consent) == []
    assert set(site.on_all("etcdctl get key299 --print-value-only").values()) == {"x" * 100}
