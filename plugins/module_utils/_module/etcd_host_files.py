# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_host_files: manages a member's account, directories and files."""

from __future__ import annotations

import base64
import re
import typing as t

from .._operations.host.accounts import ensure_account
from .._operations.host.host_files import Access, Difference, Directory, File, HostFileProblem, Rename, ensure_files
from .commands import runner_of
from .etcd_module import VERBATIM, UnloggedModule

if t.TYPE_CHECKING:
    from .._operations.host.programs import Runner

Result = t.Dict[str, t.Any]

_ACCESS: dict[str, t.Any] = {
    "path": {"type": "path", "required": True, **VERBATIM},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
}
OPTIONS: dict[str, t.Any] = {
    "directories": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            **_ACCESS,
            "mode": {"type": "str", "default": "0755"},
            "exclusive": {"type": "bool", "default": False},
        },
    },
    "files": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            **_ACCESS,
            "mode": {"type": "str", "default": "0644"},
            "content": {"type": "str", **VERBATIM},
            "program": {"type": "str", **VERBATIM},
        },
    },
    "renames": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "source": {"type": "path", "required": True},
            "path": {"type": "path", "required": True, **VERBATIM},
        },
    },
    # Separate from `files`: Ansible logs the repr of a list, in which it fails to mask a multiline secret.
    "secrets": {"type": "dict", "default": {}, "no_log": True, **VERBATIM},
}
_ACCOUNT: dict[str, t.Any] = {
    "type": "dict",
    "options": {
        "user": {"type": "str", "required": True},
        "group": {"type": "str", "required": True},
        "home": {"type": "path", "required": True},
    },
}
ALL_OPTIONS = {**OPTIONS, "account": _ACCOUNT}


def main() -> None:
    module = UnloggedModule(argument_spec=ALL_OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(**provided(module.params, runner_of(module), module.check_mode))
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")


def provided(params: t.Mapping[str, t.Any], run: Runner, check: bool) -> Result:
    """The account, the directories and the files. Raises HostFileProblem."""
    # Invalid paths fail before the account is created.
    settled(params, check=True)
    created = ensure_account(run, **params["account"], check=check) if params["account"] else []
    result = settled(params, check)
    return {**result, "changed": result["changed"] or bool(created), "diff": [*map(diff_of, created), *result["diff"]]}


def wanted_files(params: t.Mapping[str, t.Any]) -> tuple[list[Directory], list[File], list[Rename]]:
    """Raises HostFileProblem."""
    secrets = params["secrets"]
    directories = [Directory(one["path"], _access(one), one["exclusive"]) for one in params["directories"]]
    files = [_file(one, secrets) for one in params["files"]]
    for path in sorted({*secrets} - {file.path for file in files}):
        raise HostFileProblem(f"{path} is in secrets but not in files", "List it in both")
    return directories, files, [Rename(**one) for one in params["renames"]]


def settled(params: t.Mapping[str, t.Any], check: bool) -> Result:
    directories, files, renames = wanted_files(params)
    differences = ensure_files(directories, files, check, renames)
    paths = list(dict.fromkeys(difference.path for difference in differences))
    return {"changed": bool(paths), "changed_paths": paths, "diff": [diff_of(difference) for difference in differences]}


def _access(one: t.Mapping[str, t.Any]) -> Access:
    if not re.fullmatch("0?[0-7]{3}", one["mode"]):
        raise HostFileProblem(
            f"{one['path']}: the mode {one['mode']} is not a three-digit octal number", "Use a mode such as 0644"
        )
    return Access(one["owner"], one["group"], int(one["mode"], 8))


def _file(one: t.Mapping[str, t.Any], secrets: t.Mapping[str, str]) -> File:
    path = one["path"]
    given = {"content": one["content"], "program": one["program"], "secret": secrets.get(path)}
    found = [kind for kind, content in given.items() if content is not None]
    if len(found) != 1:
        seen = f"both {' and '.join(found)}" if found else "neither content nor secret"
        raise HostFileProblem(f"{path} has {seen}", "Set exactly one")
    kind, content = found[0], str(given[found[0]])
    if kind == "program":
        return File(path, base64.b64decode(content), _access(one), kind)
    return File(path, content.encode("utf-8"), _access(one), "" if kind == "content" else kind)


def diff_of(difference: Difference) -> Result:
    before, after = ("" if text is None else text for text in (difference.before, difference.after))
    line = "" if difference.is_content else "\n"
    headers = {"before_header": difference.path, "after_header": difference.path}
    return {**headers, "before": before and before + line, "after": after and after + line}
