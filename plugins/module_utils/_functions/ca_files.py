# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the files of the private CAs."""

from __future__ import annotations

import os
import stat
import typing as t
from os.path import expanduser
from pathlib import Path
from types import MappingProxyType

from .._core.refusals.file_errors import ExposedSecret, file_step
from .._core.state.key_protection import PLAIN, protection_of
from .._core.state.text import decode_keys
from .._formats.bounded import read_bytes
from .._operations.host import git_ignore
from .._operations.host.atomic import flush, rename, replacing
from .._operations.tls.ca_key import UnusableKey
from .._operations.tls.issuing import Signer, ca_certificate, encrypted_key, new_ca_key
from .results import Failed, Outcome


class _Access(t.NamedTuple):
    """The mode of a file or directory, and the ID of its group; empty for the group that it has."""

    mode: int
    group: str = ""


_PUBLIC = _Access(0o644)
_OR_ENCRYPT = (
    "To encrypt the new key instead, set etcd_cluster_ca_passphrase, or give the Vault password of the old key, which "
    "must then be on the controller."
)


def write_cas(
    mode: str,
    group: str = "",
    passphrase: str = "",
    directory: str = "",
    directory_mode: str = "0700",
    gitignore: str = "",
    replaces: t.Sequence[str] = (),
    restrict: t.Sequence[str] = (),
    encrypt: t.Sequence[str] = (),
    create: t.Sequence[str] = (),
    organization: str = "",
    days: int = 0,
    keys: t.Mapping[str, str] = MappingProxyType({}),
    certificates: t.Mapping[str, str] = MappingProxyType({}),
    copies: t.Mapping[str, str] = MappingProxyType({}),
    renames: t.Mapping[str, str] = MappingProxyType({}),
    check_mode: bool = False,
) -> Outcome:
    """Makes the requested changes in the order of the parameters, and flushes them to disk. Paths may begin with `~`.

    New keys get the octal `mode`. They and `directory` get the `group`, which is an ID. Git ignores the CAs in the
    directory `gitignore`. Only the owner keeps access to the paths in `restrict`. `encrypt` and `create` name CAs by
    their paths without an extension. `keys` and `certificates` are texts by path. `copies` and `renames` are new paths
    by old path; nothing is renamed to a path that exists.

    No plain key is written where git would stage it, or over one in Ansible Vault. That is tested in advance for the
    paths in `replaces`, which a later call will give plain keys.
    """
    key_access = _Access(int(mode, 8), group)
    directory = expanduser(directory)
    cas = [expanduser(ca) for ca in create]
    missing_cas = [ca for ca in cas if not os.path.lexists(f"{ca}.crt")]
    creates_directory = bool(directory) and not os.path.isdir(directory)
    due_renames = [(source, path) for source, path in _path_pairs(renames) if not os.path.exists(path)]
    try:
        # An existing file is never replaced, so the CA that an interrupted run has completed must be usable.
        for ca in sorted(set(cas) - set(missing_cas)):
            Signer(f"{ca}.crt", f"{ca}.key", None, passphrase)
        plain_keys = _plain_key_paths([] if passphrase else missing_cas, keys, copies, due_renames)
        git_ignore.require_replaceable(*map(expanduser, replaces), *plain_keys)
        if not check_mode:
            if directory:
                _make_directory(directory, _Access(int(directory_mode, 8), group))
                flush(directory)
            if gitignore:
                git_ignore.ignore_directory(expanduser(gitignore), git_ignore.CAS)
            git_ignore.protect(*plain_keys)
            _protect(restrict, encrypt, passphrase, key_access)
            _create_cas(missing_cas, organization, days, passphrase, key_access)
            _store_provided_files(keys, certificates, copies, key_access)
            for source, path in due_renames:
                rename(source, path)
    except UnusableKey as problem:
        raise Failed(str(problem)) from problem
    except ExposedSecret as error:
        raise Failed(f"Cannot write {error.filename}: {error.strerror}. {file_step(error)} {_OR_ENCRYPT}") from error
    except OSError as error:
        raise Failed(f"Cannot write the CAs in etcd_cluster_ca_dir: {error}. {file_step(error)}") from error
    except ValueError as error:
        step = "Restore etcd_cluster_ca_dir from a backup, or set it to another directory."
        raise Failed(f"Cannot write the CAs: {error}. {step}") from error
    return {
        "changed": any((creates_directory, restrict, encrypt, missing_cas, keys, certificates, copies, due_renames))
    }


