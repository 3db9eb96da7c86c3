# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reads etcd settings from a command line, an environment or a configuration file (server/etcdmain/config.go)."""

from __future__ import annotations

import re
import typing as t

from . import flags
from .environment import text_of

Settings = t.Dict[str, str]

CONFIG_FILE = "config-file"
_TLS_SECTIONS = {"client-transport-security": "", "peer-transport-security": "peer-"}
_TLS_KEYS = {"allowed-cn": "cert-allowed-cn", "allowed-hostname": "cert-allowed-hostname"}
_CLIENT_TLS_FLAGS = {"cert-allowed-hostname": "client-cert-allowed-hostname"}
_QUOTED = r"""[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)")"""
_ASSIGNMENT = re.compile(
    rf"^[ \t]*(?P<name>\w+)[ \t]*=(?P<quoted>(?:{_QUOTED})*)(?P<plain>(?:[^\n\\]|\\.)*)", re.MULTILINE | re.DOTALL
)


def process_settings(arguments: t.Sequence[str], environment: t.Mapping[str, str]) -> Settings:
    """The flags of a process. Arguments override variables. If CONFIG_FILE is among them, etcd ignores the rest."""
    variables = {flags.flag_name(name): value for name, value in environment.items() if re.match("ETCD_[A-Z]", name)}
    return {name: value for name, value in {**variables, **dict(_flags(arguments))}.items() if value}


def _flags(arguments: t.Sequence[str]) -> t.Iterator[tuple[str, str]]:
    """Go accepts one or two dashes, and takes a value from the next argument unless the flag is a boolean."""
    words = list(arguments)
    while words and re.match("--?[^-]", words[0]):
        name, equals, value = words.pop(0).lstrip("-").partition("=")
        is_switch = name in flags.BOOLEAN or not words or words[0].startswith("--")
        yield name, value if equals else "true" if is_switch else words.pop(0)


def file_settings(document: t.Any) -> Settings:
    """The flags that are equivalent to a parsed configuration file."""
    found: dict[str, t.Any] = {}
    for key, value in document.items() if isinstance(document, t.Mapping) else ():
        if key in _TLS_SECTIONS and isinstance(value, t.Mapping):
            names = {name: _TLS_SECTIONS[key] + _TLS_KEYS.get(name, str(name)) for name in value}
            found.update({_CLIENT_TLS_FLAGS.get(flag, flag): value[name] for name, flag in names.items()})
        else:
            # A duration is a number of nanoseconds there.
            found[str(key)] = f"{value}ns" if key in flags.DURATION and isinstance(value, int) else value
    return {name: text_of(value) for name, value in found.items() if value not in (None, "", [])}


def parse_environment_file(text: str) -> dict[str, str]:
    """The variables of a systemd EnvironmentFile (systemd.exec(5))."""
    variables = {}
    for line in _ASSIGNMENT.finditer(text.replace("\r\n", "\n")):
        parts = re.findall(_QUOTED, line["quoted"], re.DOTALL)
        quoted = "".join(single + re.sub(r'\\(?:\n|(["\\`$]))', r"\1", double) for single, double in parts)
        variables[line["name"]] = quoted + re.sub(r"\\(?:\n|(.))", r"\1", line["plain"].strip())
    return variables


def changed_settings(old: t.Mapping[str, str], new: t.Mapping[str, str]) -> dict[str, list[str | None]]:
    """The old and the new value of each flag that differs, except those that only apply to a first start."""
    names = sorted(name for name in {*old, *new} if not re.match("initial-cluster|discovery", name))
    return {name: [old.get(name), new.get(name)] for name in names if old.get(name) != new.get(name)}
