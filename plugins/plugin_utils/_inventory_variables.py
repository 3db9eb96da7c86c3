# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Appends variables to an inventory's host_vars and group_vars files. Existing text is never changed."""

from __future__ import annotations

import json
import os
import re
import typing as t
from pathlib import Path

import yaml

from ..module_utils._core.refusals.file_errors import file_step
from ..module_utils._core.refusals.refusal import PATH_UNUSABLE, Refusal
from ..module_utils._formats.bounded import read_bytes
from ..module_utils._operations.cluster.exceptions import Refused
from ..module_utils._operations.host.atomic import flush, replace_file

# The variables of each host or group, by its name.
Variables = t.Mapping[str, t.Mapping[str, t.Any]]

_HEADER = "# Written by quorum.etcd.adopt.\n"


def save_variables(directory: str, groups: Variables, hosts: Variables, check_mode: bool) -> dict[str, t.Any]:
    """Saves the variables that the files below `directory` lack. Raises Refused.

    The result has the changed `files`, and the added YAML as `text`. Without a directory, only check mode works.
    """
    try:
        texts = _additions_by_file(directory, groups, hosts)
        additions = {path: text for path, text in texts.items() if text}
        if additions and not check_mode:
            _append_to_files(additions, directory)
        if directory and not check_mode:
            # Also the files that a killed run has written.
            flush(*map(str, texts))
    except (OSError, UnicodeError) as error:
        message = f"cannot save the variables in {directory}: {error}"
        step = file_step(error) if isinstance(error, OSError) else "Convert its variable files to UTF-8."
        raise Refused(Refusal(PATH_UNUSABLE, message, step)) from None
    text = "\n".join(f"# {path.relative_to(directory or os.devnull)}\n{added}" for path, added in additions.items())
    return {"changed": bool(additions), "files": list(map(str, additions)), "text": text, "diff": {"prepared": text}}


def _additions_by_file(directory: str, groups: Variables, hosts: Variables) -> dict[Path, str]:
    """Returns the YAML to append to the file of each host and group; empty for a file that lacks no variable."""
    texts = {}
    # Hosts first: after an interruption, the group's values must not apply to a host that differs.
    for parent, by_name in (("host_vars", hosts), ("group_vars", groups)):
        for name, variables in by_name.items():
            path = _variables_file(Path(directory or os.devnull, parent), name)
            # YAML cannot represent Ansible's own types.
            texts[path] = _yaml_to_append(path, json.loads(json.dumps(variables)))
    return texts


def _variables_file(parent: Path, name: str) -> Path:
    """Returns the file for the variables of a host or group, in the host_vars or group_vars directory `parent`."""
    # Ansible reads only the first of these that exists, so a new file must not hide another.
    for suffix in ("", ".yml", ".yaml", ".json"):
        path = parent / f"{name}{suffix}"
        if path.is_dir():
            return path / "etcd_cluster.yml"
        if path.exists():
            return path
    return parent / f"{name}.yml"


def _read_if_exists(path: Path) -> str:
    if path.exists():
        return read_bytes(path).decode()
    return ""


def _yaml_to_append(path: Path, variables: dict[str, t.Any]) -> str:
    """Returns the YAML for the variables that a file does not define yet. Raises Refused if it cannot be appended."""
    if not variables:
        return ""
    try:
        existing = _top_level_keys(_read_if_exists(path))
        missing = {name: value for name, value in variables.items() if name not in existing}
        text = yaml.dump(missing, Dumper=_Dumper, sort_keys=False, width=1000) if missing else ""
        # The file must still parse with the text appended.
        if _top_level_keys(f"{_read_if_exists(path)}\n{text}") == [*existing, *missing]:
            return text
    except (yaml.YAMLError, TypeError, RecursionError):
        pass
    directory = path.with_suffix("") if path.suffix in (".yml", ".yaml", ".json") else path
    message = f"variables cannot be appended to {path}, because it is encrypted or not in YAML's block style"
    raise Refused(Refusal(PATH_UNUSABLE, message, f"Move it into a directory {directory}, and run this again."))


def _top_level_keys(text: str) -> list[str]:
    """Returns the top-level keys of a YAML document. Raises TypeError unless it is a mapping or empty."""
    # Values are not constructed, so tags such as !vault need no support.
    root = yaml.compose(text, yaml.SafeLoader)
    if root is not None and not isinstance(root, yaml.MappingNode) and root.value:
        raise TypeError("not a mapping")
    if root:
        return [key.value for key, _value in root.value]
    return []


def _append_to_files(additions: dict[Path, str], directory: str) -> None:
    """Appends each text to its file atomically. Raises Refused if the inventory's `directory` is unknown."""
    if not directory:
        message = "the variables cannot be saved, because the group is not from a single inventory file or directory"
        next_step = (
            "Run the playbook with --check, add the variables that it prints to the inventory, and run it again."
        )
        raise Refused(Refusal(PATH_UNUSABLE, message, next_step))
    for path, text in additions.items():
        target = path.resolve()
        before = _read_if_exists(path)
        target.parent.mkdir(parents=True, exist_ok=True)
        beginning = before or "---"
        content = f"{beginning}\n{_HEADER}{text}"
        # Ansible ignores a file that ends with a tilde.
        replace_file(str(target), content, 0o666, ".new~", keep_access=True)


class _Dumper(yaml.SafeDumper):
    def represent_str(self, data: str) -> yaml.ScalarNode:
        """Represents a string, with the tag !unsafe if it contains Jinja syntax."""
        # Text from a host must never be read as a template.
        if re.search(r"\{[{%#]", data):
            return self.represent_scalar("!unsafe", data)
        return super().represent_str(data)


_Dumper.add_representer(str, _Dumper.represent_str)
