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

_MINUTES_PER_DAY = 24 * 60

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
    """Issues a key and a certificate for each entry of `certificates`, and exits the module with them."""
    try:
        issued = [_issue_certificate(module.params, options) for options in module.params["certificates"]]
    except UnusableKey as problem:
        _fail_with_warning(module, str(problem))
    except (OSError, ValueError) as error:
        _fail_with_warning(
            module, f"Cannot issue a certificate: {error}. Check the CA's files, and the names for the certificate."
        )
    module.exit_json(
        changed=True,
        private_keys=[key for key, _certificate in issued],
        certificates=[certificate for _key, certificate in issued],
    )


def _issue_certificate(params: t.Mapping[str, t.Any], options: t.Mapping[str, t.Any]) -> tuple[str, str]:
    """Returns a new private key and its certificate, for one entry of the option `certificates`."""
    # A killed run may not have flushed the CA, and hosts must not depend on one that can still be lost.
    flush(options["ca_cert"], options["ca_key"])
    signer = Signer(
        options["ca_cert"], options["ca_key"], params["ca_keys"].get(options["ca_key"]), params["passphrase"] or ""
    )
    request = Request(
        params["organization"],
        options["unit"],
        options["common_name"],
        options["names"],
        options["usages"],
        options["key_type"],
    )
    return signer.issue(request, params["days"] + params["minutes"] / _MINUTES_PER_DAY)


def _fail_with_warning(module: AnsibleModule, message: str) -> None:
    """Fails the module, and repeats the message as a warning, which `no_log` does not hide."""
    module.warn(message)
    module.fail_json(msg=message)
