# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""probes, with real files and a port of the test's own."""

import base64
import os
import socket
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import probes

from tests.integration.modules.driver import call_function
from tests.unit.plugins.module_utils._operations.scripted_cluster import Clock


@pytest.fixture
def server():
    """A socket that has a port, but refuses connections until it listens."""
    with socket.socket() as found:
        found.bind(("127.0.0.1", 0))
        yield found


def await_port(server, timeout):
    host, port = server.getsockname()
    return call_function(probes.await_port, host=host, port=port, timeout=timeout, message="It is closed.")


def test_binary_file_is_read_from_the_home_directory(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "file").write_bytes(bytes(range(256)))
    content = call_function(probes.read_file, path="~/file")["content"]
    assert base64.b64decode(content, validate=True) == bytes(range(256))


@pytest.mark.parametrize(("function", "name"), [(probes.read_file, "path"), (probes.free_space, "directory")])
def test_failure_names_the_missing_path(tmp_path, function, name):
    result = call_function(function, **{name: tmp_path / "missing"})
    assert (result.ok, f"{tmp_path}/missing: No such file" in result.message) == (False, True)


def test_free_space_excludes_the_reserve_of_root(tmp_path, monkeypatch):
    usage = SimpleNamespace(f_bavail=2, f_bfree=3, f_frsize=512, f_bsize=4096)
    monkeypatch.setattr(os, "statvfs", lambda _path: usage)
    assert call_function(probes.free_space, directory=tmp_path)["free"] == 1024


def test_port_is_awaited_until_it_opens(server, monkeypatch):
    pauses = []

    def listen(seconds):
        pauses.append(seconds)
        server.listen()

    monkeypatch.setattr(probes, "time", SimpleNamespace(monotonic=lambda: sum(pauses), sleep=listen))
    assert (await_port(server, 9).changed, len(pauses)) == (False, 1)


def test_closed_port_fails_with_the_message_after_the_timeout(server, monkeypatch):
    clock = Clock()
    monkeypatch.setattr(probes, "time", clock)
    result = await_port(server, 2)
    assert (result.ok, result.message, sum(clock.pauses)) == (False, "It is closed.", pytest.approx(2, abs=0.1))
