# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests a member's candidate binary, settings and certificates with a temporary etcd."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import socket
import subprocess
import time
import typing as t
from dataclasses import dataclass

from ..._core.service.etcd_log import failure_cause, last_rejection
from ..._core.service.listen_addresses import LOOPBACK
from ..._core.service.preflight import TLS_FILES, PreflightFailed, correction_step, optional_settings, settings_named_in
from ..._core.service.trial_settings import TrialSettings, settings_outside_unit
from ..._core.service.unit_check import service_values
from ..host.scratch import NoSpace, scratch_directory
from ..host.system_facts import find_user, group_id
from ..host.throwaway import Account, NotReady, NotStarted, Throwaway, log_path, run_throwaway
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
    """The binary, settings, unit and account to test before a member starts with them.

    All paths are those of the installed files. `staged` maps some of them to the files that will replace them.
    """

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
        """Returns the staged file that will replace `path`, or else `path` itself; empty without a path."""
        if not path:
            return ""
        return self.staged.get(path, path)


def run_trial(candidate: Candidate, seconds: float) -> list[str]:
    """Tests a configuration with a temporary etcd, and raises PreflightFailed if it does not work.

    Returns a warning if the test was skipped for lack of disk space.
    """
    try:
        _Trial(candidate, time.monotonic() + seconds).run()
    except NotStarted as error:
        raise PreflightFailed(str(error), _BINARY_STEP) from error
    except NoSpace as error:
        return [f"The configuration was not tried with a temporary etcd: {error}."]
    return []


class _Trial:
    """A test of one configuration with temporary etcd processes, which ends at a `time.monotonic` deadline."""

    def __init__(self, candidate: Candidate, deadline: float) -> None:
        self._candidate = candidate
        self._deadline = deadline
        self._binary = candidate.file(candidate.program)
        self._service_account = _service_account(candidate)
        self._disks = [candidate.settings.get(name, "") for name in ("ETCD_DATA_DIR", "ETCD_WAL_DIR")]
        self._version = self._read_version()

    def run(self) -> None:
        """Tests the configuration. Raises PreflightFailed, with the settings to correct if they can be identified."""
        settings = settings_outside_unit(self._candidate.settings, self._candidate.unit, self._candidate.staged)
        failure = self._attempt(settings)
        if not failure:
            return
        bad_settings: list[str] = []
        # Only the log of a failed start counts. A failed probe quotes its URL and files, which need not be the cause.
        if isinstance(failure.__cause__, NotReady):
            bad_settings = settings_named_in(failure.logged, settings)
        if not bad_settings:
            bad_settings = self._find_bad_settings(settings)
        message = f"a trial of etcd {self._version} with the new configuration failed: {failure}".rstrip(".")
        next_step = correction_step(bad_settings) if bad_settings else failure.next_step
        raise PreflightFailed(message, next_step)

    def _find_bad_settings(self, settings: t.Mapping[str, str]) -> list[str]:
        """Returns the settings that make the temporary etcd fail; empty if they cannot be identified.

        Repeats the test without each optional setting, until the deadline.
        """
        names = optional_settings(settings)

        def passes_without(omitted: t.Container[str]) -> bool:
            rest = {name: value for name, value in settings.items() if name not in omitted}
            return time.monotonic() < self._deadline and not self._attempt(rest)

        if not names or not passes_without(names):
            return []
        # If no single omission helps, several settings are wrong.
        return [name for name in names if passes_without([name])] or names

    def _read_version(self) -> str:
        """Returns the version that the new binary prints when the service user runs it."""
        with contextlib.ExitStack() as stack:
            directory = stack.enter_context(scratch_directory(_DISK_BYTES, self._disks))
            etcd = stack.enter_context(run_throwaway([self._binary, "--version"], directory, {}, self._service_account))
            try:
                code = etcd.process.wait(self._deadline - time.monotonic())
            except subprocess.TimeoutExpired as error:
                raise PreflightFailed(f"{self._binary} --version did not finish in time", _BINARY_STEP) from error
            output = etcd.output()
        version = re.search(r"etcd Version: (\S+)", output)
        if not version:
            raise NotStarted(f"{self._binary} reports no etcd version (exit code {code}): {_exit_cause(output)}")
        return version[1]

    def _attempt(self, settings: t.Mapping[str, str]) -> PreflightFailed | None:
        """Starts and probes a temporary etcd with these settings. Returns the failure, or None if it works."""
        with scratch_directory(_DISK_BYTES, self._disks) as directory, contextlib.ExitStack() as stack:
            trial = TrialSettings(settings, self._version, directory, log_path(directory), lambda: _reserve_port(stack))
            self._copy_tls_files(trial)
            # etcd reports readiness here as it does to systemd.
            notify = stack.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK))
            notify.bind(os.path.join(directory, "notify"))
            variables = (word.partition("=") for word in service_values(self._candidate.unit, "Environment"))
            environment = {
                **trial.environment,
                # GODEBUG decides which certificates and cipher suites Go accepts.
                **{name: value for name, _equals, value in variables if name == "GODEBUG"},
                "NOTIFY_SOCKET": notify.getsockname(),
            }
            etcd = stack.enter_context(run_throwaway([self._binary], directory, environment, self._service_account))
            try:
                self._exercise(etcd, trial, notify)
            except PreflightFailed as failure:
                return failure
        return None

    def _copy_tls_files(self, trial: TrialSettings) -> None:
        """Copies the TLS files to the temporary etcd's directory, or links them if the role does not own them."""
        # Copies are needed because the live keys may still belong to a former service user.
        copy_or_link = shutil.copyfile if self._candidate.copy_tls_files else os.symlink
        for name in filter(trial.environment.get, TLS_FILES):
            source = self._candidate.file(self._candidate.settings[name])
            try:
                copy_or_link(source, trial.environment[name])
            except OSError as error:
                raise PreflightFailed(f"cannot read {source}: {error.strerror}", correction_step([name])) from error

    def _exercise(self, etcd: Throwaway, trial: TrialSettings, notify: socket.socket) -> None:
        """Waits until the temporary etcd is ready, and probes it. Raises PreflightFailed with the cause in its log."""
        candidate = self._candidate
        try:
            etcd.wait_until(lambda: _why_not_ready(etcd, notify), self._deadline)
            probe(trial, candidate.file(candidate.client_cert), candidate.file(candidate.client_key))
        except (NotReady, PreflightFailed) as error:
            # etcd closes a connection before it logs the reason.
            with contextlib.suppress(subprocess.TimeoutExpired):
                etcd.process.wait(_LOG_DELAY_SECONDS)
            output = etcd.output()
            if etcd.process.returncode is not None:
                cause = _exit_cause(output)
                is_tls_error = re.search("tls:|x509:|PEM|asn1:", cause)
                # If a setting is the cause, `run` finds it and replaces this step.
                next_step = correction_step(suspect_tls_files(trial)) if is_tls_error else _BINARY_STEP
            elif isinstance(error, PreflightFailed):
                cause = last_rejection(output.splitlines())
                next_step = error.next_step
            else:
                cause = failure_cause(output.splitlines())
                next_step = "Check the load of the host and etcd_cluster_settings, or raise etcd_cluster_wait_timeout."
            message = f"{error}; etcd logged: {cause}" if cause else str(error)
            raise PreflightFailed(trial.with_originals(message), next_step, trial.with_originals(cause)) from error


