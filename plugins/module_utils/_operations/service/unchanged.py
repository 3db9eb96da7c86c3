# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves that a restart would start what is already running, which makes a trial start unnecessary."""

from __future__ import annotations

import grp
import os
import pwd
import re
import shlex
import shutil
import socket
import stat
import time
import typing as t
from dataclasses import dataclass

from ..._core.service.listen_addresses import listen_addresses
from ..._core.service.preflight import TLS_FILES, PreflightFailed, check_quota
from ..._formats.pki.x509 import read_certificates
from ..host.file_facts import read_bytes
from ..host.proc import command_line, environment, read_proc
from ..host.programs import search_path
from ..host.service import Service
from ..host.service_environment import PREFIXES, outdated, read_environment_file

_MAX_LINKS = 40


@dataclass(frozen=True)
class TrialInput:
    """What the caller would give to a trial. Each value that is set must match the unit.

    `first_start_file` is deleted by the unit itself. `certificates` and `keys` are files that only the trial's client
    may use.
    """

    program: str
    user: str | None = None
    group: str | None = None
    settings_file: str | None = None
    first_start_file: str | None = None
    certificates: t.Sequence[str] = ()
    keys: t.Sequence[str] = ()


class _Unproven(Exception):
    """Something has changed, or may have."""


def is_unchanged_since_start(service: Service, trial: TrialInput) -> bool:
    """False also if anything cannot be determined."""
    is_ready = service.state == "active" and service.shown("Type") == "notify"
    if not (is_ready and service.pid) or service.needs_reload:
        return False
    try:
        _Proof(service, trial).run()
    except (_Unproven, PreflightFailed, OSError, LookupError, ValueError):
        return False
    return True


def _require(condition: object) -> None:
    if not condition:
        raise _Unproven


