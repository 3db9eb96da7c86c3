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
from .._operations.host.programs import run_in_task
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
        module.exit_json(**ensure_account_and_files(module.params, run_in_task, module.check_mode))
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")


def ensure_account_and_files(params: t.Mapping[str, t.Any], run: Runner, check: bool) -> Result:
    """Creates or updates the account, directories and files. Returns the module's result. Raises HostFileProblem."""
    # Invalid paths fail before the account is created.
    ensure_paths(params, check=True)
    account_changes = ensure_account(run, **params["account"], check=check) if params["account"] else []
    result = ensure_paths(params, check)
    return {
        **result,
        "changed": result["changed"] or bool(account_changes),
        "diff": [*map(diff_of, account_changes), *result["diff"]],
    }


def parse_file_options(params: t.Mapping[str, t.Any]) -> tuple[list[Directory], list[File], list[Rename]]:
    """Returns the directories, files and renames that the options request. Raises HostFileProblem if one is invalid."""
    secrets = params["secrets"]
    directories = [
        Directory(options["path"], _parse_access(options), options["exclusive"]) for options in params["directories"]
    ]
    files = [_parse_file(options, secrets) for options in params["files"]]
    unlisted_paths = set(secrets) - {file.path for file in files}
    if unlisted_paths:
        raise HostFileProblem(f"{min(unlisted_paths)} is in secrets but not in files", "List it in both")
    return directories, files, [Rename(**options) for options in params["renames"]]


def ensure_paths(params: t.Mapping[str, t.Any], check: bool) -> Result:
    """Applies the options `directories`, `files` and `renames`, and returns the changes. `check` only reports them."""
    directories, files, renames = parse_file_options(params)
    differences = ensure_files(directories, files, check, renames)
    paths = list(dict.fromkeys(difference.path for difference in differences))
    return {"changed": bool(paths), "changed_paths": paths, "diff": [diff_of(difference) for difference in differences]}


def _parse_access(options: t.Mapping[str, t.Any]) -> Access:
    """Returns the owner, group and mode in a path's options. Raises HostFileProblem for an invalid mode."""
    if not re.fullmatch("0?[0-7]{3}", options["mode"]):
        raise HostFileProblem(
            f"{options['path']}: the mode {options['mode']} is not a three-digit octal number",
            "Use a mode such as 0644",
        )
    return Access(options["owner"], options["group"], int(options["mode"], 8))


def _parse_file(options: t.Mapping[str, t.Any], secrets: t.Mapping[str, str]) -> File:
    """Parses an entry of the option `files`. Raises HostFileProblem unless it has exactly one source of content."""
    path = options["path"]
    sources = {"content": options["content"], "program": options["program"], "secret": secrets.get(path)}
    kinds = [kind for kind, content in sources.items() if content is not None]
    if not kinds:
        raise HostFileProblem(f"{path} has neither content nor secret", "Set exactly one")
    if len(kinds) > 1:
        raise HostFileProblem(f"{path} has both {' and '.join(kinds)}", "Set exactly one")
    kind = kinds[0]
    content = str(sources[kind])
    if kind == "program":
        return File(path, base64.b64decode(content), _parse_access(options), kind)
    if kind == "secret":
        return File(path, content.encode("utf-8"), _parse_access(options), kind)
    return File(path, content.encode("utf-8"), _parse_access(options), "")


def diff_of(difference: Difference) -> Result:
    """Returns a difference in Ansible's diff format."""
    # File contents have their own line endings.
    ending = "" if difference.is_content else "\n"

    def with_ending(text: str | None) -> str:
        if not text:
            return ""
        return text + ending

    return {
        "before_header": difference.path,
        "after_header": difference.path,
        "before": with_ending(difference.before),
        "after": with_ending(difference.after),
    }
