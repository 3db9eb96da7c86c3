# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the TLS and settings files of an application that uses etcd, and reloads that application."""

from __future__ import annotations

import os
import stat
import time
import typing as t
from dataclasses import dataclass, field

from ..._client.errors import PREFLIGHT_FAILED, RESTART_FAILED, EtcdError
from ..._core.config.client_config import manifest_problem, with_flags
from ..host import git_ignore
from ..host.atomic import remove
from ..host.file_facts import read_text_if_exists
from ..host.host_files import Access, Difference, Directory, File, ensure_files, protect_secrets
from ..host.programs import Runner
from ..host.system_facts import find_user
from ..host.user_command import run_user_command
from ..service.dependencies import without_starting_etcd
from ..service.static_pod import StaticPod
from .credentials import secret_texts

# Exists from before the first file changes until the client has been reloaded.
RELOAD_MARKER = ".reload-pending"
# The content of that file, which says whether the reload must succeed.
_OPTIONAL = "optional\n"
_REQUIRED = "required\n"
_POLL_SECONDS = 0.5
_IF_SLOW = "Check the client, or raise etcd_cluster_wait_timeout"


@dataclass(frozen=True)
class Client:
    """The desired files of an application that uses etcd, and how to reload it.

    `contents` and `secrets` are by file name. The client reads its `live_files` again without a reload.
    """

    directory: str
    owner: str = "root"
    contents: t.Mapping[str, str] = field(default_factory=dict)
    secrets: t.Mapping[str, str] = field(default_factory=dict)
    live_files: t.Sequence[str] = ()
    reload_command: t.Sequence[str] = ()
    health_command: t.Sequence[str] = ()
    manifest: str = ""
    flags: t.Mapping[str, str] = field(default_factory=dict)
    force_reload: bool = False


class Delivery:
    """The installation of an etcd client's files on this host, and the reload of that client.

    The constructor only compares the host with the desired state. Raises EtcdError, HostFileProblem and OSError.
    """

    def __init__(self, client: Client, run: Runner) -> None:
        self._client = client
        self._run = run
        self._files = _desired_files(client)
        self._secrets = secret_texts(client.directory, client.secrets)
        self._reload_marker = f"{client.directory}/{RELOAD_MARKER}"
        self._manifest, self._new_manifest = _manifests(client)
        exists = os.path.isdir(client.directory)
        self._directories: list[Directory] = []
        if self._files and not exists:
            self._directories.append(Directory(client.directory, _own_access(0o755)))
        self.differences = ensure_files(self._directories, self._files, check=True)
        if self._manifest != self._new_manifest:
            self.differences += (_manifest_difference(client.manifest, self._manifest, self._new_manifest),)
        marker = read_text_if_exists(self._reload_marker)
        is_new = bool(self._files) and not any(os.path.lexists(file.path) for file in self._files)
        self._is_first_delivery = is_new and not self._manifest
        self._was_reload_optional = marker == _OPTIONAL and not self._manifest
        self.was_interrupted = marker is not None
        reread_paths = {f"{client.directory}/{name}" for name in client.live_files}
        has_unread_change = any(difference.path not in reread_paths for difference in self.differences)
        is_stale = client.force_reload or self.was_interrupted or has_unread_change
        self.needs_reload = is_stale and bool(client.reload_command or self._manifest)

    def request_reload(self, check: bool) -> bool:
        """Writes a marker file, unless `check` is set, so that the next delivery of files reloads the client.

        Returns False, and writes nothing, if the marker already exists or there is no way to reload the client.
        """
        can_reload = bool(self._client.reload_command or self._manifest)
        is_due = can_reload and not self.was_interrupted
        if is_due and not check:
            ensure_files([], [File(self._reload_marker, _REQUIRED.encode(), _own_access(0o644))])
        return is_due

    def apply(self, seconds: float) -> str:
        """Installs the client's files and, if necessary, reloads it and waits until it is healthy.

        Returns a warning if the reload fails for a client that may not be installed yet, and otherwise an empty string.
        Any other failed reload raises EtcdError.
        """
        # A client gets its first files before it is installed, so it need not be there to reload.
        is_reload_optional = self._was_reload_optional or (self._is_first_delivery and not self._is_healthy(seconds))
        marker_files = []
        if self.needs_reload:
            marker_text = _OPTIONAL if is_reload_optional else _REQUIRED
            marker_files.append(File(self._reload_marker, marker_text.encode(), _own_access(0o644)))
        ensure_files(self._directories, [])
        if self._files:
            git_ignore.ignore_files(self._client.directory, git_ignore.CLIENT)
        # A refusal must not leave a reload pending.
        protect_secrets(self._files)
        ensure_files([], marker_files)
        ensure_files([], self._files)
        problem = None
        if self.needs_reload:
            problem = self._reload(seconds)
            if not problem and not is_reload_optional:
                problem = self._wait_until_healthy(seconds)
        if problem and not is_reload_optional:
            raise EtcdError(
                RESTART_FAILED,
                f"the files in {self._client.directory} are installed, but {problem.rstrip('.')}",
                next_step="Check the client's log, then run this again. It reloads this host first.",
            )
        remove(self._reload_marker)
        if problem:
            return f"The first files in {self._client.directory} are installed, but {problem}"
        return ""

    def _reload(self, seconds: float) -> str | None:
        """Runs the client's reload command, or restarts its static pod. Returns why the command failed, or None."""
        if not self._manifest:
            return self._run_command(without_starting_etcd(self._run, self._client.reload_command), seconds)
        pod = StaticPod(self._client.manifest)
        if self._manifest == self._new_manifest:
            pod.restart(seconds)
        else:
            pod.replace(self._new_manifest, seconds)
        return None

    def _run_command(self, command: t.Sequence[str], seconds: float) -> str | None:
        """Runs one of the client's commands. Returns why it failed, without the client's secrets, or None."""
        return run_user_command(command, seconds, _IF_SLOW, self._secrets)

    def _is_healthy(self, seconds: float) -> bool:
        """Returns whether the client has a health command, and that command succeeds."""
        command = self._client.health_command
        return bool(command) and not self._run_command(command, seconds)

    def _wait_until_healthy(self, seconds: float) -> str | None:
        """Repeats the client's health command, if any, until it succeeds. Returns None, or why it timed out."""
        deadline = time.monotonic() + seconds
        while self._client.health_command:
            problem = self._run_command(self._client.health_command, max(deadline - time.monotonic(), 1))
            if not problem:
                break
            if time.monotonic() >= deadline:
                return f"the client is not healthy {seconds:.0f} s after its reload: {problem}"
            time.sleep(_POLL_SECONDS)
        return None


