# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_certificates: issues keys and certificates."""

from __future__ import annotations

import typing as t

from .._core.tls.key_types import ECDSA, KEY_TYPES
from .._operations.host.atomic import flush
from .._operations.tls.ca_key import UnusableKey
from .._operations.tls.issuing import Request, Signer

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

OPTIONS: dict[str, t.Any] = {
    "certificates": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "unit": {"type": "str", "required": True},
            "common_name": {"type": "str", "default": ""},
            "names": {"type": "list", "elements": "str", "default": []},
            "usages": {"type": "list", "elements": "str", "choices": ["serverAuth", "clientAuth"], "required": True},
            "key_type": {"type": "str", "choices": list(KEY_TYPES), "default": ECDSA},
            "ca_cert": {"type": "path", "required": True},
            "ca_key": {"type": "path", "required": True, "no_log": False},
        },
    },
    "organization": {"type": "str", "required": True},
    "days": {"type": "int", "required": True},
    "minutes": {"type": "int", "default": 0},
    "passphrase": {"type": "str", "no_log": True},
    "ca_keys": {"type": "dict", "default": {}, "no_log": True},
}


def issue_certificates(module: AnsibleModule) -> None:
    try:
        issued = [_issue(module.params, one) for one in module.params["certificates"]]
    except UnusableKey as problem:
        _fail(module, str(problem))
    except (OSError, ValueError) as error:
        _fail(module, f"Cannot issue a certificate: {error}. Check the CA's files, and the names for the certificate.")
    module.exit_json(changed=True, private_keys=[one[0] for one in issued], certificates=[one[1] for one in issued])


def _issue(params: t.Mapping[str, t.Any], one: t.Mapping[str, t.Any]) -> tuple[str, str]:
    # A killed run may not have flushed the CA, and hosts must not depend on one that can still be lost.
    flush(one["ca_cert"], one["ca_key"])
    signer = Signer(one["ca_cert"], one["ca_key"], params["ca_keys"].get(one["ca_key"]), params["passphrase"] or "")
    request = Request(
        params["organization"], one["unit"], one["common_name"], one["names"], one["usages"], one["key_type"]
    )
    return signer.issue(request, params["days"] + params["minutes"] / (24 * 60))


def _fail(module: AnsibleModule, message: str) -> None:
    """`no_log` hides the message of a task, but not its warnings."""
    module.warn(message)
    module.fail_json(msg=message)
