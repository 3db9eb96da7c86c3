# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads etcd settings from a command line, an environment or a configuration file (server/etcdmain/config.go)."""

from __future__ import annotations

import re
import typing as t

from . import flags
from .environment import parse_feature_gates, text_of

Settings = t.Dict[str, str]

CONFIG_FILE = "config-file"
_VARIABLE = re.compile("ETCD_[A-Z][A-Z0-9_]*")
# Besides `flags.BOOLEAN`, these take no value. etcd ignores all but the first two (server/etcdmain/config.go ignored).
_OTHER_SWITCHES = (
    *("debug", "version", "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force"),
    *("max-result-buffer", "max-retry-attempts", "peer-election-timeout", "peer-heartbeat-interval", "retry-interval"),
    *("snapshot", "v", "vv"),
)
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
    """Returns the flags that take effect in an etcd process. If it has a configuration file, only that flag does."""
    supplied = supplied_settings(arguments, environment)
    if CONFIG_FILE in supplied:
        return {CONFIG_FILE: supplied[CONFIG_FILE]}
    return supplied


def supplied_settings(arguments: t.Sequence[str], environment: t.Mapping[str, str]) -> Settings:
    """Returns the flags in the arguments and variables, even if etcd ignores them. An empty value is unset.

    An argument overrides its variable, although etcd starts with both only for CONFIG_FILE.
    """
    variables = {flag_of_variable(name): value for name, value in environment.items() if flag_of_variable(name)}
    from_arguments = _argument_settings(arguments)
    if not from_arguments.get(CONFIG_FILE):
        from_arguments.pop(CONFIG_FILE, None)
    return {name: value for name, value in {**variables, **from_arguments}.items() if value}


def conflicting_variables(arguments: t.Sequence[str], environment: t.Mapping[str, str]) -> list[str]:
    """Returns the variables, even empty ones, that repeat an argument. etcd then exits (pkg/flags verifyEnv)."""
    if CONFIG_FILE in supplied_settings(arguments, environment):
        return []
    from_arguments = _argument_settings(arguments)
    return sorted(name for name in environment if flag_of_variable(name) in from_arguments)


def flag_of_variable(name: str) -> str:
    """Returns the flag that a variable would set; empty unless it is spelled as etcd requires."""
    return flags.flag_name(name) if _VARIABLE.fullmatch(name) else ""


def _argument_settings(arguments: t.Sequence[str]) -> Settings:
    """Returns the value of each flag in the arguments. A repeated flag has its last value, but feature gates add up."""
    settings: Settings = {}
    for name, value in _parse_flags(arguments):
        if name == flags.FEATURE_GATES and name in settings:
            gates = dict(parse_feature_gates(f"{settings[name]},{value}"))
            settings[name] = ",".join(f"{feature}={switch}" for feature, switch in gates.items())
        else:
            settings[name] = value
    return settings


def _parse_flags(arguments: t.Sequence[str]) -> t.Iterator[tuple[str, str]]:
    """Yields each flag and its value. Go accepts one or two dashes, and stops at the first other word."""
    words = list(arguments)
    while words and re.match("--?[^-]", words[0]):
        name, equals, value = words.pop(0).lstrip("-").partition("=")
        if equals:
            yield name, value
        elif words and _takes_value(name, words[0]):
            yield name, words.pop(0)
        else:
            yield name, "true"


def _takes_value(name: str, next_word: str) -> bool:
    """Returns whether the next word is the flag's value. That is a guess for a flag of a newer etcd."""
    if name in flags.BOOLEAN or name in _OTHER_SWITCHES:
        return False
    return name in flags.FLAGS or not next_word.startswith("--")


def file_settings(document: t.Mapping[t.Any, t.Any]) -> Settings:
    """Returns the settings of a parsed etcd configuration file, by the names of the equivalent flags.

    A key without an equivalent flag is returned under a name that no flag has.
    """
    settings = {}
    for key, value in _flatten(document, prefix=""):
        if key in _FLAG_OF_KEY:
            name = _FLAG_OF_KEY[key]
        elif key in _NOT_KEYS:
            name = f"{key} (at the top level)"
        else:
            name = key
        if name in flags.DURATION and isinstance(value, int):
            # In a configuration file, a duration is a number of nanoseconds.
            settings[name] = f"{value}ns"
        else:
            settings[name] = text_of(value)
    return settings


def _flatten(document: t.Mapping[t.Any, t.Any], prefix: str) -> t.Iterator[tuple[str, t.Any]]:
    """Yields each nonempty value of nested dictionaries after its dotted path, such as `socket-options.reuse-port`."""
    for key, value in document.items():
        # etcd matches keys in any letter case.
        path = prefix + str(key).lower()
        if isinstance(value, t.Mapping):
            yield from _flatten(value, f"{path}.")
        elif value not in (None, "", []):
            yield path, value


def parse_environment_file(text: str) -> dict[str, str]:
    """Returns the variables in the text of a systemd EnvironmentFile (systemd.exec(5))."""
    variables = {}
    for line in _ASSIGNMENT.finditer(text.replace("\r\n", "\n")):
        parts = re.findall(_QUOTED, line["quoted"], re.DOTALL)
        # A backslash joins lines, and escapes the next character. In double quotes it escapes only " \ ` and $, and in
        # single quotes it has no effect.
        quoted = "".join(single + re.sub(r'\\(?:\n|(["\\`$]))', r"\1", double) for single, double in parts)
        variables[line["name"]] = quoted + re.sub(r"\\(?:\n|(.))", r"\1", line["plain"].strip())
    return variables


def settings_not_in_effect(
    wanted: t.Mapping[str, str], arguments: t.Sequence[str], environment: t.Mapping[str, str]
) -> list[str]:
    """Returns the flags that the `wanted` variables set, and with whose values an etcd process does not run.

    Flags that apply only to a first start are ignored. With a configuration file, the result is only CONFIG_FILE.
    """
    running = process_settings(arguments, environment)
    if CONFIG_FILE in running:
        return [CONFIG_FILE]
    desired = process_settings((), wanted)
    return [name for name in changed_settings(desired, running) if name in desired and name in flags.FLAGS]


def changed_settings(old: t.Mapping[str, str], new: t.Mapping[str, str]) -> dict[str, list[str | None]]:
    """Returns `[old value, new value]` for each flag that differs, except those that apply only to a first start."""
    names = sorted(name for name in {*old, *new} if not re.match("initial-cluster|discovery|unsupported-arch", name))
    return {name: [old.get(name), new.get(name)] for name in names if old.get(name) != new.get(name)}
