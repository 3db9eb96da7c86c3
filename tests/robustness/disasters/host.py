# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member of the test bed as a host of the role: its files, its timers' jobs, and the functions that run on it."""

from __future__ import annotations

import contextlib
import copy
import io
import json
import os
import shutil
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.jobs import STATE_DIR
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import run_requests
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_jobs

from tests.support.archives import ArchivingHost
from tests.support.module_results import default_result

SERVICE = "etcd-of-nobody"
BACKUP_DIR = "/var/backups/etcd-of-nobody"
_PROGRAMS = {"systemctl": '#!/bin/sh\necho "$UNIT_PROPERTIES"\n', "journalctl": "#!/bin/sh\n"}


class Host:
    """A host whose files, other than the member's data, are below `root`. It uploads to the directory `prefix`.

    `inspections` keeps the results of host_info, which would take a third of the time. Clear it after a change.
    """

    def __init__(self, member, root, prefix, recipients):
        self.member = member
        self.root = root
        self.clock_error = 0
        self.is_cut_off = False
        self.inspections = {}
        self._prefix = prefix
        self._recipients = recipients
        self._programs = root.with_name("programs")
        for directory in (prefix, self._programs):
            directory.mkdir(parents=True, exist_ok=True)
        for name, text in _PROGRAMS.items():
            (self._programs / name).write_text(text)
            (self._programs / name).chmod(0o755)
        self.reinstall()
        self.configure()

    @property
    def is_configured(self):
        return (self.root / "etc").exists()

    @property
    def backup_dir(self):
        return self.jobs.backups

    def reinstall(self):
        """Deletes all files but the member's data."""
        shutil.rmtree(self.root, ignore_errors=True)
        data_dir = self.member.data_dir
        upload = ["cp", "{path}", f"{self._prefix}/{{name}}"]
        self.jobs = ArchivingHost(
            self.root, {}, data_dir, offsite_command=upload, keep=3, wal_dir="", recipients=self._recipients
        )
        self.jobs.settings["data_dir"] = str(data_dir)
        # All hosts have the same paths, and the controller has none of them.
        self._paths = {
            BACKUP_DIR: str(self.jobs.backups),
            f"{STATE_DIR}/{SERVICE}-archive": str(self.jobs.state_dir),
            STATE_DIR: f"{self.root}/state",
            "/etc/": f"{self.root}/etc/",
        }

    def configure(self):
        """Creates the files by which the role recognizes its own member and timers."""
        unit = f"systemd/system/{SERVICE}"
        files = dict.fromkeys(("etcd/etcd.env", f"{unit}.service", f"{unit}-backup.timer", f"{unit}-archive.timer"), "")
        files[f"{unit}-backup.service"] = f"[Service]\nExecStart=python3 backup.pyz {self.jobs.config('backup')}\n"
        for name, text in files.items():
            path = self.root / "etc" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

    def mark_ready(self):
        """Deletes the files that the unit deletes once the member is ready."""
        self.root.joinpath("etc/etcd/unfinished").unlink(missing_ok=True)
        self.member.data_dir.joinpath("restore.snapshot").unlink(missing_ok=True)
        self.inspections.clear()

    def run_job(self, job, endpoints):
        """Runs a timer's job. It may fail, as on a member without quorum."""
        reachable = [self.member.client_url] if self.is_cut_off else endpoints
        self.jobs.settings["connection"] = {"endpoints": reachable, "request_timeout": 1 if self.is_cut_off else 10}
        path = self.jobs.config(job)
        if job == "archive":
            settings = json.loads(self.root.joinpath("archive.conf").read_text())
            settings.update(client_urls=[self.member.client_url], request_timeout=1 if self.is_cut_off else 10)
            self.root.joinpath("archive.conf").write_text(json.dumps(settings))
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()) as errors:
            scheduled_jobs.main([path])
        return errors.getvalue().strip()

    def call(self, requests, environment=None):
        """Runs functions like `Target.call`, but in this process, with the host's paths and a stand-in for systemd."""
        results = []
        for request in requests:
            results.append(self._result(request, environment or {}))
            if request["required"] and results[-1].get("failed"):
                break
        return results

    def _result(self, request, environment):
        file, _dot, function = request["name"].partition(".")
        # The lease has no part in the choice of the data.
        if file == "host_lease":
            return default_result(file, function)
        text = json.dumps(request)
        if file != "host_info":
            return self._run(text, environment)
        if text not in self.inspections:
            self.inspections[text] = self._run(text, environment)
        return copy.deepcopy(self.inspections[text])

    def _run(self, request_text, environment):
        for seen, real in self._paths.items():
            request_text = request_text.replace(f'"{seen}', f'"{real}')
        path = os.pathsep.join([str(self._programs), os.environ["PATH"]])
        with mock.patch.dict(os.environ, environment, PATH=path, UNIT_PROPERTIES=self._unit_properties()):
            text = run_requests([json.loads(request_text)], PLAYBOOK, logs=False)
        for seen, real in self._paths.items():
            text = text.replace(real, seen)
        (result,) = json.loads(text)
        assert "traceback" not in result, result["traceback"]
        return result

    def _unit_properties(self):
        if not self.is_configured:
            return "LoadState=not-found\nActiveState=inactive"
        state = "active" if self.member.is_running else "inactive"
        return f"LoadState=loaded\nUnitFileState=enabled\nActiveState={state}\nMainPID={self.member.pid or 0}"
