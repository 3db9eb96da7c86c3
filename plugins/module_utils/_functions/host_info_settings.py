# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of an inspection that describe etcd's current and earlier settings."""

from __future__ import annotations

import os
import typing as t

from .._core.config.environment import settings_for
from .._core.config.sources import Settings, changed_settings, process_settings
from .._core.discovery.launch import Launch, settings_without_file
from .._operations.data.data_dir import has_wal, inspect_data_dir, wal_directory
from .._operations.host.service import Service
from .._operations.host.service_environment import read_environment_file

if t.TYPE_CHECKING:
    from .._core.records.hosts import Past
    from .results import Result


def settings_file_in_use(path: str, service: Service) -> str:
    """Returns the unit's environment file that has the same file name as `path`, or else `path`."""
    # The unit may read the file from another directory than that of the inventory.
    for line in service.property_value("EnvironmentFiles").splitlines():
        # systemd appends " (ignore_errors=...)" to each path.
        environment_file = line.rpartition(" (")[0]
        if os.path.basename(environment_file) == os.path.basename(path):
            return environment_file
    return path


def read_variables(environment_file: str) -> t.Mapping[str, str]:
    if not environment_file:
        return {}
    return read_environment_file(environment_file)


class SettingSources(t.NamedTuple):
    """The places from which a member has its present settings."""

    # None unless the role's member is running.
    launch: Launch | None
    settings_file: str
    # The discovered settings of another tool's unit, which the role is about to replace.
    replaced_settings: t.Mapping[str, str]

    def current(self) -> Settings:
        """Returns the settings of the running etcd process, or else those with which it would start."""
        if self.launch:
            return process_settings(self.launch.arguments, self.launch.environment)
        return self._in_file()

    def changes(self, desired: t.Mapping[str, t.Any], release: str) -> dict[str, list[str | None]]:
        """Returns the old and new value of each flag that `desired` changes; empty if a side is unknown."""
        old_settings = self._replaced() or self.current()
        if not old_settings or not desired:
            return {}
        return changed_settings(old_settings, settings_for(desired, release))

    def configured(self, data_dir: str) -> Settings:
        """Returns the settings in `settings_file`, or those of another tool's unit for the same data directory."""
        in_file = self._in_file()
        replaced = self._replaced()
        is_same_member = replaced.get("data-dir") == os.path.normpath(data_dir)
        if in_file and is_same_member:
            # Another tool may have a file at the path of the role's, whose values its unit overrides or ignores.
            return replaced
        return in_file

    def _in_file(self) -> Settings:
        return process_settings((), read_variables(self.settings_file))

    def _replaced(self) -> Settings:
        """Returns the settings of another tool's unit; empty once the role's unit has started the process."""
        if self.launch is not None and "QUORUM_ETCD_UNIT" in self.launch.environment:
            return {}
        return dict(self.replaced_settings)


def prior_config(
    sources: SettingSources, desired_data_dir: str, member_files: t.Iterable[str], unfinished_file: str
) -> Past:
    """Returns the files and directories which show that the host was configured as a member before."""
    data_dir, wal_dir = _data_and_wal_dirs(sources.configured(desired_data_dir))
    running_settings = settings_without_file(sources.launch) if sources.launch else {}
    process_data_dir, process_wal_dir = _data_and_wal_dirs(running_settings)
    return {
        "files": [path for path in member_files if os.path.exists(path)],
        "data_dir": data_dir or None,
        "process_data_dir": process_data_dir or None,
        "holds_data": bool(data_dir) and not inspect_data_dir(data_dir).is_vacant,
        "wal_dir": wal_dir or None,
        "process_wal_dir": process_wal_dir or None,
        "holds_log": bool(wal_dir) and has_wal(wal_dir),
        "unfinished": bool(unfinished_file) and os.path.exists(unfinished_file),
    }


def _data_and_wal_dirs(settings: Settings) -> tuple[str, str]:
    """Returns the data directory and the WAL directory in etcd's settings; each is empty if unknown."""
    data_dir = settings.get("data-dir", "")
    wal_dir = settings.get("wal-dir", "")
    if not (data_dir or wal_dir):
        return "", ""
    return data_dir and os.path.normpath(data_dir), wal_directory(data_dir, wal_dir)


def first_start_data(variables: t.Mapping[str, str]) -> Result | None:
    """Returns the initial cluster settings in etcd's environment variables, or None if they have none."""
    if "ETCD_INITIAL_CLUSTER" not in variables:
        return None
    return {
        "initial_cluster": variables["ETCD_INITIAL_CLUSTER"],
        "state": variables.get("ETCD_INITIAL_CLUSTER_STATE", ""),
    }
