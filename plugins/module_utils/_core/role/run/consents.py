# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Keeps the accepted codes in a next step. `-e etcd_cluster_accept` replaces the list, and does not add to it."""

from __future__ import annotations

import re
import typing as t

from ...records.discovery import Data
from ...refusals import refusal as codes
from .state import unique

# The consents of this run do not carry over to a command that names its playbook.
_COMMAND_OR_OPTION = re.compile(r"quorum\.etcd\.\w+(?: -e \S+)*|(-e etcd_cluster_accept=)([\w,]+)")


def with_earlier_consents(result: Data, options: t.Mapping[str, t.Any]) -> Data:
    """`result` is that of a failed task. A code that counts only in an extra variable does not become one."""
    accepted = [
        code for code in options.get("accept", ()) if code != codes.ROOT_PASSWORD_LOST or options.get("accept_is_extra")
    ]

    def merged(found: re.Match[str]) -> str:
        return found[1] + ",".join(unique([*accepted, *found[2].split(",")])) if found[1] else found[0]

    if not (accepted and result.get("refusal")):
        return result
    step = result["refusal"]["next_step"]
    completed = _COMMAND_OR_OPTION.sub(merged, step)
    return {
        **result,
        "msg": result["msg"].replace(step, completed),
        "refusal": {**result["refusal"], "next_step": completed},
    }
