# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Accounts for everything in another tool's unit: what the role can carry over, what it cannot, and what is unused.

No result has the value of a variable that may be a secret.
"""

from __future__ import annotations

import re
import typing as t

from ..config import flags
from ..config.architecture import UNSUPPORTED_ARCH
from ..config.environment import is_one_line
from ..config.sources import CONFIG_FILE, flag_of_variable, process_settings, supplied_settings
from .files import Files
from .instance import Instance
from .launch import given_settings
from .shell import COMPUTED
from .units import Directive, Unit, assignments_of, directives_of, readable_environment_files

# What systemd and shells set in every process.
_AMBIENT = re.compile(
    r"_|HOME|INVOCATION_ID|JOURNAL_STREAM|LANG|LC_\w+|LOGNAME|MAIL|MEMORY_PRESSURE_\w+|NOTIFY_SOCKET|OLDPWD|PATH|PWD"
    r"|SHELL|SHLVL|SYSTEMD_\w+|TERM|USER|XDG_\w+|\w+_DIRECTORY"
)
# What Go's runtime and standard library read.
_RUNTIME = re.compile(r"(?i)GO[A-Z]+|(HTTPS?|NO)_PROXY|SSL_CERT_(FILE|DIR)|TZ|TMPDIR|LANG|PATH|ETCD_UNSUPPORTED_ARCH")
_SECRET_NAME = re.compile(r"(?i)PASS|SECRET|TOKEN|KEY|CREDENTIAL|AUTH|HEADERS|_USER$")
_MOVE_TO_FILE = "Move such variables to a file without etcd settings, and name it with EnvironmentFile in the unit."


class Loss(t.NamedTuple):
    """A part of another tool's unit that may restrict or change the member, and that the role's unit cannot keep."""

    subject: str
    next_step: str


class Contents(t.NamedTuple):
    """What becomes of another tool's systemd unit when the role's unit replaces it.

    `directives` and `variables` can be carried over, `losses` cannot, and `unused` names what has no effect. The
    directives are those of the unit file, without its command, its variables and its files of etcd settings.
    """

    directives: tuple[Directive, ...] = ()
    variables: t.Mapping[str, str] = {}
    losses: tuple[Loss, ...] = ()
    unused: tuple[str, ...] = ()


def contents_of(instance: Instance, unit: Unit, files: Files, known_flags: t.Container[str] | None) -> Contents:
    """Sorts the contents of another tool's unit into what the role can carry over, what is lost, and what is unused.

    `known_flags` are those of the instance's etcd version; None if that is unknown or newer than the collection.
    """
    unit_patterns, drop_in_patterns = split_environment_files(unit)
    kept_patterns = [pattern for pattern in unit_patterns if _has_only_unrelated_variables(pattern, unit, files)]
    directives = _kept_directives(unit, kept_patterns)
    still_set = _variables_still_set(unit, (*kept_patterns, *drop_in_patterns), files)
    all_directives = (*directives, *drop_in_directives(unit))
    commands = " ".join(directive.value for directive in all_directives if directive.key.startswith("Exec"))

    variables = {}
    losses = list(_command_losses(instance, unit))
    unused = list(_unused_settings(instance, files, known_flags))
    for name, value in _non_flag_variables(instance).items():
        if still_set.get(name) == value:
            continue
        origin = instance.start.origins.get(name, "") if instance.start else unit.program
        looks_like_setting = name.startswith("ETCD_") and name != UNSUPPORTED_ARCH
        if _is_unused(name, value, unit, commands):
            unused.append(f"the variable {name}")
        elif name in still_set or looks_like_setting or _is_private(name, value, origin, files):
            losses.append(Loss(f"the variable {name}", _MOVE_TO_FILE))
        else:
            variables[name] = value
    losses.extend(_unknown_settings(instance, files, known_flags))
    return Contents(tuple(directives), variables, tuple(losses), tuple(unused))


def _kept_directives(unit: Unit, kept_patterns: t.Iterable[str]) -> list[Directive]:
    """Returns the unit file's directives without its command and variables, and with only these environment files."""
    replaced_keys = ("Environment", "EnvironmentFile", "ExecStart")
    directives = [directive for directive in directives_of(unit.text) if directive.key not in replaced_keys]
    directives += [Directive("Service", "EnvironmentFile", pattern.replace("%", "%%")) for pattern in kept_patterns]
    return directives


def _variables_still_set(unit: Unit, kept_patterns: t.Iterable[str], files: Files) -> dict[str, str]:
    """Returns the variables that outlast the unit file: those of its drop-ins, and of the kept environment files."""
    variables = {name: unit.environment.get(name, "") for _path, name in drop_in_variables(unit)}
    for file_variables in readable_environment_files(kept_patterns, files).values():
        variables.update(file_variables)
    return variables


def drop_in_directives(unit: Unit) -> list[Directive]:
    directives = []
    for text in unit.drop_ins.values():
        directives += directives_of(text)
    return directives


