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
    section: str
    key: str
    value: str

    def __str__(self) -> str:
        return f"{self.key}={self.value}"


def _lines(unit: str) -> dict[int, Line]:
    found, section = {}, ""
    for number, text in enumerate(unit.split("\n"), 1):
        key, _equals, value = (part.strip() for part in text.partition("="))
        if key.startswith("["):
            section = key.strip("[]")
        if key and not key.startswith(("#", ";")):
            found[number] = Line(section, key, value)
    return found


def service_values(unit: str, key: str) -> list[str]:
    """The words of a setting in [Service]. An empty assignment resets the list."""
    words: list[str] = []
    for line in _lines(unit).values():
        if (line.section, line.key) == ("Service", key):
            words = [*words, *re.sub("[\"']", "", line.value).split()] if line.value else []
    return words


def verify_errors(output: str, path: str, unit: str, live: str, staged: t.Container[str]) -> list[str]:
    """The errors that `unit`, verified as the file `path`, adds to the live unit."""
    existing = set(_lines(live).values())
    added = {number: line for number, line in _lines(unit).items() if line not in existing}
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
            if _UNUSABLE.search(message) or (command and command[1] in commands and command[1] not in staged):
                errors.append(message)
    return [error.rstrip(".") for error in dict.fromkeys(errors)]


def _is_harmless(line: Line, message: str) -> bool:
    is_sandbox = line.section == "Service" and line.key in _NEWER_SANDBOX_KEYS
    return bool(_NOTICE.search(message)) or (is_sandbox and message.startswith(("Unknown key", "Unknown lvalue")))


def new_conditions(name: str, unit: str, live: str) -> list[Line]:
    """The added conditions and assertions that must each hold; of triggering ones (`|`), any one is enough."""
    existing = _unit_section(name, live)
    found: list[Line] = []
    for line in _unit_section(name, unit):
        kind = re.match("Condition|Assert", line.key)
        if kind:
            found = [*found, line] if line.value else [one for one in found if not one.key.startswith(kind[0])]
    return [line for line in found if line not in existing and not line.value.startswith("|")]


def new_requirements(name: str, unit: str, live: str) -> list[Line]:
    """The added dependencies without which the service does not start, one unit each."""
    existing = _requirements(name, live)
    return [line for line in _requirements(name, unit) if line not in existing and "%" not in line.value]


def _requirements(name: str, unit: str) -> list[Line]:
    lines = (line for line in _unit_section(name, unit) if line.key in ("Requires", "Requisite", "BindsTo"))
    return [line._replace(value=other) for line in lines for other in line.value.split()]


def _unit_section(name: str, unit: str) -> list[Line]:
    """The lines of [Unit], with the specifiers for the unit's name expanded."""
    stem = name.rpartition(".")[0]
    prefix, _at, instance = stem.partition("@")
    specifiers = {"%n": name, "%N": stem, "%p": prefix, "%i": instance}
    expanded = re.sub("%.", lambda found: specifiers.get(found[0], found[0]), unit)
    return [line for line in _lines(expanded).values() if line.section == "Unit"]
