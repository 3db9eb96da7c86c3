# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signs another tool's expired certificates again, and installs the results."""

from __future__ import annotations

import os
import time
import typing as t

from .._core.state.key_protection import protection_of
from .._core.state.text import decode_keys
from .._core.tls.ca_directory import CaKey
from .._formats.bounded import read_bytes
from .._formats.pki.x509 import InvalidCertificate
from .._operations.host.host_files import HostFileProblem
from .._operations.tls.ca_extension import CannotExtend, load_signing_key
from .._operations.tls.expired import install_renewals, renew_certificate
from .host_files import diff_of
from .results import Failed, Outcome


class Renewal(t.TypedDict):
    """The renewed certificate in PEM format, or the problem that prevents its renewal. The other field is empty."""

    certificate: str
    problem: str


class Signed(Outcome):
    signed: list[Renewal]


def sign(
    texts: t.Sequence[str], ca_key: str, known_cas: t.Sequence[str] = (), ca_key_content: str = "", passphrase: str = ""
) -> Signed:
    """Returns each expired PEM certificate with new dates, if the key at the path `ca_key` has signed it.

    `ca_key_content` replaces that file. If `known_cas` has a valid copy of an expired CA, that copy is returned.
    """
    try:
        key_text = ca_key_content or decode_keys(read_bytes(os.path.expanduser(ca_key)))
    except OSError as error:
        raise _inaccessible(error) from error
    key = CaKey(ca_key, protection_of(key_text))
    signing_key = None
    signed: list[Renewal] = []
    for text in texts:
        try:
            signing_key = signing_key or load_signing_key(key, key_text, "", passphrase)
            signed.append({"certificate": renew_certificate(text, signing_key, known_cas, time.time()), "problem": ""})
        except (CannotExtend, InvalidCertificate, ValueError) as problem:
            signed.append({"certificate": "", "problem": str(problem)})
    return {"signed": signed}


def install(paths: t.Sequence[str], renewals: t.Mapping[str, str], check_mode: bool = False) -> Outcome:
    """Replaces the expired certificates in these files. Each file that changes is kept as PATH.before-renewal.

    `renewals` maps each expired PEM certificate to its replacement.
    """
    differences = []
    try:
        for path in paths:
            differences += install_renewals(os.path.expanduser(path), renewals, check_mode)
    except OSError as error:
        raise _inaccessible(error) from error
    except HostFileProblem as problem:
        raise Failed(f"{problem}.") from problem
    return {"changed": bool(differences), "diff": [diff_of(difference) for difference in differences]}


def _inaccessible(error: OSError) -> Failed:
    return Failed(f"{error.filename}: {error.strerror}. Check the path and its permissions.")
