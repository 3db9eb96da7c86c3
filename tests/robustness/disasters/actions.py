# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stand-ins for Ansible's connection, with which the collection's actions reach a simulated host."""

from __future__ import annotations

import os
import shutil
import tempfile
from types import SimpleNamespace

from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.etcd.plugins.action import etcd_backup
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice
from ansible_collections.quorum.etcd.plugins.plugin_utils._staging import Staging


class _LocalTransfers:
    """Replaces the part of Ansible's ActionBase that connects to a host. `temporary` is a directory."""

    def __init__(self, temporary, arguments=None):
        # Only the advice for a playbook keeps its commands.
        self.context = advice.PLAYBOOK
        self._task = SimpleNamespace(args=arguments, check_mode=False, delegate_to=None)
        self._loader = DataLoader()
        shell = SimpleNamespace(tmpdir=tempfile.mkdtemp(prefix="ansible-tmp-", dir=temporary), join_path=os.path.join)
        self._connection = SimpleNamespace(_shell=shell, fetch_file=shutil.copyfile)

    def _transfer_file(self, source, target):
        shutil.copyfile(source, target)

    def _fixup_perms2(self, _paths, execute=True):
        pass

    def _remove_tmp_path(self, path, force=False):
        shutil.rmtree(path, ignore_errors=True)


class _Backup(_LocalTransfers, etcd_backup.ActionModule):
    """The action etcd_backup, without Ansible's task and connection."""


def staging(host, temporary, **options):
    """Returns the collection's Staging for the host with this name."""
    return Staging(_LocalTransfers(temporary), {"inventory_hostname": host}, **options)


def run_drill(arguments, temporary):
    """Returns the result of an etcd_backup task with `replay_with`, which needs no host."""
    return advice.render_advice(_Backup(temporary, arguments).execute({}), advice.PLAYBOOK, keeps_remedies=True)