def _exit_cause(output: str) -> str:
    """Returns the cause of a failure from etcd's output, or else the start of its last line."""
    return failure_cause(output.splitlines()) or output.rpartition("\n")[2][:_OUTPUT_CHARACTERS] or "no output"


def _why_not_ready(etcd: Throwaway, notify: socket.socket) -> str:
    """Returns an empty string if etcd has reported readiness on the socket, and otherwise the text for a timeout.

    Raises NotReady if etcd floods its log.
    """
    with contextlib.suppress(BlockingIOError):
        if b"READY=1" in notify.recv(4096):
            return ""
    # An etcd that cannot publish itself retries without a pause, and its log would fill the disk.
    if len(etcd.output()) > _MAX_LOG_CHARACTERS:
        raise NotReady("it keeps logging errors")
    return "it was not ready"


def _reserve_port(stack: contextlib.ExitStack) -> int:
    """Returns a free loopback port, and keeps a socket bound to it until `stack` is closed.

    While the socket is bound but not listening, etcd can bind its port and the kernel assigns it to no other.
    """
    sock = stack.enter_context(socket.socket())
    sock.bind((LOOPBACK, 0))
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return int(sock.getsockname()[1])


def _service_account(candidate: Candidate) -> Account | None:
    """Returns the user and groups that systemd would give the service; None if they are the caller's."""
    if not (candidate.user or candidate.group):
        return None
    name = candidate.user or str(os.geteuid())
    try:
        user = find_user(name)
        gid = group_id(candidate.group) if candidate.group else user.pw_gid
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
            groups.append(group_id(group))
    return Account(user.pw_uid, gid, tuple(groups))
