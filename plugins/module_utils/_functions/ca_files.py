# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ca_files: creates the missing files of the private CAs, or encrypts their keys."""

from __future__ import annotations

import os
import stat

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.validation import check_type_path

from .._operations.host import git_ignore
from .._operations.host.atomic import flush, rename, replacing
from .._operations.tls.ca_key import UnusableKey
from .._operations.tls.issuing import Signer, ca_certificate, encrypted_key, new_ca_key

_PATHS = {"type": "list", "elements": "path", "default": []}
_BY_PATH = {"type": "dict", "default": {}}
_OPTIONS = {
    "directory": {"type": "path"},
    "directory_mode": {"type": "str", "default": "0700"},
    "gitignore": {"type": "path"},
    "create": _PATHS,
    "encrypt": _PATHS,
    "restrict": _PATHS,
    "keys": {**_BY_PATH, "no_log": True},
    "certificates": _BY_PATH,
    "copies": _BY_PATH,
    "renames": _BY_PATH,
    "organization": {"type": "str"},
    "days": {"type": "int"},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "mode": {"type": "str", "required": True},
    "group": {"type": "str"},
}


def main() -> None:
    module = AnsibleModule(argument_spec=_OPTIONS, supports_check_mode=True)
    params = module.params
    missing_cas = [ca for ca in params["create"] if not os.path.lexists(f"{ca}.crt")]
    creates_directory = bool(params["directory"]) and not os.path.isdir(params["directory"])
    renames = [(source, path) for source, path in _path_pairs(params["renames"]) if not os.path.exists(path)]
    try:
        # An existing file is never replaced, so the CA that an interrupted run has completed must be usable.
        for ca in sorted(set(params["create"]) - set(missing_cas)):
            Signer(f"{ca}.crt", f"{ca}.key", None, params["passphrase"])
        if not module.check_mode:
            _apply_changes(module, missing_cas, renames)
    except UnusableKey as problem:
        module.fail_json(msg=str(problem))
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"Cannot write the CAs: {error}. Correct that, or change etcd_cluster_ca_dir.")
    changes_files = any(params[name] for name in ("encrypt", "restrict", "keys", "certificates", "copies"))
    module.exit_json(changed=bool(creates_directory or missing_cas or renames or changes_files))


def _apply_changes(module: AnsibleModule, missing_cas: list[str], renames: list[tuple[str, str]]) -> None:
    """Makes every change to the CA directory that the options request, and flushes the changes to disk."""
    params = module.params
    if params["directory"]:
        _make_directory(module, params["directory"])
    if params["gitignore"]:
        git_ignore.ignore_directory(params["gitignore"], git_ignore.CAS)
    for path in params["restrict"]:
        owner_only_mode = stat.S_IMODE(os.stat(path).st_mode) & ~(stat.S_IRWXG | stat.S_IRWXO)
        os.chmod(path, owner_only_mode)
    for ca in params["encrypt"]:
        key_text = encrypted_key(f"{ca}.key", params["passphrase"])
        _write_file(module, f"{ca}.key", key_text, params["mode"], params["group"])
    _create_cas(module, missing_cas)
    _store_provided_files(module)
    for source, path in renames:
        rename(source, path)
    directories = [params["directory"]] if params["directory"] else []
    flush(*directories, *params["restrict"])


def _path_pairs(paths: dict[str, str]) -> list[tuple[str, str]]:
    """Returns (source, target) pairs with `~` and variables expanded. Ansible does not expand paths in a dictionary."""
    return [(check_type_path(source), check_type_path(path)) for source, path in paths.items()]


def _make_directory(module: AnsibleModule, path: str) -> None:
    """Creates a directory and its missing parents, all with the requested group and mode."""
    parent = os.path.dirname(path)
    if not os.path.isdir(parent):
        _make_directory(module, parent)
    os.makedirs(path, 0o700, exist_ok=True)
    _set_access(module, os.path.realpath(path), module.params["directory_mode"], module.params["group"])


def _set_access(module: AnsibleModule, path: str, mode: str, group: str | None) -> None:
    module.set_group_if_different(path, group, changed=False)
    module.set_mode_if_different(path, mode, changed=False)


def _create_cas(module: AnsibleModule, cas: list[str]) -> None:
    """Writes a certificate for each CA, and a key unless it has one. `cas` are paths without an extension."""
    params = module.params
    passphrase = module.params["passphrase"]
    organization = module.params["organization"]
    # All keys precede the certificates, which mark the CAs as complete.
    for ca in cas:
        if not os.path.lexists(f"{ca}.key"):
            _write_file(module, f"{ca}.key", new_ca_key(passphrase), params["mode"], params["group"])
    for ca in cas:
        text = ca_certificate(
            f"{ca}.key", passphrase, organization, f"{organization} {os.path.basename(ca)}", params["days"]
        )
        _write_file(module, f"{ca}.crt", text, "0644", None)


def _store_provided_files(module: AnsibleModule) -> None:
    """Writes the files in the options `keys`, `certificates` and `copies`."""
    params = module.params
    # Keys come first, because a certificate marks its CA as complete.
    for path, text in params["keys"].items():
        _replace_file(module, check_type_path(path), text.encode(), params["mode"], params["group"])
    for path, text in params["certificates"].items():
        _replace_file(module, check_type_path(path), text.encode(), "0644", None)
    for source, path in sorted(_path_pairs(params["copies"]), key=lambda pair: not pair[0].endswith(".key")):
        with open(source, "rb") as file:
            mode = f"{stat.S_IMODE(os.fstat(file.fileno()).st_mode):04o}"
            _replace_file(module, path, file.read(), mode, params["group"])


def _replace_file(module: AnsibleModule, path: str, content: bytes, mode: str, group: str | None) -> None:
    """Replaces a file atomically, and sets its mode and group."""
    # A link is replaced instead of its target, which may be the CA of another cluster too.
    with replacing(path, 0o600, keep_access=True) as file:
        _set_access(module, file.name, mode, group)
        file.write(content)


def _write_file(module: AnsibleModule, path: str, text: str, mode: str, group: str | None) -> None:
    """Writes a file atomically, following links.

    An existing file keeps its owner and permissions. A new file never has wider permissions than `mode`.
    """
    path = os.path.realpath(path)
    is_new = not os.path.exists(path)
    with replacing(path, 0o600, keep_access=True) as file:
        if is_new:
            _set_access(module, file.name, mode, group)
        file.write(text.encode())
