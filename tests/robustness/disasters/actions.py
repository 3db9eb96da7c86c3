# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module on a simulated host, through the collection's action plugin if it has one."""

from __future__ import annotations

import functools
import os
import shutil
import subprocess
import tempfile
from types import SimpleNamespace

from ansible_collections.quorum.etcd.plugins.action import etcd_backup
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice
from ansible_collections.quorum.etcd.plugins.plugin_utils._staging import StagingAction

from tests.support.module_results import default_result

_ACTIONS = {
    "etcd_backup": etcd_backup.ActionModule,
    **dict.fromkeys(("member_backups", "member_replay", "member_keys"), StagingAction),
}


class _LocalTransfers:
    """Replaces the part of Ansible's ActionBase that connects to a host."""

    def __init__(self, run_module, arguments, check_mode, context, temporary):
        self.context = context
        self._run_module = run_module
        self._task = SimpleNamespace(args=arguments, check_mode=check_mode)
        self._loader = None
        shell = SimpleNamespace(tmpdir=tempfile.mkdtemp(prefix="ansible-tmp-", dir=temporary), join_path=os.path.join)
        self._connection = SimpleNamespace(_shell=shell, fetch_file=shutil.copyfile)

    def _execute_module(self, module_args=None, task_vars=None):
        return self._run_module(module_args or self._task.args)

    def _transfer_file(self, source, target):
        shutil.copyfile(source, target)

    def _fixup_perms2(self, _paths):
        pass

    def _remove_tmp_path(self, path, force=False):
        shutil.rmtree(path, ignore_errors=True)


def run_action(host, name, arguments, check_mode, temporary, environment=None):
    """Returns the result of a task. `environment` has the context of a role's task, and `temporary` is a directory."""
    environment = environment or {}
    if name in _STAND_INS:
        return _STAND_INS[name](arguments)
    run_module = functools.partial(host.run_module, name, check_mode=check_mode, environment=environment)
    if name not in _ACTIONS:
        return run_module(arguments)
    context = environment.get(advice.CONTEXT_VARIABLE, advice.MODULE)
    action = type("Action", (_LocalTransfers, _ACTIONS[name]), {})
    result = action(run_module, arguments, check_mode, context, temporary).execute({})
    return advice.render_advice(result, advice.PLAYBOOK, keeps_remedies=True)


def _stat(arguments):
    return {"stat": {"size": os.path.getsize(arguments["path"])} if os.path.exists(arguments["path"]) else {}}


def _copy(arguments):
    shutil.copyfile(arguments["src"], arguments["dest"])
    return {"changed": True}


def _command(arguments):
    assert arguments["argv"][0] == "df", arguments
    return {"rc": 0, "stdout_lines": subprocess.check_output(arguments["argv"], text=True).splitlines()}


def _lease(arguments):
    return default_result("etcd_host_lease", arguments)


# These have no part in the choice of the data.
_STAND_INS = {"stat": _stat, "host_copy": _copy, "command": _command, "etcd_host_lease": _lease}
