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
from .._operations.tls.ca_directory import access_for_new_files, observe_ca_directory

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
    """The error for CA files that are missing, encrypted or invalid. The message includes the next step."""


def describe_cas(module: AnsibleModule) -> None:
    """Reads the CAs, and ends the module with the result."""
    result = read_cas(module.params)
    for warning in result.pop("warnings", ()):
        module.warn(warning)
    if result.pop("failed", False):
        module.fail_json(**result)
    else:
        module.exit_json(**result)


def read_cas(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the module's result: the state of the CAs, or `failed` and `msg` if one of their files is unusable."""
    try:
        if params["files"] or params["bundles"]:
            return {"changed": False, **_describe_supplied_cas(params)}
        return {"changed": False, **_describe_private_cas(params)}
    except OSError as error:
        next_step = "Change its owner, or run this as a user with read access."
        message = f"{error.filename} cannot be read: {error.strerror}. {next_step}"
        return {"failed": True, "msg": message, "permission_denied": isinstance(error, PermissionError)}
    except UnusableFiles as problem:
        return {"failed": True, "msg": str(problem)}


def _describe_supplied_cas(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the result fields for the user's own CAs, from the option `files` or `bundles`."""
    if params["files"]:
        certificates = _read_supplied_files(params["files"])
    else:
        certificates = {
            name.replace("_", "-"): _normalize_bundle(f"bundles.{name}", text.encode("utf-8", "ignore"))
            for name, text in params["bundles"].items()
        }
    return {**_ca_state_data(given_cas(certificates)), "certificates": certificates, **_NO_DIRECTORY}


def _read_supplied_files(files: t.Mapping[str, str]) -> dict[str, str]:
    """Returns the PEM text of the user's CA files, by CA name. Raises UnusableFiles if a file is missing."""
    paths = {name: files[name.replace("-", "_")] for name in CAS}
    certificates = _read_certificates(paths)
    absent = [path for name, path in paths.items() if name not in certificates]
    if absent:
        verb = "does" if len(absent) == 1 else "do"
        raise UnusableFiles(f"{' and '.join(absent)} {verb} not exist. Provide the CA certificates to trust.")
    return certificates


def _describe_private_cas(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the result fields for the CAs that the role manages in the directory `path`."""
    ca_dir = params["path"]
    former_certificates = {path: _certificates_in(path) for path in params["former_paths"] if path != ca_dir}
    certificates = _read_certificates({name: os.path.join(ca_dir, name + ".crt") for name in CA_PATHS})
    ca = private_cas(certificates)
    directory = observe_ca_directory(ca_dir, certificates, params["passphrase"] or "", params["decrypted_keys"])
    return {
        **_ca_state_data(ca),
        "certificates": certificates,
        "keys": {name: key.protection for name, key in directory.keys.items()},
        "exposed": list(directory.exposed),
        "access": access_for_new_files(ca_dir),
        "problems": list(problems_of(directory, ca)),
        "creation_problems": creation_problems(directory),
        "usable": usable_cas(directory, ca),
        "warnings": list(warnings_of(directory, ca)),
        "elsewhere": {path: text for path, text in former_certificates.items() if text},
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


def _read_certificates(paths: t.Mapping[str, str]) -> dict[str, str]:
    """Returns the PEM text of each file that exists, by name. Raises UnusableFiles if one is encrypted or invalid."""
    contents = {}
    for name, path in paths.items():
        with contextlib.suppress(FileNotFoundError):
            contents[name] = read_bytes(path)
    encrypted = [paths[name] for name, data in contents.items() if is_vault(data.decode("latin-1"))]
    if encrypted:
        files = " ".join(encrypted)
        raise UnusableFiles(f"Certificates are public and must not be encrypted. Run ansible-vault decrypt {files}.")
    return {name: _normalize_bundle(paths[name], data) for name, data in contents.items()}


def _normalize_bundle(source: str, data: bytes) -> str:
    """Returns a CA bundle as normalized PEM text. Raises UnusableFiles, whose message names `source`."""
    try:
        return normalize(data, BUNDLE)
    except PemError as error:
        if data.isascii() and b"-----" not in data:
            # Text without PEM blocks is returned as it is. The certificate plan rejects it.
            return data.decode()
        raise UnusableFiles(f"{source} {error}. Correct it, or restore it from a backup.") from error


def _certificates_in(ca_dir: str) -> str:
    """Returns the certificates of all CAs in a directory as one text; empty if a file is unusable."""
    try:
        return "\n".join(_read_certificates({name: os.path.join(ca_dir, name + ".crt") for name in CA_PATHS}).values())
    except (OSError, UnusableFiles):
        # Unreadable files are assumed not to belong to the role.
        return ""


def _ca_state_data(ca: CaState) -> Result:
    return {
        "exists": ca.exists,
        "stage": ca.stage,
        "bundles": {name: ca.bundle(name) for name in CAS},
        "signers": dict(ca.signers),
        "signing": dict(ca.signing),
        "trust_mark": ca.trust_mark,
    }
