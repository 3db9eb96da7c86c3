# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows a unit's command to the etcd that it starts, through simple scripts, launchers and `docker run`.

Nothing is executed. Whatever could change a setting in a way that is not modeled here raises NotUnderstood.
"""

from __future__ import annotations

import re
import typing as t

from .containers import container_launch, is_engine
from .files import Files, NotUnderstood, WouldNotStart, required_text
from .launch import Launch, is_etcd, is_server
from .shell import COMPUTED, commands_of, fields_of, value_of
from .units import Unit, environment_files, words_of

_SHELLS = ("sh", "bash", "dash")
# These pass their environment and their remaining arguments on.
_LAUNCHERS = ("chrt", "flock", "gosu", "ionice", "nice", "numactl", "prlimit", "runuser", "setpriv", "taskset", "tini")
# These cannot change a setting, since no redirection is accepted.
_PREPARATIONS = ("chmod", "chown", "echo", "logger", "mkdir", "sleep", "ulimit", "umask")
_SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w*)=(.*)", re.S)
_MAX_STEPS = 50


class NotAMember(NotUnderstood):
    """The command runs a subcommand of etcd, such as grpc-proxy."""


class Start(t.NamedTuple):
    """`helpers` are the programs that run besides etcd. `origins` has the file that set each variable."""

    binary: str
    launch: Launch
    image: str = ""
    helpers: tuple[str, ...] = ()
    origins: t.Mapping[str, str] = {}


def start_of(unit: Unit, files: Files) -> Start:
    """Raises NotUnderstood."""
    if unit.needs_reload and not unit.is_managed:
        raise WouldNotStart("its unit has changed on disk since the last systemctl daemon-reload")
    if unit.root or not unit.command:
        raise NotUnderstood("its unit has another root directory, or no command")
    interpreter = _Interpreter(unit, files)
    start = interpreter.run(interpreter.unit_command(unit.command))
    values = (value for name, value in start.launch.environment.items() if name.startswith("ETCD_"))
    if COMPUTED in "".join((*values, *start.launch.arguments, start.launch.directory, *start.launch.mounts.values())):
        raise NotUnderstood("its command computes a setting at startup")
    return start


class _Interpreter:
    def __init__(self, unit: Unit, files: Files) -> None:
        self._files, self._directory, self._mounts = files, unit.directory, unit.mounts
        self._variables, self._origins = dict(unit.environment), dict.fromkeys(unit.environment, "")
        for path, variables in environment_files(unit.environment_files, files).items():
            self._variables.update(variables)
            self._origins.update(dict.fromkeys(variables, path))
        self._exported = set(self._variables) - set(unit.unset)
        self._exports_all = False
        self._helpers: list[str] = []
        self._steps = 0

    def unit_command(self, line: str) -> list[str]:
        """Expands the variables as systemd does. `systemctl show` has removed the quotes."""

        def expand(text: str) -> str:
            return re.sub(
                r"\$\$|\$\{(\w+)\}", lambda one: self._variables.get(one[1], COMPUTED) if one[1] else "$", text
            )

        words = line.split(" ")
        if _name(words[0]) in _SHELLS and re.fullmatch("-[eux]*c", "".join(words[1:2])):
            return [words[0], "-c", expand(" ".join(words[2:]))]
        return [
            part
            for word in words
            for part in (
                words_of(self._variables.get(word[1:], "")) if re.fullmatch(r"\$\w+", word) else [expand(word)]
            )
        ]

    def run(self, command: t.Sequence[str]) -> Start:
        program, arguments = self._resolve(command[0]), list(command[1:])
        script = self._files.script(program)
        if script and re.match(rf"#![ \t]*\S*/(env +)?({'|'.join(_SHELLS)})( +-[eux]+)?[ \t]*\n", script):
            return self._run_script(script, program, arguments)
        if script:
            raise NotUnderstood(f"the script {program} starts it")
        if is_etcd(program):
            return self._etcd(program, arguments)
        if is_engine(program):
            image, launch = container_launch(command, self._launch(()), self._files)
            return Start("", launch, image, (program,))
        return self._run_wrapper(program, arguments)

    def _run_wrapper(self, program: str, arguments: list[str]) -> Start:
        name = _name(program)
        if name in _SHELLS and len(arguments) == 2 and arguments[0] == "-c":
            return self._run_script(arguments[1], "", ())
        if name in _SHELLS and arguments and not arguments[0].startswith("-"):
            path = self._resolve(f"./{arguments[0]}" if "/" not in arguments[0] else arguments[0])
            return self._run_script(required_text(self._files, path), path, arguments[1:])
        while name == "env" and arguments and _ASSIGNMENT.fullmatch(arguments[0]):
            variable, _equals, value = arguments.pop(0).partition("=")
            self._assign(variable, value, "", exports=True)
        if name == "env" and arguments:
            return self.run(arguments)
        inner = [index for index, word in enumerate(arguments) if word.startswith("/") and is_etcd(word)]
        inner = [index for index in inner if self._files.is_executable(arguments[index])]
        if name not in _LAUNCHERS or not inner:
            raise NotUnderstood(f"{program} starts it")
        self._helpers.append(program)
        return self.run(arguments[inner[0] :])

    def _etcd(self, program: str, arguments: list[str]) -> Start:
        if not is_server([program, *arguments]):
            raise NotAMember(f"it runs etcd {arguments[0]}")
        if any(not (before.startswith("-") and "=" not in before) for before, _word in _values(arguments)):
            raise NotUnderstood("an argument in its command contains a space")
        return Start(program, self._launch(arguments), "", tuple(self._helpers), self._origins)

    def _run_script(self, script: str, path: str, arguments: t.Sequence[str]) -> Start:
        """The last command must be the one that starts etcd."""
        *preparations, last = commands_of(script) or [["exit"]]
        for words in preparations:
            self._prepare(words, path)
        command = self._command(last, path, arguments, exports=True)
        return self.run((command[1:] if command[:1] == ["exec"] else command) or ["exit"])

    def _prepare(self, words: list[str], path: str) -> None:
        is_assignment = all(map(_ASSIGNMENT.fullmatch, words))
        if is_assignment or words[0] == "export":
            self._exported.update(words[1:] if not is_assignment else ())
            self._command([word for word in words if "=" in word], path, (), exports=not is_assignment)
            return
        name, *arguments = (field for word in words for field in fields_of(word, self._variables, ()) or [""])
        if name == "set" and re.fullmatch("([-+][aeuxo]+ ?|pipefail ?)+", " ".join(arguments)):
            self._exports_all = next(
                (word[0] == "-" for word in arguments if re.match("[-+].*a", word)), self._exports_all
            )
        elif name in (".", "source") and len(arguments) == 1:
            sourced = self._resolve(arguments[0])
            for command in commands_of(required_text(self._files, sourced)):
                self._prepare(command, sourced)
        elif name == "cd" and len(arguments) == 1:
            self._directory = Launch(directory=self._directory).host_path(arguments[0])
        elif _name(name) in _PREPARATIONS:
            self._helpers.append(name)
        else:
            raise NotUnderstood(f"{path or 'its command'} runs {name.replace(COMPUTED, '')} before etcd")

    def _command(self, words: list[str], path: str, arguments: t.Sequence[str], exports: bool) -> list[str]:
        """Applies the leading assignments, and expands the remaining words."""
        count = next((index for index, word in enumerate(words) if not _ASSIGNMENT.fullmatch(word)), len(words))
        fields = [field for word in words[count:] for field in fields_of(word, self._variables, arguments)]
        for name, _equals, value in (word.partition("=") for word in words[:count]):
            self._assign(name, value_of(value, self._variables), path, exports)
        return fields

    def _assign(self, name: str, value: str, origin: str, exports: bool) -> None:
        self._variables[name], self._origins[name] = value, origin
        self._exported.update([name] if exports or self._exports_all else ())

    def _launch(self, arguments: t.Sequence[str]) -> Launch:
        environment = {name: value for name, value in self._variables.items() if name in self._exported}
        return Launch(tuple(arguments), environment, self._directory, self._mounts)

    def _resolve(self, program: str) -> str:
        self._steps += 1
        if self._steps > _MAX_STEPS or COMPUTED in program:
            raise NotUnderstood("its command is recursive, or computes a path at startup")
        if "/" in program:
            return Launch(directory=self._directory).host_path(program)
        paths = (f"{directory}/{program}" for directory in self._variables.get("PATH", _SEARCH_PATH).split(":"))
        return next((path for path in paths if COMPUTED not in path and self._files.is_executable(path)), program)


def _name(program: str) -> str:
    return program.rpartition("/")[2]


def _values(arguments: t.Sequence[str]) -> t.Iterator[tuple[str, str]]:
    """Each argument that is not a flag, with the one before it."""
    return ((before, word) for before, word in zip(arguments, arguments[1:]) if not word.startswith("-"))
