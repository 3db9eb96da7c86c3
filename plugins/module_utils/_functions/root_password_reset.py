# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""root_password_reset: sets the root password with a certificate that is not stored."""

from __future__ import annotations

import typing as t
from pathlib import Path

from .._client.endpoint import Connection
from .._client.net.tls_loading import as_file
from .._core.deploy.authentication import diff_text
from .._operations.admin.authentication import reset_root_password
from .._operations.cluster.endpoint_pool import EndpointPool
from .etcd_module import VERBATIM, UnloggedModule
from .results import Result, run_module


def main() -> None:
    module = UnloggedModule(
        argument_spec={
            "endpoints": {"type": "list", "elements": "str", "required": True},
            "ca_cert": {"type": "path", "required": True},
            "identity": {"type": "str", "required": True, "no_log": True, **VERBATIM},
            "cluster_id": {"type": "str", "required": True},
            "root_password": {"type": "str", "required": True, "no_log": True},
            "request_timeout": {"type": "float", "default": 5.0},
            "wait_timeout": {"type": "float", "default": 120.0},
        },
        supports_check_mode=True,
    )
    _delete_payload(getattr(module, "_tmpdir", None))
    run_module(module, lambda: reset(module.params, module.check_mode))


def _delete_payload(directory: str | None) -> None:
    """Deletes this module's AnsiballZ file, which contains its secret options, from the temporary directory."""
    # Without pipelining, Ansible uploads the options in a file, which a killed controller would leave behind.
    if directory:
        for path in Path(directory).glob("AnsiballZ_*"):
            path.unlink()


def reset(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Sets root's password, authenticating with the client certificate and key in the option `identity`.

    Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint.
    """
    with as_file(params["identity"]) as path:
        # The gateway rejects a common name, and the default transport then uses gRPC.
        connection = Connection(
            tuple(params["endpoints"]),
            ca_cert=params["ca_cert"],
            client_cert=path,
            client_key=path,
            request_timeout=params["request_timeout"],
        )
        with EndpointPool(connection) as pool:
            outcome = reset_root_password(
                pool, params["root_password"], params["cluster_id"], params["wait_timeout"], check_mode
            )
    diff = {"before": diff_text(outcome.before), "after": diff_text(outcome.after)}
    return {"changed": bool(outcome.plan.steps), "diff": diff}