def _path_pairs(paths: t.Mapping[str, str]) -> list[tuple[str, str]]:
    """Returns (source, target) pairs with `~` expanded."""
    return [(expanduser(source), expanduser(path)) for source, path in paths.items()]


def _plain_key_paths(
    new_cas: t.Sequence[str], keys: t.Mapping[str, str], copies: t.Mapping[str, str], renames: list[tuple[str, str]]
) -> list[str]:
    """Returns the paths, including temporary ones, to which these changes write an unencrypted key."""
    moved = [(str(key), f"{path}/{key.name}") for source, path in renames for key in Path(source).glob("*.key")]
    texts = {expanduser(path): text for path, text in keys.items()}
    for source, path in (*_path_pairs(copies), *moved):
        if path.endswith(".key"):
            texts[path] = texts.get(source) or decode_keys(read_bytes(source))
    paths = [path for path, text in texts.items() if protection_of(text) == PLAIN]
    paths += [f"{ca}.key" for ca in new_cas if not os.path.lexists(f"{ca}.key")]
    return [path + suffix for path in paths for suffix in ("", ".new")]


def _make_directory(path: str, access: _Access) -> None:
    """Creates a directory and its missing parents, all with the requested group and mode."""
    parent = os.path.dirname(path)
    if parent and not os.path.isdir(parent):
        _make_directory(parent, access)
    os.makedirs(path, 0o700, exist_ok=True)
    _set_access(path, access)


def _set_access(path: str, access: _Access) -> None:
    """Sets the group and the mode only if they differ, because a shared directory may belong to another user."""
    if access.group and os.stat(path).st_gid != int(access.group):
        os.chown(path, -1, int(access.group))
    if stat.S_IMODE(os.stat(path).st_mode) != access.mode:
        os.chmod(path, access.mode)


def _protect(restrict: t.Sequence[str], encrypt: t.Sequence[str], passphrase: str, key_access: _Access) -> None:
    """Removes the access of the group and of others from the paths in `restrict`, and encrypts the keys of CAs."""
    for path in map(expanduser, restrict):
        owner_only_mode = stat.S_IMODE(os.stat(path).st_mode) & ~(stat.S_IRWXG | stat.S_IRWXO)
        os.chmod(path, owner_only_mode)
        flush(path)
    for ca in map(expanduser, encrypt):
        _write_file(f"{ca}.key", encrypted_key(f"{ca}.key", passphrase), key_access)


def _create_cas(cas: list[str], organization: str, days: int, passphrase: str, key_access: _Access) -> None:
    """Writes a certificate for each CA, and a key unless it has one. `cas` are paths without an extension."""
    # All keys precede the certificates, which mark the CAs as complete.
    for ca in cas:
        if not os.path.lexists(f"{ca}.key"):
            _write_file(f"{ca}.key", new_ca_key(passphrase), key_access)
    for ca in cas:
        _write_file(f"{ca}.crt", ca_certificate(f"{ca}.key", None, passphrase, organization, days), _PUBLIC)


def _store_provided_files(
    keys: t.Mapping[str, str], certificates: t.Mapping[str, str], copies: t.Mapping[str, str], key_access: _Access
) -> None:
    """Writes the given keys and certificates, and copies files with their modes."""
    # Keys come first, because a certificate marks its CA as complete.
    for path, text in keys.items():
        _replace_file(expanduser(path), text.encode(), key_access)
    for path, text in certificates.items():
        _replace_file(expanduser(path), text.encode(), _PUBLIC)
    for source, path in sorted(_path_pairs(copies), key=lambda pair: not pair[0].endswith(".key")):
        mode = stat.S_IMODE(os.stat(source).st_mode)
        _replace_file(path, read_bytes(source), _Access(mode, key_access.group))


def _replace_file(path: str, content: bytes, access: _Access) -> None:
    """Replaces a file atomically, and sets its mode and group."""
    # A link is replaced instead of its target, which may be the CA of another cluster too.
    with replacing(path, 0o600, keep_access=True) as file:
        _set_access(file.name, access)
        file.write(content)


def _write_file(path: str, text: str, access: _Access) -> None:
    """Writes a file atomically, following links.

    An existing file keeps its owner and permissions. A new file never has wider permissions than `access`.
    """
    path = os.path.realpath(path)
    is_new = not os.path.exists(path)
    with replacing(path, 0o600, keep_access=True) as file:
        if is_new:
            _set_access(file.name, access)
        file.write(text.encode())
