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
    """The error for a unit that runs a subcommand of etcd, such as grpc-proxy, instead of a member."""


class Start(t.NamedTuple):
    """The etcd process that a systemd unit would start.

    `helpers` are the programs that run besides etcd. `origins` has the file that set each variable.
    """

    binary: str
    launch: Launch
    image: str = ""
    helpers: tuple[str, ...] = ()
    origins: t.Mapping[str, str] = {}


def start_of(unit: Unit, files: Files) -> Start:
    """Returns the etcd process that a unit would start. Raises NotUnderstood if its settings cannot be determined."""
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
    """A simulation of a unit's command, which tracks the variables and the working directory until etcd would start."""

    def __init__(self, unit: Unit, files: Files) -> None:
        self._files = files
        self._directory = unit.directory
        self._mounts = unit.mounts
        self._variables = dict(unit.environment)
        # The file that set each variable; empty for the unit itself.
        self._origins = dict.fromkeys(unit.environment, "")
        for path, variables in environment_files(unit.environment_files, files).items():
            self._variables.update(variables)
            self._origins.update(dict.fromkeys(variables, path))
        self._exported = set(self._variables) - set(unit.unset)
        self._exports_all = False
        self._helpers: list[str] = []
        self._steps = 0

    def unit_command(self, line: str) -> list[str]:
        """Splits a unit's ExecStart into words, and expands its variables as systemd does."""
        words = line.split(" ")
        if _base_name(words[0]) in _SHELLS and len(words) > 1 and re.fullmatch("-[eux]*c", words[1]):
            # `systemctl show` has removed the quotes, so the rest of the line is taken as the script.
            return [words[0], "-c", self._expand_braced(" ".join(words[2:]))]
        command = []
        for word in words:
            if re.fullmatch(r"\$\w+", word):
                command.extend(words_of(self._variables.get(word[1:], "")))
            else:
                command.append(self._expand_braced(word))
        return command

    def _expand_braced(self, text: str) -> str:
        """Replaces `${NAME}` with its value, or COMPUTED if it is undefined, and `$$` with `$`."""

        def substitute(match: t.Match[str]) -> str:
            if match[0] == "$$":
                return "$"
            return self._variables.get(match[1], COMPUTED)

        return re.sub(r"\$\$|\$\{(\w+)\}", substitute, text)

    def run(self, command: t.Sequence[str]) -> Start:
        """Simulates a command, and returns the etcd that it starts directly, or through a script or another program."""
        program = self._resolve(command[0])
        arguments = list(command[1:])
        script = self._files.script(program)
        if script and re.match(rf"#![ \t]*\S*/(env +)?({'|'.join(_SHELLS)})( +-[eux]+)?[ \t]*\n", script):
            return self._run_script(script, program, arguments)
        if script:
            raise NotUnderstood(f"the script {program} starts it")
        if is_etcd(program):
            return self._run_etcd(program, arguments)
        if is_engine(program):
            image, launch = container_launch(command, self._launch(()), self._files)
            return Start("", launch, image, (program,))
        return self._run_wrapper(program, arguments)

    def _run_wrapper(self, program: str, arguments: list[str]) -> Start:
        """Simulates a shell, `env` or a launcher such as `nice`. Raises NotUnderstood for any other program."""
        name = _base_name(program)
        if name in _SHELLS and len(arguments) == 2 and arguments[0] == "-c":
            return self._run_script(arguments[1], path="", arguments=())
        if name in _SHELLS and arguments and not arguments[0].startswith("-"):
            script_name = arguments[0] if "/" in arguments[0] else f"./{arguments[0]}"
            path = self._resolve(script_name)
            return self._run_script(required_text(self._files, path), path, arguments[1:])
        while name == "env" and arguments and _ASSIGNMENT.fullmatch(arguments[0]):
            variable, _equals, value = arguments.pop(0).partition("=")
            self._assign(variable, value, origin="", exports=True)
        if name == "env" and arguments:
            return self.run(arguments)
        binaries = [
            word for word in arguments if word.startswith("/") and is_etcd(word) and self._files.is_executable(word)
        ]
        if name not in _LAUNCHERS or not binaries:
            raise NotUnderstood(f"{program} starts it")
        self._helpers.append(program)
        etcd_position = arguments.index(binaries[0])
        return self.run(arguments[etcd_position:])

    def _run_etcd(self, program: str, arguments: list[str]) -> Start:
        """Returns the process that this etcd command starts. Raises NotUnderstood for a subcommand or stray word."""
        if not is_server([program, *arguments]):
            raise NotAMember(f"it runs etcd {arguments[0]}")
        if _has_stray_argument(arguments):
            raise NotUnderstood("an argument in its command contains a space")
        return Start(program, self._launch(arguments), helpers=tuple(self._helpers), origins=self._origins)

    def _run_script(self, script: str, path: str, arguments: t.Sequence[str]) -> Start:
        """Simulates a shell script whose last command must start etcd. `path` is empty for an inline script."""
        *preparations, last_words = commands_of(script) or [["exit"]]
        for words in preparations:
            self._run_preparation(words, path)
        command = self._expand_command(last_words, path, arguments, exports=True)
        if command[:1] == ["exec"]:
            command = command[1:]
        return self.run(command or ["exit"])

    def _run_preparation(self, words: list[str], path: str) -> None:
        """Simulates a command that precedes etcd in the script `path`. Raises NotUnderstood for an unknown effect."""
        if all(map(_ASSIGNMENT.fullmatch, words)):
            self._expand_command(words, path, arguments=(), exports=False)
            return
        if words[0] == "export":
            self._exported.update(words[1:])
            self._expand_command([word for word in words if "=" in word], path, arguments=(), exports=True)
            return
        fields = []
        for word in words:
            fields += fields_of(word, self._variables, ()) or [""]
        name, *arguments = fields
        if name == "set" and re.fullmatch("([-+][aeuxo]+ ?|pipefail ?)+", " ".join(arguments)):
            # `set -a` exports every later assignment, until `set +a`.
            export_options = [word for word in arguments if re.match("[-+].*a", word)]
            if export_options:
                self._exports_all = export_options[0].startswith("-")
        elif name in (".", "source") and len(arguments) == 1:
            sourced = self._resolve(arguments[0])
            for command in commands_of(required_text(self._files, sourced)):
                self._run_preparation(command, sourced)
        elif name == "cd" and len(arguments) == 1:
            self._directory = Launch(directory=self._directory).host_path(arguments[0])
        elif _base_name(name) in _PREPARATIONS:
            self._helpers.append(name)
        else:
            raise NotUnderstood(f"{path or 'its command'} runs {name.replace(COMPUTED, '')} before etcd")

    def _expand_command(self, words: list[str], path: str, arguments: t.Sequence[str], exports: bool) -> list[str]:
        """Applies the leading assignments of a shell command, and returns its remaining words, expanded.

        `path` and `arguments` are those of the script. `exports` is whether the assigned variables are exported.
        """
        assignments = []
        remaining = list(words)
        while remaining and _ASSIGNMENT.fullmatch(remaining[0]):
            assignments.append(remaining.pop(0))
        # A shell expands the words before it applies the assignments.
        fields = []
        for word in remaining:
            fields += fields_of(word, self._variables, arguments)
        for assignment in assignments:
            name, _equals, value = assignment.partition("=")
            self._assign(name, value_of(value, self._variables), path, exports)
        return fields

    def _assign(self, name: str, value: str, origin: str, exports: bool) -> None:
        """Sets a shell variable, and records the file `origin` as its source."""
        self._variables[name] = value
        self._origins[name] = origin
        if exports or self._exports_all:
            self._exported.add(name)

    def _launch(self, arguments: t.Sequence[str]) -> Launch:
        """Returns how a program would be launched at this point: with the exported variables and current directory."""
        environment = {name: value for name, value in self._variables.items() if name in self._exported}
        return Launch(tuple(arguments), environment, self._directory, self._mounts)

    def _resolve(self, program: str) -> str:
        """Returns the absolute path of a program, or only its name if it is not in PATH."""
        # Every program and sourced file is resolved, so counting here ends any recursion.
        self._steps += 1
        if self._steps > _MAX_STEPS or COMPUTED in program:
            raise NotUnderstood("its command is recursive, or computes a path at startup")
        if "/" in program:
            return Launch(directory=self._directory).host_path(program)
        for directory in self._variables.get("PATH", _SEARCH_PATH).split(":"):
            path = f"{directory}/{program}"
            if COMPUTED not in path and self._files.is_executable(path):
                return path
        return program


def _base_name(program: str) -> str:
    return program.rpartition("/")[2]


def _has_stray_argument(arguments: t.Sequence[str]) -> bool:
    """Returns whether an argument after the first is neither a flag nor the value of the preceding flag."""
    for previous, word in zip(arguments, arguments[1:]):
        may_be_value = previous.startswith("-") and "=" not in previous
        if not word.startswith("-") and not may_be_value:
            return True
    return False
