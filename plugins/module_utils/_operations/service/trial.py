# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests a member's candidate binary, settings and certificates with a temporary etcd."""

from __future__ import annotations

import contextlib
import grp
import os
import pwd
import re
import shutil
import socket
import subprocess
import time
import typing as t
from dataclasses import dataclass

from ..._core.service.etcd_log import failure_cause, last_rejection
from ..._core.service.listen_addresses import LOOPBACK
from ..._core.service.preflight import TLS_FILES, PreflightFailed, correction, named_in, optional_settings
from ..._core.service.trial_settings import TrialSettings, outside_unit
from ..._core.service.unit_check import service_values
from ..host.scratch import NoSpace, scratch_directory
from ..host.throwaway import Account, NotReady, NotStarted, Throwaway, log_path, running
from .trial_probes import probe, suspect_tls_files

# Two preallocated WAL segments, the database and a margin.
_DISK_BYTES = 192 * 1024 * 1024
_BINARY_STEP = "Check the binary: etcd_cluster_archive, etcd_cluster_packages or etcd_cluster_program_dir."
_ACCOUNT_STEP = "Correct etcd_cluster_system_user or etcd_cluster_system_group."
_OUTPUT_CHARACTERS = 300
_MAX_LOG_CHARACTERS = 512 * 1024
_LOG_DELAY_SECONDS = 0.1


@dataclass(frozen=True)
class Candidate:
    """All paths are live paths. `staged` maps some of them to the files that will replace them."""

    program: str
    settings: t.Mapping[str, str]
    staged: t.Mapping[str, str]
    unit: str = ""
    user: str | None = None
    group: str | None = None
    client_cert: str | None = None
    client_key: str | None = None
    copy_tls_files: bool = True

    def file(self, path: str | None) -> str:
        return self.staged.get(path, path) if path else ""


def run_trial(candidate: Candidate, seconds: float) -> list[str]:
    """Returns warnings. Raises PreflightFailed."""
    try:
        _Trial(candidate, time.monotonic() + seconds).run()
    except NotStarted as error:
        raise PreflightFailed(str(error), _BINARY_STEP) from error
    except NoSpace as error:
        return [f"The configuration was not tried with a temporary etcd: {error}."]
    return []


