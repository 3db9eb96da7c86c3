# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a member with the new files that were staged beside its current ones, and rolls back if that fails."""

from __future__ import annotations

import contextlib
import os
import time
import typing as t

from ..._client.errors import RESTART_FAILED, ROLLBACK_FAILED, ROLLBACK_UNSAFE, ROLLED_BACK, EtcdError
from ..._client.net.addresses import parse_endpoint
from ..._client.net.tcp import open_tcp
from ..._core.config.sources import settings_not_in_effect
from ..._core.rollout import rollback
from ..._core.service.etcd_log import failure_cause
from ..host.proc import command_line, environment, is_executed, open_binary, replaced_binary
from ..host.programs import Runner, binary_version
from ..host.restart_loop import find_running_service
from ..host.service import find_service
from ..host.service_environment import read_environment_file
from .dependents import record_dependents
from .staged_files import ACTIVATED, ROLLING_BACK, STAGED, STARTING, Change, previous_path, rejected_path
from .unit_control import NotReady, change_links, log_since, restart_unit, run_job, systemctl

# When `start` restarts a service that has a process.
ALWAYS = "always"
IF_CHANGED = "if_changed"
UNLESS_READY = "unless_ready"

# An etcd that cannot join its cluster listens for a moment before it exits.
_POLL_SECONDS = 2.0
_CONNECT_SECONDS = 5.0
_RETRY = (
    "Correct or revert the setting that the member's log (journalctl) objects to, or run quorum.etcd.status for a "
    "diagnosis. Then run this again."
)
_FIX_FORWARD = (
    "The new files stay in place. Correct the setting that the member's log (journalctl) objects to, and run "
    "quorum.etcd.deploy. Or rebuild the member with quorum.etcd.replace."
)


