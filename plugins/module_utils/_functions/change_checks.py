# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate, preflight and TLS handshake checks that the module member_change can run in its own task.

Each takes the options of another module. The imports are local, because most tasks request no check.
"""

from __future__ import annotations

import typing as t

from .._operations.host.programs import run_in_task
from .etcd_module import validate_options

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule


def check_certificates(module: AnsibleModule, staged: t.Mapping[str, str]) -> None:
    """Raises Refused if a certificate is unusable. `staged` maps paths to the new files to check in their place."""
    from .._operations.tls.certificate_files import read_unchanged  # pylint: disable=import-outside-toplevel
    from .etcd_certificate_check import CERTIFICATE, check_files  # pylint: disable=import-outside-toplevel

    certificates = [validate_options(module, CERTIFICATE, options) for options in module.params["certificates"]]
    for options in certificates:
        for name in ("certificate", "key", "ca_cert"):
            path = options[name]
            options[name] = staged.get(path, path)
    check_files(certificates, read_unchanged)


def run_preflight(module: AnsibleModule, staged: t.Mapping[str, str]) -> list[str]:
    """Runs the checks of member_preflight with the staged files, and returns their warnings. Raises EtcdError."""
    from .member_preflight import OPTIONS, preflight  # pylint: disable=import-outside-toplevel

    options = validate_options(module, OPTIONS, {**module.params["preflight"], "staged": staged})
    return list(preflight(options, run_in_task)["warnings"])


def verify_handshakes(module: AnsibleModule) -> None:
    """Verifies the certificates in the option `handshakes` over TLS. Raises EtcdError, InvalidEndpoint."""
    from .served_certificate import OPTIONS, verify_served_certificates  # pylint: disable=import-outside-toplevel

    verify_served_certificates(validate_options(module, OPTIONS, module.params["handshakes"]))
