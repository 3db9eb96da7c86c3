# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re
import typing as t
from pathlib import Path

import yaml
from ansible.plugins.action import ActionBase

from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.refusal import PATH_UNUSABLE, Refusal
from ..module_utils._operations.cluster.exceptions import Refused
from ..module_utils._operations.host.atomic import flush, replace_file

ARGUMENTS = {
    "directory": {"type": "str", "default": ""},
    "groups": {"type": "dict", "default": {}},
    "hosts": {"type": "dict", "default": {}},
}
_HEADER = "# Written by quorum.etcd.adopt.\n"


class ActionModule(ActionBase):  # type: ignore[misc]
    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        arguments = json.loads(json.dumps(self.validate_argument_spec(argument_spec=ARGUMENTS)[1]))
        directory = arguments["directory"]
        try:
            # Hosts first: after an interruption, the group's values must not apply to a host that differs.
            texts = {
                path: _addition(path, variables)
                for kind in ("host", "group")
                for name, variables in arguments[f"{kind}s"].items()
                for path in [_file_for(Path(directory or os.devnull, f"{kind}_vars"), name)]
            }
            additions = {path: text for path, text in texts.items() if text}
            if additions and not self._task.check_mode:
                _append(additions, directory)
            if directory and not self._task.check_mode:
                # Also those that a killed run has written.
                flush(*map(str, texts))
        except (OSError, UnicodeError) as error:
            refusal = Refusal(PATH_UNUSABLE, f"cannot save the variables in {directory}: {error}", "Correct that.")
            return {**result, "failed": True, **refusal_result(refusal)}
        except Refused as refused:
            return {**result, "failed": True, **refusal_result(refused.refusal)}
        shown = (f"# {path.relative_to(directory or os.devnull)}\n{text}" for path, text in additions.items())
        files, text = list(map(str, additions)), "\n".join(shown)
        return {**result, "changed": bool(additions), "files": files, "text": text, "diff": {"prepared": text}}


def _file_for(parent: Path, name: str) -> Path:
    """Ansible reads only the first of these that exists, so a new one must not hide another."""
    paths = [parent / f"{name}{suffix}" for suffix in ("", ".yml", ".yaml", ".json")]
    path = next(filter(Path.exists, paths), paths[1])
    return path / "etcd_cluster.yml" if path.is_dir() else path


def _read(path: Path) -> str:
    return path.read_bytes().decode() if path.exists() else ""


def _addition(path: Path, variables: dict[str, t.Any]) -> str:
    if not variables:
        return ""
    try:
        existing = _names(_read(path))
        new = {name: value for name, value in variables.items() if name not in existing}
        text = yaml.dump(new, Dumper=_Dumper, sort_keys=False, width=1000) if new else ""
        if _names(f"{_read(path)}\n{text}") == [*existing, *new]:
            return text
    except (yaml.YAMLError, TypeError):
        pass
    directory = path.with_suffix("") if path.suffix in (".yml", ".yaml", ".json") else path
    message = f"variables cannot be appended to {path}, because it is encrypted or not in YAML's block style"
    raise Refused(Refusal(PATH_UNUSABLE, message, f"Move it into a directory {directory}, and run this again."))


def _names(text: str) -> list[str]:
    """The top-level keys. Values are not constructed, so tags such as !vault need no support."""
    root = yaml.compose(text, yaml.SafeLoader)
    if root is not None and not isinstance(root, yaml.MappingNode) and root.value:
        raise TypeError("not a mapping")
    return [key.value for key, _value in root.value] if root else []


def _append(additions: dict[Path, str], directory: str) -> None:
    if not directory:
        message = "the variables cannot be saved, because the group is not from a single inventory file or directory"
        step = "Run the playbook with --check, add the variables that it prints to the inventory, and run it again."
        raise Refused(Refusal(PATH_UNUSABLE, message, step))
    for path, text in additions.items():
        target, before = path.resolve(), _read(path)
        target.parent.mkdir(parents=True, exist_ok=True)
        content = (f"{before}\n" if before else "---\n") + _HEADER + text
        # Ansible ignores a file that ends with a tilde.
        replace_file(str(target), content, 0o666, ".new~", keep_access=True)


class _Dumper(yaml.SafeDumper):
    def represent_str(self, data: str) -> yaml.ScalarNode:
        """Text from a host must never be read as a template."""
        return self.represent_scalar("!unsafe", data) if re.search(r"\{[{%#]", data) else super().represent_str(data)


_Dumper.add_representer(str, _Dumper.represent_str)
