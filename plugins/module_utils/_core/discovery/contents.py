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
from .units import Directive, Unit, assignments_of, directives_of, readable_files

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
    """Something that may restrict or change the member, and that the role cannot keep."""

    subject: str
    next_step: str


class Contents(t.NamedTuple):
    """`directives` are those of the unit file, without its command, its variables and its files of etcd settings."""

    directives: tuple[Directive, ...] = ()
    variables: t.Mapping[str, str] = {}
    losses: tuple[Loss, ...] = ()
    unused: tuple[str, ...] = ()


def contents_of(instance: Instance, unit: Unit, files: Files, known: t.Container[str] | None) -> Contents:
    """`known` has the flags of the instance's version; None if that is unknown or newer than the collection."""
    own = [one for one in directives_of(unit.text) if one.key not in ("Environment", "EnvironmentFile", "ExecStart")]
    patterns, in_drop_ins = split_patterns(unit)
    standalone = [pattern for pattern in patterns if _is_standalone(pattern, unit, files)]
    own += [Directive("Service", "EnvironmentFile", pattern.replace("%", "%%")) for pattern in standalone]
    staying = {name: unit.environment.get(name, "") for _path, name in drop_in_variables(unit)}
    for variables in readable_files((*standalone, *in_drop_ins), files).values():
        staying.update(variables)
    commands = " ".join(one.value for one in (*own, *drop_in_directives(unit)) if one.key.startswith("Exec"))
    variables, losses, unused = {}, [*_command_losses(instance, unit)], [*_unused_settings(instance, files, known)]
    for name, value in _other_variables(instance).items():
        origin = instance.start.origins.get(name, "") if instance.start else unit.program
        if staying.get(name) == value:
            continue
        if _is_unused(name, value, unit, commands):
            unused.append(f"the variable {name}")
        elif (
            name in staying
            or name.startswith("ETCD_") != (name == UNSUPPORTED_ARCH)
            or _is_private(name, value, origin, files)
        ):
            losses.append(Loss(f"the variable {name}", _MOVE_TO_FILE))
        else:
            variables[name] = value
    return Contents(tuple(own), variables, (*losses, *_unknown_settings(instance, files, known)), tuple(unused))


def drop_in_directives(unit: Unit) -> list[Directive]:
    return [one for text in unit.drop_ins.values() for one in directives_of(text)]


def drop_in_variables(unit: Unit) -> list[tuple[str, str]]:
    """The path of a drop-in and the name of a variable, for each one that is set with Environment."""
    directives = ((path, one) for path, text in unit.drop_ins.items() for one in directives_of(text))
    return [(path, name) for path, one in directives if one.key == "Environment" for name in assignments_of(one.value)]


def split_patterns(unit: Unit) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """The environment files of the unit file, and those of its drop-ins."""
    count = sum(1 for one in drop_in_directives(unit) if one.key == "EnvironmentFile" and one.value)
    index = max(len(unit.environment_files) - count, 0)
    return unit.environment_files[:index], unit.environment_files[index:]


def _is_standalone(pattern: str, unit: Unit, files: Files) -> bool:
    """Whether the files have variables, and none for etcd or its command line."""
    names = [name for variables in readable_files([pattern], files).values() for name in variables]
    return bool(names) and not any(name.startswith("ETCD_") or _mentions(unit.command, name) for name in names)


def _mentions(command: str, name: str) -> bool:
    return bool(re.search(rf"\$\{{?{re.escape(name)}\b", command))


def _other_variables(instance: Instance) -> dict[str, str]:
    """The variables that are not flags."""
    launch = instance.start.launch if instance.start else instance.launch
    return {
        name: value
        for name, value in launch.environment.items()
        if flag_of_variable(name) not in flags.FLAGS
        if name and (instance.start or not _AMBIENT.fullmatch(name))
    }


def _is_unused(name: str, value: str, unit: Unit, commands: str) -> bool:
    """Whether neither etcd nor another command of the unit needs the variable."""
    if _mentions(commands, name) or _RUNTIME.fullmatch(name):
        # Go uses all CPUs by default.
        return name == "GOMAXPROCS" and COMPUTED in value
    return name.startswith("ETCD_") or (name.startswith("ETCDCTL_") and not commands) or _mentions(unit.command, name)


def _is_private(name: str, value: str, origin: str, files: Files) -> bool:
    """Whether the variable cannot go into the inventory, the output and a world-readable unit."""
    if COMPUTED in value or not is_one_line(value) or re.search(r":[^\s/@:]*@", value):
        return True
    return not _RUNTIME.fullmatch(name) and bool(_SECRET_NAME.search(name) or (origin and not files.is_public(origin)))


def _command_losses(instance: Instance, unit: Unit) -> t.Iterator[Loss]:
    programs = instance.start.helpers if instance.start else [unit.program]
    for program in dict.fromkeys(programs):
        yield Loss(
            f"what {program} does in ExecStart",
            "Start etcd directly, with directives such as ExecStartPre, Nice or CPUAffinity for the rest.",
        )
    for program in instance.companions:
        yield Loss(f"the program {program}, which runs in the unit", "Give that program its own unit.")


def _unknown_settings(instance: Instance, files: Files, known: t.Container[str] | None) -> t.Iterator[Loss]:
    """etcd ignores a variable that is not one of its flags. A key in a file may have an effect without being one."""
    given = given_settings(instance.launch, files.load)
    effective = given if CONFIG_FILE in given or known is None else process_settings(instance.launch.arguments, {})
    for name in sorted(set(effective) - {*flags.FLAGS, flags.flag_name(UNSUPPORTED_ARCH)}):
        if not name.startswith("discovery-config."):
            yield Loss(
                f"the setting {name}, for which the role knows no flag", "Remove it if the member can do without."
            )


def _unused_settings(instance: Instance, files: Files, known: t.Container[str] | None) -> t.Iterator[str]:
    given = given_settings(instance.launch, files.load)
    ignored = {name for name in given if name in flags.FLAGS and known is not None and name not in known}
    if CONFIG_FILE in given:
        supplied = supplied_settings(instance.launch.arguments, instance.launch.environment)
        ignored.update(name for name in supplied if name in flags.FLAGS and name not in given)
    return (f"the setting {name}, which etcd ignores now" for name in sorted(ignored))
