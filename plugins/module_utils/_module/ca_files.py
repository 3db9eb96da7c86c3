# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ca_files: creates the missing files of the private CAs, or encrypts their keys."""

from __future__ import annotations

import os
import stat

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.validation import check_type_path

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
    params, passphrase = module.params, module.params["passphrase"]
    missing = [ca for ca in params["create"] if not os.path.lexists(f"{ca}.crt")]
    is_new = bool(params["directory"]) and not os.path.isdir(params["directory"])
    renames = [(source, path) for source, path in _path_pairs(params["renames"]) if not os.path.exists(path)]
    try:
        # An existing file is never replaced, so the CA that an interrupted run has completed must be usable.
        for ca in sorted({*params["create"]} - {*missing}):
            Signer(f"{ca}.crt", f"{ca}.key", None, passphrase)
        if not module.check_mode:
            if params["directory"]:
                _make_directory(module, params["directory"])
            if params["gitignore"]:
                _write(module, params["gitignore"], "*\n", "0644", None)
            for path in params["restrict"]:
                os.chmod(path, stat.S_IMODE(os.stat(path).st_mode) & ~(stat.S_IRWXG | stat.S_IRWXO))
            for ca in params["encrypt"]:
                _write(module, f"{ca}.key", encrypted_key(f"{ca}.key", passphrase), params["mode"], params["group"])
            _create(module, missing)
            _store(module)
            for source, path in renames:
                rename(source, path)
            flush(*filter(None, [params["directory"]]), *params["restrict"])
    except UnusableKey as problem:
        module.fail_json(msg=str(problem))
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"Cannot write the CAs: {error}. Correct that, or change etcd_cluster_ca_dir.")
    writes = any(params[name] for name in ("encrypt", "restrict", "keys", "certificates", "copies"))
    module.exit_json(changed=bool(is_new or missing or renames or writes))


def _path_pairs(paths: dict[str, str]) -> list[tuple[str, str]]:
    """Expands `~` and variables, which Ansible does not do in a dictionary."""
    return [(check_type_path(source), check_type_path(path)) for source, path in paths.items()]


def _make_directory(module: AnsibleModule, path: str) -> None:
    """New parents get the same group and mode."""
    if not os.path.isdir(os.path.dirname(path)):
        _make_directory(module, os.path.dirname(path))
    os.makedirs(path, 0o700, exist_ok=True)
    module.set_group_if_different(os.path.realpath(path), module.params["group"], False)
    module.set_mode_if_different(os.path.realpath(path), module.params["directory_mode"], False)


def _create(module: AnsibleModule, cas: list[str]) -> None:
    """All keys precede the certificates, which mark the CAs as complete."""
    params, passphrase, name = module.params, module.params["passphrase"], module.params["organization"]
    for ca in cas:
        if not os.path.lexists(f"{ca}.key"):
            _write(module, f"{ca}.key", new_ca_key(passphrase), params["mode"], params["group"])
    for ca in cas:
        text = ca_certificate(f"{ca}.key", passphrase, name, f"{name} {os.path.basename(ca)}", params["days"])
        _write(module, f"{ca}.crt", text, "0644", None)


def _store(module: AnsibleModule) -> None:
    """Writes the given and the copied files. Keys come first, because a certificate marks its CA as complete."""
    params = module.params
    for path, text in params["keys"].items():
        _replace(module, check_type_path(path), text.encode(), params["mode"], params["group"])
    for path, text in params["certificates"].items():
        _replace(module, check_type_path(path), text.encode(), "0644", None)
    for source, path in sorted(_path_pairs(params["copies"]), key=lambda pair: not pair[0].endswith(".key")):
        with open(source, "rb") as file:
            mode = f"{stat.S_IMODE(os.fstat(file.fileno()).st_mode):04o}"
            _replace(module, path, file.read(), mode, params["group"])


def _replace(module: AnsibleModule, path: str, content: bytes, mode: str, group: str | None) -> None:
    """Replaces a link instead of its target, which may be the CA of another cluster too."""
    with replacing(path, 0o600, keep_access=True) as file:
        module.set_group_if_different(file.name, group, False)
        module.set_mode_if_different(file.name, mode, False)
        file.write(content)


def _write(module: AnsibleModule, path: str, text: str, mode: str, group: str | None) -> None:
    """An existing file keeps its owner and permissions. A new one never has wider ones than `mode`."""
    path = os.path.realpath(path)
    is_new = not os.path.exists(path)
    with replacing(path, 0o600, keep_access=True) as file:
        if is_new:
            module.set_group_if_different(file.name, group, False)
            module.set_mode_if_different(file.name, mode, False)
        file.write(text.encode())
