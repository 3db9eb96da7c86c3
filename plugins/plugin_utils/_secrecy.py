# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that keep secrets out of Ansible's verbose output and its log.

At -vvv a connection prints each command with its environment variables, and up to ansible-core 2.21 SSH also prints the
raw result of each module. `no_log` is no remedy: it leaves the command visible, and hides why a host is unreachable.
"""

from __future__ import annotations

import re
import typing as t

from ansible.utils.display import Display

from ._compat import Data, without_verbosity

_JSON_OBJECT = re.compile(r'\{".*', re.DOTALL)
_URL_CREDENTIALS = re.compile(r"(?<=://)[^/\s]+@")
_COMMANDS = ("backup_offsite_command", "backup_host_offsite_command")
_URLS = ("mirror", "archive", "archive_checksum")


def conceal_commands(connection: t.Any) -> None:
    """Stops the connection from printing its commands and their output. Its warnings and errors remain."""
    # The items of a loop share a connection.
    if "exec_command" in vars(connection):
        return
    original = connection.exec_command

    def exec_command(*args: t.Any, **kwargs: t.Any) -> tuple[int, t.Any, t.Any]:
        with without_verbosity():
            code, stdout, stderr = original(*args, **kwargs)
        Display().vvv(f"EXEC rc={code} (quorum.etcd hides the command and its output)")
        return code, stdout, stderr

    connection.exec_command = exec_command


def redacted_failure(result: Data) -> Data:
    """Returns a module's result without JSON in its raw output, and without URL credentials in a failure's message."""
    redacted = dict(result)
    # Ansible returns all output of a module whose result it cannot parse, for example because it was cut off.
    if result.get("module_stdout"):
        redacted["module_stdout"] = _JSON_OBJECT.sub("(the module's result is hidden)", result["module_stdout"])
    if result.get("failed") and isinstance(result.get("msg"), str):
        redacted["msg"] = _URL_CREDENTIALS.sub("", result["msg"])
    return redacted


def hidden_if_sensitive(result: Data) -> Data:
    """Hides a result from callbacks if it has a URL with credentials, or the options with the user's commands.

    The registered result is complete, and a failure is always shown.
    """
    is_options = "desired" in result
    if result.get("failed") or not (is_options or _URL_CREDENTIALS.search(str(result))):
        return result
    hidden = {**result, "_ansible_no_log": True}
    # Before 2.19, ansible-core would hide the warnings too.
    for warning in hidden.pop("warnings", ()):
        Display().warning(warning)
    return hidden


def without_credentials(result: Data) -> Data:
    """Returns the result for a host outside --limit, without the off-site commands and the credentials in URLs.

    Such a host gets no timers and no binaries. Its result is an item of a loop, so hiding all of it would also hide the
    failure of another item.
    """
    commands: Data = {name: [] for name in _COMMANDS if name in result}
    urls = {name: _URL_CREDENTIALS.sub("", result[name]) for name in _URLS if result.get(name)}
    return {**result, **commands, **urls}
