# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""expired_certificates: signs another tool's expired certificates again, or installs the results."""

from __future__ import annotations

import time
import typing as t

from .._core.state.text import decode_keys
from .._core.tls.ca_directory import CaKey, protection_of
from .._formats.pki.x509 import InvalidCertificate
from .._operations.host.file_facts import read_bytes
from .._operations.host.host_files import Difference, HostFileProblem
from .._operations.tls.ca_extension import CannotExtend, load_signing_key
from .._operations.tls.expired import install_renewals, renew_certificate
from .host_files import diff_of
from .etcd_module import VERBATIM, UnloggedModule

_TEXTS = {"type": "list", "elements": "str", "default": [], **VERBATIM}
_OPTIONS: dict[str, t.Any] = {
    "sign": _TEXTS,
    "known_cas": _TEXTS,
    "ca_key": {"type": "str", "no_log": False},
    "ca_key_content": {"type": "str", "no_log": True, **VERBATIM},
    "passphrase": {"type": "str", "no_log": True},
    "paths": _TEXTS,
    "renewals": {"type": "dict", "default": {}, **VERBATIM},
}


def main() -> None:
    module = UnloggedModule(argument_spec=_OPTIONS, supports_check_mode=True)
    params = module.params
    try:
        results = list(_sign_certificates(params)) if params["sign"] else []
        differences: list[Difference] = []
        for path in params["paths"]:
            differences += install_renewals(path, params["renewals"], module.check_mode)
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}. Check the path and its permissions.")
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")
    else:
        module.exit_json(changed=bool(differences), diff=list(map(diff_of, differences)), signed=results)


def _sign_certificates(params: t.Mapping[str, t.Any]) -> t.Iterator[dict[str, str]]:
    """Yields the renewed text of each certificate in the option `sign`, or the problem that prevents its renewal."""
    key_text = params["ca_key_content"] or decode_keys(read_bytes(params["ca_key"]))
    ca_key = CaKey(params["ca_key"], protection_of(key_text))
    signing_key = None
    for certificate in params["sign"]:
        try:
            signing_key = signing_key or load_signing_key(ca_key, key_text, "", params["passphrase"] or "")
            yield {
                "certificate": renew_certificate(certificate, signing_key, params["known_cas"], time.time()),
                "problem": "",
            }
        except (CannotExtend, InvalidCertificate, ValueError) as problem:
            yield {"certificate": "", "problem": str(problem)}
