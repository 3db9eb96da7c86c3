# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers for a host that has a real snapshot."""

from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_backups

from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT


def described(file=SNAPSHOT):
    return member_backups.describe(path=str(file))


def serving(file=SNAPSHOT):
    """Returns the answers by which every path that a step describes or fetches has the content of this file."""
    return {
        "member_backups describe": lambda _call: described(file),
        "transfers stage_for_fetch": {"staged_file": str(file)},
    }
