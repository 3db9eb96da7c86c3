# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules that change keys and files from a task's options, with fakes for what is outside the test."""

import inspect
import json
import os
import shutil
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.restore_checks import rehearsal_failed
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import STAGING_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import programs, scratch
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import rehearsal

from tests.integration.modules.driver import run_main
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedCluster, ScriptedPool, client_url

ENDPOINTS = [client_url(1)]
OWNER = {"owner": str(os.getuid()), "group": str(os.getgid())}
BROKEN_ETCD = "/broken/etcd"
# More than any disk has.
HUGE = 10**18

in_both_modes = pytest.mark.parametrize("check_mode", [False, True])


def run_task(module, check_mode=False, **options):
    """Runs a module in this process. Options may contain paths, and those that are None are left out."""
    given = {name: value for name, value in options.items() if value is not None}
    result = run_main(module, json.loads(json.dumps(given, default=os.fspath)), check_mode)
    assert "internal error" not in result.json.get("msg", ""), result
    return result


def mode_of(path):
    return path.stat().st_mode & 0o777


def staging_in(root, task="ansible-tmp-2"):
    """Creates the temporary directory of a task, and returns the path at which a file is transferred."""
    (root / task).mkdir(exist_ok=True)
    return root / task / STAGING_NAME


def abandoned_in(root):
    """Creates the file that a task has left when it was killed two days ago."""
    path = staging_in(root, "ansible-tmp-1")
    path.touch()
    os.utime(path, (time.time() - 2 * 86400,) * 2)
    return path


def limit_disk_space(monkeypatch, free):
    """Makes every file system report this number of free bytes."""
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=free, f_frsize=1))


def as_root(monkeypatch):
    """Makes a module act as root. Returns a dictionary of the user IDs that it gives to files, by path."""
    owners = {}
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    for name in ("chown", "lchown"):
        monkeypatch.setattr(os, name, lambda path, user, _group: owners.update({Path(path): user}))
    return owners


def fake_commands(monkeypatch, run):
    """Passes the commands of every module to `run`, which returns the exit code, the output and the errors."""
    monkeypatch.setattr(programs, "run_program", lambda command, **_options: run(command))


def fake_cluster(monkeypatch, module):
    """Connects a file of `_functions` to three scripted members, and returns them."""
    cluster = ScriptedCluster(3)
    # The snapshot of an older version is preceded by an HTTP request for v2 keys.
    cluster.version = "3.6.9"
    monkeypatch.setattr(module, "EndpointPool", lambda connection: ScriptedPool(connection, cluster))
    return cluster


def fake_rehearsals(monkeypatch, directory):
    """Makes every rehearsal pass, except with BROKEN_ETCD. Returns the list of their binaries and revisions."""
    rehearsals = []

    def start_and_read(member, binary, _work):
        rehearsals.append((binary, member.snapshot.revision))
        if binary == BROKEN_ETCD:
            raise Refused(rehearsal_failed("it has exited"))

    monkeypatch.setattr(scratch, "PARENTS", (str(directory),))
    monkeypatch.setattr(rehearsal, "_start_and_read", start_and_read)
    return rehearsals


def fake_function(monkeypatch, module, name, result=None):
    """Replaces a function with one that returns or raises `result`. Returns the list of its arguments, by name."""
    signature = inspect.signature(getattr(module, name))
    calls = []

    def function(*arguments, **options):
        calls.append(SimpleNamespace(**signature.bind(*arguments, **options).arguments))
        if isinstance(result, Exception):
            raise result
        return result

    monkeypatch.setattr(module, name, function)
    return calls


def fake_action(action_class, run_module, options, check_mode=False, tmpdir=None):
    """Returns an action plugin whose host is this machine, and whose modules are run by `run_module`."""
    action = object.__new__(action_class)
    shell = SimpleNamespace(tmpdir=tmpdir and str(tmpdir), join_path=os.path.join)

    def remove_tmp_path(path, **_options):
        if path:
            shutil.rmtree(path)
        shell.tmpdir = None

    action._task = SimpleNamespace(args=json.loads(json.dumps(options, default=os.fspath)), check_mode=check_mode)
    action._connection = SimpleNamespace(_shell=shell, fetch_file=shutil.copyfile)
    action._execute_module = lambda module_args, **_options: run_module(check_mode=check_mode, **module_args).json
    action._transfer_file = shutil.copyfile
    action._fixup_perms2 = lambda *_paths, **_options: None
    action._remove_tmp_path = remove_tmp_path
    action.context = "module"
    return action
