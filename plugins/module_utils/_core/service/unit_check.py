# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a candidate unit with the live one, and interprets the output of `systemd-analyze verify`."""

from __future__ import annotations

import re
import typing as t

# The role sets these on every host. A systemd that lacks them runs the unit without them.
_NEWER_SANDBOX_KEYS = ("ProtectClock", "ProtectHostname", "ProtectKernelLogs", "ProtectProc", "RestrictSUIDSGID")
_NOTICE = re.compile(
    r"deprecated|obsolete|(will be|has been) removed|legacy directory|not safe|please (update|use)|proceeding anyway"
    r"|Ignoring unknown escape",
    re.IGNORECASE,
)
# Not "Unit ... not found": verify does not see generated units, such as the mounts of /etc/fstab.
_UNUSABLE = re.compile(r"Refusing|fatal error|bad unit file setting|order is cyclic|conflicting jobs")
_NOT_EXECUTABLE = re.compile(r"[Cc]ommand (.+) is not executable")


class Line(t.NamedTuple):
    """A line of a systemd unit file, with the section that it is in."""

    section: str
    key: str
    value: str

    def __str__(self) -> str:
        return f"{self.key}={self.value}"


def _parse_unit(unit: str) -> dict[int, Line]:
    """Returns the lines of a unit file by their numbers, without blank lines and comments."""
    lines = {}
    section = ""
    for number, text in enumerate(unit.split("\n"), 1):
        key, _equals, value = (part.strip() for part in text.partition("="))
        if key.startswith("["):
            section = key.strip("[]")
        if key and not key.startswith(("#", ";")):
            lines[number] = Line(section, key, value)
    return lines


def service_values(unit: str, key: str) -> list[str]:
    """Returns the words that a unit file assigns to a setting in [Service], without quotes."""
    words: list[str] = []
    for line in _parse_unit(unit).values():
        if (line.section, line.key) != ("Service", key):
            continue
        if line.value:
            words += re.sub("[\"']", "", line.value).split()
        else:
            # An empty assignment resets the list.
            words = []
    return words


def verify_errors(output: str, path: str, unit: str, live: str, staged: t.Container[str]) -> list[str]:
    """Returns the errors in the output of `systemd-analyze verify` that a new unit adds to the installed one.

    `unit` and `live` are the texts of the two units, and `path` is the file that was verified. A command in `staged`
    is not installed yet, and may be missing.
    """
    existing = set(_parse_unit(live).values())
    added = {number: line for number, line in _parse_unit(unit).items() if line not in existing}
    # A command with the prefix "-" may be missing.
    commands = {line.value.lstrip('@:+!"').split(" ")[0].rstrip('"') for line in added.values()}
    name = path.rpartition("/")[2]
    errors = []
    for message in output.splitlines():
        located = re.match(rf"{re.escape(path)}:(\d+): (.*)", message)
        if located:
            line = added.get(int(located[1]))
            if line and not _is_harmless(line, located[2]):
                errors.append(f"{line}: {located[2]}")
        elif message.startswith((f"{name}: ", f"Unit {name} ", f"Failed to create {name}/")):
            command = _NOT_EXECUTABLE.search(message)
            lacks_new_command = command and command[1] in commands and command[1] not in staged
            if _UNUSABLE.search(message) or lacks_new_command:
                errors.append(message)
    return [error.rstrip(".") for error in dict.fromkeys(errors)]


def _is_harmless(line: Line, message: str) -> bool:
    """Returns whether systemd's message about a line is only a notice, or concerns a sandbox option that it lacks."""
    is_sandbox = line.section == "Service" and line.key in _NEWER_SANDBOX_KEYS
    return bool(_NOTICE.search(message)) or (is_sandbox and message.startswith(("Unknown key", "Unknown lvalue")))


def new_conditions(name: str, unit: str, live: str) -> list[Line]:
    """Returns the mandatory conditions and assertions that the text `unit` adds to the installed unit `live`."""
    existing = _unit_section(name, live)
    conditions: list[Line] = []
    for line in _unit_section(name, unit):
        kind = re.match("Condition|Assert", line.key)
        if not kind:
            continue
        if line.value:
            conditions.append(line)
        else:
            # An empty assignment resets all earlier lines of its kind.
            conditions = [earlier for earlier in conditions if not earlier.key.startswith(kind[0])]
    # Of the triggering conditions (`|`), any one is enough.
    return [line for line in conditions if line not in existing and not line.value.startswith("|")]


def new_requirements(name: str, unit: str, live: str) -> list[Line]:
    """Returns a line for each hard dependency that the text `unit` adds to the installed unit `live`."""
    existing = _requirements(name, live)
    return [line for line in _requirements(name, unit) if line not in existing and "%" not in line.value]


def _requirements(name: str, unit: str) -> list[Line]:
    """Returns a line for each unit without which the service does not start."""
    requirements = []
    for line in _unit_section(name, unit):
        if line.key in ("Requires", "Requisite", "BindsTo"):
            requirements += [line._replace(value=dependency) for dependency in line.value.split()]
    return requirements


def _unit_section(name: str, unit: str) -> list[Line]:
    """Returns the lines of [Unit], with the specifiers for the unit's name expanded."""
    stem = name.rpartition(".")[0]
    prefix, _at, instance = stem.partition("@")
    specifiers = {"%n": name, "%N": stem, "%p": prefix, "%i": instance}
    expanded = re.sub("%.", lambda match: specifiers.get(match[0], match[0]), unit)
    return [line for line in _parse_unit(expanded).values() if line.section == "Unit"]