def _own_access(mode: int) -> Access:
    """Returns the mode together with the user and group of this process."""
    return Access(str(os.geteuid()), str(os.getegid()), mode)


def _is_private(path: str) -> bool:
    """Returns whether the path is an existing file that is not world-readable."""
    return os.path.isfile(path) and not os.stat(path).st_mode & stat.S_IROTH


def _manifest_difference(path: str, old: str, new: str) -> Difference:
    """Returns the diff of a pod manifest with only its changed lines, because the others may hold secrets."""
    line_pairs = zip(old.splitlines(keepends=True), new.splitlines(keepends=True))
    changed_pairs = [(old_line, new_line) for old_line, new_line in line_pairs if old_line != new_line]
    old_lines, new_lines = zip(*changed_pairs)
    return Difference(path, "".join(old_lines), "".join(new_lines), is_content=True)


def _desired_files(client: Client) -> list[File]:
    """Returns the files to install for a client. Raises EtcdError if their owner does not exist."""
    group = _primary_group(client.owner)
    files = []
    # Sorted by name, so that the certificate and its key are renamed in direct succession.
    for name, text in sorted({**client.contents, **client.secrets}.items()):
        path = f"{client.directory}/{name}"
        is_secret = name in client.secrets
        mode = 0o600 if is_secret else 0o644
        # An existing private file may hold a password that the new content no longer has.
        diff_title = "secret" if is_secret or _is_private(path) else ""
        files.append(File(path, text.encode("utf-8"), Access(client.owner, group, mode), diff_title, is_secret))
    return files


def _primary_group(owner: str) -> str:
    """Returns the GID of a user, or the same number for a UID without an account. Raises EtcdError."""
    try:
        user = find_user(owner)
        return str(user.pw_gid)
    except KeyError:
        if owner.isdigit():
            return owner
        message = f"there is no user {owner}"
        next_step = "Create the user, or correct the client's owner in etcd_cluster_clients."
        raise EtcdError(PREFLIGHT_FAILED, message, next_step=next_step) from None


def _manifests(client: Client) -> tuple[str, str]:
    """Returns the current and the desired text of a client's pod manifest; both empty until the pod is installed."""
    current = ""
    if client.manifest:
        current = read_text_if_exists(client.manifest) or ""
    problem = manifest_problem(current, client.flags) if current else ""
    if problem:
        raise EtcdError(PREFLIGHT_FAILED, f"{client.manifest} {problem}", next_step="Add it to the manifest.")
    return current, with_flags(current, client.flags)
