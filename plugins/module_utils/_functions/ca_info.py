# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the private or user-supplied CAs."""

from __future__ import annotations

import contextlib
import os
import typing as t
from types import MappingProxyType

from .._core.records.certificates import Ca, CaAccess
from .._core.state.key_protection import is_vault
from .._core.tls.ca_directory import creation_problems, problems_of, usable_cas, warnings_of
from .._core.tls.ca_state import CA_PATHS, CAS, CaState, given_cas, private_cas
from .._formats.bounded import read_bytes
from .._formats.pki.pem import PemError
from .._formats.pki.tls_files import BUNDLE, normalize
from .._operations.tls.ca_directory import access_for_new_files, observe_ca_directory
from .results import Failed, Outcome


class Bundles(t.TypedDict):
    """The PEM text of the user's own CAs, for servers and clients, and for peers."""

    ca: str
    peer_ca: str


class CaInfo(Ca, Outcome, total=False):
    # In a failure: whether this user may not read a file.
    permission_denied: bool


def read_cas(
    path: str = "",
    bundles: Bundles | None = None,
    former_paths: t.Sequence[str] = (),
    passphrase: str = "",
    decrypted_keys: t.Mapping[str, str] = MappingProxyType({}),
) -> CaInfo:
    """Returns the state of the user's `bundles`, or else of the private CAs in `path`, which need not exist.

    Bundles are normalized so that etcd can parse them. Keys are tested, but never returned. `decrypted_keys` has the
    text of those that only the controller can decrypt, by their names in the result's `keys`.
    """
    if bundles:
        return _describe_supplied_cas(bundles)
    try:
        return _describe_private_cas(os.path.expanduser(path), former_paths, passphrase, decrypted_keys)
    except OSError as error:
        next_step = "Change its owner, or run this as a user with read access."
        message = f"{error.filename} cannot be read: {error.strerror}. {next_step}"
        raise Failed(message, permission_denied=isinstance(error, PermissionError)) from error


def _describe_supplied_cas(bundles: Bundles) -> CaInfo:
    certificates = {
        "ca": _normalize_bundle("etcd_cluster_ca_cert", bundles["ca"].encode("utf-8", "ignore")),
        "peer-ca": _normalize_bundle("etcd_cluster_peer_ca_cert", bundles["peer_ca"].encode("utf-8", "ignore")),
    }
    return _without_directory(given_cas(certificates), certificates)


def _describe_private_cas(
    ca_dir: str, former_paths: t.Sequence[str], passphrase: str, decrypted_keys: t.Mapping[str, str]
) -> CaInfo:
    """Returns the state of the CAs that the role manages in a directory. Raises OSError."""
    former_certificates = {path: _certificates_in(path) for path in former_paths if path != os.path.normpath(ca_dir)}
    certificates = _read_certificates(ca_dir)
    ca = private_cas(certificates)
    directory = observe_ca_directory(ca_dir, certificates, passphrase, decrypted_keys)
    return {
        **_without_directory(ca, certificates),
        "keys": {name: key.protection for name, key in directory.keys.items()},
        "exposed": list(directory.exposed),
        "access": t.cast(CaAccess, access_for_new_files(ca_dir)),
        "problems": list(problems_of(directory, ca)),
        "creation_problems": creation_problems(directory),
        "usable": usable_cas(directory, ca),
        "warnings": list(warnings_of(directory, ca)),
        "elsewhere": {path: text for path, text in former_certificates.items() if text},
    }


def _read_certificates(ca_dir: str) -> dict[str, str]:
    """Returns the PEM text of each CA in a directory, by name. Raises Failed if one is encrypted or invalid."""
    paths = {name: os.path.join(ca_dir, name + ".crt") for name in CA_PATHS}
    contents = {}
    for name, path in paths.items():
        with contextlib.suppress(FileNotFoundError):
            contents[name] = read_bytes(path)
    encrypted = [paths[name] for name, data in contents.items() if is_vault(data.decode("latin-1"))]
    if encrypted:
        files = " ".join(encrypted)
        raise Failed(f"Certificates are public and must not be encrypted. Run ansible-vault decrypt {files}.")
    return {name: _normalize_bundle(paths[name], data) for name, data in contents.items()}


def _normalize_bundle(source: str, data: bytes) -> str:
    """Returns a CA bundle as normalized PEM text. Raises Failed, whose message names `source`."""
    try:
        return normalize(data, BUNDLE)
    except PemError as error:
        if data.isascii() and b"-----" not in data:
            # Text without PEM blocks is returned as it is. The certificate plan rejects it.
            return data.decode()
        raise Failed(f"{source} {error}. Correct it, or restore it from a backup.") from error


def _certificates_in(ca_dir: str) -> str:
    """Returns the certificates of all CAs in a directory as one text; empty if a file is unusable."""
    try:
        return "\n".join(_read_certificates(ca_dir).values())
    except (OSError, Failed):
        # Unreadable files are assumed not to belong to the role.
        return ""


def _without_directory(ca: CaState, certificates: dict[str, str]) -> CaInfo:
    """Returns the state of CAs of which only the certificates are known."""
    return {
        "exists": ca.exists,
        "stage": ca.stage,
        "bundles": {name: ca.bundle(name) for name in CAS},
        "signers": dict(ca.signers),
        "signing": dict(ca.signing),
        "trust_mark": ca.trust_mark,
        "certificates": certificates,
        "keys": {},
        "exposed": [],
        "access": {},
        "problems": [],
        "creation_problems": [],
        "usable": [],
        "elsewhere": {},
    }
