# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The calls from the controller into ansible-core that depend on its version, and most of the private ones."""

from __future__ import annotations

import contextlib
import importlib
import inspect
import multiprocessing
import typing as t

from ansible import constants, release, template
from ansible import context as cli_context
from ansible.errors import AnsibleActionFail
from ansible.executor.play_iterator import PlayIterator
from ansible.executor.task_executor import TaskExecutor
from ansible.parsing import vault
from ansible.playbook.block import Block
from ansible.plugins import loader as plugin_loader
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible.vars.plugins import get_vars_from_inventory_sources

from ..module_utils._formats.bounded import require_small

Data = t.Dict[str, t.Any]

ANSIBLE_VERSION: str = release.__version__
_BEFORE_2_17 = ANSIBLE_VERSION.startswith(("2.14.", "2.15.", "2.16."))
_SINCE_2_19 = hasattr(template, "trust_as_template")


def as_data(value: t.Any) -> t.Any:
    """Returns the value in a form that Ansible never evaluates as a template."""
    if _SINCE_2_19:
        # Only marked text is a template. Earlier versions have no public way to mark the opposite.
        return value
    return importlib.import_module("ansible.utils.unsafe_proxy").wrap_var(value)


def extra_variables(loader: t.Any) -> list[str]:
    """Returns the names of the run's extra variables."""
    return list(load_extra_vars(loader))


def file_content(loader: t.Any, path: str) -> bytes:
    """Reads a file, and decrypts it in memory if it is in Ansible Vault."""
    require_small(path)
    # The loader's public methods return text, or write the decrypted file to disk.
    return bytes(loader._get_file_contents(path)[0])


def vault_secrets(loader: t.Any) -> list[tuple[str, t.Any]]:
    """Returns the run's Vault secrets, each after its vault ID."""
    if _SINCE_2_19:
        context = vault.VaultSecretsContext.current(optional=True)
        return list(context.secrets) if context else []
    # An encrypted value carries the secrets of its loader, and is not decrypted before it is used.
    return list(loader.load("!vault unused").vault.secrets)


def parsed_command_line() -> t.Mapping[str, t.Any]:
    """Returns the arguments of ansible-playbook by name."""
    return dict(cli_context.CLIARGS)


def inventory_variables(task: t.Any, loader: t.Any, name: str, paths: t.Iterable[str]) -> list[t.Mapping[str, t.Any]]:
    """Returns each set of variables that the inventory sources `paths` define for the host `name` and its groups.

    Unlike hostvars, these have nothing from the playbook's directory, its tasks or the command line.
    """
    manager = task.get_variable_manager()
    if manager is None:
        return []
    host = manager._inventory.get_host(name)
    entities = [*host.get_groups(), host]
    in_files = (get_vars_from_inventory_sources(loader, paths, [entity], "task") for entity in entities)
    return [*(entity.vars for entity in entities), *in_files]


def play_of(task: t.Any) -> t.Any:
    """Returns the task's play, also on ansible-core 2.14, which has no method for that."""
    if hasattr(task, "get_play"):
        return task.get_play()
    parent = task._parent
    while not isinstance(parent, Block):
        parent = parent._parent
    return parent._play


def has_default_value(plugin: t.Any, option: str, variables: Data | None = None) -> bool:
    """Returns whether the user has left a plugin's option unset."""
    if hasattr(plugin, "get_option_and_origin"):
        _value, origin = plugin.get_option_and_origin(option, variables)
    else:
        # Before ansible-core 2.16, only the configuration manager knows the origin.
        _value, origin = constants.config.get_config_value_and_origin(
            option, plugin_type=plugin.plugin_type, plugin_name=plugin._load_name, variables=variables
        )
    return bool(origin == "default")


@contextlib.contextmanager
def temporary_options(plugin: t.Any, **options: str) -> t.Iterator[None]:
    """Sets a plugin's options within the block, and restores them afterward."""
    # `set_option` could not restore the origins of the values, which newer versions of ansible-core keep.
    before = {name: dict(getattr(plugin, name)) for name in ("_options", "_origins") if hasattr(plugin, name)}
    try:
        for name, value in options.items():
            plugin.set_option(name, value)
        yield
    finally:
        for name, values in before.items():
            setattr(plugin, name, values)


def new_connection(name: str, play_context: t.Any) -> t.Any:
    """Returns a new instance of the connection plugin `name`."""
    # ansible-core 2.14 requires `new_stdin`, which later versions ignore.
    return plugin_loader.connection_loader.get(name, play_context, new_stdin=None)


class Loop:
    """The state of the current task's loop, with which `when` can replace the `break_when` of ansible-core 2.18.

    The items of a loop run in one process, which ends with the task. A registered variable would not do, because older
    versions do not register the result of an unreachable host.
    """

    previous_item_failed = False


def overlooked_failures(task: t.Any, host_name: str) -> list[str]:
    """Returns the hosts whose failure in the role should have kept this task from running.

    Before 2.17, `any_errors_fatal` has no effect in a block with `rescue` or `always`: the failed host waits at that
    section, and the others continue. No variable shows such a failure.
    """
    if not (_BEFORE_2_17 and task.any_errors_fatal):
        return []
    iterator = _play_iterator()
    if iterator is None:
        return []
    role = _role_name(task)
    # The task itself may be in a `rescue` or `always` section of the role.
    own_failures = _count_failed_blocks(iterator.get_state_for_host(host_name), role)
    overlooked = []
    for host in task.get_variable_manager()._inventory.get_hosts(play_of(task).hosts):
        _next_state, next_task = iterator.get_next_task_for_host(host, peek=True)
        if next_task and _count_failed_blocks(iterator.get_host_state(host), role) > own_failures:
            overlooked.append(host.name)
    return overlooked


