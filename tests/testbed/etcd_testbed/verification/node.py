# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One host of an etcd cluster, as testinfra reaches it."""

from __future__ import annotations

import json
import shlex
import time
from typing import Any

from testinfra.host import Host

DEFAULT_CLIENT_URL = "http://127.0.0.1:2379"


class Node:
    """A host and its etcd. Settings missing from the inventory come from the login's ETCDCTL_* variables."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.variables = _variables(host)

    @property
    def name(self) -> str | None:
        """The inventory hostname, or None without an inventory."""
        return self.variables.get("inventory_hostname")

    @property
    def client_url(self) -> str | None:
        return self.variables.get("etcd_client_url")

    @property
    def is_running(self) -> bool:
        return self.host.run("pgrep -x etcd").succeeded

    def ends(self, timeout: float = 30) -> bool:
        """Returns whether etcd exits within the timeout. A removed member exits after a second."""
        deadline = time.monotonic() + timeout
        while self.is_running:
            if time.monotonic() > deadline:
                return False
            time.sleep(0.5)
        return True

    def etcdctl(self, *arguments: str, own: bool = True) -> str:
        """Runs etcdctl on this host against its own member or the whole cluster, and returns the output.

        Raises AssertionError on failure.
        """
        return str(self.host.check_output(self._command(arguments, own)))

    def fails(self, *arguments: str) -> str:
        """Asserts that etcdctl fails against this member, and returns its stderr."""
        result = self.host.run(self._command(arguments, own=True))
        assert result.failed, f"etcdctl {' '.join(arguments)} succeeded: {result.stdout}"
        return str(result.stderr)

    def members(self) -> list[dict[str, Any]]:
        """Returns this member's member list, which may be stale."""
        listed: list[dict[str, Any]] = self._read_json("member", "list", "--command-timeout=5s")["members"]
        return listed

    def status(self) -> dict[str, Any]:
        """Returns this member's endpoint status, with numeric IDs."""
        response: dict[str, Any] = self._read_json("endpoint", "status")[0]["Status"]
        return response

    def hash_of_data(self, revision: int) -> int:
        """Returns this member's KV hash up to a revision. 0 means the latest."""
        return int(self._read_json("endpoint", "hashkv", "--rev", str(revision))[0]["HashKV"]["hash"])

    def data(self, prefix: str) -> dict[str, str]:
        """Returns all keys under a prefix and their values, read linearizably through this host's own etcd."""
        lines = self.etcdctl("get", "--prefix", prefix).splitlines()
        return dict(zip(lines[::2], lines[1::2], strict=True))

    def _read_json(self, *arguments: str) -> Any:
        return json.loads(self.etcdctl(*arguments, "-w", "json"))

    def _command(self, arguments: tuple[str, ...], own: bool) -> str:
        environment = {"ETCDCTL_API": "3", **self.variables.get("etcdctl_environment", {})}
        if own and self.client_url:
            environment["ETCDCTL_ENDPOINTS"] = self.client_url
        assignments = " ".join(f"{name}={shlex.quote(value)}" for name, value in environment.items())
        return f"{assignments} etcdctl {shlex.join(arguments)}"


def _variables(host: Host) -> dict[str, Any]:
    if host.backend.NAME != "ansible":
        return {}
    return dict(host.ansible.get_variables())
