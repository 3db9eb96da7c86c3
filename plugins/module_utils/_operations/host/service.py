# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Inspects the local etcd service: its unit, process and startup settings."""

from __future__ import annotations

import contextlib
import functools
import os
import time
import typing as t
from dataclasses import dataclass, field

from ..._core.config.architecture import UNSUPPORTED_ARCH
from ..._core.config.environment import environment_of
from ..._core.config.sources import parse_environment_file, process_settings
from ..data.data_dir import wal_directory
from .programs import Runner

# The environment variables that concern etcd. Bootstrap variables apply only to the first start, so they never require
# a restart.
_MARKER_PREFIX = "QUORUM_ETCD_"
PREFIXES = ("ETCD_", _MARKER_PREFIX)
_FIRST_START_ONLY = frozenset(
    (
        "ETCD_INITIAL_CLUSTER",
        "ETCD_INITIAL_CLUSTER_STATE",
        "ETCD_INITIAL_CLUSTER_TOKEN",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS",
    )
)
Value = t.TypeVar("Value")
_DATA_DIR, _WAL_DIR = "ETCD_DATA_DIR", "ETCD_WAL_DIR"
# The kernel appends this to the path of a running binary that was replaced.
_REPLACED = " (deleted)"
# systemctl fetches all properties anyway, so those that only unchanged.py reads cost nothing.
_PROPERTIES = (
    "LoadState,ActiveState,SubState,UnitFileState,MainPID,NeedDaemonReload,Type,FragmentPath,DropInPaths,ExecStart,"
    "Environment,EnvironmentFiles,User,Group,SupplementaryGroups,ExecMainStartTimestamp,"
    "ExecMainStartTimestampMonotonic,BindsTo"
)

# Linux's CAP_SYS_ADMIN (include/uapi/linux/capability.h).
_SYS_ADMIN = 1 << 21

_EXEC_SECONDS = 2.0
_POLL_SECONDS = 0.01


@dataclass(frozen=True)
class Service:
    """The state of a systemd unit. `pid` is 0 if it has no main process.

    `needs_reload` means that the unit file has changed since systemd loaded it.
    """

    is_known: bool = False
    is_enabled: bool = False
    state: str = "inactive"
    pid: int = 0
    needs_reload: bool = False
    properties: t.Sequence[str] = field(default=(), compare=False, repr=False)

    @property
    def is_masked(self) -> bool:
        """Also before the reload that makes a mask take effect."""
        return self.shown("LoadState") == "masked" or self.shown("UnitFileState").startswith("masked")

    def shown(self, name: str) -> str:
        """A property as `systemctl show` prints it, with one line for each occurrence."""
        return "\n".join(line.partition("=")[2] for line in self.properties if line.startswith(f"{name}="))


def find_service(run: Runner, name: str) -> Service:
    """Queries systemd for the unit. Without systemd, the unit is reported as unknown."""
    code, output, _errors = run(["systemctl", "show", f"--property={_PROPERTIES}", name])
    if code:
        return Service()
    found = dict(line.split("=", 1) for line in output.splitlines() if "=" in line)
    return Service(
        is_known=found.get("LoadState") == "loaded",
        is_enabled=found.get("UnitFileState") == "enabled",
        state=found.get("ActiveState", "inactive"),
        pid=int(found.get("MainPID") or 0),
        needs_reload=found.get("NeedDaemonReload") == "yes",
        properties=tuple(output.splitlines()),
    )


def can_sandbox() -> bool:
    """Whether the init system can filter a non-root service's system calls. It cannot in an unprivileged container."""
    try:
        with open("/proc/1/status", encoding="ascii") as status:
            effective = next((line for line in status if line.startswith("CapEff:")), "CapEff: 0")
    except OSError:
        return False
    return bool(int(effective.split()[1], 16) & _SYS_ADMIN)


def outdated(pid: int, wanted: t.Mapping[str, str]) -> list[str]:
    """The names of the settings that a restart would change, plus `etcd` if the binary was replaced."""
    try:
        entries = environment(pid)
    except FileNotFoundError:
        return []  # the process has exited, and will start with the current settings
    current = {name: value for name, value in entries.items() if name.startswith(PREFIXES)}
    names = {
        name
        for name in {*current, *wanted} - _FIRST_START_ONLY - {UNSUPPORTED_ARCH}
        if current.get(name) != wanted.get(name)
    }
    return sorted(names) + (["etcd"] if replaced_binary(pid) else [])


def replaced_binary(pid: int) -> str:
    """The path of a process's binary if the file there is missing or has other contents now; otherwise empty."""
    try:
        link = read_proc(pid, lambda: os.readlink(f"/proc/{pid}/exe"))
        if not link.endswith(_REPLACED):
            return ""
        path = link[: -len(_REPLACED)]
        with open_binary(pid) as running:
            return "" if os.path.exists(path) and running.read() == _content(path) else path
    except FileNotFoundError:
        return ""


