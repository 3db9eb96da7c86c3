# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the role's steps on the simulated hosts, and registers their results as Ansible would."""

from __future__ import annotations

import contextlib
import json
import tempfile
from pathlib import Path
from unittest import mock

from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.etcd.plugins.action import role_step
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.consents import with_earlier_consents
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import desired_state
from ansible_collections.quorum.etcd.plugins.plugin_utils import _leases, _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import lease
from ansible_collections.quorum.etcd.plugins.plugin_utils._target import call_in_process

from tests.support.recorder import CONTROLLER, THIS_RUN, Recorder
from tests.unit.plugins.module_utils._core.role.runs import Run

from .actions import staging
from .host import BACKUP_DIR, SERVICE

CLUSTER_NAME = "orders"
_LISTS = ("accept", "restore_keys")


class Failed(Exception):
    """A step has failed the play."""

    def __init__(self, result):
        super().__init__(result.get("msg"))
        self.result = result


class Play:
    """One run of a playbook with these role variables, as a context manager.

    It calls the function `after_task` after each task. The directory `temporary` lasts until its end.
    """

    def __init__(self, site, entry_point, variables, after_task=None):
        self.site = site
        self._after_task = after_task or (lambda: None)
        self._state = Run(entry_point)
        for name in ("plan", "snapshot"):
            self._state.shared.pop(name, None)
        self._state.ca["exists"] = False
        command_line = {"arguments": [f"quorum.etcd.{entry_point}"], "omitted": []}
        for name, host in site.hosts.items():
            own = self._state.of[name]
            own["options"].update(command_line=command_line, whole_command_line=command_line)
            del own["observed"]
            own["options"].update(self._inventory(host), **_parsed(variables))
            own["options"]["desired"] = desired_state(own["options"], entry_point, check_mode=False)

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.temporary = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            stack.enter_context(mock.patch.object(_plaintext, "_own", return_value=self.temporary / "plaintext"))
            stack.enter_context(mock.patch.object(_leases, "_directory", return_value=self.temporary / "leases"))
            stack.enter_context(mock.patch.object(lease, "this_run", return_value=THIS_RUN))
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_exception):
        self._cleanup.close()

    def once(self, step, register="", **options):
        """Runs a step like a task with run_once, and returns its result. Raises Failed."""
        result = self._run(step, next(iter(self.site.hosts)), options)
        if register:
            self._state.shared[register] = result
        self._after_task()
        return result

    def everywhere(self, step, register=""):
        """Runs a step on every host. Raises Failed."""
        results = {host: self._run(step, host, {}) for host in self.site.hosts}
        for host, result in results.items() if register else ():
            self._state.of[host][register] = result
        self._after_task()

    def result(self, name):
        return self._state.shared[name]

    def _run(self, step, host, options):
        run = self._state.context(host)
        result = _Action(self, run._variables).execute(step, options)
        if result.get("failed"):
            result = with_earlier_consents(result, run.options, advice.PLAYBOOK)
        result = json.loads(json.dumps(advice.render_advice(result, advice.PLAYBOOK, keeps_remedies=True)))
        if result.get("failed"):
            raise Failed(result)
        return result

    def _inventory(self, host):
        member = host.member
        binary = self.site.binary
        return {
            "name": CLUSTER_NAME,
            "tls": False,
            "service": SERVICE,
            "address": "127.0.0.1",
            "peer_urls": [member.peer_url],
            "listen_peer_urls": [member.peer_url],
            "client_urls": [member.client_url],
            "listen_client_urls": [member.client_url],
            "data_dir": str(member.data_dir),
            "program_dir": str(binary.parent),
            "unit_binary": str(binary),
            "backup_dir": str(self.site.backup_dir),
            "backup_host_dir": BACKUP_DIR,
            "backup_schedule": "daily",
            "backup_wal_interval": 60,
            "backup_rehearse": False,
            "backup_recipients": self.site.recipients,
            "backup_identity": self.site.identity,
            "request_timeout": 10 if self.site.has_quorum else 1,
        }


def _parsed(variables):
    """Converts the values of a command line to those of the role's options."""
    parsed = {name: value.split(",") if name in _LISTS else value for name, value in variables.items()}
    return {name: True if value == "true" else value for name, value in parsed.items()}


class _Action(Recorder):
    """The action `role_step`, whose functions really run."""

    def __init__(self, play, variables):
        super().__init__(variables)
        self._play = play
        self._loader = DataLoader()

    def execute(self, step, options):
        self._arguments = {"name": step, "options": options}
        return role_step.ActionModule.execute(self, self.variables)

    def target(self, host, is_ca_host=False):
        target = super().target(host, is_ca_host)
        target.staging = lambda **options: staging(host, self._play.temporary, **options)
        return target

    def _start(self, host, requests):
        if host == CONTROLLER:
            return call_in_process(requests, self.context)
        environment = {name: value for variables in self._task.environment for name, value in variables.items()}
        return self._play.site.hosts[host].call(requests, environment)

    def _call(self, host, module, *_arguments):
        raise AssertionError(f"{host} cannot run Ansible's module {module}")
