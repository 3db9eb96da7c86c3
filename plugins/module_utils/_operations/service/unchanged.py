# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves that a restart would start what is already running, which makes a trial start unnecessary."""

from __future__ import annotations

import os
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
from ..._formats.bounded import read_bytes
from ..._formats.pki.x509 import read_certificates
from ..host.proc import command_line, environment, link_target, read_status
from ..host.programs import search_path
from ..host.service import Service
from ..host.service_environment import PREFIXES, read_environment_file, settings_needing_restart
from ..host.system_facts import find_user, group_id

_MAX_LINKS = 40


@dataclass(frozen=True)
class TrialInput:
    """The program, account and files for a trial start of etcd. Each value that is set must match the unit.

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
    """The member's configuration has changed since its process started, or may have."""


def is_unchanged_since_start(service: Service, trial: TrialInput) -> bool:
    """Returns whether a restart would use the same unit, binary, settings and TLS files as the running etcd.

    Returns False if anything cannot be determined.
    """
    is_ready = service.state == "active" and service.property_value("Type") == "notify"
    if not (is_ready and service.pid) or service.needs_reload:
        return False
    try:
        _Proof(service, trial).run()
    except (_Unproven, PreflightFailed, OSError, LookupError, ValueError):
        return False
    return True


def _require(condition: object) -> None:
    """Abandons the proof that etcd's configuration is unchanged, by raising _Unproven, unless the condition holds."""
    if not condition:
        raise _Unproven


