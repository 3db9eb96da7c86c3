# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An AnsibleModule that converts its options to canonical form before it validates them."""

from __future__ import annotations

import os
import sys
import typing as t

from ansible.module_utils.basic import AnsibleModule

# Parts of option specifications. option_forms.py describes `context`.
KEEP_EMPTY = {"context": {"keep_empty": True}}
VERBATIM = {"context": {"form": "verbatim"}}
EXACT = {"context": {"form": "exact", "keep_empty": True}}
# A float represents every integer below this exactly.
_EXACT_FLOAT_LIMIT = 1e15


class EtcdModule(AnsibleModule):  # type: ignore[misc]
    params: dict[str, t.Any]
    _problem = ""

    def __init__(self, **arguments: t.Any) -> None:
        super().__init__(**arguments)
        # Fail only now, when the module is initialized.
        if self._problem:
            self.fail_json(self._problem)

    def _load_params(self) -> None:
        """Loads the options in canonical form. Keeps an invalid option's message in `_problem`, to fail later."""
        super()._load_params()
        if os.environ.get("ETCDCTL_PASSWORD") and ":" in os.environ.get("ETCDCTL_USER", ""):
            # The whole value is the user name, but it may have been meant as user:password.
            self.no_log_values.add(os.environ["ETCDCTL_USER"])
            # ansible-core 2.22 masks only registered secrets. Earlier versions lack this module.
            secrets = sys.modules.get("ansible.module_utils.secrets")
            if secrets:
                secrets.register_secret(os.environ["ETCDCTL_USER"])
        spec = self.argument_spec
        if all(is_canonical(spec[name], value) for name, value in self.params.items() if name in spec):
            return
        # Ansible compiles every import for every task, and most tasks need no conversion.
        from .option_forms import InvalidOption, parse_options  # pylint: disable=import-outside-toplevel

        try:
            self.params = parse_options(spec, self.params, self.warn)
        except InvalidOption as problem:
            self._problem = str(problem)
            # Keep the values from Ansible, which would print them and whose own conversion raises on some.
            self.params = {key: value for key, value in self.params.items() if key.startswith("_ansible_")}

    def fail_json(self, msg: str, **result: t.Any) -> t.Any:
        """Fails the module. If an option could not be converted, that problem replaces the given message and result."""
        if self._problem:
            msg = self._problem
            result = {"changed": False, "done": []}
        super().fail_json(msg=msg, **result)


def is_canonical(option: t.Mapping[str, t.Any], value: object) -> bool:
    """Returns whether an option's value needs no conversion: true only if parse_options would return it unchanged."""
    form = option.get("context", {}).get("form") or option.get("type")
    if isinstance(value, list):
        return form == "list" and all(
            is_canonical({**option, "type": option.get("elements")}, element) for element in value
        )
    if not isinstance(value, str):
        has_declared_type = form == type(value).__name__ or (form, type(value)) == ("float", int)
        return has_declared_type and isinstance(value, (int, float)) and abs(value) < _EXACT_FLOAT_LIMIT
    if not value or value != value.strip():
        return False
    if form == "path":
        return value[0] == "/" and not any(part in value + "/" for part in ("//", "/./", "$"))
    if form == "release":
        return value.replace(".", "").isdecimal()
    return form in ("str", "member_id") and value in option.get("choices", (value,))
