# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_ca_info: reads the private or user-supplied CAs."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._core.tls.ca_directory import creation_problems, is_vault, problems_of, usable_cas, warnings_of
from .._core.tls.ca_state import CA_PATHS, CAS, CaState, given_cas, private_cas
from .._formats.pki.pem import PemError
from .._formats.pki.tls_files import BUNDLE, normalize
from .._operations.host.file_facts import read_bytes
from .._operations.tls.ca_directory import access_to, observe_ca_directory

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

Result = t.Dict[str, t.Any]

# The trust mark depends on every character of a bundle.
_TEXT = {"type": "str", "required": True, "context": {"form": "verbatim"}}
ARGUMENTS: dict[str, t.Any] = {
    "path": {"type": "path"},
    "files": {
        "type": "dict",
        "options": {"ca": {"type": "path", "required": True}, "peer_ca": {"type": "path", "required": True}},
    },
    "bundles": {
        "type": "dict",
        "options": {"ca": _TEXT, "peer_ca": _TEXT},
    },
    "former_paths": {"type": "list", "elements": "path", "default": []},
    "passphrase": {"type": "str", "no_log": True},
    "decrypted_keys": {"type": "dict", "default": {}, "no_log": True},
}


class UnusableFiles(Exception):
    """Files are missing or do not contain certificates. The message includes the next step."""


def describe_cas(module: AnsibleModule) -> None:
    result = read_cas(module.params)
    for warning in result.pop("warnings", ()):
        module.warn(warning)
    (module.fail_json if result.pop("failed", False) else module.exit_json)(**result)


def read_cas(params: t.Mapping[str, t.Any]) -> Result:
    """The module's result. It has failed if a file of the CAs cannot be read."""
    try:
        return {"changed": False, **(_given(params) if params["files"] or params["bundles"] else _private(params))}
    except OSError as error:
        next_step = "Change its owner, or run this as a user with read access."
        message = f"{error.filename} cannot be read: {error.strerror}. {next_step}"
        return {"failed": True, "msg": message, "permission_denied": isinstance(error, PermissionError)}
    except UnusableFiles as problem:
        return {"failed": True, "msg": str(problem)}


def _given(params: t.Mapping[str, t.Any]) -> Result:
    if params["files"]:
        certificates = _given_files(params["files"])
    else:
        certificates = {
            name.replace("_", "-"): _bundle(f"bundles.{name}", text.encode("utf-8", "ignore"))
            for name, text in params["bundles"].items()
        }
    return {**_data(given_cas(certificates)), "certificates": certificates, **_NO_DIRECTORY}


def _given_files(files: t.Mapping[str, str]) -> dict[str, str]:
    paths = {name: files[name.replace("-", "_")] for name in CAS}
    certificates = _certificates(paths)
    absent = [path for name, path in paths.items() if name not in certificates]
    if absent:
        verb = "does" if len(absent) == 1 else "do"
        raise UnusableFiles(f"{' and '.join(absent)} {verb} not exist. Provide the CA certificates to trust.")
    return certificates


def _private(params: t.Mapping[str, t.Any]) -> Result:
    ca_dir = params["path"]
    former = {path: _certificates_in(path) for path in params["former_paths"] if path != ca_dir}
    certificates = _certificates({name: os.path.join(ca_dir, name + ".crt") for name in CA_PATHS})
    ca = private_cas(certificates)
    directory = observe_ca_directory(ca_dir, certificates, params["passphrase"] or "", params["decrypted_keys"])
    return {
        **_data(ca),
        "certificates": certificates,
        "keys": {name: key.protection for name, key in directory.keys.items()},
        "exposed": list(directory.exposed),
        "access": access_to(ca_dir),
        "problems": list(problems_of(directory, ca)),
        "creation_problems": creation_problems(directory),
        "usable": usable_cas(directory, ca),
        "warnings": list(warnings_of(directory, ca)),
        "elsewhere": {path: text for path, text in former.items() if text},
    }


_NO_DIRECTORY: t.Mapping[str, t.Any] = {
    "keys": {},
    "exposed": [],
    "access": {},
    "problems": [],
    "creation_problems": [],
    "usable": [],
    "elsewhere": {},
}


def _certificates(paths: t.Mapping[str, str]) -> dict[str, str]:
    """The contents of the files that exist."""
    found = {}
    for name, path in paths.items():
        with contextlib.suppress(FileNotFoundError):
            found[name] = read_bytes(path)
    encrypted = [paths[name] for name, data in found.items() if is_vault(data.decode("latin-1"))]
    if encrypted:
        files = " ".join(encrypted)
        raise UnusableFiles(f"Certificates are public and must not be encrypted. Run ansible-vault decrypt {files}.")
    return {name: _bundle(paths[name], data) for name, data in found.items()}


def _bundle(source: str, data: bytes) -> str:
    try:
        return normalize(data, BUNDLE)
    except PemError as error:
        if data.isascii() and b"-----" not in data:
            # Text without PEM blocks is returned as it is. etcd_certificate_plan rejects it.
            return data.decode()
        raise UnusableFiles(f"{source} {error}. Correct it, or restore it from a backup.") from error


def _certificates_in(ca_dir: str) -> str:
    """The certificates of all CAs in a directory. Unreadable files are assumed not to belong to the role."""
    try:
        return "\n".join(_certificates({name: os.path.join(ca_dir, name + ".crt") for name in CA_PATHS}).values())
    except (OSError, UnusableFiles):
        return ""


def _data(ca: CaState) -> Result:
    return {
        "exists": ca.exists,
        "stage": ca.stage,
        "bundles": {name: ca.bundle(name) for name in CAS},
        "signers": dict(ca.signers),
        "signing": dict(ca.signing),
        "trust_mark": ca.trust_mark,
    }
