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
_TLS_KEYS = ("auto-tls", "cert-file", "client-cert-auth", "client-cert-file", "client-key-file", "key-file")
# The keys of a configuration file that differ from their flags (server/embed/config.go configYAML).
_FLAG_OF_KEY = {
    **{f"client-transport-security.{key}": key for key in (*_TLS_KEYS, "trusted-ca-file")},
    **{f"peer-transport-security.{key}": f"peer-{key}" for key in (*_TLS_KEYS, "trusted-ca-file")},
    "client-transport-security.allowed-hostname": "client-cert-allowed-hostname",
    "peer-transport-security.allowed-cn": "peer-cert-allowed-cn",
    "peer-transport-security.allowed-hostname": "peer-cert-allowed-hostname",
    "peer-transport-security.skip-client-san-verification": "peer-skip-client-san-verification",
    "socket-options.reuse-address": "socket-reuse-address",
    "socket-options.reuse-port": "socket-reuse-port",
    "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries",
}
# The flags that have no effect as keys of a configuration file.
_NOT_KEYS = {*_FLAG_OF_KEY.values(), "client-crl-file", "peer-crl-file", "raft-read-timeout", "raft-write-timeout"}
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


def file_settings(document: t.Mapping[t.Any, t.Any]) -> Settings:
    """The flags that are equivalent to a parsed configuration file. A key without one has a name that is no flag."""
    found = {}
    for key, value in _leaves(document, ""):
        name = _FLAG_OF_KEY.get(key, f"{key} (at the top level)" if key in _NOT_KEYS else key)
        # A duration is a number of nanoseconds there.
        found[name] = f"{value}ns" if name in flags.DURATION and isinstance(value, int) else text_of(value)
    return found


def _leaves(document: t.Mapping[t.Any, t.Any], prefix: str) -> t.Iterator[tuple[str, t.Any]]:
    """etcd matches keys in any letter case."""
    for key, value in document.items():
        if isinstance(value, t.Mapping):
            yield from _leaves(value, f"{prefix}{str(key).lower()}.")
        elif value not in (None, "", []):
            yield prefix + str(key).lower(), value


def parse_environment_file(text: str) -> dict[str, str]:
    """The variables of a systemd EnvironmentFile (systemd.exec(5))."""
    variables = {}
    for line in _ASSIGNMENT.finditer(text.replace("\r\n", "\n")):
        parts = re.findall(_QUOTED, line["quoted"], re.DOTALL)
        quoted = "".join(single + re.sub(r'\\(?:\n|(["\\`$]))', r"\1", double) for single, double in parts)
        variables[line["name"]] = quoted + re.sub(r"\\(?:\n|(.))", r"\1", line["plain"].strip())
    return variables


def settings_not_in_effect(
    wanted: t.Mapping[str, str], arguments: t.Sequence[str], environment: t.Mapping[str, str]
) -> list[str]:
    """The flags among the `wanted` variables with which a process does not run. Its first start may differ."""
    running = process_settings(arguments, environment)
    if CONFIG_FILE in running:
        return [CONFIG_FILE]
    desired = process_settings((), wanted)
    return [name for name in changed_settings(desired, running) if name in desired and name in flags.FLAGS]


def changed_settings(old: t.Mapping[str, str], new: t.Mapping[str, str]) -> dict[str, list[str | None]]:
    """The old and the new value of each flag that differs, except those that only apply to a first start."""
    names = sorted(name for name in {*old, *new} if not re.match("initial-cluster|discovery|unsupported-arch", name))
    return {name: [old.get(name), new.get(name)] for name in names if old.get(name) != new.get(name)}
