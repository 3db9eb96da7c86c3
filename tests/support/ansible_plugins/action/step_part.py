# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action `step_part`, which runs a part of a step in a play without the role. See tests/support/step_parts.py."""

from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_binaries, runner, transfers
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import EACH_HOST, writes
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import End, Step
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import binaries, install


def call(step, function, arguments):
    return step.call(Call(runner.function_named(function), **arguments))


def download(step, **release):
    return install._download_release(step, release)


def unpack(step, archive, checksum, staging_dir):
    with step.staging(name="archive.tar.gz") as staging:
        binaries._transfer(step, archive, checksum, staging)
        return step.call(Call(member_binaries.unpack, archive=staging.path, checksum=checksum, staging_dir=staging_dir))


def upload(step, src, dest):
    with step.staging() as staging:
        staging.upload(src)
        return step.call(Call(transfers.place, path=staging.path, is_temporary=True, target=dest))


def fetch(step, src, dest, is_temporary=False):
    with step.staging() as staging:
        staged = step.call(Call(transfers.stage_for_fetch, path=src, is_temporary=is_temporary, staging=staging.path))
        staging.fetch(dest, staged["staged_size"])
    return {}


PARTS = {part.__name__: part for part in (call, download, unpack, upload, fetch)}


class ActionModule(Action):
    def execute(self, task_vars):
        arguments = dict(self._task.args)
        step = Step(self, task_vars, writes(EACH_HOST))
        try:
            return step.result(PARTS[arguments.pop("part")](step, **arguments))
        except End as end:
            return step.result(end.result)
