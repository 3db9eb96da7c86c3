# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_ca_extend: extends the validity of a CA certificate."""

from __future__ import annotations

import os
import time
import typing as t

from .._core.state.text import decode_keys
from .._core.state.times import utc_text
from .._core.tls.ca_directory import CaKey, protection_of
from .._core.tls.renewal import SECONDS_PER_DAY
from .._formats.pki.x509 import InvalidCertificate, read_certificate
from .._operations.host.atomic import replace_file
from .._operations.host.file_facts import read_bytes
from .._operations.tls.ca_extension import CannotExtend, extend_ca_certificate
from .etcd_module import VERBATIM

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

    from .results import Result

ARGUMENTS: dict[str, t.Any] = {
    "path": {"type": "path", "required": True},
    "days": {"type": "int", "default": 3650},
    "expires_within_days": {"type": "float", "default": 30.0},
    "passphrase": {"type": "str", "no_log": True},
    "key_content": {"type": "str", "no_log": True, **VERBATIM},
}
# X.509 dates end with the year 9999.
_LAST_SECOND = 253402300799


def extend_ca(module: AnsibleModule) -> None:
    """Extends the CA certificate if needed, and exits the module with its expiry date, or fails without a change."""
    path = module.params["path"]
    try:
        module.exit_json(**_extend_if_due(module, path, time.time()))
    except OSError as error:
        module.fail_json(msg=f"{error.filename or path}: {error.strerror}. Check the path and its permissions.")
    except InvalidCertificate as problem:
        module.fail_json(msg=f"{path} cannot be used: {problem}. Restore it from a backup.")
    except CannotExtend as problem:
        module.fail_json(msg=str(problem))


def _extend_if_due(module: AnsibleModule, path: str, now: float) -> Result:
    """Extends the CA certificate at `path` if it expires within `expires_within_days`. Returns the module's result."""
    params = module.params
    if not 0 <= params["expires_within_days"] < params["days"]:
        raise CannotExtend("expires_within_days must be at least 0 and less than days. Correct one of them.")
    old_certificate = read_bytes(path)
    not_after = read_certificate(old_certificate).not_after
    is_due = not_after <= now + params["expires_within_days"] * SECONDS_PER_DAY
    if is_due:
        not_after = min(int(now) + params["days"] * SECONDS_PER_DAY, _LAST_SECOND)
        key_path = os.path.splitext(path)[0] + ".key"
        key_text = params["key_content"] or decode_keys(read_bytes(key_path))
        key = CaKey(key_path, protection_of(key_text))
        new_certificate = extend_ca_certificate(
            path, old_certificate, key, key_text, params["passphrase"] or "", not_after
        )
        if not module.check_mode:
            replace_file(os.path.realpath(path), new_certificate, 0o644, keep_access=True)
    return {"changed": is_due, "not_after": utc_text(not_after)}
