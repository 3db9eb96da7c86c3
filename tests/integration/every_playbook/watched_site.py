# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site whose playbooks run with -vvvv and --diff, and whose output and log are searched for secrets."""

from __future__ import annotations

import os
from contextlib import contextmanager
from pathlib import Path

from tests.integration.playbooks.client_site import CLIENT_HOSTS, PREPARE, ClientSite
from tests.support.leaks import PEM_LABEL, key_lines, leaks
from tests.support.site import hosts_with_systemd
from tools.ansible_warnings import LOG_VARIABLE

# The stdout callback of the tests prints every result as JSON. This one adds what users see.
DEFAULT_CALLBACK = '''
from ansible.plugins.callback import default

DOCUMENTATION = """
name: also_default
type: aggregate
short_description: The default output
description: The default output.
extends_documentation_fragment: [default_callback, result_format_callback]
"""


class CallbackModule(default.CallbackModule):
    CALLBACK_TYPE, CALLBACK_NAME, CALLBACK_NEEDS_ENABLED = "aggregate", "also_default", False
'''
KEYS_ON_HOST = "find /etc -name '*.key' -type f -exec cat {} +"


class WatchedSite(ClientSite):
    def __init__(self, folder, hosts, members):
        super().__init__(folder, hosts, members)
        self.succeeded = set()
        # The label also finds keys that are never stored.
        self._secrets = {PEM_LABEL: "a private key"}
        self.leaks = []
        callbacks = folder / "ansible" / "plugins" / "callback"
        callbacks.mkdir(parents=True)
        (callbacks / "also_default.py").write_text(DEFAULT_CALLBACK)

    def plant(self, description):
        """Returns a new secret, which no later run may print."""
        secret = f"planted-{os.urandom(8).hex()}"
        self._secrets[secret] = description
        return secret

    def run(self, playbook, *options, **variables):
        log = Path(os.environ[LOG_VARIABLE])
        start = log.stat().st_size if log.exists() else 0
        tasks = super().run(playbook, "-vvvv", *options, **variables)
        if variables.get("exit_code") == 0:
            self.succeeded.add(playbook)
        logged = log.read_bytes()[start:].decode(errors="replace")
        self._collect_keys()
        for text in (self.output, logged):
            assert "PLAY RECAP" in text
            assert "Using module file" in text
        found = {**leaks(logged, self._secrets), **leaks(self.output, self._secrets)}
        self.leaks += [(Path(playbook).stem, *options, description, text) for description, text in found.items()]
        return tasks

    def _collect_keys(self):
        texts = {f"a key on {name}": self.shell(name, KEYS_ON_HOST) for name in self.containers}
        texts.update({f"{path.name} on the controller": path.read_text() for path in self.folder.rglob("*ca.key")})
        self._secrets.update({line: place for place, text in texts.items() for line in key_lines(text)})


@contextmanager
def watched_site(folder, members, spares):
    with hosts_with_systemd(folder, *members, *spares, CLIENT_HOSTS[0]) as hosts:
        assert {host["ansible_connection"] for host in hosts.values()} == {"ssh"}, "This test needs an SSH client."
        site = WatchedSite(folder, hosts, members)
        site.on_clients(PREPARE)
        yield site
