# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evidence that a host gives about a stopped member."""

from __future__ import annotations

import json
import os
import socket
import time
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence import ports, process
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence.collect import Subject, collect_evidence
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service

from tests.unit.plugins.module_utils._operations.data import test_offline as offline

REQUEST = {
    **dict.fromkeys(("manifest", "clients_beside"), ""),
    **dict.fromkeys(("log_files", "listen_urls", "probe_urls"), ()),
    "probe_files": {},
    "certificates": {},
    "unit": "etcd",
    "timeout": 5,
}
CRC = '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}'


@pytest.fixture(autouse=True)
def _no_name_resolves(monkeypatch):
    def fail(*_arguments, **_options):
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    monkeypatch.setattr(socket, "getaddrinfo", fail)


@pytest.fixture
def disk(tmp_path):
    made = offline.Disk(tmp_path)
    made.read()
    return made


def evidence(disk, line="", logged=0.0, settings=None, peer_urls=()):
    def run(command):
        record = json.dumps({"__REALTIME_TIMESTAMP": f"{logged * 1e6:.0f}", "MESSAGE": line})
        return 0, record * ("--output=json" in command), ""

    return collect_evidence(
        run, REQUEST, Subject(Service(state="failed"), str(disk.data_dir), "", settings or {}, list(peer_urls)), 0
    )


@pytest.mark.parametrize(("offset", "is_newer"), [(-60, True), (60, False)])
def test_files_that_have_changed_since_the_failure(disk, offset, is_newer):
    found = evidence(disk, CRC, time.time() + offset)
    assert (found["data_is_newer"], found["damage"], found["last_index"]) == (is_newer, [], 6)


def test_files_that_were_moved_into_place_right_after_the_failure(disk):
    for path in disk.wal.parent.rglob("*"):
        os.utime(path, (1, 1))
    assert evidence(disk, CRC, disk.wal.stat().st_ctime - 0.01)["data_is_newer"]


def test_a_file_that_cannot_be_opened_is_an_error(disk):
    (disk.wal / "0000000000000001-0000000000000009.wal").mkdir()
    with pytest.raises(IsADirectoryError):
        evidence(disk)


def test_the_wal_has_the_promotion_that_the_database_lacks(disk, monkeypatch):
    described = offline.described
    monkeypatch.setattr(offline, "described", lambda one: {**described(one), "isLearner": one.is_learner})
    disk.database({3: [offline.FIRST, replace(offline.SECOND, is_learner=True)]})
    assert [one["is_learner"] for one in evidence(disk)["members"]] == [False] * 3
    next(disk.wal.iterdir()).write_bytes(b"damaged")
    assert [one["is_learner"] for one in evidence(disk)["members"]] == [False, True]


def test_a_wal_with_a_wrong_checksum_has_no_span(disk):
    assert evidence(disk)["wal_span"]
    segment = next(disk.wal.iterdir())
    content = bytearray(segment.read_bytes())
    content[content.index(b"peerURLs")] ^= 1
    segment.write_bytes(content)
    assert evidence(disk)["wal_span"] is None


def test_the_stored_members_are_looked_up(disk):
    assert list(evidence(disk)["unresolved"]) == ["n1", "n2"]
    assert ports.unresolved_names(["unix://socket"], 1) == {}


@pytest.mark.parametrize(("inventory", "missing"), [("192.0.2.1", []), ("192.0.2.2", ["192.0.2.1"])])
def test_an_advertised_address_is_missing_only_if_the_inventory_has_replaced_it(disk, inventory, missing):
    settings = {"listen-peer-urls": "https://0.0.0.0:2380", "initial-advertise-peer-urls": "https://192.0.2.1:2380"}
    assert evidence(disk, settings=settings, peer_urls=[f"https://{inventory}:2380"])["missing_addresses"] == missing


def test_only_the_certificates_in_use_are_read():
    subject = Subject(Service(), "", "", {"cert-file": "/etc/etcd/pki/server.crt"}, [])
    assert [subject.uses(f"{directory}/pki/client.crt") for directory in ("/etc/etcd", "/new")] == [True, False]
    assert subject._replace(settings={}).uses("/new/pki/client.crt")


def test_the_open_files_of_a_process():
    found = process.open_files(os.getpid())
    assert 3 <= found["count"] < found["limit"]
    assert process.open_files(0) is None
