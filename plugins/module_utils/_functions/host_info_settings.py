# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of etcd_host_info's result that describe etcd's current and earlier settings."""

from __future__ import annotations

import os
import typing as t

from .._core.config.environment import settings_for
from .._core.config.sources import Settings, changed_settings, process_settings
from .._core.discovery.launch import Launch, settings_without_file
from .._operations.data.data_dir import has_wal, inspect_data_dir, wal_directory
from .._operations.host.service import Service
from .._operations.host.service_environment import read_environment_file

Result = t.Dict[str, t.Any]


def settings_file_in_use(path: str, service: Service) -> str:
    """Returns the unit's environment file that has the same file name as `path`, or else `path`."""
    # The unit may read the file from another directory than that of the inventory.
    for line in service.property_value("EnvironmentFiles").splitlines():
        # systemd appends " (ignore_errors=...)" to each path.
        environment_file = line.rpartition(" (")[0]
        if os.path.basename(environment_file) == os.path.basename(path):
            return environment_file
    return path


def _file_settings(params: t.Mapping[str, t.Any]) -> Settings:
    """Returns the etcd settings in the environment file `settings_file`."""
    return process_settings((), read_variables(params["settings_file"]))


def read_variables(environment_file: str | None) -> t.Mapping[str, str]:
    if not environment_file:
        return {}
    return read_environment_file(environment_file)


def current_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """Returns the settings of the running etcd process, or else those with which it would start."""
    if launch:
        return process_settings(launch.arguments, launch.environment)
    return _file_settings(params)


def _replaced_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """Returns the discovered settings of another tool's unit; empty once the role's unit has started the process."""
    if launch is not None and "QUORUM_ETCD_UNIT" in launch.environment:
        return {}
    return dict(params["replaced_settings"])


def setting_changes(params: t.Mapping[str, t.Any], launch: Launch | None, release: str) -> Result:
    """Returns the old and new value of each flag that the option `settings` changes; empty if a side is unknown."""
    old_settings = _replaced_settings(params, launch) or current_settings(params, launch)
    if not old_settings or not params["settings"]:
        return {}
    return changed_settings(old_settings, settings_for(params["settings"], release))


def prior_config(params: t.Mapping[str, t.Any], launch: Launch | None) -> Result:
    """Returns the files and directories which show that the host was configured as a member before."""
    data_dir, wal_dir = _data_and_wal_dirs(_configured_settings(params, launch))
    running_settings = settings_without_file(launch) if launch else {}
    process_data_dir, process_wal_dir = _data_and_wal_dirs(running_settings)
    return {
        "files": [path for path in params["member_files"] if os.path.exists(path)],
        "data_dir": data_dir or None,
        "process_data_dir": process_data_dir or None,
        "holds_data": bool(data_dir) and not inspect_data_dir(data_dir).is_vacant,
        "wal_dir": wal_dir or None,
        "process_wal_dir": process_wal_dir or None,
        "holds_log": bool(wal_dir) and has_wal(wal_dir),
        "unfinished": bool(params["unfinished_file"]) and os.path.exists(params["unfinished_file"]),
    }


def _configured_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """Returns the settings in `settings_file`, or those of another tool's unit for the same data directory."""
    in_file = _file_settings(params)
    replaced = _replaced_settings(params, launch)
    is_same_member = replaced.get("data-dir") == os.path.normpath(params["data_dir"])
    if in_file and is_same_member:
        # Another tool may have a file at the path of the role's, whose values its unit overrides or ignores.
        return replaced
    return in_file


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