class _Proof:
    """Compares contents with the process where it can, and otherwise ctime, which tools cannot set back."""

    def __init__(self, service: Service, trial: TrialInput) -> None:
        self._service, self._trial = service, trial
        self._started = _start_time(service)
        self._uid, self._groups = _account(service, trial)

    def run(self) -> None:
        self._check_unit()
        self._check_binary()
        settings = self._settings()
        self._check_tls_files(settings)
        # The file is never smaller than the size that etcd compares with the quota.
        check_quota(settings, os.path.getsize(os.path.join(settings["ETCD_DATA_DIR"], "member", "snap", "db")))
        for address in listen_addresses(settings):
            # A listening socket outlives its address.
            if not address.is_wildcard:
                with socket.socket(socket.AF_INET6 if ":" in address.ip else socket.AF_INET) as sock:
                    sock.bind((address.ip, 0))

    def _check_unit(self) -> None:
        """A deleted drop-in matters to a trial only through the command, settings and account, which are compared."""
        fragment = self._service.shown("FragmentPath")
        for path in (fragment, *self._service.shown("DropInPaths").split()):
            self._check_file(path)

    def _check_binary(self) -> None:
        pid = self._service.pid
        (path,) = command_line(pid)
        _require(self._service.shown("ExecStart").startswith(f"{{ path={path} ; argv[]={path} ;"))
        running = read_proc(pid, lambda: os.readlink(f"/proc/{pid}/exe"))
        for program in (path, shutil.which(self._trial.program, path=search_path()) or ""):
            _require(self._check_file(program, by_service=True) == running)

    def _settings(self) -> dict[str, str]:
        """The variables that a restart would set, which must be those of the process."""
        settings = dict(word.partition("=")[::2] for word in shlex.split(self._service.shown("Environment")))
        files = [line.rpartition(" (")[::2] for line in self._service.shown("EnvironmentFiles").splitlines()]
        _require(self._trial.settings_file in (None, *dict(files)))
        for path, flags in files:
            if os.path.lexists(path):
                self._check_file(path)
                settings.update(read_environment_file(path))
            else:
                _require("ignore_errors=yes" in flags and not re.search(r"[*?[]", path))
                _require(path == self._trial.first_start_file or self._is_old(os.stat(os.path.dirname(path))))
        running = environment(self._service.pid)
        own = {name: value for name, value in settings.items() if name.startswith(PREFIXES)}
        _require(all(running.get(name) == settings.get(name) for name in {*settings, "GODEBUG"}.difference(own)))
        # This ignores the bootstrap settings, as etcd does once it has data.
        _require(not outdated(self._service.pid, own) and not settings.get("ETCD_CONFIG_FILE"))
        return settings

    def _check_tls_files(self, settings: t.Mapping[str, str]) -> None:
        used = {name: path for name, path in settings.items() if re.fullmatch("ETCD_.*_FILE", name) and path}
        token_keys = re.findall(r"(?<=-key=)[^,]+", settings.get("ETCD_AUTH_TOKEN", ""))
        own = {*used.values(), *token_keys}
        for path in {*own, *self._trial.certificates, *self._trial.keys}:
            # The directory may have been exchanged for one with older files.
            _require(self._is_old(os.stat(os.path.dirname(self._check_file(path, by_service=path in own)))))
        certificates = {path for name, path in used.items() if name in TLS_FILES and "_KEY_" not in name}
        for path in certificates.union(self._trial.certificates):
            _require(all(one.not_before <= time.time() < one.not_after for one in read_certificates(read_bytes(path))))

    def _check_file(self, path: str, by_service: bool = False) -> str:
        """Checks the file and every link and directory that leads to it. Returns its real path."""
        _require(os.path.isabs(path))
        real, pending, links = "/", path.split("/"), 0
        while pending:
            step = os.path.normpath(os.path.join(real, pending.pop(0)))
            found = os.lstat(step)
            if stat.S_ISDIR(found.st_mode):
                # A new entry sets both times. chmod, chown and a rename set only ctime.
                _require(self._is_old(found) or found.st_ctime_ns == found.st_mtime_ns)
                _require(not by_service or self._can_enter(found))
            else:
                _require(self._is_old(found))
            if stat.S_ISLNK(found.st_mode):
                target, links = os.readlink(step), links + 1
                _require(links < _MAX_LINKS)
                real, pending = "/" if os.path.isabs(target) else real, target.split("/") + pending
            else:
                real = step
        return real

    def _is_old(self, found: os.stat_result) -> bool:
        return found.st_ctime < self._started

    def _can_enter(self, directory: os.stat_result) -> bool:
        others = stat.S_IXGRP if directory.st_gid in self._groups else stat.S_IXOTH
        return not self._uid or bool(directory.st_mode & (stat.S_IXUSR if directory.st_uid == self._uid else others))


def _start_time(service: Service) -> float:
    """When the main process started. That is after ExecStartPre, whose chown sets the ctime of the keys."""
    started = time.time() - time.monotonic() + int(service.shown("ExecMainStartTimestampMonotonic")) / 1e6
    # The two differ if the clock was set, or the host suspended, since. File times then prove nothing.
    _require(time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(started)) in service.shown("ExecMainStartTimestamp"))
    return started


def _account(service: Service, trial: TrialInput) -> tuple[int, set[int]]:
    """The user and the groups of the process, which must be those that the unit and the trial would get now."""
    lines = read_bytes(f"/proc/{service.pid}/status").decode("utf-8", "replace").splitlines()
    status = {name: value.split() for name, _colon, value in (line.partition(":") for line in lines)}
    uid, gid = int(status["Uid"][0]), int(status["Gid"][0])
    groups = {gid, *map(int, status["Groups"])}
    unit_user, unit_group = service.shown("User") or "0", service.shown("Group")
    extra = set(map(_gid, service.shown("SupplementaryGroups").split()))
    for name, group in ((unit_user, unit_group), (trial.user or unit_user, trial.group or unit_group)):
        user = pwd.getpwuid(int(name)) if name.isdecimal() else pwd.getpwnam(name)
        _require((user.pw_uid, _gid(group) if group else user.pw_gid) == (uid, gid))
        _require(extra.union(os.getgrouplist(user.pw_name, gid)) == groups)
    return uid, groups


def _gid(group: str) -> int:
    return int(group) if group.isdecimal() else grp.getgrnam(group).gr_gid
