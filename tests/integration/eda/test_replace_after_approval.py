# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member stays down, a person is shown the plan, and only the approval of that person replaces the member: with the
rulebook and the playbook as they are shipped, ansible-rulebook, and hosts with an init system.
"""

from __future__ import annotations

import json
import os
import queue
import signal
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import yaml

from etcd_testbed.gateway import Gateway
from etcd_testbed.ports import PORTS
from tests.support.ansible_playbook import ROOT, run
from tests.support.site import Site, hosts_with_systemd

from .programs import ansible_rulebook, environment, needs_java

EXTENSION = ROOT / "extensions" / "eda"
RULEBOOK = "replace_after_approval.yml"
PATIENCE = ("once_after: 10 minutes", "once_after: 1 seconds")
"""How long a member is down before somebody is asked: as it is shipped, and here."""
TOKEN = "of-this-test"
PKI = "/etc/etcd/pki"
FILES = {"ca_cert": "ca.crt", "client_cert": "client.crt", "client_key": "client.key"}
SECONDS_TO_TELL = 480


class Chat:
    """Where a person reads what is told."""

    def __init__(self) -> None:
        self.told: queue.Queue[str] = queue.Queue()
        told = self.told

        class Hook(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                told.put(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
                self.send_response(200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *_: object) -> None:
                """Says nothing."""

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Hook)
        self.url = f"http://127.0.0.1:{self._server.server_port}/"

    def __enter__(self) -> Chat:
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown()
        self._server.server_close()

    def next(self) -> str:
        return self.told.get(timeout=SECONDS_TO_TELL)


class WatchedSite(Site):
    """Its first three hosts are a cluster, which a rulebook watches from here."""

    def deploy(self) -> None:
        self.play("deploy")
        for name in FILES.values():
            (self.folder / name).write_text(self.shell("n1", f"cat {PKI}/{name}") + "\n")

    @property
    def endpoint(self) -> str:
        return f"https://{self.address('n1')}:2379"

    def members(self) -> set[str]:
        """By n1's own word."""
        context = ssl.create_default_context(cafile=str(self.folder / FILES["ca_cert"]))
        context.load_cert_chain(self.folder / FILES["client_cert"], self.folder / FILES["client_key"])
        return {member["name"] for member in Gateway(self.endpoint, tls=lambda: context).member_list()}


@pytest.fixture
def site(tmp_path: Path) -> Iterator[WatchedSite]:
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3", "n4") as hosts:
        site = WatchedSite(tmp_path, hosts, ["n1", "n2", "n3"])
        site.deploy()
        yield site


@contextmanager
def rulebook_runs(folder: Path, settings: dict[str, Any]) -> Iterator[None]:
    """The rulebook watches from this folder, with the files from docs/integrations/events.md."""
    folder.mkdir()
    for file in (EXTENSION / "replace_after_approval").iterdir():
        (folder / file.name).write_text(file.read_text())
    shipped = (EXTENSION / "rulebooks" / RULEBOOK).read_text()
    assert PATIENCE[0] in shipped
    (folder / RULEBOOK).write_text(shipped.replace(*PATIENCE))
    assert settings.keys() == yaml.safe_load((folder / "settings.yml").read_text()).keys()
    (folder / "settings.yml").write_text(yaml.safe_dump(settings))
    command = [str(ansible_rulebook()), "-r", RULEBOOK, "-i", "localhost.yml", "--vars", "settings.yml"]
    # What it leaves there when it is ended goes with the test.
    temporary = folder.with_name("temporary")
    temporary.mkdir()
    with (folder / "log").open("w") as log, subprocess.Popen(
        command,
        cwd=folder,
        env={**environment(), "TMPDIR": str(temporary)},
        stdout=log,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as process:
        try:
            yield
        except queue.Empty:
            pytest.fail(f"nobody was told anything; ansible-rulebook said:\n{(folder / 'log').read_text()}")
        finally:
            os.killpg(process.pid, signal.SIGTERM)


def approve(question: str, member: str) -> None:
    """Runs the command that stands in the question, for this member."""
    (command,) = [line for line in question.splitlines() if "| curl " in line]
    subprocess.run(["sh", "-c", command.replace("n3", member)], env={**os.environ, "TOKEN": TOKEN}, check=True)


def test_the_address_of_the_chat_is_shown_to_nobody(tmp_path: Path):
    for file in (EXTENSION / "replace_after_approval").iterdir():
        (tmp_path / file.name).write_text(file.read_text())
    secret = "http://127.0.0.1:1/hooks/that-nobody-may-know"
    settings = {
        **yaml.safe_load((tmp_path / "settings.yml").read_text()),
        "endpoints": ["http://127.0.0.1:1"],
        "inventory": "nobody,",
        "chat_url": secret,
    }
    (tmp_path / "settings.yml").write_text(yaml.safe_dump(settings))
    variables = json.dumps({"member": "n3", "is_approved": False})
    playbook = str(tmp_path / "replace_and_tell.yml")
    ended = run(["-vvvv", "-i", str(tmp_path / "localhost.yml"), playbook, "-e", variables], tmp_path)
    assert ended[-1].outcome == "failed"
    assert "chat_url" in ended[-1].result["msg"]
    assert "that-nobody-may-know" not in repr(ended)


@needs_java
@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_a_member_that_stays_down_is_replaced_once_a_person_has_approved_the_plan(site: WatchedSite):
    site.shell("n3", "systemctl stop etcd")
    site.group = ["n1", "n2", "n4"]
    site.write_inventory()
    with Chat() as chat:
        settings = {
            "endpoints": [site.endpoint],
            **{option: str(site.folder / name) for option, name in FILES.items()},
            "inventory": str(site.inventory),
            "chat_url": chat.url,
            "approval_port": PORTS.take(),
            "approval_token": TOKEN,
        }
        with rulebook_runs(site.folder / "rulebook", settings):
            question = chat.next()
            assert "- n3  remove" in question
            assert "+ n4  add as a learner" in question
            assert site.members() == {"n1", "n2", "n3"}

            approve(question, "n1")
            assert chat.next().startswith("The etcd member n1 is healthy")
            assert site.members() == {"n1", "n2", "n3"}

            approve(question, "n3")
            assert chat.next().startswith("The etcd member n3 was replaced.")
            assert site.members() == {"n1", "n2", "n4"}