class Activation:
    """The switch of one member to its staged binary and configuration, with a rollback if etcd does not start.

    Each wait lasts at most `seconds`. Methods raise EtcdError and OSError.
    """

    def __init__(self, run: Runner, change: Change, seconds: float) -> None:
        self._run = run
        self._change = change
        self._seconds = seconds
        self._unit = change.service

    def activate(self, peer_urls: t.Sequence[str]) -> bool:
        """Moves the member's staged files into place for its next start, and returns whether anything changed.

        Also records what a rollback needs. `peer_urls` are those in the member list; empty if they are unknown.
        """
        change = self._change
        if not os.path.exists(change.record):
            return False
        service = find_service(self._run, self._unit)
        if change.phase == STAGED:
            change.previous.settings = self._rollback_settings()
            binary = replaced_binary(service.pid)
            # Another cluster that already runs the new binary may not start with the previous one.
            if binary and binary not in change.staged and os.path.exists(binary) and not is_executed(binary):
                with open_binary(service.pid) as running:
                    change.keep_binary(binary, running)
        has_new_binary = change.phase == STAGED and bool(change.previous.binary)
        if not (change.staged or change.directories or has_new_binary):
            return False
        change.previous.peer_urls = list(peer_urls)
        change.previous.pid = service.pid
        change.previous.time = time.time()
        change.activate()
        change.save_phase(STARTING)
        if not service.is_known or not os.path.isdir(os.path.join(change.data_dir, "member")):
            # A new member has no working configuration to return to.
            change.commit()
        return True

    def start(self, restart: str, peer_urls: t.Sequence[str], listen_urls: t.Sequence[str]) -> bool:
        """Makes the staged files live, enables and starts the unit, and returns whether anything changed.

        `restart` is ALWAYS, IF_CHANGED or UNLESS_READY. Waits only until etcd listens, because readiness may depend on
        other members.
        """
        service = find_running_service(self._run, self._unit)
        if restart == UNLESS_READY and service.state == "active":
            self._change.discard()
            return False
        has_changed = self.activate(peer_urls)
        verb = "restart" if has_changed or restart == ALWAYS else "start"
        record_dependents(self._run, self._unit)
        try:
            if not service.is_enabled:
                change_links(self._run, "enable", "--no-reload", self._unit)
            systemctl(self._run, "daemon-reload")
            self._run_until_listening(verb, listen_urls)
            self._verify_settings()
        except EtcdError as error:
            raise self.handle_failure(error) from error
        return verb == "restart" or not service.pid or not service.is_enabled

    def commit(self, only: t.Container[str] | None) -> list[str]:
        """Moves staged files into place without a restart, deletes their old versions, and returns the changed paths.

        `only` limits this to some paths. If a start with new files is still unverified, it is finished and verified
        first or, if `only` is given, nothing is done.
        """
        if self._change.phase == STARTING:
            if only is not None:
                return []  # they become live when the member is started
            self._finish_start()
        paths = self._change.activate(only)
        if any(path.endswith(".service") for path in paths):
            systemctl(self._run, "daemon-reload")
        self._change.commit()
        return paths

    def resolve(self) -> None:
        """Cleans up after a replacement of the member's files that failed or was interrupted.

        Restores the previous files if etcd has not restarted with the new ones and that is safe. Otherwise finishes the
        start or the rollback that was in progress.
        """
        change = self._change
        change.discard()
        if change.phase == STAGED:
            return
        if change.phase == ROLLING_BACK:
            raise self.roll_back("an earlier run was interrupted during a rollback")
        service = find_service(self._run, self._unit)
        was_not_restarted = service.state == "active" and service.pid == change.previous.pid
        if (change.phase == ACTIVATED or was_not_restarted) and not self._storage_obstacle(()):
            change.restore()
            change.commit()
            if service.needs_reload or was_not_restarted:
                systemctl(self._run, "daemon-reload")
        else:
            systemctl(self._run, "daemon-reload")
            self._finish_start()

    def verify_start(self) -> None:
        """Raises EtcdError unless etcd, after a start with new files, has their settings and serves its new URLs."""
        if self._change.phase != STARTING:
            return
        self._verify_settings()
        for urls in rollback.urls_to_verify(self._change.previous.settings, self._rollback_settings()):
            if not any(map(_listens, urls)):
                raise EtcdError(RESTART_FAILED, f"etcd advertises {', '.join(urls)}, but nothing listens there")

    def handle_failure(
        self, error: EtcdError, verify: t.Callable[[], object] | None = None, versions: t.Sequence[str] = ()
    ) -> EtcdError:
        """Rolls back after a failed start, unless etcd is only slow or no file changed. Returns the error to report."""
        change = self._change
        if change.phase == STAGED:
            return error
        cause = error.message
        if isinstance(error, NotReady):
            log = log_since(self._run, self._unit, change.previous.time)
            if not rollback.is_isolated(log, _idle_seconds(change.data_dir)):
                return EtcdError(
                    RESTART_FAILED,
                    f"{cause}. It is still starting, so it was not rolled back",
                    next_step="Run this again to continue, with a higher etcd_cluster_wait_timeout. If it never "
                    "becomes ready, run quorum.etcd.deploy with the previous variables.",
                )
            cause = f"{cause}, and cannot reach the other members: {failure_cause(log)}"
        return self.roll_back(cause, verify, versions)

    def roll_back(
        self, cause: str, verify: t.Callable[[], object] | None = None, versions: t.Sequence[str] = ()
    ) -> EtcdError:
        """Restarts the member with its previous files where that is safe. Returns the error to report.

        `verify` raises EtcdError unless the member is healthy. `versions` are the storage versions of the cluster.
        """
        change = self._change
        previous = self._change.previous
        if change.phase == STAGED:
            return EtcdError(RESTART_FAILED, cause, next_step=_RETRY)
        obstacle = rollback.identity_obstacle(previous.settings, self._rollback_settings(), previous.peer_urls)
        obstacle = obstacle or self._storage_obstacle(versions)
        if obstacle:
            change.commit()
            return EtcdError(ROLLBACK_UNSAFE, f"{cause}. A rollback is not safe: {obstacle}", next_step=_FIX_FORWARD)
        change.save_phase(ROLLING_BACK)
        change.restore_binary()
        change.restore()
        binary_note = ""
        if previous.binary:
            binary_note = f" The new binary was moved to {rejected_path(previous.binary)}."
        try:
            restart_unit(self._run, self._unit, self._seconds)
            if verify:
                verify()
        except EtcdError as error:
            message = f"{cause}. The previous files were restored, but the member has not recovered: {error.message}"
            outcome = EtcdError(ROLLBACK_FAILED, message, next_step=(error.next_step or _RETRY) + binary_note)
        else:
            message = f"{cause}. The change was rolled back, and the member runs with its previous files"
            outcome = EtcdError(ROLLED_BACK, message, next_step=_RETRY + binary_note)
        change.commit()
        return outcome

    def _verify_settings(self) -> None:
        """Raises EtcdError if the running etcd has other settings than those in its settings file.

        A drop-in can override the settings file, and a configuration file makes etcd ignore it.
        """
        pid = find_service(self._run, self._unit).pid
        if not self._change.settings_file:
            return
        wanted = read_environment_file(self._change.settings_file)
        if not wanted or not pid:
            return
        try:
            names = settings_not_in_effect(wanted, command_line(pid)[1:], environment(pid))
        except FileNotFoundError:
            return  # it has exited, which the health check reports
        if names:
            raise EtcdError(
                RESTART_FAILED,
                f"etcd has started with other values than those in {self._change.settings_file}: {', '.join(names)}",
                next_step=f"Remove what overrides them (systemctl cat {self._unit}), then run this again.",
            )

    def _finish_start(self) -> None:
        """Waits until etcd is ready, verifies it, and deletes the previous files. A failure may lead to a rollback."""
        try:
            run_job(self._run, "start", self._unit, self._seconds, self._change.previous.time)
            self.verify_start()
        except EtcdError as error:
            raise self.handle_failure(error) from error
        self._change.commit()

    def _run_until_listening(self, verb: str, urls: t.Sequence[str]) -> None:
        """Starts or restarts the unit, as `verb` says, and waits until etcd is ready or listens at one of the URLs."""
        since = time.time()
        deadline = time.monotonic() + self._seconds
        if verb == "restart":
            systemctl(self._run, "restart", "--no-block", self._unit)
        while True:
            try:
                return run_job(self._run, "start", self._unit, _POLL_SECONDS, since)
            except NotReady as error:
                if any(map(_listens, urls)):
                    return None
                if time.monotonic() >= deadline:
                    message = f"start {self._unit}: it does not listen at {', '.join(urls)} after {self._seconds:.0f} s"
                    raise NotReady(RESTART_FAILED, message, next_step=error.next_step) from None

    def _rollback_settings(self) -> dict[str, str]:
        """Returns the URLs and directories in the live settings file, which decide whether a rollback is safe."""
        return rollback.relevant_settings(read_environment_file(self._change.settings_file))

    def _storage_obstacle(self, versions: t.Sequence[str]) -> str:
        """Returns why the previous binary cannot read the data; empty if it can, or if the binary is unchanged.

        `versions` are storage versions to consider in addition to those in the local database.
        """
        change = self._change
        binary = previous_path(change.previous.binary or change.program)
        if not os.path.exists(binary):
            # A new binary in another directory leaves the previous one in its place.
            has_moved = f"path={change.program} " not in find_service(self._run, self._unit).property_value("ExecStart")
            if not (has_moved or "etcd" in map(os.path.basename, change.previous.created)):
                return ""
            binary = change.program
        # Only a rollback needs the database readers, which are slow to compile.
        from ..data.database_file import read_database  # pylint: disable=import-outside-toplevel

        database = read_database(change.data_dir)
        local_versions = (database.storage_version, database.cluster_version) if database else ()
        return rollback.storage_obstacle(binary_version(self._run, binary), filter(None, (*local_versions, *versions)))


def _listens(url: str) -> bool:
    """Returns whether the URL's host and port accept a TCP connection."""
    address = parse_endpoint(url)
    try:
        open_tcp(address.host, address.port, time.monotonic() + _CONNECT_SECONDS).close()
    except OSError:
        return False
    return True


def _idle_seconds(data_dir: str) -> float:
    """Returns the time since the database or an incoming snapshot was last written."""
    # A file that disappears meanwhile also shows activity.
    with contextlib.suppress(OSError), os.scandir(os.path.join(data_dir, "member", "snap")) as entries:
        return time.time() - max((entry.stat().st_mtime for entry in entries), default=0.0)
    return 0.0