def is_executed(path: str) -> bool:
    """Whether a process runs the file that is at this path now."""
    for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            if read_proc(pid, functools.partial(os.readlink, f"/proc/{pid}/exe")) == path:
                return True
    return False


def open_binary(pid: int) -> t.BinaryIO:
    """The binary that a process runs, even if its file was deleted."""
    return read_proc(pid, lambda: open(f"/proc/{pid}/exe", "rb"))


def marker_variables(pid: int) -> dict[str, str]:
    """The marker variables that the role set in the process environment; empty if the process has exited."""
    try:
        return {name: value for name, value in environment(pid).items() if name.startswith(_MARKER_PREFIX)}
    except FileNotFoundError:
        return {}


@dataclass(frozen=True)
class DataPaths:
    """The data directory and the WAL directory; empty if not configured."""

    data_dir: str = ""
    wal_dir: str = ""


def process_data_paths(pid: int) -> DataPaths:
    """The directories in the arguments and the environment of an etcd process; empty if it has exited."""
    try:
        settings = process_settings(command_line(pid)[1:], environment(pid))
        for name in {"data-dir", "wal-dir"}.intersection(settings):
            if not os.path.isabs(settings[name]):
                settings[name] = os.path.join(read_proc(pid, lambda: os.readlink(f"/proc/{pid}/cwd")), settings[name])
    except FileNotFoundError:
        return DataPaths()
    return configured_data_paths(environment_of(settings))


def configured_data_paths(settings: t.Mapping[str, str]) -> DataPaths:
    """The directories that these environment variables configure."""
    data_dir, wal_dir = settings.get(_DATA_DIR, ""), settings.get(_WAL_DIR, "")
    return DataPaths(
        os.path.normpath(data_dir) if data_dir else "",
        wal_directory(data_dir, wal_dir) if data_dir or wal_dir else "",
    )


def command_line(pid: int) -> list[str]:
    """Empty for a process that is exiting. Raises FileNotFoundError."""
    return read_proc(pid, lambda: _content(f"/proc/{pid}/cmdline")).decode("utf-8", "replace").split("\0")[:-1]


def environment(pid: int) -> dict[str, str]:
    entries = read_proc(pid, lambda: _content(f"/proc/{pid}/environ")).decode("utf-8", "replace").split("\0")
    return {name: value for name, _equals, value in (entry.partition("=") for entry in entries)}


def proc_text(pid: int, name: str) -> str:
    with open(f"/proc/{pid}/{name}", encoding="utf-8", errors="replace") as file:
        return file.read()


def open_files(pid: int) -> set[str]:
    def read() -> set[str]:
        links = set()
        for descriptor in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(FileNotFoundError):
                links.add(os.readlink(f"/proc/{pid}/fd/{descriptor}"))
        return links

    return read_proc(pid, read)


def _content(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


def read_proc(pid: int, read: t.Callable[[], Value]) -> Value:
    """Calls `read` as the current user, then as the process owner if permission is denied.

    In a container, even root cannot read another user's process environment. If a process has capabilities, its owner
    cannot. Raises FileNotFoundError if the process has exited, whichever error the kernel reports for that.
    """
    try:
        try:
            return read()
        except PermissionError:
            _wait_for_exec(pid)
            with _as_process_owner(pid):
                return read()
    except (PermissionError, ProcessLookupError) as error:
        if _has_exited(pid):
            raise FileNotFoundError(f"process {pid} has exited") from error
        raise


def _wait_for_exec(pid: int) -> None:
    """Waits until a process that systemd is starting executes its program; before that, its owner cannot read it.

    systemd puts the name of such a process in parentheses. Its own helpers, such as (sd-pam), keep that form.
    """
    deadline = time.monotonic() + _EXEC_SECONDS
    while time.monotonic() < deadline:
        name = _content(f"/proc/{pid}/comm")
        if not name.startswith(b"(") or name.startswith(b"(sd-"):
            return
        time.sleep(_POLL_SECONDS)


def _has_exited(pid: int) -> bool:
    """An exiting process stays in /proc for a moment, with an empty command line."""
    try:
        return not _content(f"/proc/{pid}/cmdline")
    except (FileNotFoundError, ProcessLookupError):
        return True


@contextlib.contextmanager
def _as_process_owner(pid: int) -> t.Iterator[None]:
    """If running as root, temporarily switches to the user and group of the process."""
    owner = os.stat(f"/proc/{pid}")
    user, group = os.geteuid(), os.getegid()
    if user != 0:
        yield
        return
    os.setegid(owner.st_gid)
    os.seteuid(owner.st_uid)
    try:
        yield
    finally:
        os.seteuid(user)
        os.setegid(group)


def read_environment_file(path: str) -> dict[str, str]:
    """Parses a systemd environment file; empty if it does not exist."""
    try:
        with open(path, encoding="utf-8") as file:
            return parse_environment_file(file.read())
    except FileNotFoundError:
        return {}
