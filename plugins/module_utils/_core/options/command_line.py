# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds an ansible-playbook command that repeats this run, without secrets, safety overrides and `--check`."""

from __future__ import annotations

import json
import re
import typing as t

from ..records.options import CommandLine
from .variables import PREFIX, RECIPIENTS, VARIABLES, Use

# The options of ansible-playbook that say how to reach the hosts, by the names under which Ansible stores them.
_OPTIONS = {
    "inventory": "-i",
    "subset": "--limit",
    "remote_user": "--user",
    "private_key_file": "--private-key",
    "vault_ids": "--vault-id",
    "vault_password_files": "--vault-password-file",
    "become_password_file": "--become-password-file",
    "connection_password_file": "--connection-password-file",
    "connection": "--connection",
    "become_method": "--become-method",
    "become_user": "--become-user",
    "tags": "--tags",
    "skip_tags": "--skip-tags",
    "become": "--become",
    "ask_vault_pass": "--ask-vault-pass",
    "ask_pass": "--ask-pass",
    "become_ask_pass": "--ask-become-pass",
}
# A proxy command may have a password.
_PRIVATE_OPTIONS = {"ssh_common_args": "--ssh-common-args", "ssh_extra_args": "--ssh-extra-args"}
_DEFAULTS = {"connection": "ssh", "become_method": "sudo", "tags": "all"}
_SOURCE = ("restore_from", "restore_until", "restore_revision", "restore_keys")
_NOT_REPEATED = (*_SOURCE, "restore_again", "forget", "accept")
_NEEDED_USES = Use.IDENTITY | Use.QUERY | Use.LEASE | Use.CHANGE | Use.BACKUP | Use.RESTORE
_MAY_HOLD_SECRETS = ("backup_offsite_command",)
_RESTORE = re.compile(r"(quorum\.etcd\.|.*/quorum/etcd/playbooks/)restore(\.yml)?")
# In NAME=VALUE, Ansible splits at spaces, and interprets quotes and backslashes.
_PLAIN = re.compile(r"[A-Za-z0-9/_.:@+~*-]+")


def extra_variable(name: str, value: object) -> list[str]:
    """Returns the `-e` arguments of ansible-playbook that set a role variable. `name` has no prefix."""
    if isinstance(value, (str, int)) and _PLAIN.fullmatch(str(value)):
        return ["-e", f"{PREFIX}{name}={value}"]
    return ["-e", json.dumps({PREFIX + name: value})]


def repeat_for_restore(
    cli_options: t.Mapping[str, t.Any],
    inline_names: t.Iterable[str],
    values: t.Mapping[str, t.Any],
    is_whole: bool = False,
) -> CommandLine:
    """Returns the ansible-playbook arguments that repeat this run to restore keys or, if `is_whole`, the cluster.

    `cli_options` is the parsed command line, `inline_names` has the names in its `-e NAME=VALUE`, and `values` has the
    role's variables. An option or variable that may hold a secret is only named, in `omitted`.
    """
    arguments: list[str] = []
    for name in _OPTIONS:
        arguments += _option_arguments(name, cli_options.get(name))
    playbooks = cli_options.get("args", ())
    arguments += playbooks if is_whole else map(_key_restore_playbook, playbooks)
    for text in cli_options.get("extra_vars", ()):
        if text.startswith("@"):
            arguments += ["-e", text]
    omitted = [flag for name, flag in _PRIVATE_OPTIONS.items() if cli_options.get(name)]
    for name in inline_names:
        variable = VARIABLES.get(name)
        if variable is None or variable.secret or variable.name in _MAY_HOLD_SECRETS:
            omitted.append(name)
        elif name == RECIPIENTS and not values.get(name):
            # A literal [] would be the consent to a plain backup.
            continue
        elif variable.use & _NEEDED_USES and variable.name not in _NOT_REPEATED and name in values:
            arguments += extra_variable(variable.name, values[name])
        elif is_whole and not variable.use & _NEEDED_USES:
            # A whole restore also deploys, and those variables may have a secret within them.
            omitted.append(name)
    return {"arguments": arguments, "omitted": omitted}


def _key_restore_playbook(playbook: str) -> str:
    """Returns `quorum.etcd.restore_keys` for the collection's `restore` playbook, and any other playbook unchanged."""
    if _RESTORE.fullmatch(playbook):
        return "quorum.etcd.restore_keys"
    # A user's own playbook may set variables.
    return playbook


def _option_arguments(name: str, parsed_value: t.Any) -> t.Iterator[str]:
    """Yields the arguments that set an option of ansible-playbook to its parsed value; nothing for a default."""
    flag = _OPTIONS[name]
    values = parsed_value if isinstance(parsed_value, (list, tuple)) else [parsed_value]
    for value in values:
        if value is True:
            yield flag
        elif not value or value == _DEFAULTS.get(name):
            continue
        elif value.startswith("-"):
            yield f"{flag}={value}"
        else:
            yield from (flag, value)
