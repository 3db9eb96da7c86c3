# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd process on the client's machine that joins and leaves the cluster through the etcd_member module."""

from __future__ import annotations

import os
import secrets
import shutil
import socket
import threading
import time
from types import TracebackType
from typing import Any
from urllib.parse import urlsplit

from antithesis.assertions import always, reachable, sometimes

from etcd_testbed import session
from etcd_testbed.ports import PORTS
from etcd_testbed.remote import RemoteCluster
from tests.integration.modules.driver import Run, ensure
from tests.robustness.template.system import RECOVERY_SECONDS, members, original_members

PAUSE_SECONDS = 0.2


class NoEtcd(Exception):
    """No etcd binary is available for the new member. The message says how to provide one."""


class Newcomer:
    """A context manager for a temporary member. The member is always removed on exit, unless the quorum stays lost."""

    def __init__(self, cluster: RemoteCluster) -> None:
        self._cluster = cluster
        self._program = shutil.which("etcd")
        if self._program is None:
            raise NoEtcd("no etcd is on PATH; add the folder that holds it")
        host = _own_address(cluster.endpoints[0])
        self.name = f"newcomer-{secrets.token_hex(4)}"
        self.peer_url, self.client_url = (f"http://{host}:{PORTS.take()}" for _ in range(2))
        self._folder = session.current().new_directory()
        self._log = self._folder / "log"
        self._leaving = threading.Event()

    def __enter__(self) -> Newcomer:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._leaving.set()
        remove(self._cluster, self.peer_url)

    def join(self) -> bool:
        """Adds, starts and promotes the member. Returns False if faults prevented that."""
        identity = {"name": self.name, "peer_urls": [self.peer_url]}
        registered = _run_etcd_member(self._cluster, **identity)
        if not registered.ok:
            return False
        reachable("a member is added")
        self._start(registered["environment"])
        promoted = _run_etcd_member(self._cluster, state="promoted", **identity)
        sometimes(promoted.ok, "a new member gets its vote")
        if not promoted.ok:
            print(f"{self.name} said last: {self._log.read_text(errors='replace')[-500:]}", flush=True)
        if promoted.ok:
            record = members(self._cluster).get(self.peer_url)
            is_voter = record is not None and not record["isLearner"]
            always(is_voter, "who was promoted is listed as a voter", {"record": record})
        return promoted.ok

    def _start(self, identity: dict[str, str]) -> None:
        environment = {
            **os.environ,
            "ETCD_DATA_DIR": str(self._folder / "data"),
            "ETCD_LISTEN_PEER_URLS": self.peer_url,
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": self.peer_url,
            "ETCD_LISTEN_CLIENT_URLS": self.client_url,
            "ETCD_ADVERTISE_CLIENT_URLS": self.client_url,
            **identity,
        }
        threading.Thread(target=self._keep_running, args=(environment,), name=self.name, daemon=True).start()

    def _keep_running(self, environment: dict[str, str]) -> None:
        """Restarts etcd whenever it exits, like an init system. A joining etcd exits if it finds no quorum at first."""
        supervisor = session.current()
        while not self._leaving.is_set():
            pid = supervisor.spawn([str(self._program)], environment, self._log)
            while supervisor.exit_code(pid) is None and not self._leaving.wait(PAUSE_SECONDS):
                pass


def remove(cluster: RemoteCluster, peer_url: str) -> bool:
    """Removes the member with this peer URL, retrying during faults. Returns False on timeout."""
    deadline = time.monotonic() + RECOVERY_SECONDS
    while not (removed := _run_etcd_member(cluster, state="absent", peer_urls=[peer_url])).ok:
        if time.monotonic() > deadline:
            print(f"{peer_url} is still a member: {removed.message}", flush=True)
            return False
        time.sleep(PAUSE_SECONDS)
    always(peer_url not in members(cluster), "who was removed is not listed", {"peer URL": peer_url})
    return True


def remove_leftovers(cluster: RemoteCluster) -> None:
    """Removes the members that killed drivers left behind. The rest of the cluster must be healthy."""
    originals = original_members(cluster)
    leftovers = {url: record for url, record in members(cluster).items() if url not in originals}

    def has_joined(url: str) -> tuple[bool, bool]:
        return not leftovers[url]["isLearner"], bool(leftovers[url]["name"])

    # No voter can be removed while a member is joining, so remove the joining members first.
    remaining = [url for url in sorted(leftovers, key=has_joined) if not remove(cluster, url)]
    always(not remaining, "what a killed driver left behind can be removed", {"remaining": remaining})


def _run_etcd_member(cluster: RemoteCluster, **options: Any) -> Run:
    run = ensure(None, endpoints=cluster.endpoints, **options)
    print(f"etcd_member {options}: {run}", flush=True)
    return run


def _own_address(endpoint: str) -> str:
    """Returns the local IP address from which this machine reaches the endpoint."""
    parts = urlsplit(endpoint)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        # Connecting a UDP socket sends nothing. It only makes the kernel choose a route.
        probe.connect((parts.hostname, parts.port))
        return str(probe.getsockname()[0])