def drop_in_variables(unit: Unit) -> list[tuple[str, str]]:
    """Returns (path of the drop-in, variable name) for each variable that a drop-in sets with Environment."""
    variables = []
    for path, text in unit.drop_ins.items():
        for directive in directives_of(text):
            if directive.key == "Environment":
                variables += [(path, name) for name in assignments_of(directive.value)]
    return variables


def split_environment_files(unit: Unit) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Returns the EnvironmentFile patterns of the unit file, and those of its drop-ins, which systemd lists last."""
    drop_in_count = sum(
        1 for directive in drop_in_directives(unit) if directive.key == "EnvironmentFile" and directive.value
    )
    own_count = max(len(unit.environment_files) - drop_in_count, 0)
    return unit.environment_files[:own_count], unit.environment_files[own_count:]


def _has_only_unrelated_variables(pattern: str, unit: Unit, files: Files) -> bool:
    """Returns whether the environment files that match a pattern set variables, and none for etcd or its command."""
    names: list[str] = []
    for variables in readable_environment_files([pattern], files).values():
        names.extend(variables)
    return bool(names) and not any(name.startswith("ETCD_") or _expands_variable(unit.command, name) for name in names)


def _expands_variable(command: str, name: str) -> bool:
    """Returns whether a command contains `$name` or `${name}`."""
    return bool(re.search(rf"\$\{{?{re.escape(name)}\b", command))


def _non_flag_variables(instance: Instance) -> dict[str, str]:
    """Returns the environment variables that are configured for the instance, and that set no etcd flag."""
    if instance.start:
        environment = instance.start.launch.environment
    else:
        # The unit's command is not understood, so only the environment of the process is known.
        environment = {
            name: value for name, value in instance.launch.environment.items() if not _AMBIENT.fullmatch(name)
        }
    return {name: value for name, value in environment.items() if name and flag_of_variable(name) not in flags.FLAGS}


def _is_unused(name: str, value: str, unit: Unit, other_commands: str) -> bool:
    """Returns whether a variable that sets no etcd flag is needed by neither etcd nor the unit's other commands."""
    if _expands_variable(other_commands, name) or _RUNTIME.fullmatch(name):
        # Go uses all CPUs by default.
        return name == "GOMAXPROCS" and COMPUTED in value
    if name.startswith("ETCDCTL_") and not other_commands:
        return True
    return name.startswith("ETCD_") or _expands_variable(unit.command, name)


def _is_private(name: str, value: str, origin: str, files: Files) -> bool:
    """Returns whether a variable cannot go into the inventory, the output and a world-readable unit.

    `origin` is the file that sets the variable; empty if the unit does.
    """
    has_url_password = re.search(r":[^\s/@:]*@", value)
    if COMPUTED in value or not is_one_line(value) or has_url_password:
        return True
    if _RUNTIME.fullmatch(name):
        return False
    if _SECRET_NAME.search(name):
        return True
    return bool(origin) and not files.is_public(origin)


def _command_losses(instance: Instance, unit: Unit) -> t.Iterator[Loss]:
    """Yields a loss for each program besides etcd that the unit runs, and that the role's unit would not."""
    programs = instance.start.helpers if instance.start else [unit.program]
    for program in dict.fromkeys(programs):
        yield Loss(
            f"what {program} does in ExecStart",
            "Start etcd directly, with directives such as ExecStartPre, Nice or CPUAffinity for the rest.",
        )
    for program in instance.companions:
        yield Loss(f"the program {program}, which runs in the unit", "Give that program its own unit.")


def _unknown_settings(instance: Instance, files: Files, known_flags: t.Container[str] | None) -> t.Iterator[Loss]:
    """Yields a loss for each setting that may affect the instance, and that the role does not know as an etcd flag."""
    settings = given_settings(instance.launch, files.load)
    if CONFIG_FILE not in settings and known_flags is not None:
        # etcd ignores a variable that is not one of its flags. A key in a file may have an effect without being one.
        settings = process_settings(instance.launch.arguments, {})
    for name in sorted(set(settings) - {*flags.FLAGS, flags.flag_name(UNSUPPORTED_ARCH)}):
        if not name.startswith("discovery-config."):
            yield Loss(
                f"the setting {name}, for which the role knows no flag", "Remove it if the member can do without."
            )


def _unused_settings(instance: Instance, files: Files, known_flags: t.Container[str] | None) -> t.Iterator[str]:
    """Describes each flag that etcd ignores, because its version lacks the flag or it reads a configuration file."""
    settings = given_settings(instance.launch, files.load)
    ignored = {name for name in settings if name in flags.FLAGS and known_flags is not None and name not in known_flags}
    if CONFIG_FILE in settings:
        supplied = supplied_settings(instance.launch.arguments, instance.launch.environment)
        ignored.update(name for name in supplied if name in flags.FLAGS and name not in settings)
    return (f"the setting {name}, which etcd ignores now" for name in sorted(ignored))
