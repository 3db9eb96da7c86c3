# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files written by released versions open in full, and new files keep the fields that those versions read."""

from __future__ import annotations

import base64
import json
import subprocess
import sys
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.sources import process_settings
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.x509 import read_certificate
from ansible_collections.quorum.etcd.plugins.module_utils._functions.ca_info import read_cas
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import write_record
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.file_facts import (
    CertificateSpec,
    why_certificate_is_due,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import (
    read_last_run,
    write_last_run,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service_environment import (
    read_environment_file,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import job_program

from tests.integration.modules.driver import call_function, run_main


def load(path):
    return json.loads(path.read_text())


def test_snapshot_and_record_open(snapshot, record):
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "state": "verified", "keep": 1})
    assert run["snapshot"] == {**load(record), "path": str(snapshot), "is_stale": None}
    assert not run.warnings


def test_record_gains_only_the_version_and_unknown_values(snapshot, record):
    before = load(record)
    write_record(read_snapshot(str(snapshot)))
    assert load(record) == {**before, "path": str(snapshot), "format_version": 1, "is_stale": None}


@pytest.mark.parametrize("name", ["backups", "failed"])
def test_last_run_opens_and_gains_only_the_version(stored, name):
    path = stored / "cc66e10" / name / "last_run.json"
    before = load(path)
    assert read_last_run(str(path.parent)) == before
    write_last_run(str(path.parent), **before)
    assert load(path) == {**before, "format_version": 1}


@pytest.mark.parametrize(("name", "seconds_left"), [("held", 420), ("released", 0)])
def test_lease_opens_and_gains_only_the_version(stored, name, seconds_left):
    path = stored / f"cc66e10/leases/{name}.lease"
    before = load(path)
    lease = lease_file.update_lease(str(path.parent), name, lambda found, _now: found)
    assert lease.seconds_left(lease.renewed_at) == seconds_left
    assert load(path) == {**before, "format_version": 1}


def test_backup_conf_drives_a_backup(stored, run_backup, connections, snapshot, capsys):
    expected = json.loads((stored / "cc66e10/backup.conf").read_text().partition("\n")[2])["connection"]
    expected["endpoints"] = tuple(expected["endpoints"])
    assert run_backup() == 0
    assert {name: getattr(connections[0], name) for name in expected} == expected
    assert len(list(snapshot.parent.glob("*.db"))) == 2
    assert not capsys.readouterr().err


def test_zipped_program_reads_and_versions_last_run(tmp_path, snapshot):
    """Without connection settings the backup fails, so the program carries the previous backup over."""
    archive, settings, status = tmp_path / "backup.pyz", tmp_path / "backup.conf", snapshot.with_name("last_run.json")
    archive.write_bytes(base64.b64decode(job_program()))
    settings.write_text(json.dumps({"directory": str(snapshot.parent)}))
    previous = load(status)["newest"]
    assert subprocess.run([sys.executable, "-I", "-S", archive, settings], check=False).returncode == 1
    assert (load(status)["format_version"], load(status)["newest"]) == (1, previous)


@pytest.fixture
def host(stored):
    return stored / "ac6f989/host"


@pytest.fixture
def now(host, monkeypatch):
    """Sets the clock to one day after the certificates were issued."""
    seconds = read_certificate((host / "pki/server.crt").read_bytes()).not_before + 86400
    monkeypatch.setattr(time, "time", lambda: seconds)
    return seconds


def test_ca_directory_can_sign_and_matches_the_host(stored, host, now):
    run = call_function(read_cas, path=stored / "ac6f989/ca")
    assert (run["exists"], run["problems"], run["keys"]) == (True, [], {"ca": "plain", "peer-ca": "plain"})
    assert run["bundles"] == {name: (host / f"pki/{name}.crt").read_text() for name in ("ca", "peer-ca")}
    # A different value would restart every member.
    assert run["trust_mark"] == read_environment_file(str(host / "etcd.env"))["QUORUM_ETCD_TRUST"]


@pytest.mark.parametrize(("kind", "ca"), [("server", "ca"), ("peer", "peer-ca"), ("client", "ca")])
def test_host_certificates_need_no_renewal(host, now, kind, ca):
    names = () if kind == "client" else ("192.0.2.1", "n1", "localhost", "127.0.0.1", "::1")
    wanted = CertificateSpec(
        str(host / f"pki/{kind}.crt"), names, key=str(host / f"pki/{kind}.key"), ca=(host / f"pki/{ca}.crt").read_text()
    )
    assert not why_certificate_is_due(wanted, now)


@pytest.mark.parametrize("name", ["etcd.env", "first_start.env"])
def test_every_environment_variable_is_read(host, name):
    lines = [line for line in (host / name).read_text().splitlines() if not line.startswith("#")]
    assert [f'{key}="{value}"' for key, value in read_environment_file(str(host / name)).items()] == lines


def test_data_directory_is_found_in_the_settings(host):
    assert process_settings((), read_environment_file(str(host / "etcd.env")))["data-dir"] == "/var/lib/etcd/data"
