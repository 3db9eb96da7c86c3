# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers of member_backups for a host that has a real snapshot."""

import shutil

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_backups

from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT


def serving(file=SNAPSHOT):
    """Every path that a step describes or fetches has the content of this file."""

    def answer(call):
        if call.args["state"] == "described":
            return member_backups._run_operation({"state": "described", "path": str(file)}, check_mode=True)
        if call.args["state"] == "fetched":
            shutil.copyfile(file, call.args["dest"])
        return {}

    return answer
