# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..module_utils._functions.failures import failure_result
from ..module_utils._module.certificate_options import CERTIFICATE
from ..module_utils._module.option_forms import InvalidOption, parse_options
from ..module_utils._operations.cluster.exceptions import Refused
from ..plugin_utils._given_certificates import check_given

# A relative path is searched in Ansible's search path, so it must stay relative.
PATHS = {name: {"type": "str", "required": True} for name in ("certificate", "key", "ca_cert")}
OPTIONS = {"certificates": {"type": "list", "elements": "dict", "required": True, "options": {**CERTIFICATE, **PATHS}}}


class ActionModule(ActionBase):  # type: ignore[misc]
    """The action that validates the user's own certificates and keys on the controller."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = {**super().run(tmp, task_vars), "changed": False}
        try:
            self._task.args = parse_options(OPTIONS, self._task.args, Display().warning)
            _valid, arguments = self.validate_argument_spec(argument_spec=OPTIONS)
            check_given(arguments["certificates"], self._loader, self._templar, task_vars or {})
        except InvalidOption as problem:
            return {**result, "failed": True, "msg": str(problem)}
        except Refused as refused:
            return {**result, "failed": True, **failure_result(refused)}
        return result
