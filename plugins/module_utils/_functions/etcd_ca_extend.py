# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extends the validity of a CA certificate."""

from __future__ import annotations

import os
import time

from .._core.state.key_protection import protection_of
from .._core.state.text import decode_keys
from .._core.state.times import utc_text
from .._core.tls.ca_directory import CaKey
from .._core.tls.renewal import SECONDS_PER_DAY
from .._formats.bounded import read_bytes
from .._formats.pki.x509 import InvalidCertificate, read_certificate
from .._operations.host.atomic import replace_file
from .._operations.tls.ca_extension import CannotExtend, extend_ca_certificate
from .results import Failed, Outcome

# X.509 dates end with the year 9999.
_LAST_SECOND = 253402300799


class Extended(Outcome):
    # The certificate's expiry time after the call, in UTC.
    not_after: str


def extend_ca(
    path: str,
    days: int = 3650,
    expires_within_days: float = 30.0,
    passphrase: str = "",
    key_content: str = "",
    check_mode: bool = False,
) -> Extended:
    """Signs a CA certificate again for `days` if it expires within `expires_within_days`. A failure changes nothing.

    The key is `key_content`, or else the file with the same name and the extension .key.
    """
    if not 0 <= expires_within_days < days:
        raise Failed("expires_within_days must be at least 0 and less than days. Correct one of them.")
    path = os.path.expanduser(path)
    now = time.time()
    try:
        old_certificate = read_bytes(path)
        not_after = read_certificate(old_certificate).not_after
        is_due = not_after <= now + expires_within_days * SECONDS_PER_DAY
        if is_due:
            not_after = min(int(now) + days * SECONDS_PER_DAY, _LAST_SECOND)
            key_path = os.path.splitext(path)[0] + ".key"
            key_text = key_content or decode_keys(read_bytes(key_path))
            key = CaKey(key_path, protection_of(key_text))
            new_certificate = extend_ca_certificate(path, old_certificate, key, key_text, passphrase, not_after)
            if not check_mode:
                replace_file(os.path.realpath(path), new_certificate, 0o644, keep_access=True)
    except OSError as error:
        raise Failed(f"{error.filename or path}: {error.strerror}. Check the path and its permissions.") from error
    except InvalidCertificate as problem:
        raise Failed(f"{path} cannot be used: {problem}. Restore it from a backup.") from problem
    except CannotExtend as problem:
        raise Failed(str(problem)) from problem
    return {"changed": is_due, "not_after": utc_text(not_after)}
