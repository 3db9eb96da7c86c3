# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs a client's files on its host, and reloads the client."""

from __future__ import annotations

import os
import pwd
import stat
import time
import typing as t
from dataclasses import dataclass

from ..._client.errors import PREFLIGHT_FAILED, RESTART_FAILED, EtcdError
from ..._core.config.client_config import manifest_problem, with_flags
from ..host.atomic import remove
from ..host.file_facts import text_of
from ..host.host_files import Access, Difference, Directory, File, ensure_files
from ..host.programs import Runner
from ..host.user_command import run_user_command
from ..service.dependencies import sparing_etcd
from ..service.static_pod import StaticPod

# Exists from before the first file changes until the client has been reloaded.
RELOAD_MARKER = ".reload-pending"
_OPTIONAL, _REQUIRED = "optional\n", "required\n"
_POLL_SECONDS = 0.5
_IF_SLOW = "Check the client, or raise etcd_cluster_wait_timeout"


@dataclass(frozen=True)
class Client:
    """`contents` and `secrets` are by file name. The client reads its `live_files` again without a reload."""

    directory: str
    owner: str
    contents: t.Mapping[str, str]
    secrets: t.Mapping[str, str]
    live_files: t.Sequence[str]
    reload_command: t.Sequence[str]
    health_command: t.Sequence[str]
    manifest: str
    flags: t.Mapping[str, str]
    force_reload: bool


class Delivery:
    """Observes the host when it is created. Raises EtcdError, HostFileProblem and OSError."""

    def __init__(self, client: Client, run: Runner) -> None:
        self._client, self._run = client, run
        self._files = _files(client)
        self._marker = f"{client.directory}/{RELOAD_MARKER}"
        self._manifest, self._new_manifest = _manifests(client)
        exists = os.path.isdir(client.directory)
        self._directories = [] if exists or not self._files else [Directory(client.directory, _own_access(0o755))]
        self.differences = ensure_files(self._directories, self._files, check=True)
        if self._manifest != self._new_manifest:
            self.differences += (_manifest_difference(client.manifest, self._manifest, self._new_manifest),)
        marker = text_of(self._marker)
        is_new = bool(self._files) and not any(os.path.lexists(file.path) for file in self._files)
        self._is_first = is_new and not self._manifest
        self._was_optional = marker == _OPTIONAL and not self._manifest
        self.was_interrupted = marker is not None
        live = {f"{client.directory}/{name}" for name in client.live_files}
        is_stale = client.force_reload or self.was_interrupted or any(one.path not in live for one in self.differences)
        self.needs_reload = is_stale and bool(client.reload_command or self._manifest)

    def request_reload(self, check: bool) -> bool:
        """Makes the next `apply` reload an installed client. Returns whether that is a change."""
        can_reload = bool(self._client.reload_command or self._manifest)
        is_due = can_reload and not self.was_interrupted
        if is_due and not check:
            ensure_files([], [File(self._marker, _REQUIRED.encode(), _own_access(0o644))])
        return is_due

    def apply(self, seconds: float) -> str:
        """Returns a warning, or an empty string."""
        # A client gets its first files before it is installed, so it need not be there to reload.
        is_optional = self._was_optional or (self._is_first and not self._is_healthy(seconds))
        text = _OPTIONAL if is_optional else _REQUIRED
        marker = [File(self._marker, text.encode(), _own_access(0o644))] if self.needs_reload else []
        ensure_files(self._directories, marker)
        ensure_files([], self._files)
        problem = self._reload(seconds) if self.needs_reload else None
        if self.needs_reload and not (problem or is_optional):
            problem = self._wait_until_healthy(seconds)
        if problem and not is_optional:
            raise EtcdError(
                RESTART_FAILED,
                f"the files in {self._client.directory} are installed, but {problem.rstrip('.')}",
                next_step="Check the client's log, then run this again. It reloads this host first.",
            )
        remove(self._marker)
        return f"The first files in {self._client.directory} are installed, but {problem}" if problem else ""

    def _reload(self, seconds: float) -> str | None:
        if not self._manifest:
            return run_user_command(sparing_etcd(self._run, self._client.reload_command), seconds, _IF_SLOW)
        pod = StaticPod(self._client.manifest)
        if self._manifest == self._new_manifest:
            pod.restart(seconds)
        else:
            pod.replace(self._new_manifest, seconds)
        return None

    def _is_healthy(self, seconds: float) -> bool:
        command = self._client.health_command
        return bool(command) and not run_user_command(command, seconds, _IF_SLOW)

    def _wait_until_healthy(self, seconds: float) -> str | None:
        deadline = time.monotonic() + seconds
        while self._client.health_command:
            problem = run_user_command(self._client.health_command, max(deadline - time.monotonic(), 1), _IF_SLOW)
            if not problem:
                break
            if time.monotonic() >= deadline:
                return f"the client is not healthy {seconds:.0f} s after its reload: {problem}"
            time.sleep(_POLL_SECONDS)
        return None


def _own_access(mode: int) -> Access:
    return Access(str(os.geteuid()), str(os.getegid()), mode)


def _is_private(path: str) -> bool:
    """Such a file may hold a password that the new content no longer has."""
    return os.path.isfile(path) and not os.stat(path).st_mode & stat.S_IROTH


def _manifest_difference(path: str, old: str, new: str) -> Difference:
    """Only the changed lines, because the others may hold secrets."""
    pairs = [pair for pair in zip(old.splitlines(True), new.splitlines(True)) if pair[0] != pair[1]]
    before, after = map("".join, zip(*pairs))
    return Difference(path, before, after, is_content=True)


def _files(client: Client) -> list[File]:
    """Sorted by name, so that the certificate and its key are renamed in direct succession."""
    try:
        user = pwd.getpwuid(int(client.owner)) if client.owner.isdigit() else pwd.getpwnam(client.owner)
        group = str(user.pw_gid)
    except KeyError:
        if not client.owner.isdigit():
            message = f"there is no user {client.owner}"
            next_step = "Create the user, or correct the client's owner in etcd_cluster_clients."
            raise EtcdError(PREFLIGHT_FAILED, message, next_step=next_step) from None
        group = client.owner
    return [
        File(
            f"{client.directory}/{name}",
            text.encode("utf-8"),
            Access(client.owner, group, 0o600 if name in client.secrets else 0o644),
            "secret" if name in client.secrets or _is_private(f"{client.directory}/{name}") else "",
        )
        for name, text in sorted({**client.contents, **client.secrets}.items())
    ]


def _manifests(client: Client) -> tuple[str, str]:
    """The current and the desired manifest. Both are empty until the pod is installed."""
    current = (text_of(client.manifest) if client.manifest else "") or ""
    problem = manifest_problem(current, client.flags) if current else ""
    if problem:
        raise EtcdError(PREFLIGHT_FAILED, f"{client.manifest} {problem}", next_step="Add it to the manifest.")
    return current, with_flags(current, client.flags)
