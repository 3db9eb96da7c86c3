# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.module_utils._membership.snapshots import Retention
from ansible_collections.quorum.etcd.plugins.module_utils._module.option_forms import InvalidOption, parse_options
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import failure
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backups import (
    ON_ITS_WAY,
    accept,
    arrival,
    remove_outdated,
    unusable_records,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.saved_snapshot import unusable
from ansible_collections.quorum.etcd.plugins.module_utils._operations.snapshot_records import snapshot_data

Result = t.Dict[str, t.Any]

CONTROLLER_OPTIONS = {"keep": {"type": "int"}, "keep_days": {"type": "float"}}


class ActionModule(ActionBase):  # type: ignore[misc]
    """Has the module take a snapshot in the directory that Ansible makes for the task, fetches it, checks it here, and
    removes old ones.

    Not with the module fetch: where root has to read a file, that has all of it in the memory of both sides.
    """

    TRANSFERS_FILES = True
    _supports_check_mode = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Result:
        result = super().run(tmp, task_vars)
        directory = os.path.expanduser(str(self._task.args.get("dest") or "").strip())
        if not os.path.isabs(directory):
            return {**result, "failed": True, "msg": _NO_DIRECTORY.format(directory)}
        try:
            arguments = parse_options(CONTROLLER_OPTIONS, self._task.args, Display().warning)
        except InvalidOption as problem:
            return {**result, "failed": True, "msg": str(problem)}
        retention = Retention(arguments.get("keep"), arguments.get("keep_days"))
        staging = self._connection._shell.join_path(self._connection._shell.tmpdir, ON_ITS_WAY)
        taken = self._execute_module(
            module_args={**arguments, "dest": directory, "staging": staging}, task_vars=task_vars
        )
        if taken.get("failed"):
            return {**result, **taken}
        if self._task.check_mode:
            return {**result, **taken, "diff": _diff(f"a new file in {directory}")}
        try:
            return {**result, **taken, **self._fetched(staging, directory, taken["snapshot"], retention)}
        except Refused as refused:
            return {**result, "failed": True, **failure(refused)}
        except OSError as error:
            return {**result, "failed": True, **failure(unusable(directory, error))}

    def _fetched(self, staging: str, directory: str, told: Result, retention: Retention) -> Result:
        with arrival(directory, told["size"]) as path:
            self._connection.fetch_file(staging, path)
            snapshot = accept(path, directory, told)
        removed = remove_outdated(snapshot.path, snapshot.cluster_id, snapshot.revision, retention)
        for warning in unusable_records(snapshot.path, retention):
            Display().warning(warning)
        return {"snapshot": snapshot_data(snapshot), "removed": removed, "diff": _diff(snapshot.path)}


def _diff(words: str) -> dict[str, str]:
    return {"before": "", "after": f"a backup of the cluster: {words}\n"}


_NO_DIRECTORY = (
    "The directory for backups is {!r}. Give an absolute path on the controller (the playbooks take it from "
    "etcd_cluster_backup_dir)."
)