def _play_iterator() -> t.Any:
    """Returns the strategy's PlayIterator, which has the state of all hosts, or None if it is not found."""
    # A worker is forked from the strategy, and so has its call stack.
    frame = inspect.currentframe()
    while frame:
        if frame.f_code.co_name == "run" and isinstance(frame.f_locals.get("iterator"), PlayIterator):
            return frame.f_locals["iterator"]
        frame = frame.f_back
    return None


def _role_name(task_or_block: t.Any) -> str:
    """Returns the name of the role that a task or block belongs to, or "" if it is in the play itself."""
    return str(task_or_block._role.get_name()) if task_or_block._role else ""


def _count_failed_blocks(state: t.Any, role: str, is_in_role: bool = False) -> int:
    """Returns how many of the nested blocks in a host's iterator state have failed within the role.

    A user's block around the role does not count: it stays failed while its `rescue` or `always` section runs the role.
    """
    if state is None:
        return 0
    with contextlib.suppress(IndexError):
        is_in_role = is_in_role or _role_name(state.get_current_block()) == role
    children = (state.tasks_child_state, state.rescue_child_state, state.always_child_state)
    has_failed = is_in_role and bool(state.fail_state)
    return has_failed + sum(_count_failed_blocks(child, role, is_in_role) for child in children)


def exception_text(result: Data) -> str:
    """Returns the text of the exception that has ended a module, or "" if it has failed with a message of its own."""
    if not _SINCE_2_19:
        if not str(result.get("msg")).startswith("MODULE FAILURE"):
            return ""
        traceback = str(result.get("exception") or "").strip()
        return traceback.rpartition("\n")[2]
    if result.get("msg"):
        return ""
    event = getattr(result.get("exception"), "event", None)
    messages = []
    while event:
        messages.append(event.msg.rstrip("."))
        has_cause = event.chain and event.chain.follow
        event = event.chain.event if has_cause else None
    return ": ".join(dict.fromkeys(message for message in messages if message != "Module failed"))


def fail_with_text(text: str, result: Data) -> Data:
    """Fails the task with this result, and prints the text as its only error."""
    if _SINCE_2_19:
        raise _Failure(text, result=result)
    Display().error(text, wrap_text=False)
    return result


class _Failure(AnsibleActionFail):  # type: ignore[misc]
    """A task failure that keeps the message of its result, which Ansible would replace with the whole text."""

    @property
    def result_contribution(self) -> Data:
        """The task's result, as ansible-core reads it until 2.20."""
        return t.cast(Data, self._result)

    def as_task_result(self, utr: t.Any) -> t.Any:
        """Returns the task's result, as ansible-core reads it since 2.21."""
        return utr.from_action_result_dict(self._result)


@contextlib.contextmanager
def without_verbosity() -> t.Iterator[None]:
    """Turns off verbose output in the task's own process."""
    display = Display()
    # Since 2.17, the log file has a verbosity of its own.
    levels = {name: getattr(display, name) for name in ("verbosity", "log_verbosity") if hasattr(display, name)}
    for name in levels:
        setattr(display, name, 0)
    try:
        yield
    finally:
        for name, level in levels.items():
            setattr(display, name, level)


def is_extra_variable(task: t.Any, name: str) -> bool:
    manager = task.get_variable_manager()
    return manager is not None and name in manager.extra_vars


def host_variables(task: t.Any, templar: t.Any, host: str) -> Data:
    """Returns the variables that the task would have if the play ran it on this host."""
    task = task.copy(exclude_tasks=True)
    task.delegate_to = as_data(host)
    manager = task.get_variable_manager()
    if hasattr(manager, "get_delegated_vars_and_hostname"):
        delegated, _name = manager.get_delegated_vars_and_hostname(templar, task, {})
        by_host = delegated["ansible_delegated_vars"]
    else:
        # 2.14 would evaluate the loop again.
        task.loop = None
        task.loop_with = None
        by_host, _items = manager._get_delegated_vars(play_of(task), task, {})
    return {**by_host[host], "inventory_hostname": host}


def host_connection(task: t.Any, templar: t.Any) -> tuple[t.Any, t.Any]:
    """Returns the connection and play context that Ansible creates for the host whose variables the templar has."""
    variables = templar.available_variables
    engine = templar._engine if _SINCE_2_19 else templar
    # Ansible has applied the variables of the task's own host to its context and to its keyword `connection`.
    original = t.cast(t.Any, multiprocessing.current_process())._play_context
    task.connection = templar.template(variables.get("ansible_connection") or task._parent.connection)
    context = original.set_task_and_variable_override(task=task, variables=variables, templar=engine)
    context.post_validate(templar=engine)
    context.remote_addr = context.remote_addr or variables["inventory_hostname"]
    return _Connector(task, context).connect(variables, engine), context


class _Connector(TaskExecutor):  # type: ignore[misc]
    """The part of the executor that configures the connection, shell and become plugins."""

    _task: t.Any = None
    _new_stdin = None
    _shared_loader_obj = plugin_loader

    def __init__(self, task: t.Any, context: t.Any) -> None:
        self._task = task
        self._play_context = context

    def connect(self, variables: Data, templar: t.Any) -> t.Any:
        self._connection = self._get_connection(variables, templar, self._task.connection)
        self._set_connection_options(variables, templar)
        return self._connection