class _Proof:
    """The checks that nothing has changed since etcd started. Each raises an exception if it cannot prove that.

    They compare contents with the process where they can, and otherwise ctime, which tools cannot set back.
    """

    def __init__(self, service: Service, trial: TrialInput) -> None:
        self._service = service
        self._trial = trial
        self._started = _start_time(service)
        self._uid, self._groups = _verified_account(service, trial)

    def run(self) -> None:
        """Requires unchanged files and settings, a database within its quota, and listen addresses that still exist."""
        self._check_unit()
        self._check_binary()
        settings = self._verified_settings()
        self._check_tls_files(settings)
        # The file is never smaller than the size that etcd compares with the quota.
        check_quota(settings, os.path.getsize(os.path.join(settings["ETCD_DATA_DIR"], "member", "snap", "db")))
        for address in listen_addresses(settings):
            # A listening socket outlives its address.
            if not address.is_wildcard:
                family = socket.AF_INET6 if ":" in address.ip else socket.AF_INET
                with socket.socket(family) as sock:
                    sock.bind((address.ip, 0))

    def _check_unit(self) -> None:
        """Requires that the unit file and its drop-ins have not changed since etcd started."""
        # A deleted drop-in matters to a trial only through the command, settings and account, which are compared.
        fragment = self._service.property_value("FragmentPath")
        for path in (fragment, *self._service.property_value("DropInPaths").split()):
            self._check_file(path)

    def _check_binary(self) -> None:
        """Requires that the unit and a trial would both start the process's unchanged binary, without arguments."""
        pid = self._service.pid
        (path,) = command_line(pid)
        _require(self._service.property_value("ExecStart").startswith(f"{{ path={path} ; argv[]={path} ;"))
        running = link_target(pid, "exe")
        for program in (path, shutil.which(self._trial.program, path=search_path()) or ""):
            _require(self._check_file(program, by_service=True) == running)

    def _verified_settings(self) -> dict[str, str]:
        """Returns the environment variables that a restart would set, and requires that the process has the same."""
        settings = self._unit_environment()
        running = environment(self._service.pid)
        etcd_settings = {name: value for name, value in settings.items() if name.startswith(PREFIXES)}
        other_names = {*settings, "GODEBUG"}.difference(etcd_settings)
        _require(all(running.get(name) == settings.get(name) for name in other_names))
        # This ignores the bootstrap settings, as etcd does once it has data.
        _require(not settings_needing_restart(self._service.pid, etcd_settings))
        _require(not settings.get("ETCD_CONFIG_FILE"))
        return settings

    def _unit_environment(self) -> dict[str, str]:
        """Returns the variables that the unit sets, and requires that its environment files are unchanged."""
        assignments = (word.partition("=") for word in shlex.split(self._service.property_value("Environment")))
        variables = {name: value for name, _equals, value in assignments}
        # Each line has the form `PATH (ignore_errors=yes)`.
        files = [line.rpartition(" (") for line in self._service.property_value("EnvironmentFiles").splitlines()]
        if self._trial.settings_file is not None:
            _require(any(path == self._trial.settings_file for path, _separator, _flags in files))
        for path, _separator, flags in files:
            if os.path.lexists(path):
                self._check_file(path)
                variables.update(read_environment_file(path))
            else:
                is_glob = re.search(r"[*?[]", path)
                _require("ignore_errors=yes" in flags and not is_glob)
                _require(path == self._trial.first_start_file or self._predates_start(os.stat(os.path.dirname(path))))
        return variables

    def _check_tls_files(self, settings: t.Mapping[str, str]) -> None:
        """Requires that the keys and certificates are unchanged since etcd started, and that none has expired."""
        file_settings = {name: path for name, path in settings.items() if re.fullmatch("ETCD_.*_FILE", name) and path}
        token_keys = re.findall(r"(?<=-key=)[^,]+", settings.get("ETCD_AUTH_TOKEN", ""))
        read_by_etcd = {*file_settings.values(), *token_keys}
        for path in {*read_by_etcd, *self._trial.certificates, *self._trial.keys}:
            real_path = self._check_file(path, by_service=path in read_by_etcd)
            # The directory may have been exchanged for one with older files.
            _require(self._predates_start(os.stat(os.path.dirname(real_path))))
        certificate_paths = {path for name, path in file_settings.items() if name in TLS_FILES and "_KEY_" not in name}
        for path in certificate_paths.union(self._trial.certificates):
            for certificate in read_certificates(read_bytes(path)):
                _require(certificate.not_before <= time.time() < certificate.not_after)

    def _check_file(self, path: str, by_service: bool = False) -> str:
        """Requires that a file, and each link and directory that leads to it, is unchanged since etcd started.

        Returns its real path. With `by_service`, the service user must also be able to enter the directories.
        """
        _require(os.path.isabs(path))
        real_path = "/"
        components = path.split("/")
        link_count = 0
        while components:
            entry = os.path.normpath(os.path.join(real_path, components.pop(0)))
            entry_stat = os.lstat(entry)
            if stat.S_ISDIR(entry_stat.st_mode):
                # A new entry sets both times. chmod, chown and a rename set only ctime.
                _require(self._predates_start(entry_stat) or entry_stat.st_ctime_ns == entry_stat.st_mtime_ns)
                _require(not by_service or self._can_enter(entry_stat))
            else:
                _require(self._predates_start(entry_stat))
            if stat.S_ISLNK(entry_stat.st_mode):
                target = os.readlink(entry)
                link_count += 1
                _require(link_count < _MAX_LINKS)
                if os.path.isabs(target):
                    real_path = "/"
                components = target.split("/") + components
            else:
                real_path = entry
        return real_path

    def _predates_start(self, file: os.stat_result) -> bool:
        """Returns whether a file's content and metadata were last changed before etcd started."""
        return file.st_ctime < self._started

    def _can_enter(self, directory: os.stat_result) -> bool:
        """Returns whether the directory's mode lets the user of the etcd process enter it."""
        if self._uid == 0:
            return True
        if directory.st_uid == self._uid:
            return bool(directory.st_mode & stat.S_IXUSR)
        if directory.st_gid in self._groups:
            return bool(directory.st_mode & stat.S_IXGRP)
        return bool(directory.st_mode & stat.S_IXOTH)


def _start_time(service: Service) -> float:
    """Returns when the unit's main process started, in seconds since the epoch. Raises _Unproven if that is unclear.

    That is after ExecStartPre, whose chown sets the ctime of the keys.
    """
    started = time.time() - time.monotonic() + int(service.property_value("ExecMainStartTimestampMonotonic")) / 1e6
    started_text = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(started))
    # systemd's timestamp differs if the clock was set or the host was suspended since. File times then prove nothing.
    _require(started_text in service.property_value("ExecMainStartTimestamp"))
    return started


def _verified_account(service: Service, trial: TrialInput) -> tuple[int, set[int]]:
    """Returns the UID and GIDs of the etcd process, and requires that the unit and a trial would get the same now."""
    status = read_status(service.pid)
    uid = int(status["Uid"][0])
    gid = int(status["Gid"][0])
    groups = {gid, *map(int, status["Groups"])}
    unit_user = service.property_value("User") or "0"
    unit_group = service.property_value("Group")
    supplementary_gids = set(map(group_id, service.property_value("SupplementaryGroups").split()))
    for name, group in ((unit_user, unit_group), (trial.user or unit_user, trial.group or unit_group)):
        user = find_user(name)
        configured_gid = group_id(group) if group else user.pw_gid
        _require(user.pw_uid == uid and configured_gid == gid)
        _require(supplementary_gids.union(os.getgrouplist(user.pw_name, gid)) == groups)
    return uid, groups
