# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.utils.display import Display

from ..module_utils._client.errors import EtcdError
from ..module_utils._core.backup.snapshots import Retention
from ..module_utils._core.options import age_keys, converters, offsite_command
from ..module_utils._core.output.masking import masked_result_refusal, was_masked
from ..module_utils._functions.failures import failure_result
from ..module_utils._functions.results import Failed
from ..module_utils._module.option_forms import InvalidOption, parse_options
from ..module_utils._operations.cluster.exceptions import Refused
from ..plugin_utils import _drill, _plaintext
from ..plugin_utils._action import Action, Result
from ..plugin_utils._backup import Backups, Caller, Storage
from ..plugin_utils._staging import Staging

CONTROLLER_OPTIONS = {
    "keep": {"type": "int"},
    "keep_days": {"type": "float"},
    "src": {"type": "path"},
    "identity": {"type": "path"},
    "max_size": {"context": {"form": "size"}},
    "skip_hash_check": {"type": "bool"},
    "offsite_timeout": {"type": "float"},
    "allow_plaintext": {"type": "bool"},
}
_ONLY_ON_CONTROLLER: t.Mapping[str, converters.Converter] = {
    "offsite_command": offsite_command.convert,
    "recipients": age_keys.public_keys,
    "identity": age_keys.key_path,
}


class ActionModule(Action):
    """The action that takes a snapshot on a host, fetches and verifies it, and removes old backups."""

    TRANSFERS_FILES = True
    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Runs a drill on the controller if the task has `replay_with`, or else works with the task's host."""
        try:
            if self._task.args.get("replay_with") is not None:
                return _drill.run_drill(self, self._task.args, task_vars, self._task.check_mode)
            return self._back_up_or_rehearse(_parse_arguments(self._task.args), task_vars)
        except (InvalidOption, Failed) as problem:
            return {"failed": True, "msg": str(problem)}
        except (Refused, EtcdError) as cause:
            return {"failed": True, **failure_result(cause)}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def _back_up_or_rehearse(self, arguments: Result, task_vars: Result) -> Result:
        """Takes a backup into the controller's directory `dest`, or rehearses a restore of the backup `src`."""
        identity = _plaintext.identity(arguments["identity"] or "", self)
        caller = Caller(
            lambda: Staging(self, task_vars), identity, Display().warning, self.context, self._task.check_mode
        )
        backups = Backups(str(arguments.get("dest") or ""), caller)

        def run_on_host(staging: str, size: int | None = None) -> Result:
            return self._run_module({**arguments, "staging": staging, "staging_size": size}, task_vars)

        if arguments.get("src"):
            limits = arguments.get("max_size"), arguments.get("skip_hash_check", False)
            return backups.rehearse(arguments["src"], run_on_host, run_on_host, *limits)
        storage = Storage(
            recipients=arguments["recipients"],
            allows_plaintext=arguments.get("allow_plaintext", False),
            retention=Retention(arguments.get("keep"), arguments.get("keep_days")),
            offsite_command=arguments["offsite_command"],
            offsite_timeout=arguments.get("offsite_timeout", 0),
        )
        return backups.take(run_on_host, storage, rehearses=bool(arguments.get("rehearse_with")))

    def _run_module(self, arguments: Result, task_vars: Result) -> Result:
        """Runs the module on the host, and returns its result. Raises Refused if Ansible has masked what is stored."""
        # The host logs module arguments, and does not need those that only the controller uses.
        host_arguments = {name: value for name, value in arguments.items() if name not in _ONLY_ON_CONTROLLER}
        result: Result = self._execute_module(module_args=host_arguments, task_vars=task_vars)
        # The path is that of the temporary file, and `verify_fetched` computes the other two if they are masked.
        described = {**(result.get("snapshot") or {}), "path": "", "sha256": "", "keys": 0}
        if was_masked([described, result.get("damaged_members")]):
            raise Refused(masked_result_refusal("cannot store the backup", "the description of the snapshot"))
        return result


def _parse_arguments(task_args: Result) -> Result:
    """Returns the task's arguments, with those that the controller uses in canonical form. Raises InvalidOption."""
    for name in _drill.OWN_OPTIONS:
        if task_args.get(name) is not None:
            raise InvalidOption(f"{name} is an option of a drill, which needs replay_with")
    arguments = parse_options(CONTROLLER_OPTIONS, task_args, Display().warning)
    if arguments.get("src") and not arguments.get("rehearse_with"):
        raise InvalidOption("src needs rehearse_with for a backup, or replay_with=download for a directory")
    for name, minimum in (("offsite_timeout", 0), ("max_size", 1)):
        if arguments.get(name, minimum) < minimum:
            raise InvalidOption(f"{name} is {arguments[name]:g}: it must be a number of at least {minimum}")
    for name, convert in _ONLY_ON_CONTROLLER.items():
        try:
            arguments[name] = convert(arguments.get(name))
        except converters.ConversionError as problem:
            raise InvalidOption(f"{name} is invalid. {problem}") from None
    return arguments
