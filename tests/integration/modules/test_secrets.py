# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passwords and keys leave no trace: in no output, no list of processes, no file and no log, and at no server that is
not proven.
"""

from __future__ import annotations

import datetime
import getpass
import grp
import json
import os
import ssl
import stat
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import trustme
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import Request, run_requests
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import PARTIAL_SUFFIX
from ansible_collections.quorum.etcd.plugins.plugin_utils import _bundle

from etcd_testbed import Cluster
from etcd_testbed.certificates import ca_of_testbed
from tests.support.ansible_playbook import run
from tests.support.hostile import ANSWER

from ..client import servers
from .driver import run_main

PASSWORD = "a-password-that-nobody-may-read"
KEY = "-----BEGIN\nthe key that nobody is to see\nEND-----\n"
TELLING = (PASSWORD.encode(), b"nobody is to see")
NOBODY_LISTENS = {"endpoints": ["http://127.0.0.1:1"], "username": "operator"}
USER = {"username": "operator", "password": PASSWORD, "request_timeout": 30}


def command_lines() -> set[bytes]:
    """Of all processes that run now."""
    found = set()
    for process in Path("/proc").glob("[0-9]*"):
        try:
            found.add((process / "cmdline").read_bytes())
        except OSError:
            continue  # it has ended meanwhile
    return found


def options_to_write_key(path: Path) -> dict[str, str]:
    """The options with which the role has host_functions write KEY to a file."""
    mine = {"owner": getpass.getuser(), "group": grp.getgrgid(os.getegid()).gr_name}
    args = {"files": [{"path": str(path), **mine}], "secrets": {str(path): KEY}}
    request = Request(name="host_files.ensure", args=args, check_mode=False, required=True)
    return {
        "sources": _bundle.function_sources(["host_files"]),
        "request": _bundle.encode({"requests": [request], "context": "playbook", "logs": False}),
    }


def holding_secrets(folder: Path, secrets: tuple[bytes, ...]) -> list[str]:
    return sorted(
        str(path.relative_to(folder))
        for path in folder.rglob("*")
        if path.is_file() and any(secret in path.read_bytes() for secret in secrets)
    )


@pytest.mark.slow
def test_no_secret_is_in_a_command_line_or_in_a_file_that_is_left(tmp_path_factory):
    """Among the files is the log of Ansible with all that it prints at its most talkative."""
    # Ansible creates a socket in TMPDIR, whose path must be short.
    tmp_path = tmp_path_factory.mktemp("secrets")
    options = options_to_write_key(tmp_path / "peer.key")
    # Anyone can decode the request.
    secrets = (*TELLING, options["request"].encode())
    unreachable = {"endpoints": [f"http://{servers.free_address()}"], "username": "operator"}
    tasks = [
        {"quorum.etcd.etcd_cluster_info": {**unreachable, "password": "{{ password }}"}, "ignore_errors": True},
        {"quorum.etcd.host_functions": {**options, "request": "{{ request }}"}},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "vars_files": ["vault.yml"], "tasks": tasks}
    (tmp_path / "vault.yml").write_text(yaml.safe_dump({"password": PASSWORD, "request": options["request"]}))
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    arguments = [str(tmp_path / "play.yml"), "-i", "localhost,", "-c", "local", "-vvvv", "--diff"]
    environment = {"TMPDIR": str(tmp_path / "tmp"), "ANSIBLE_LOG_PATH": str(tmp_path / "ansible.log")}
    (tmp_path / "tmp").mkdir()

    # Polling can miss a short process, so the interpreter also records all command lines when a module starts.
    python = tmp_path_factory.mktemp("interpreter") / "python"
    python.write_text(f'#!/bin/sh\ncat /proc/[0-9]*/cmdline >> "$0.seen" 2> /dev/null\nexec "{sys.executable}" "$@"\n')
    python.chmod(0o700)
    arguments += ["-e", f"ansible_python_interpreter={python}"]
    seen: set[bytes] = set()
    with ThreadPoolExecutor() as pool:
        playing = pool.submit(run, arguments, tmp_path, environment)
        while not playing.done():
            seen |= command_lines()
            time.sleep(0.1)

    assert [task.outcome for task in playing.result()] == ["failed", "ok"]
    seen.add(python.with_suffix(".seen").read_bytes())
    for module in (b"etcd_cluster_info", b"host_functions"):
        assert any(module in line for line in seen), "it was never seen to run"
    assert not [line for line in seen if any(secret in line for secret in secrets)]
    assert "host_functions" in (tmp_path / "ansible.log").read_text()
    assert holding_secrets(tmp_path, secrets) == ["peer.key", "vault.yml"]


WITH_SECRETS: dict[str, dict[str, Any]] = {
    "etcd_member": {**NOBODY_LISTENS, "password": PASSWORD, "name": "n1", "state": "absent"},
    "etcd_authentication": {**NOBODY_LISTENS, "password": PASSWORD, "root_password": PASSWORD},
    "etcd_ca_extend": {"path": "/nonexistent", "passphrase": PASSWORD, "key_content": KEY},
}


@pytest.mark.parametrize("module", WITH_SECRETS)
def test_no_secret_is_in_the_log_of_the_host(log_of_the_host: list[str], module: str):
    run_main(module, WITH_SECRETS[module])
    assert "Invoked" in str(log_of_the_host)
    assert not [secret for secret in TELLING if secret.decode() in str(log_of_the_host)]


def test_no_secret_of_a_function_is_in_its_result_or_in_the_log_of_the_host(log_of_the_host: list[str], tmp_path: Path):
    calls: dict[str, dict[str, Any]] = {
        "ca_info.read_cas": {"path": str(tmp_path), "decrypted_keys": {"ca": KEY}},
        "ca_files.write_cas": {"keys": {str(tmp_path / "ca.key"): KEY}, "mode": "0600"},
    }
    requests = [
        Request(name=name, args={**args, "passphrase": PASSWORD}, check_mode=False, required=True)
        for name, args in calls.items()
    ]
    results = run_requests(requests, "playbook", logs=True)
    assert log_of_the_host == ["Invoked ca_files.write_cas"]
    assert not [secret for secret in TELLING if secret.decode() in results]


@pytest.mark.etcd(size=1)
def test_a_snapshot_is_private_from_its_first_byte_on(etcd_cluster: Cluster, tmp_path: Path, monkeypatch):
    modes: dict[str, set[int]] = {}
    os_open = os.open

    def record_modes() -> None:
        for path in tmp_path.iterdir():
            modes.setdefault(path.name, set()).add(stat.S_IMODE(path.stat().st_mode))

    def open_and_record(*arguments: Any, **options: Any) -> int:
        descriptor = os_open(*arguments, **options)
        record_modes()
        return descriptor

    before = os.umask(0)
    try:
        with monkeypatch.context() as patched:
            patched.setattr(os, "open", open_and_record)
            taken = run_main("etcd_snapshot", {**etcd_cluster.connection, "dest": str(tmp_path / "etcd.db")})
    finally:
        os.umask(before)
    record_modes()
    assert taken.changed
    assert f"etcd.db{PARTIAL_SUFFIX}" in modes
    assert set().union(*modes.values()) == {0o600}


# -- who gets a password -----------------------------------------------------------------------------------------------

PAST = datetime.datetime(2020, 1, 1, tzinfo=datetime.timezone.utc)
LONG_PAST = datetime.datetime(2019, 1, 1, tzinfo=datetime.timezone.utc)
CERTIFICATES = {
    "proven": lambda: ca_of_testbed().issue_cert("127.0.0.1"),
    "of an unknown CA": lambda: trustme.CA().issue_cert("127.0.0.1"),
    "for another host": lambda: ca_of_testbed().issue_cert("elsewhere.example"),
    "expired": lambda: ca_of_testbed().issue_cert("127.0.0.1", not_before=LONG_PAST, not_after=PAST),
}


def context_of(certificate: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    CERTIFICATES[certificate]().configure_cert(context)
    context.set_alpn_protocols(["h2", "http/1.1"])
    return context


@pytest.fixture
def ca(tmp_path: Path) -> str:
    path = tmp_path / "ca.pem"
    ca_of_testbed().cert_pem.write_to_path(path)
    return str(path)


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.parametrize("certificate", CERTIFICATES)
def test_only_a_server_with_a_good_certificate_is_sent_anything(ca: str, certificate: str, transport: str):
    came: list[bytes] = []
    with servers.server(lambda connection: came.append(connection.recv(65536)), context_of(certificate)) as address:
        options = {**USER, "endpoints": [f"https://{address}"], "ca_cert": ca, "transport": transport}
        assert run_main("etcd_cluster_info", options).error
    assert any(came) is (certificate == "proven")


@pytest.mark.filterwarnings("error::pytest.PytestUnhandledThreadExceptionWarning")
def test_a_url_without_tls_that_a_secured_server_names_gets_no_password(ca: str):
    came: list[bytes] = []
    with servers.server(lambda connection: came.append(connection.recv(65536))) as elsewhere:
        members = [{"ID": "8"}, {"ID": "9", "name": "n9", "clientURLs": [f"http://{elsewhere}"]}]
        body = json.dumps({**ANSWER, "header": {"cluster_id": "7", "member_id": "8"}, "members": members})
        with servers.server(servers.http("200 OK", "application/json", body), context_of("proven")) as address:
            options = {**USER, "endpoints": [f"https://{address}"], "ca_cert": ca}
            (silent,) = [one for one in run_main("etcd_cluster_info", options)["members"] if one["name"] == "n9"]
    assert silent["error"]["code"] == "tls_error"
    assert came == []
