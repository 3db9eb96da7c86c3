# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

ARGUMENTS: dict[str, t.Any] = {"text": {"type": "str", "required": True}}


class ActionModule(ActionBase):  # type: ignore[misc]
    """The action that prints text verbatim. Modules, including debug, can only print JSON."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        Display().display(arguments["text"].rstrip("\n"))
        result.update(changed=False)
        return result