class _Trial:
    def __init__(self, candidate: Candidate, deadline: float) -> None:
        self._candidate = candidate
        self._deadline = deadline
        self._binary = candidate.file(candidate.program)
        self._account = _account(candidate)
        self._disks = [candidate.settings.get(name, "") for name in ("ETCD_DATA_DIR", "ETCD_WAL_DIR")]
        self._version = self._read_version()

    def run(self) -> None:
        settings = outside_unit(self._candidate.settings, self._candidate.unit, self._candidate.staged)
        failure = self._attempt(settings)
        if failure:
            # A failed probe quotes its URL and files, which need not be the cause.
            is_start = isinstance(failure.__cause__, NotReady)
            names = (named_in(failure.logged, settings) if is_start else []) or self._find_bad_settings(settings)
            raise PreflightFailed(
                f"a trial of etcd {self._version} with the new configuration failed: {failure}".rstrip("."),
                correction(names) if names else failure.next_step,
            )

    def _find_bad_settings(self, settings: t.Mapping[str, str]) -> list[str]:
        """Finds the wrong setting by repeating the trial without each one, until the deadline."""
        names = optional_settings(settings)

        def passes_without(omitted: t.Container[str]) -> bool:
            rest = {name: value for name, value in settings.items() if name not in omitted}
            return time.monotonic() < self._deadline and not self._attempt(rest)

        if not names or not passes_without(names):
            return []
        # If no single omission helps, several settings are wrong.
        return [name for name in names if passes_without([name])] or names

    def _read_version(self) -> str:
        with contextlib.ExitStack() as stack:
            directory = stack.enter_context(scratch_directory(_DISK_BYTES, self._disks))
            etcd = stack.enter_context(running([self._binary, "--version"], directory, {}, self._account))
            try:
                code = etcd.process.wait(self._deadline - time.monotonic())
            except subprocess.TimeoutExpired as error:
                raise PreflightFailed(f"{self._binary} --version did not finish in time", _BINARY_STEP) from error
            output = etcd.output()
        version = re.search(r"etcd Version: (\S+)", output)
        if not version:
            raise NotStarted(f"{self._binary} reports no etcd version (exit code {code}): {_cause(output)}")
        return version[1]

    def _attempt(self, settings: t.Mapping[str, str]) -> PreflightFailed | None:
        with scratch_directory(_DISK_BYTES, self._disks) as directory, contextlib.ExitStack() as stack:
            trial = TrialSettings(settings, self._version, directory, log_path(directory), lambda: _reserve_port(stack))
            self._copy_tls_files(trial)
            # etcd reports readiness here as it does to systemd.
            notify = stack.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK))
            notify.bind(os.path.join(directory, "notify"))
            variables = (word.partition("=") for word in service_values(self._candidate.unit, "Environment"))
            environment = {
                **trial.environment,
                # It decides which certificates and cipher suites Go accepts.
                **{name: value for name, _equals, value in variables if name == "GODEBUG"},
                "NOTIFY_SOCKET": notify.getsockname(),
            }
            etcd = stack.enter_context(running([self._binary], directory, environment, self._account))
            try:
                self._exercise(etcd, trial, notify)
            except PreflightFailed as failure:
                return failure
        return None

    def _copy_tls_files(self, trial: TrialSettings) -> None:
        """The live keys may still belong to a former service user. Files that the role does not own are linked."""
        place = shutil.copyfile if self._candidate.copy_tls_files else os.symlink
        for name in filter(trial.environment.get, TLS_FILES):
            source = self._candidate.file(self._candidate.settings[name])
            try:
                place(source, trial.environment[name])
            except OSError as error:
                raise PreflightFailed(f"cannot read {source}: {error.strerror}", correction([name])) from error

    def _exercise(self, etcd: Throwaway, trial: TrialSettings, notify: socket.socket) -> None:
        candidate = self._candidate
        try:
            etcd.wait_until(lambda: _pending(etcd, notify), self._deadline)
            probe(trial, candidate.file(candidate.client_cert), candidate.file(candidate.client_key))
        except (NotReady, PreflightFailed) as error:
            # etcd closes a connection before it logs the reason.
            with contextlib.suppress(subprocess.TimeoutExpired):
                etcd.process.wait(_LOG_DELAY_SECONDS)
            output = etcd.output()
            if etcd.process.returncode is not None:
                cause = _cause(output)
                is_tls = re.search("tls:|x509:|PEM|asn1:", cause)
                # If a setting is the cause, `run` finds it and replaces this step.
                step = correction(suspect_tls_files(trial)) if is_tls else _BINARY_STEP
            elif isinstance(error, PreflightFailed):
                cause, step = last_rejection(output.splitlines()), error.next_step
            else:
                cause = failure_cause(output.splitlines())
                step = "Check the load of the host and etcd_cluster_settings, or raise etcd_cluster_wait_timeout."
            message = f"{error}; etcd logged: {cause}" if cause else str(error)
            raise PreflightFailed(trial.with_originals(message), step, trial.with_originals(cause)) from error


def _cause(output: str) -> str:
    return failure_cause(output.splitlines()) or output.rpartition("\n")[2][:_OUTPUT_CHARACTERS] or "no output"


def _pending(etcd: Throwaway, notify: socket.socket) -> str:
    with contextlib.suppress(BlockingIOError):
        if b"READY=1" in notify.recv(4096):
            return ""
    # An etcd that cannot publish itself retries without a pause, and its log would fill the disk.
    if len(etcd.output()) > _MAX_LOG_CHARACTERS:
        raise NotReady("it keeps logging errors")
    return "it was not ready"


def _reserve_port(stack: contextlib.ExitStack) -> int:
    """While the socket is bound but not listening, etcd can bind its port and the kernel assigns it to no other."""
    sock = stack.enter_context(socket.socket())
    sock.bind((LOOPBACK, 0))
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return int(sock.getsockname()[1])


def _account(candidate: Candidate) -> Account | None:
    """The credentials that systemd would give the service; None if they are the caller's."""
    if not (candidate.user or candidate.group):
        return None
    name = candidate.user or str(os.geteuid())
    try:
        user = pwd.getpwuid(int(name)) if name.isdecimal() else pwd.getpwnam(name)
        gid = _gid(candidate.group) if candidate.group else user.pw_gid
    except KeyError as error:
        raise PreflightFailed(f"the service user or group does not exist: {error.args[0]}", _ACCOUNT_STEP) from error
    if (user.pw_uid, gid) == (os.geteuid(), os.getegid()):
        return None
    if os.geteuid():
        raise PreflightFailed(f"only root can start etcd as {name}", "Run the task with become.")
    groups = os.getgrouplist(user.pw_name, gid)
    for group in service_values(candidate.unit, "SupplementaryGroups"):
        # The name may contain a specifier, or be one that the candidate unit removes.
        with contextlib.suppress(KeyError):
            groups.append(_gid(group))
    return Account(user.pw_uid, gid, tuple(groups))


def _gid(group: str) -> int:
    return int(group) if group.isdecimal() else grp.getgrnam(group).gr_gid
